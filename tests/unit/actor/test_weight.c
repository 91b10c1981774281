/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What objects weigh: in mailboxes, and in the node's memory for messages. They only say that they are large. */

#include "support/runtime.h"

#define MIB ((size_t)1024 * 1024)

static stage_t stage;
static probe_t actor;
static troupe_ref_t actor_ref;
static troupe_type_t weighed_type;
static troupe_type_t plain_type; /* Nobody knows what its objects weigh. */

static _Atomic uint64_t ended; /* Objects; each is the number that it weighs. */

static troupe_err_t object_encode(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    (void)object;
    (void)out;
    (void)capacity;
    (void)ret_size;
    return TROUPE_EBODY;
}

static troupe_err_t object_decode(const void *data, size_t size, void **ret_object)
{
    (void)data;
    (void)size;
    (void)ret_object;
    return TROUPE_EBODY;
}

static void object_free(void *object)
{
    (void)object;
    atomic_fetch_add(&ended, 1);
}

static size_t object_weigh(const void *object)
{
    return *(const size_t *)object;
}

static void begin(size_t ceiling, size_t mailbox_size_max)
{
    trp_runtime_options_t runtime = {.ceiling = ceiling};
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    actor = (probe_t){0};
    atomic_store(&ended, 0);
    stage_open(&stage, &runtime);
    options.name = "test.plain";
    options.encode = object_encode;
    options.decode = object_decode;
    options.free_object = object_free;
    REQUIRE_OK(troupe_type_register(&stage.node, &options, &plain_type));
    options.name = "test.weighed";
    options.weigh = object_weigh;
    REQUIRE_OK(troupe_type_register(&stage.node, &options, &weighed_type));
    spawn.mailbox_size_max = mailbox_size_max;
    actor_ref = stage_puppet(&stage, &actor, &spawn);
}

/* What an actor sends itself waits until its callback has ended. */
typedef struct batch {
    troupe_type_t type;
    uint64_t len;
    size_t weight; /* Of each. */
} batch_t;

static troupe_err_t send_batch(troupe_actor_t *self, probe_t *probe, void *argument)
{
    batch_t *batch = argument;
    (void)probe;
    for (uint64_t i = 0; i < batch->len; i++) {
        void *object = &batch->weight;
        CHECK_OK(troupe_tell_object(self, troupe_self(self), batch->type, &object));
    }
    return TROUPE_OK;
}

/* ---- mailboxes --------------------------------------------------------------------------------- */

static void a_mailbox_is_full_of_what_its_objects_weigh(void)
{
    begin(0, 100000);
    batch_t batch = {weighed_type, 150, 1000};
    for (uint64_t round = 1; round <= 3; round++) { /* What was taken weighs nothing any more. */
        CHECK_OK(stage_do(&stage, actor_ref, send_batch, &batch));
        STAGE_QUIET(&stage);
        CHECK_EQ_U64(probe_count(&actor, PROBE_MESSAGE), 100 * round);
        CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL], 50 * round);
    }
    CHECK_EQ_U64(probe_at(&actor, PROBE_MESSAGE, 0).size, 0); /* The program sees an object. */
    CHECK_EQ_U64(atomic_load(&ended), 450);
    stage_close(&stage);
}

static void objects_of_unknown_weight_are_bounded_by_their_number_only(void)
{
    begin(0, 100000);
    batch_t batch = {plain_type, 150, 1000};
    CHECK_OK(stage_do(&stage, actor_ref, send_batch, &batch));
    STAGE_QUIET(&stage);
    CHECK_EQ_U64(probe_count(&actor, PROBE_MESSAGE), 150);
    stage_close(&stage);
}

/* ---- the ceiling ------------------------------------------------------------------------------- */

static troupe_err_t flood(troupe_actor_t *self, probe_t *probe, void *argument)
{
    static size_t weight = MIB;
    troupe_err_t err = TROUPE_OK;
    void *object = NULL;
    troupe_body_t *body = NULL;
    (void)probe;
    for (int i = 0; i < 100 && err == TROUPE_OK; i++) {
        object = &weight;
        err = troupe_tell_object(self, troupe_self(self), weighed_type, &object);
        *(uint64_t *)argument += err == TROUPE_OK;
    }
    CHECK_ERR(err, TROUPE_EOVERLOAD);
    CHECK_EQ_PTR(object, &weight); /* Still the sender's. */
    CHECK_ERR(troupe_body_create_object(self, weighed_type, &object, &body), TROUPE_EOVERLOAD);
    CHECK_EQ_PTR(object, &weight);
    CHECK_NULL(body);
    return TROUPE_OK;
}

static void objects_are_charged_to_the_ceiling_until_they_end(void)
{
    begin(32 * MIB, 0);
    uint64_t all = 0;
    for (int round = 0; round < 3; round++) {
        uint64_t sent = 0;
        CHECK_OK(stage_do(&stage, actor_ref, flood, &sent));
        CHECK_GE_U64(sent, 24);
        CHECK_LE_U64(sent, 31);
        all += sent;
        STAGE_QUIET(&stage);
        CHECK_EVENTUALLY(atomic_load(&ended) == all, STAGE_PATIENCE_MS);
        CHECK_LE_U64(stage_stats(&stage).pool_bytes, 8 * MIB);
    }
    stage_close(&stage);
}

static troupe_err_t share(troupe_actor_t *self, probe_t *probe, void *argument)
{
    static size_t weight = 8 * MIB;
    void *object = &weight;
    troupe_body_t *body = NULL;
    (void)probe;
    (void)argument;
    CHECK_OK(troupe_body_create_object(self, weighed_type, &object, &body));
    for (int i = 0; i < 7; i++) {
        CHECK_OK(troupe_tell_shared(self, troupe_self(self), body));
    }
    troupe_body_unref(&body);
    return TROUPE_OK;
}

static void a_shared_object_is_charged_once(void)
{
    begin(32 * MIB, 0);
    CHECK_OK(stage_do(&stage, actor_ref, share, NULL));
    CHECK_EVENTUALLY(probe_count(&actor, PROBE_MESSAGE) == 7, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&ended) == 1, STAGE_PATIENCE_MS);
    stage_close(&stage);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_mailbox_is_full_of_what_its_objects_weigh),
    CHECK_CASE(objects_of_unknown_weight_are_bounded_by_their_number_only),
    CHECK_CASE(objects_are_charged_to_the_ceiling_until_they_end),
    CHECK_CASE(a_shared_object_is_charged_once),
};

CHECK_MAIN("actor.weight", cases)
