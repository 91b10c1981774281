/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Objects between nodes: what those from a peer weigh, and that small ones don't wait behind large bodies. */

#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define MIB ((size_t)1024 * 1024)

static scene_t a, b;
static probe_t source, second, sink;

/* ---- objects ----------------------------------------------------------------------------------- */

/* So large on the way, and so heavy where it arrives. */
typedef struct object {
    uint64_t size;
    uint64_t weight;
} object_t;

static _Atomic uint64_t decoded, freed;

static troupe_err_t object_encode(const void *object, void *out, size_t capacity, size_t *ret_size)
{
    const object_t *what = object;
    *ret_size = what->size;
    if (capacity >= what->size) {
        memset(out, 0, what->size);
        memcpy(out, what, sizeof(*what));
    }
    return TROUPE_OK;
}

static troupe_err_t object_decode(const void *data, size_t size, void **ret_object)
{
    CHECK_GE_U64(size, sizeof(object_t));
    *ret_object = trp_memdup(data, sizeof(object_t));
    atomic_fetch_add(&decoded, *ret_object != NULL);
    return *ret_object != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

static void object_free(void *object)
{
    trp_free(object);
    atomic_fetch_add(&freed, 1);
}

static size_t object_weigh(const void *object)
{
    return ((const object_t *)object)->weight;
}

static troupe_type_t object_type(scene_t *scene, const char *name, size_t size_max)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    troupe_type_t type = {0};
    options.name = name;
    options.size_max = size_max;
    options.encode = object_encode;
    options.decode = object_decode;
    options.free_object = object_free;
    options.weigh = object_weigh;
    REQUIRE_OK(troupe_type_register(&scene->stage.node, &options, &type));
    return type;
}

/* Objects to be sent by an actor. */
typedef struct load {
    troupe_ref_t to;
    troupe_type_t type;
    uint64_t len;
    object_t object;
} load_t;

static troupe_err_t send_load(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const load_t *load = argument;
    (void)probe;
    for (uint64_t i = 0; i < load->len; i++) {
        void *object = trp_memdup(&load->object, sizeof(load->object));
        REQUIRE_NOT_NULL(object);
        CHECK_OK(troupe_tell_object(self, load->to, load->type, &object));
    }
    return TROUPE_OK;
}

/* ---- from a peer ------------------------------------------------------------------------------- */

static troupe_err_t hold(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    return troupe_hold(self, 3600000);
}

/* A peer's objects of 16 bytes, which weigh 1 MiB each here, for an actor that takes none of them. */
static void begin_heavy(size_t ceiling, size_t mailbox_size_max, uint64_t len)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    memset(&source, 0, sizeof(source));
    memset(&sink, 0, sizeof(sink));
    atomic_store(&decoded, 0);
    atomic_store(&freed, 0);
    scene_open(&a, UID_A);
    scene_prepare_below(&b, UID_B, ceiling);
    scene_start(&b);
    options.mailbox_size_max = mailbox_size_max;
    load_t load = {.type = object_type(&a, "test.object", 0), .len = len, .object = {16, MIB}};
    (void)object_type(&b, "test.object", 0);
    scene_connect(&a, &b, NULL);
    load.to = stage_puppet(&b.stage, &sink, &options);
    CHECK_OK(stage_do(&b.stage, load.to, hold, NULL));
    CHECK_OK(stage_do(&a.stage, stage_puppet_at(&a.stage, &source, 0), send_load, &load));
    CHECK_EVENTUALLY(stage_stats(&b.stage).user.received == len, PAIR_WAIT_MS);
}

static void end_heavy(uint64_t len)
{
    scene_close(&a);
    scene_close(&b);
    CHECK_EQ_U64(atomic_load(&freed), atomic_load(&decoded) + len);
}

static void few_bytes_that_become_a_large_object_fill_a_mailbox(void)
{
    begin_heavy(0, 8 * MIB, 20);
    CHECK_EVENTUALLY(scene_dropped(&b, TROUPE_DROP_MAILBOX_FULL) == 12, PAIR_WAIT_MS);
    CHECK_GE_U64(stage_stats(&b.stage).pool_bytes, 8 * MIB);
    end_heavy(20);
}

static void few_bytes_that_become_a_large_object_are_charged_to_the_ceiling(void)
{
    begin_heavy(32 * MIB, 0, 50);
    CHECK_EVENTUALLY(scene_dropped(&b, TROUPE_DROP_OVERLOAD) >= 50 - 31, PAIR_WAIT_MS);
    CHECK_LE_U64(scene_dropped(&b, TROUPE_DROP_OVERLOAD), 50 - 16);
    end_heavy(50);
}

/* ---- to a peer --------------------------------------------------------------------------------- */

/* Bodies of 1 MiB that may wait for a peer before their senders are parked, and before more are dropped. */
#define QUEUE_MARK 64u
#define QUEUE_MAX 512u

static troupe_type_t large_type;

/* As many large messages, which are one body. */
static troupe_err_t send_large(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const load_t *load = argument;
    troupe_body_t *body = NULL;
    char *data = trp_calloc(1, MIB);
    (void)probe;
    REQUIRE_NOT_NULL(data);
    CHECK_OK(troupe_body_create(self, large_type, data, MIB, &body));
    trp_free(data);
    for (uint64_t i = 0; i < load->len; i++) {
        CHECK_OK(troupe_tell_shared(self, load->to, body));
    }
    troupe_body_unref(&body);
    return TROUPE_OK;
}

/* A node whose peer has crashed, so that all waits for it to come back; `len` large bodies do. */
static troupe_ref_t begin_away(uint64_t len)
{
    load_t load = {.to = {UID_B, trp_id_make(0, 1, 1)}, .len = len};
    memset(&source, 0, sizeof(source));
    memset(&second, 0, sizeof(second));
    scene_prepare(&a, UID_A);
    a.end.options.stall_ms = 3600000; /* Who is parked stays so. */
    scene_start(&a);
    scene_open(&b, UID_B);
    large_type = scene_type(&a, "test.large", MIB);
    scene_connect(&a, &b, NULL);
    scene_drop(&b);
    CHECK_OK(stage_do(&a.stage, stage_puppet_at(&a.stage, &source, 0), send_large, &load));
    return load.to;
}

static void end_away(void)
{
    trp_link_forget(a.end.link, UID_B);
    CHECK_EVENTUALLY(stage_stats(&a.stage).user.in_flight == 0, PAIR_WAIT_MS);
    STAGE_QUIET(&a.stage);
    scene_close(&a);
}

static void small_objects_are_not_dropped_because_large_bodies_wait(void)
{
    load_t load = {.len = 10, .object = {16, 16}};
    load.to = begin_away(QUEUE_MAX + 1);
    CHECK_EQ_U64(scene_dropped(&a, TROUPE_DROP_LINK_QUEUE_FULL), 1);
    troupe_ref_t from = stage_puppet_at(&a.stage, &second, 0);
    load.type = object_type(&a, "test.small", 0);
    CHECK_OK(stage_do(&a.stage, from, send_load, &load));
    load.type = object_type(&a, "test.any", MIB);
    CHECK_OK(stage_do(&a.stage, from, send_load, &load));
    CHECK_EQ_U64(scene_dropped(&a, TROUPE_DROP_LINK_QUEUE_FULL), 1);
    load.object.size = TROUPE_BODY_SIZE_MAX + 1;
    CHECK_OK(stage_do(&a.stage, from, send_load, &load));
    CHECK_EQ_U64(scene_dropped(&a, TROUPE_DROP_LINK_QUEUE_FULL), 11);
    end_away();
}

static troupe_err_t write_down(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)argument;
    probe_note(probe, 0);
    return TROUPE_OK;
}

static void who_sends_small_objects_is_not_parked_because_large_bodies_wait(void)
{
    load_t load = {.len = 10, .object = {16, 16}};
    load.to = begin_away(QUEUE_MARK);
    troupe_ref_t from = stage_puppet_at(&a.stage, &second, 0);
    load.type = object_type(&a, "test.small", 0);
    CHECK_OK(stage_do(&a.stage, from, send_load, &load));
    load.type = object_type(&a, "test.any", MIB);
    stage_post(&a.stage, from, send_load, &load);
    stage_post(&a.stage, from, write_down, NULL);
    CHECK_EVENTUALLY(probe_count(&second, PROBE_NOTE) == 1, PAIR_WAIT_MS);
    end_away();
}

static const check_case_t cases[] = {
    CHECK_CASE(few_bytes_that_become_a_large_object_fill_a_mailbox),
    CHECK_CASE(few_bytes_that_become_a_large_object_are_charged_to_the_ceiling),
    CHECK_CASE(small_objects_are_not_dropped_because_large_bodies_wait),
    CHECK_CASE(who_sends_small_objects_is_not_parked_because_large_bodies_wait),
};

CHECK_MAIN("link.objects", cases)
