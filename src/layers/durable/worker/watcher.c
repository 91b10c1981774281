/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor that watches a thread's batch, and the state that the two share. */

#include "durable/worker/watcher.h"

#include <troupe/timer.h>

#include "actor/api/actor.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/memory.h"

#define WATCHER_TIMER 1u

/*     entries   | with verdicts | running | to give back ... len */
typedef struct watcher_batch {
    size_t running;
    size_t len; /* 0: no batch is watched. */
    troupe_lease_t leases[TRP_DURABLE_WATCHER_LEN];
    trp_buf_t verdicts;
} watcher_batch_t;

struct trp_durable_watcher {
    trp_durable_client_t client; /* These two never change. */
    char name[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    pthread_mutex_t mutex; /* Guards the rest. */
    uint32_t refs;         /* The thread, and each actor. One may still be stopping when the next begins. */
    bool is_awake;         /* An actor will look at the batch again. */
    bool is_cut;           /* The actor has given the rest back. */
    uint64_t until_ns;     /* It does that then. */
    watcher_batch_t batch;
};

static void watcher_unref(trp_durable_watcher_t *watcher)
{
    pthread_mutex_lock(&watcher->mutex);
    const bool is_last = --watcher->refs == 0;
    pthread_mutex_unlock(&watcher->mutex);
    if (is_last) {
        pthread_mutex_destroy(&watcher->mutex);
        trp_buf_fini(&watcher->batch.verdicts);
        trp_free(watcher);
    }
}

/* ---- the actor ------------------------------------------------------------------------------- */

/* If these messages are lost, the thread's next FETCH does the same. */
static void watcher_cut(troupe_actor_t *self, const trp_durable_watcher_t *watcher, watcher_batch_t *batch)
{
    for (size_t i = batch->running + 1; i < batch->len; i++) {
        const trp_durable_settlement_t back = {.lease = batch->leases[i], .verdict = TRP_DURABLE_GIVE_BACK};
        (void)!trp_durable_put_settlement(&batch->verdicts, &back);
    }
    const trp_view_t name = trp_view_from_string(watcher->name);
    const trp_durable_frame_t frames[] = {
        {.op = TRP_DURABLE_SETTLE_MANY, .consumer = name, .settle.settlements = trp_buf_view(&batch->verdicts)},
        {.op = TRP_DURABLE_PROGRESS,
         .consumer = name,
         .progress = {watcher->client.id, batch->leases[batch->running].seq}}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(frames); i++) {
        (void)!trp_durable_client_send(self, &watcher->client, &frames[i], NULL);
    }
    trp_buf_fini(&batch->verdicts);
}

static troupe_err_t watcher_sleep(troupe_actor_t *self, const trp_durable_watcher_t *watcher, uint64_t until_ns)
{
    return troupe_timer_once(self, WATCHER_TIMER, trp_clock_left_ms(until_ns), watcher->client.type, NULL, 0);
}

/* Its only mail is its timer. It ends when it finds no batch to watch, so an idle worker costs nothing. */
static troupe_err_t watcher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message TRP_UNUSED)
{
    trp_durable_watcher_t *watcher = *(trp_durable_watcher_t **)state;
    pthread_mutex_lock(&watcher->mutex);
    watcher_batch_t batch = watcher->batch;
    const uint64_t until_ns = watcher->until_ns;
    const bool is_running = batch.running < batch.len && !watcher->is_cut;
    const bool is_late = is_running && trp_clock_now() >= until_ns;
    const bool goes_on = is_running && !is_late && watcher_sleep(self, watcher, until_ns) == TROUPE_OK;
    if (is_late) { /* The copy takes the verdicts over. */
        watcher->is_cut = true;
        trp_buf_init(&watcher->batch.verdicts, TRP_DURABLE_VERDICTS_SIZE_MAX);
    }
    watcher->is_awake = goes_on;
    pthread_mutex_unlock(&watcher->mutex);
    if (is_late) {
        watcher_cut(self, watcher, &batch);
    }
    if (!goes_on) {
        troupe_stop(self);
    }
    return TROUPE_OK;
}

static troupe_err_t watcher_init(troupe_actor_t *self, void *state, const void *args)
{
    trp_durable_watcher_t *watcher = *(trp_durable_watcher_t *const *)args;
    pthread_mutex_lock(&watcher->mutex);
    const troupe_err_t err = watcher_sleep(self, watcher, watcher->until_ns);
    if (err == TROUPE_OK) {
        *(trp_durable_watcher_t **)state = watcher;
        watcher->refs++;
        watcher->is_awake = true;
    }
    pthread_mutex_unlock(&watcher->mutex);
    return err;
}

static void watcher_stop(troupe_actor_t *self TRP_UNUSED, void *state, troupe_err_t reason TRP_UNUSED)
{
    trp_durable_watcher_t *watcher = *(trp_durable_watcher_t **)state;
    if (watcher != NULL) {
        watcher_unref(watcher);
    }
}

static const troupe_behavior_t watcher_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.watcher",
    .state_size = sizeof(trp_durable_watcher_t *),
    .init = watcher_init,
    .receive = watcher_receive,
    .stop = watcher_stop,
};

/* ---- the thread ------------------------------------------------------------------------------ */

static trp_durable_watcher_t *watcher_create(const trp_durable_client_t *client, trp_view_t name)
{
    trp_durable_watcher_t *watcher = trp_calloc(1, sizeof(*watcher));
    if (watcher != NULL) {
        (void)pthread_mutex_init(&watcher->mutex, NULL);
        memcpy(watcher->name, name.data, name.size);
        watcher->client = *client;
        watcher->refs = 1;
        trp_buf_init(&watcher->batch.verdicts, TRP_DURABLE_VERDICTS_SIZE_MAX);
    }
    return watcher;
}

void trp_durable_watcher_begin(trp_durable_watcher_t **watcher_p, const trp_durable_client_t *client, trp_view_t name,
                               const trp_durable_batch_t *batch, uint64_t time_ns)
{
    TRP_DEFER_CANCEL();
    if (*watcher_p == NULL) {
        *watcher_p = watcher_create(client, name);
    }
    trp_durable_watcher_t *watcher = *watcher_p;
    if (watcher == NULL) {
        return;
    }
    trp_view_t items = batch->entries;
    trp_durable_entry_t entry;
    pthread_mutex_lock(&watcher->mutex);
    while (watcher->batch.len < TRP_DURABLE_WATCHER_LEN && trp_durable_take_entry(&items, &entry)) {
        watcher->batch.leases[watcher->batch.len++] = (troupe_lease_t){entry.seq, batch->lease_id, batch->generation};
    }
    watcher->until_ns = trp_clock_now() + time_ns;
    const bool is_awake = watcher->is_awake;
    pthread_mutex_unlock(&watcher->mutex);
    if (!is_awake) { /* The spawn waits for the actor's init, so the thread's reference covers that. */
        const troupe_spawn_options_t spawn = TRP_SPAWN_WITH(watcher);
        (void)!trp_runtime_spawn_system(trp_node_runtime(client->node), &watcher_behavior, &spawn, NULL);
    }
}

bool trp_durable_watcher_next(trp_durable_watcher_t *watcher, const trp_durable_settlement_t *verdict)
{
    if (watcher == NULL) {
        return true;
    }
    pthread_mutex_lock(&watcher->mutex);
    if (watcher->batch.running < watcher->batch.len) {
        watcher->batch.running++;
        /* A kept entry stays with its worker until the next FETCH, so that the worker's progress covers it. */
        if (verdict->verdict != TRP_DURABLE_KEEP) {
            (void)!trp_durable_put_settlement(&watcher->batch.verdicts, verdict);
        }
    }
    const bool goes_on = !watcher->is_cut;
    pthread_mutex_unlock(&watcher->mutex);
    return goes_on;
}

void trp_durable_watcher_end(trp_durable_watcher_t *watcher)
{
    if (watcher != NULL) {
        pthread_mutex_lock(&watcher->mutex);
        watcher->batch.running = 0;
        watcher->batch.len = 0;
        trp_buf_clear(&watcher->batch.verdicts);
        watcher->is_cut = false;
        pthread_mutex_unlock(&watcher->mutex);
    }
}

void trp_durable_watcher_destroy(trp_durable_watcher_t **watcher_p)
{
    if (*watcher_p != NULL) {
        trp_durable_watcher_end(*watcher_p);
        watcher_unref(*watcher_p);
        *watcher_p = NULL;
    }
}
