/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the link thread has to give to dispatchers when there is no memory. */

#include "actor/scheduler/dispatcher.h"
#include "net/link/events.h"
#include "scene.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define DRY (SIZE_MAX / 2) /* Message memory said to be in use: there is none left. */
#define OWED 50u           /* Tasks that are to find none. */

static scene_t scene;

static trp_depot_t *depot(void)
{
    return scene.stage.node.runtime->depot;
}

/* Runs `fn` on the link's thread, which an address that can't be reached makes tell something. */
static void on_link_thread(void (*fn)(pair_end_t *end))
{
    scene.end.on_link = fn;
    CHECK_OK(trp_link_dial(scene.end.link, "127.0.0.1:1", 0));
}

/* ---- tasks ----------------------------------------------------------------------------------- */

static _Atomic uint64_t next[SCENE_DISPATCHERS];
static _Atomic uint64_t disorder;
static _Atomic uint64_t abandoned;
static _Atomic uint64_t posted;

static void task_run(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint64_t number = 0;
    CHECK_EQ_U64(size, sizeof(number));
    memcpy(&number, payload, sizeof(number));
    if (atomic_fetch_add(&next[d->index], 1) != number) {
        atomic_fetch_add(&disorder, 1);
    }
}

static void task_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)payload;
    (void)size;
    atomic_fetch_add(&abandoned, 1);
}

/* Posts to both dispatchers until so many tasks had to be kept. */
static void post_dry(pair_end_t *end)
{
    static const uint64_t mask[TRP_LINK_MASK_WORDS] = {3};
    atomic_fetch_add(&depot()->used, DRY);
    uint64_t number = 0;
    for (; end->link->task_retry.len < OWED; number++) {
        const trp_task_t task = {task_run, task_abandon, &number, sizeof(number)};
        CHECK_OK(trp_task_retry_post(&end->link->task_retry, mask, &task));
    }
    atomic_store(&posted, number);
}

static void open_dry(void)
{
    memset(next, 0, sizeof(next));
    atomic_store(&disorder, 0);
    atomic_store(&abandoned, 0);
    atomic_store(&posted, 0);
    scene_open(&scene, UID_A);
    on_link_thread(post_dry);
    CHECK_EVENTUALLY(atomic_load(&posted) > 0, PAIR_WAIT_MS);
}

static void a_task_without_memory_waits_for_it_and_keeps_its_place(void)
{
    open_dry();
    uint64_t len = atomic_load(&posted);
    CHECK_GE_U64(len, OWED);
    CHECK_LT_U64(atomic_load(&next[1]), len);
    atomic_fetch_sub(&depot()->used, DRY);
    for (uint32_t i = 0; i < SCENE_DISPATCHERS; i++) {
        CHECK_EVENTUALLY(atomic_load(&next[i]) == len, PAIR_WAIT_MS);
    }
    CHECK_EQ_U64(atomic_load(&disorder), 0);
    scene_close(&scene);
    CHECK_EQ_U64(atomic_load(&abandoned), 0);
}

static void what_is_owed_at_the_end_is_abandoned(void)
{
    open_dry();
    trp_link_stop(scene.end.link);
    atomic_fetch_sub(&depot()->used, DRY);
    scene_close(&scene);
    uint64_t run = atomic_load(&next[0]) + atomic_load(&next[1]);
    CHECK_GT_U64(atomic_load(&abandoned), 0);
    CHECK_EQ_U64(run + atomic_load(&abandoned), SCENE_DISPATCHERS * atomic_load(&posted));
    CHECK_EQ_I64(trp_memory_live(), scene.stage.memory_before);
}

/* ---- events ---------------------------------------------------------------------------------- */

#define MISSED 8u

static _Atomic uint64_t told;
static _Atomic uint64_t missed;
static _Atomic bool is_dry; /* The listener takes nothing meanwhile. */

static void on_event(void *context, trp_dispatcher_t *d, const trp_link_event_t *event)
{
    (void)context;
    (void)d;
    while (atomic_load(&is_dry)) {
        check_rest();
    }
    atomic_fetch_add(&missed, event->missed);
    atomic_fetch_add(&told, event->kind == TRP_LINK_EVENT_FAILED);
}

static void listen_for_events(scene_t *made)
{
    CHECK_OK(trp_link_listen(made->end.link, SCENE_DISPATCHERS, on_event, NULL));
}

static void tell_dry(pair_end_t *end)
{
    atomic_store(&is_dry, true);
    trp_memory_fail_after(0);
    for (uint32_t i = 0; i < TRP_LINK_SPARE_EVENTS + MISSED; i++) {
        trp_events_failed(end->link, "127.0.0.1:2", TROUPE_ENOMEM, trp_view_from_string("dry"));
    }
    CHECK_GE_U64(trp_memory_fail_off(), TRP_LINK_SPARE_EVENTS + MISSED);
    trp_events_failed(end->link, "127.0.0.1:2", TROUPE_ENOMEM, trp_view_from_string("after"));
    atomic_store(&is_dry, false);
}

static void an_event_is_told_without_memory_or_counted_with_the_next(void)
{
    atomic_store(&told, 0);
    atomic_store(&missed, 0);
    scene_prepare(&scene, UID_A);
    scene.on_made = listen_for_events;
    scene_start(&scene);
    for (uint64_t turn = 1; turn <= 2; turn++) { /* The spare ones can be taken again. */
        scene.end.on_link = tell_dry;
        trp_link_redial(scene.end.link, turn == 1 ? "127.0.0.1:1" : "127.0.0.1:3");
        /* That of the address, the spare ones, and the one behind them. */
        CHECK_EVENTUALLY(atomic_load(&told) == turn * (TRP_LINK_SPARE_EVENTS + 2), PAIR_WAIT_MS);
        CHECK_EQ_U64(atomic_load(&missed), turn * MISSED);
    }
    scene_close(&scene);
    CHECK_EQ_I64(trp_memory_live(), scene.stage.memory_before);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_task_without_memory_waits_for_it_and_keeps_its_place),
    CHECK_CASE(what_is_owed_at_the_end_is_abandoned),
    CHECK_CASE(an_event_is_told_without_memory_or_counted_with_the_next),
};

CHECK_MAIN("link.owed", cases)
