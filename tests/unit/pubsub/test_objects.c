/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Objects that are published: one goes to all nodes as one encoding, and is one object on each of them. */

#include <stdlib.h>
#include <string.h>

#include "town.h"

#define NODES 3u
#define DISPATCHERS 3u

static town_t town;

typedef struct object {
    uint64_t value; /* First: what a citizen writes down. */
    uint64_t size;  /* On the way. */
} object_t;

static _Atomic uint64_t encoded, decoded, freed;

static troupe_err_t object_encode(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    const object_t *what = object;
    *ret_size = what->size;
    if (capacity >= what->size) {
        memset(out, 0, what->size);
        memcpy(out, what, sizeof(*what));
        atomic_fetch_add(&encoded, 1);
    }
    return TROUPE_OK;
}

static troupe_err_t object_decode(const void *data, size_t size, void **ret_object)
{
    object_t *object = calloc(1, sizeof(*object));
    REQUIRE(object != NULL && size >= sizeof(*object));
    memcpy(object, data, sizeof(*object));
    *ret_object = object;
    atomic_fetch_add(&decoded, 1);
    return TROUPE_OK;
}

static void object_free(void *object)
{
    free(object);
    atomic_fetch_add(&freed, 1);
}

static troupe_type_t object_type(town_node_t *node)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    troupe_type_t type = {0};
    options.name = "town.object";
    options.size_max = 1u << 20;
    options.encode = object_encode;
    options.decode = object_decode;
    options.free_object = object_free;
    REQUIRE_OK(troupe_type_register(&node->node, &options, &type));
    return type;
}

typedef struct act_object {
    troupe_topic_t topic;
    troupe_type_t type;
    object_t object;
} act_object_t;

static troupe_err_t act_publish_object(troupe_actor_t *self, citizen_t *citizen, void *argument)
{
    const act_object_t *what = argument;
    troupe_body_t *body = NULL;
    void *object = malloc(sizeof(what->object));
    (void)citizen;
    REQUIRE_NOT_NULL(object);
    memcpy(object, &what->object, sizeof(what->object));
    CHECK_OK(troupe_body_create_object(self, what->type, &object, &body));
    troupe_err_t err = troupe_publish_shared(self, what->topic, body);
    troupe_body_unref(&body);
    return err;
}

static void check_all(citizen_t *const *subscribers, uint64_t len)
{
    for (uint32_t i = 0; i < NODES * DISPATCHERS; i++) {
        CHECK_EVENTUALLY(citizen_count(subscribers[i], GOT_NUMBER) == len, TOWN_PATIENCE_MS);
        CHECK_EQ_U64(atomic_load(&subscribers[i]->unordered), 0);
    }
}

static void one_object_is_encoded_once_and_decoded_once_a_node(void)
{
    town_options_t options = {.nodes = NODES, .dispatchers = DISPATCHERS};
    citizen_t *subscribers[NODES * DISPATCHERS];
    town_call_t call = {.name = "objects", .cluster = true};
    act_object_t what;
    town_open(&town, &options);
    for (uint32_t i = 0; i < NODES; i++) {
        what.type = object_type(&town.nodes[NODES - 1 - i]);
    }
    citizen_t *publisher = town_citizen(&town, 0, 0);
    for (uint32_t i = 0; i < NODES * DISPATCHERS; i++) {
        subscribers[i] = town_citizen(&town, i / DISPATCHERS, i % DISPATCHERS);
        town_subscribe(subscribers[i], &call);
    }
    REQUIRE_OK(troupe_topic_open(&town.nodes[0].node, "objects", 7, NULL, &what.topic));
    for (uint64_t n = 0; n < 100; n++) {
        what.object = (object_t){n, n % 2 == 0 ? 16 : 60000};
        CHECK_OK(town_do(publisher, act_publish_object, &what));
    }
    check_all(subscribers, 100);
    /* These go in chunks; what came behind one before it is whole would be put aside on each dispatcher. */
    for (uint64_t n = 100; n < 110; n++) {
        what.object = (object_t){n, 500000};
        CHECK_OK(town_do(publisher, act_publish_object, &what));
        check_all(subscribers, n + 1);
    }
    CHECK_EQ_U64(atomic_load(&encoded), 110);
    CHECK_EQ_U64(atomic_load(&decoded), 110 * (NODES - 1));
    troupe_topic_close(&town.nodes[0].node, &what.topic);
    town_close(&town);
    CHECK_EQ_U64(atomic_load(&freed), 110 * NODES);
}

static const check_case_t cases[] = {
    CHECK_CASE(one_object_is_encoded_once_and_decoded_once_a_node),
};

CHECK_MAIN("pubsub.objects", cases)
