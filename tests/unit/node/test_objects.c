/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Objects that threads send with TROUPE_SIZE_OBJECT. tests/cpp has actors, timers and other nodes. */

#include <stdatomic.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define WAIT_MS 20000u

static _Atomic int references;

static void retain(const troupe_local_t *object)
{
    (void)object;
    references++;
}

static void release(const troupe_local_t *object)
{
    (void)object;
    references--;
}

/* The object is a size, and its encoding has so many bytes. */
static troupe_err_t encode(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    *ret_size = *(const size_t *)object;
    memset(out, 0, capacity);
    return *ret_size > 0 ? TROUPE_OK : TROUPE_EBODY;
}

static troupe_err_t decode(const void *data, size_t size, void **ret_object)
{
    (void)data;
    size_t *object = malloc(sizeof(*object));
    if (object == NULL) {
        return TROUPE_ENOMEM;
    }
    *object = size;
    *ret_object = object;
    return TROUPE_OK;
}

static troupe_node_t *node;
static troupe_inbox_t *inbox;

static void begin(void)
{
    const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    CHECK_OK(troupe_node_create(&options, &node));
    CHECK_OK(troupe_node_start(node));
    CHECK_OK(troupe_inbox_open(node, NULL, &inbox));
}

static void end(void)
{
    troupe_inbox_close(&inbox);
    troupe_node_destroy(&node);
}

static troupe_err_t tell(troupe_type_t type, const void *object)
{
    return troupe_inbox_tell(inbox, troupe_inbox_ref(inbox), type, object, TROUPE_SIZE_OBJECT, WAIT_MS);
}

static void an_object_is_copied_with_its_headers(void)
{
    troupe_type_options_t options = {sizeof(options), "size", .encode = encode, .decode = decode, .free_object = free};
    const troupe_header_t header = {troupe_text_from("a"), troupe_text_from("bc")};
    const troupe_publish_options_t with = {sizeof(with), .headers = &header, .headers_len = 1};
    troupe_type_t type;
    troupe_topic_t topic;
    troupe_port_t *port = NULL;
    begin();
    CHECK_OK(troupe_type_register(node, &options, &type));
    CHECK(troupe_type_matches(node, type, &options) && troupe_type_layout(node, type) == NULL);
    options.version = 2;
    CHECK(!troupe_type_matches(node, type, &options));
    CHECK_OK(troupe_port_open(node, &port));
    CHECK_OK(troupe_topic_open(node, "t", 1, NULL, &topic));
    CHECK_OK(troupe_inbox_subscribe(inbox, "t", NULL));
    for (size_t size = 1; size <= (size_t)TROUPE_BODY_SIZE_MAX; size *= 4) {
        troupe_letter_t *letter = NULL;
        troupe_text_t value;
        CHECK_OK(troupe_port_publish_with(port, topic, &with, type, &size, TROUPE_SIZE_OBJECT, WAIT_MS));
        CHECK_OK(troupe_inbox_receive(inbox, WAIT_MS, &letter));
        const size_t *copy = troupe_letter_message(letter)->body;
        CHECK(copy != &size && *copy == size);
        CHECK(troupe_letter_header(letter, "a", &value) && value.size == 2);
        troupe_letter_free(&letter);
    }
    CHECK_ERR(tell(type, &(size_t){0}), TROUPE_EBODY);
    CHECK_ERR(tell(type, &(size_t){TROUPE_BODY_SIZE_MAX + 1}), TROUPE_ETOOBIG);
    CHECK_ERR(tell(type, NULL), TROUPE_EINVAL);
    CHECK_ERR(tell(TROUPE_TYPE_TEXT, "text"), TROUPE_EINVAL);
    CHECK_ERR(tell((troupe_type_t){999}, "text"), TROUPE_ETYPE);
    troupe_topic_close(node, &topic);
    troupe_port_close(&port);
    end();
}

static void a_local_object_is_released_on_every_path(void)
{
    begin();
    const troupe_local_t light = {retain, release, node, "light", 1, NULL};
    const troupe_local_t heavy = {retain, release, node, "heavy", SIZE_MAX, NULL};
    troupe_type_t type;
    troupe_letter_t *reply = NULL;
    troupe_inbox_discard_mail(inbox);
    CHECK_OK(troupe_local_type(node, &type));
    CHECK_ERR(tell(type, &heavy), TROUPE_EOVERLOAD);
    CHECK_OK(tell(type, &light));
    CHECK_ERR(troupe_inbox_ask(inbox, troupe_inbox_ref(inbox), type, &light, TROUPE_SIZE_OBJECT, WAIT_MS, &reply),
              TROUPE_EREFUSED);
    CHECK(troupe_inbox_receive(inbox, 0, &reply) != TROUPE_OK);
    end();
    CHECK(references == 0);
}

static void a_struct_replaces_only_bytes_whose_users_can_read_it(void)
{
    static const troupe_layout_t layouts[] = {{.name = "new"}, {.name = "old"}};
    troupe_type_options_t options = {
        sizeof(options),   "new",       .encode = encode, .decode = decode, .free_object = free,
        .layout = layouts, .version = 1};
    troupe_type_t packed;
    troupe_type_t object;
    troupe_type_t again;
    begin();
    CHECK_ERR(troupe_type_register_packed(node, NULL, &packed), TROUPE_EINVAL);
    CHECK_OK(troupe_type_register_packed(node, layouts, &packed));
    CHECK_ERR(troupe_type_register(node, &options, &object), TROUPE_EEXIST);
    CHECK(troupe_type_forms(node, packed).object.id == 0);
    options.version = 0;
    CHECK_OK(troupe_type_register(node, &options, &object));
    CHECK_OK(troupe_type_register_packed(node, layouts, &again));
    CHECK(object.id != packed.id && again.id == object.id);
    CHECK(troupe_type_forms(node, packed).object.id == object.id);
    CHECK(troupe_type_forms(node, object).bytes.id == packed.id);

    /* A program may also register these options itself. */
    const troupe_type_options_t bytes = {sizeof(bytes), "old", .layout = &layouts[1]};
    CHECK_OK(troupe_type_register_packed(node, bytes.layout, &packed));
    CHECK_OK(troupe_type_register(node, &bytes, &again));
    options.name = bytes.name;
    options.layout = bytes.layout;
    CHECK_ERR(troupe_type_register(node, &options, &object), TROUPE_EEXIST);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_struct_replaces_only_bytes_whose_users_can_read_it),
    CHECK_CASE(an_object_is_copied_with_its_headers),
    CHECK_CASE(a_local_object_is_released_on_every_path),
};

CHECK_MAIN("node.objects", cases)
