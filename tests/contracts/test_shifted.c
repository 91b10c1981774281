/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages of a contract that two nodes have in different versions: told and published they are understood where
 * troupec calls the change compatible; else they are refused, counted, and the log says why. */

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define SHIFTED_MS 20000u
#define SHIFTED_TOPIC "orders"
#define SHIFTED_ID 42u
#define SHIFTED_DESCRIPTION_SIZE 1024u

/* ---- versions ---------------------------------------------------------------------------------- */

/* All versions have this struct; what a version doesn't say stays 0. */
typedef struct order {
    uint64_t id;
    bool has_weight;
    uint64_t weight;
} order_t;

static const order_t order_blank;

#define FIELD_ID(kind)                                                                             \
    {                                                                                              \
        .name = "id", .type = {.value = (kind)}, .offset = offsetof(order_t, id), .number = 1,     \
        .form = TROUPE_FORM_PLAIN                                                                  \
    }
#define FIELD_WEIGHT(a_form)                                                                       \
    {                                                                                              \
        .name = "weight", .type = {.value = TROUPE_VALUE_U64},                                     \
        .offset = offsetof(order_t, weight), .side_offset = offsetof(order_t, has_weight),         \
        .number = 2, .form = (a_form)                                                              \
    }

static const troupe_layout_field_t fields_old[] = {FIELD_ID(TROUPE_VALUE_U64)};
static const troupe_layout_field_t fields_more[] = {FIELD_ID(TROUPE_VALUE_U64),
                                                    FIELD_WEIGHT(TROUPE_FORM_OPTIONAL)};
static const troupe_layout_field_t fields_needed[] = {FIELD_ID(TROUPE_VALUE_U64),
                                                      FIELD_WEIGHT(TROUPE_FORM_PLAIN)};
static const troupe_layout_field_t fields_signed[] = {FIELD_ID(TROUPE_VALUE_I64)};

#define ORDER(its_fields)                                                                          \
    {                                                                                              \
        .name = "shop.order", .fields = (its_fields), .field_len = TRP_ARRAY_LEN(its_fields),      \
        .defaults = &order_blank, .size = sizeof(order_t)                                          \
    }

static troupe_layout_t order_old = ORDER(fields_old);
static troupe_layout_t order_more = ORDER(fields_more);
static troupe_layout_t order_needed = ORDER(fields_needed);
/* Nothing in the bytes would show it, as long as ids are small. */
static troupe_layout_t order_signed = ORDER(fields_signed);

/* As troupec has it. */
static void order_hash(troupe_layout_t *layout)
{
    uint8_t description[SHIFTED_DESCRIPTION_SIZE];
    size_t size = 0;
    const troupe_layout_t *const messages[] = {layout};
    const troupe_contract_t contract = {.name = "shop", .messages = messages, .message_len = 1};
    REQUIRE_OK(troupe_contract_describe(&contract, description, sizeof(description), &size));
    REQUIRE(size <= sizeof(description));
    layout->hash = troupe_description_hash(description, size);
}

/* ---- the type on each side --------------------------------------------------------------------- */

typedef struct side {
    const troupe_layout_t *layout;
    _Atomic uint32_t refusals; /* That its node has logged, */
    char refusal[1024];        /* and the first of them. */
} side_t;

static side_t speaking;
static side_t listening;

static troupe_err_t order_encode(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    return troupe_layout_pack(speaking.layout, object, out, capacity, ret_size, NULL);
}

static troupe_err_t order_decode(const void *data, size_t size, void **ret_object)
{
    return troupe_layout_unpack_copy(listening.layout, data, size, 0, ret_object, NULL);
}

static troupe_err_t order_type(troupe_node_t *node, const side_t *side, troupe_type_t *ret_type)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    options.name = side->layout->name;
    options.version = side->layout->hash;
    options.encode = order_encode;
    options.decode = order_decode;
    options.free_object = troupe_layout_free;
    options.layout = side->layout;
    return troupe_type_register(node, &options, ret_type);
}

/* ---- actors ------------------------------------------------------------------------------------ */

static _Atomic uint32_t subscribed;
static _Atomic uint32_t taken;
static _Atomic uint32_t weights; /* Of those that were taken. */

static troupe_err_t listener_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_topic_t topic;
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    (void)state;
    (void)args;
    options.cluster = true;
    options.timeout_ms = SHIFTED_MS;
    troupe_err_t err = troupe_topic_open(troupe_actor_node(self), SHIFTED_TOPIC,
                                         strlen(SHIFTED_TOPIC), NULL, &topic);
    return err == TROUPE_OK ? troupe_subscribe(self, topic, &options) : err;
}

static troupe_err_t listener_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    (void)self;
    (void)state;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        atomic_fetch_add(&subscribed, 1);
        return TROUPE_OK;
    }
    const order_t *order = message->body;
    CHECK_EQ_U64(order->id, SHIFTED_ID);
    atomic_fetch_add(&weights, order->has_weight ? 1 : 0);
    atomic_fetch_add(&taken, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t listener_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "listener",
    .init = listener_init,
    .receive = listener_receive,
};

/* Tells an order and publishes it. */
static troupe_err_t speaker_init(troupe_actor_t *self, void *state, const void *args)
{
    const order_t order = {SHIFTED_ID, true, 7};
    troupe_type_t type;
    troupe_topic_t topic;
    troupe_body_t *body = NULL;
    (void)state;
    CHECK_OK(order_type(troupe_actor_node(self), &speaking, &type));
    CHECK_OK(troupe_topic_open(troupe_actor_node(self), SHIFTED_TOPIC, strlen(SHIFTED_TOPIC), NULL,
                               &topic));
    CHECK_ERR(troupe_message_body(self, type, speaking.layout, &order, NULL), TROUPE_EINVAL);
    CHECK_OK(troupe_message_body(self, type, speaking.layout, &order, &body));
    CHECK_OK(troupe_tell_shared(self, *(const troupe_ref_t *)args, body));
    CHECK_OK(troupe_publish_shared(self, topic, body));
    troupe_body_unref(&body);
    return TROUPE_OK;
}

static const troupe_behavior_t speaker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "speaker",
    .init = speaker_init,
    .receive = listener_receive,
};

/* ---- nodes ------------------------------------------------------------------------------------- */

static void log_refusal(const troupe_log_record_t *record, void *user)
{
    side_t *side = user;
    if (strcmp(record->event, "type.refused") == 0) {
        if (atomic_load(&side->refusals) == 0) {
            (void)troupe_log_format_text(record, side->refusal, sizeof(side->refusal));
        }
        atomic_fetch_add(&side->refusals, 1);
    }
}

static troupe_node_t *node_up(const troupe_node_t *seed, side_t *side)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.dispatchers = 1;
    options.log = log_refusal;
    options.log_user = side;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, SHIFTED_MS * (uint32_t)check_slowness()));
    return node;
}

static void node_down(troupe_node_t **node)
{
    CHECK_OK(troupe_node_stop(*node, SHIFTED_MS));
    troupe_node_destroy(node);
}

static uint64_t unknown_types(troupe_node_t *node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_node_stats(node, SHIFTED_MS, &stats));
    return stats.user.dropped[TROUPE_DROP_UNKNOWN_TYPE];
}

typedef struct scene {
    troupe_node_t *from;
    troupe_node_t *to;
    troupe_ref_t listener;
} scene_t;

static void scene_begin(scene_t *scene, troupe_layout_t *theirs, troupe_layout_t *ours)
{
    order_hash(theirs);
    order_hash(ours);
    memset(&speaking, 0, sizeof(speaking));
    memset(&listening, 0, sizeof(listening));
    speaking.layout = theirs;
    listening.layout = ours;
    atomic_store(&subscribed, 0);
    atomic_store(&taken, 0);
    atomic_store(&weights, 0);
    scene->to = node_up(NULL, &listening);
    scene->from = node_up(scene->to, &speaking);
    REQUIRE_OK(troupe_node_spawn(scene->to, &listener_behavior, NULL, &scene->listener));
    CHECK_EVENTUALLY(atomic_load(&subscribed) == 1, SHIFTED_MS);
}

static void scene_speak(const scene_t *scene)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t speaker;
    options.args = &scene->listener;
    options.args_size = sizeof(scene->listener);
    REQUIRE_OK(troupe_node_spawn(scene->from, &speaker_behavior, &options, &speaker));
}

static void scene_end(scene_t *scene)
{
    node_down(&scene->from);
    node_down(&scene->to);
}

/* ---- cases ------------------------------------------------------------------------------------- */

static void check_understood(troupe_layout_t *theirs, troupe_layout_t *ours, uint32_t weighed)
{
    scene_t scene;
    troupe_type_t type;
    scene_begin(&scene, theirs, ours);
    REQUIRE_OK(order_type(scene.to, &listening, &type));
    scene_speak(&scene);
    CHECK_EVENTUALLY(atomic_load(&taken) == 2, SHIFTED_MS);
    CHECK_EQ_U64(atomic_load(&weights), weighed);
    CHECK_EQ_U64(atomic_load(&listening.refusals), 0);
    CHECK_EQ_U64(unknown_types(scene.to), 0);
    scene_end(&scene);
}

static void check_refused(troupe_layout_t *theirs, troupe_layout_t *ours, const char *reason)
{
    scene_t scene;
    troupe_type_t type;
    char versions[64];
    scene_begin(&scene, theirs, ours);
    REQUIRE_OK(order_type(scene.to, &listening, &type));
    scene_speak(&scene);
    CHECK_EVENTUALLY(unknown_types(scene.to) == 2, SHIFTED_MS);
    CHECK_EQ_U64(atomic_load(&taken), 0);
    CHECK_EQ_U64(atomic_load(&listening.refusals), 1);
    (void)snprintf(versions, sizeof(versions), "version %016llx here, %016llx there",
                   (unsigned long long)ours->hash, (unsigned long long)theirs->hash);
    CHECK_NOT_NULL(strstr(listening.refusal, "shop.order"));
    CHECK_NOT_NULL(strstr(listening.refusal, versions));
    CHECK_NOT_NULL(strstr(listening.refusal, reason));
    scene_end(&scene);
}

static void a_new_optional_field_is_understood_both_ways(void)
{
    check_understood(&order_old, &order_more, 0);
    check_understood(&order_more, &order_old, 0);
    check_understood(&order_more, &order_more, 2);
}

static void a_new_field_that_must_be_there_is_refused_both_ways(void)
{
    check_refused(&order_old, &order_needed, "weight");
    check_refused(&order_needed, &order_old, "weight");
}

static void a_field_of_another_type_is_refused(void)
{
    check_refused(&order_old, &order_signed, " became ");
}

/* What comes before is dropped and counted, and the peer defines the type only once. */
static void a_type_that_is_registered_late_is_judged_then(void)
{
    troupe_type_t type;
    scene_t scene;
    for (int i = 0; i < 2; i++) {
        bool is_good = i == 0;
        scene_begin(&scene, is_good ? &order_more : &order_needed, &order_old);
        scene_speak(&scene);
        CHECK_EVENTUALLY(unknown_types(scene.to) == 2, SHIFTED_MS);
        CHECK_EQ_U64(atomic_load(&listening.refusals), 0);
        REQUIRE_OK(order_type(scene.to, &listening, &type));
        scene_speak(&scene);
        if (is_good) {
            CHECK_EVENTUALLY(atomic_load(&taken) == 2, SHIFTED_MS);
        } else {
            CHECK_EVENTUALLY(unknown_types(scene.to) == 4, SHIFTED_MS);
        }
        CHECK_EQ_U64(atomic_load(&listening.refusals), is_good ? 0 : 1);
        scene_end(&scene);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_new_optional_field_is_understood_both_ways),
    CHECK_CASE(a_new_field_that_must_be_there_is_refused_both_ways),
    CHECK_CASE(a_field_of_another_type_is_refused),
    CHECK_CASE(a_type_that_is_registered_late_is_judged_then),
};

CHECK_MAIN("contracts.shifted", cases)
