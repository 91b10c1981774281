/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The pacer of one client's calls, with a servant whose probes the test answers. */

#include <string.h>

#include "base/memory.h"
#include "base/random.h"
#include "rpc/call_pacer.h"
#include "support/check.h"

#define KEYS_LEN 50u
#define CALLS_LEN 5000u
#define BUSY_KEY 1u

typedef struct call {
    trp_paced_call_t paced;
    uint32_t number; /* Among the calls to its key. */
} call_t;

typedef struct scene {
    trp_dispatcher_t d;
    trp_call_pacer_t pacer;
    call_t calls[CALLS_LEN];
    uint32_t calls_len;
    size_t call_size;
    uint32_t made[KEYS_LEN + 1];
    uint32_t sent[KEYS_LEN + 1];
    trp_call_queue_t *probes[2 * (KEYS_LEN + 1)];
    uint32_t probes_len;
} scene_t;

static scene_t scene;

static bool on_probe(void *context, trp_call_queue_t *queue, uint8_t *probe TRP_UNUSED, size_t size TRP_UNUSED)
{
    (void)context;
    REQUIRE(scene.probes_len < TRP_ARRAY_LEN(scene.probes));
    scene.probes[scene.probes_len++] = queue;
    return true;
}

static void send_call(const call_t *call, bool is_paced)
{
    uint8_t frame[TRP_REQUEST_SIZE];
    trp_request_put(frame, &(trp_request_t){.kind = TRP_REQUEST_CALL, .flags = TRP_REQUEST_ONEWAY});
    const trp_sent_call_t sent = {trp_view_make(frame, scene.call_size), call->paced.key, is_paced ? on_probe : NULL,
                                  NULL};
    CHECK_EQ_U64(call->number, scene.sent[call->paced.key]++);
    (void)trp_call_pacer_count(&scene.pacer, &scene.d, &sent);
}

static void send_waiting(bool is_paced)
{
    trp_paced_call_t *call = NULL;
    while ((call = trp_call_pacer_pop(&scene.pacer, is_paced)) != NULL) {
        send_call(TRP_CONTAINER_OF(call, call_t, paced), is_paced);
    }
}

static void make_call(uint64_t key)
{
    call_t *call = &scene.calls[scene.calls_len++];
    *call = (call_t){.paced.key = key, .number = scene.made[key]++};
    if (trp_call_pacer_is_open(&scene.pacer, key)) {
        send_call(call, true);
    } else {
        trp_call_pacer_push(&scene.pacer, &call->paced);
    }
}

/* A probe that fails keeps its window at the least size, however long this test takes. */
static void end_probe(uint32_t index)
{
    trp_call_queue_t *queue = scene.probes[index];
    scene.probes[index] = scene.probes[--scene.probes_len];
    trp_call_pacer_end_probe(queue, false);
    send_waiting(true);
}

static void end_probes_except_for(uint64_t key)
{
    for (uint32_t i = 0; i < scene.probes_len;) {
        if (scene.probes[i]->by_key.key == key) {
            i++;
        } else {
            end_probe(i);
            i = 0;
        }
    }
}

static void begin(uint64_t seed)
{
    memset(&scene, 0, sizeof(scene));
    scene.call_size = TRP_REQUEST_SIZE;
    trp_random_seed(&scene.d.random, seed);
    trp_call_pacer_init(&scene.pacer);
}

static void finish(void)
{
    CHECK_EQ_BYTES(scene.sent, sizeof(scene.sent), scene.made, sizeof(scene.made));
    CHECK_EQ_U64(scene.pacer.probes, scene.probes_len);
    trp_call_pacer_fini(&scene.pacer);
}

static void a_busy_key_gets_few_calls_and_holds_up_no_other(void)
{
    for (uint64_t period = 1; period <= KEYS_LEN; period++) {
        begin(period);
        for (uint32_t i = 0; i < CALLS_LEN; i++) {
            make_call(1 + i % period);
        }
        end_probes_except_for(BUSY_KEY);
        CHECK_LE_U64(scene.sent[BUSY_KEY], period == 1 ? 6 : 30);
        for (uint64_t key = BUSY_KEY + 1; key <= period; key++) {
            CHECK_EQ_U64(scene.sent[key], scene.made[key]);
        }
        send_waiting(false);
        finish();
    }
}

static void the_calls_to_a_key_keep_their_order_however_probes_end(void)
{
    for (uint64_t seed = 0; seed < 50; seed++) {
        begin(seed);
        while (scene.calls_len < CALLS_LEN) {
            trp_random_t *random = &scene.d.random;
            if (scene.probes_len > 0 && trp_random_below(random, 10) <= seed % 8) {
                end_probe((uint32_t)trp_random_below(random, scene.probes_len));
            } else {
                make_call(trp_random_below(random, 2 + seed % (KEYS_LEN - 1)));
            }
        }
        end_probes_except_for(UINT64_MAX);
        CHECK_EQ_U64(scene.pacer.by_key.len, 0);
        finish();
    }
}

/* The pacer reads only the head of a call. */
static void the_calls_to_all_busy_keys_have_one_bound(void)
{
    begin(1);
    scene.call_size = TRP_CALL_PACER_SIZE_MAX / 8;
    for (uint64_t key = 1; key <= KEYS_LEN; key++) {
        make_call(key);
    }
    for (uint32_t i = 0; i < scene.probes_len; i++) {
        while (i < scene.probes_len && scene.probes[i] == &scene.pacer.servant) {
            end_probe(i);
        }
    }
    CHECK_EQ_U64(scene.sent[8], 1);
    CHECK_EQ_U64(scene.sent[9], 0);
    end_probes_except_for(UINT64_MAX);
    finish();
}

static void no_call_is_lost_without_memory(void)
{
    for (uint64_t len = 0, failures = 1; failures > 0; len++) {
        begin(1);
        trp_memory_fail_after(len);
        for (uint32_t i = 0; i < 40; i++) {
            make_call(1 + i % 3);
        }
        end_probes_except_for(UINT64_MAX);
        failures = trp_memory_fail_off();
        finish();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_busy_key_gets_few_calls_and_holds_up_no_other),
    CHECK_CASE(the_calls_to_a_key_keep_their_order_however_probes_end),
    CHECK_CASE(the_calls_to_all_busy_keys_have_one_bound),
    CHECK_CASE(no_call_is_lost_without_memory),
};

CHECK_MAIN("rpc.pacer", cases)
