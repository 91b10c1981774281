/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The keeper's life, and its mailbox. A message that is no note only wakes it. */

#include "pubsub/keeper.h"

#include <troupe/timer.h>

#include "actor/delivery/send.h"
#include "base/clock.h"
#include "pubsub/claims.h"
#include "pubsub/handover.h"
#include "pubsub/history.h"
#include "pubsub/keeper_serve.h"

#define KEEPER_TIMER_KEY 1u
#define KEEPER_LOOK_MS 100u /* Between two looks at what it waits for. */
/* The stash counts as mail, and must leave room for the notes that end the wait. */
#define KEEPER_STASH_SIZE_MAX (TRP_MAILBOX_SIZE_MAX / 2)

/* ---- the actor ------------------------------------------------------------------------------- */

static bool keeper_is_holding(const trp_keeper_t *keeper)
{
    return keeper->phase == TRP_KEEPER_JOINING || trp_handover_is_paused(keeper);
}

static troupe_err_t keeper_hold(trp_keeper_t *keeper, const trp_note_t *request)
{
    if (keeper->stash_size >= KEEPER_STASH_SIZE_MAX) {
        return TROUPE_EFULL;
    }
    keeper->stash_size += trp_note_size(request);
    return troupe_stash(keeper->self);
}

static troupe_err_t keeper_dispatch(trp_keeper_t *keeper, troupe_ref_t sender,
                                    const trp_note_t *note)
{
    switch (note->kind) {
    case TRP_NOTE_APPEND:
    case TRP_NOTE_ASK:
        if (note->hops == 0 && keeper_is_holding(keeper)) {
            return keeper_hold(keeper, note);
        }
        return trp_keeper_serve(keeper, note);
    case TRP_NOTE_TRANSFER:
        return trp_keeper_inherit(keeper, note);
    case TRP_NOTE_YIELD:
        trp_keeper_yield(keeper, note->topic);
        return TROUPE_OK;
    case TRP_NOTE_PAUSE:
    case TRP_NOTE_PAUSED:
    case TRP_NOTE_RESUME:
        return trp_handover_receive(keeper, sender, note);
    case TRP_NOTE_ENTRY:
    case TRP_NOTE_GAP:
    case TRP_NOTE_CAUGHT_UP:
    case TRP_NOTE_REPLAY:
        break;
    }
    return TROUPE_EPROTOCOL;
}

/* From now on the other nodes may choose it. */
static troupe_err_t keeper_enlist(trp_keeper_t *keeper)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.no_ack = true;
    troupe_err_t err = troupe_put(keeper->self, &options);
    if (err == TROUPE_OK) {
        keeper->phase = TRP_KEEPER_SERVING;
    }
    return err;
}

static void keeper_advance(trp_keeper_t *keeper)
{
    if (keeper->phase == TRP_KEEPER_JOINING &&
        atomic_load_explicit(&keeper->may_serve, memory_order_relaxed)) {
        trp_keeper_report(keeper, "enlist", keeper_enlist(keeper));
    }
    if (trp_handover_is_under_way(keeper)) {
        trp_keeper_report(keeper, "hand_over", trp_handover_advance(keeper));
    }
    if (keeper->stash_size > 0 && !keeper_is_holding(keeper)) {
        keeper->stash_size = 0;
        troupe_unstash_all(keeper->self);
    }
}

/* The timer runs only while something waits. */
static troupe_err_t keeper_set_timer(trp_keeper_t *keeper)
{
    if (keeper->stash_size == 0 && !trp_handover_is_under_way(keeper)) {
        return TROUPE_OK;
    }
    if (troupe_timer_is_active(keeper->self, KEEPER_TIMER_KEY)) {
        return TROUPE_OK;
    }
    return troupe_timer_once(keeper->self, KEEPER_TIMER_KEY, KEEPER_LOOK_MS, TROUPE_TYPE_BYTES,
                             NULL, 0);
}

static void keeper_show_archive(trp_keeper_t *keeper)
{
    const trp_archive_t *archive = &keeper->archive;
    trp_keeper_counts_t *counts = &keeper->counts;
    atomic_store_explicit(&counts->histories, trp_table_len(&archive->histories),
                          memory_order_relaxed);
    atomic_store_explicit(&counts->entries, archive->len, memory_order_relaxed);
    atomic_store_explicit(&counts->bytes, archive->size, memory_order_relaxed);
    atomic_store_explicit(&counts->evicted, archive->evicted, memory_order_relaxed);
}

static troupe_err_t keeper_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    trp_keeper_t *keeper = *(trp_keeper_t **)state;
    trp_note_t note = {0};
    troupe_err_t err = trp_history_unpack(self, message, &note);
    if (err == TROUPE_OK) {
        trp_keeper_report(keeper, "serve", keeper_dispatch(keeper, message->sender, &note));
    } else if (err != TROUPE_ETYPE) {
        trp_keeper_report(keeper, "read", err);
    }
    /* Never for a request: it may be on its way into the stash, and would stay behind there. */
    if (note.topic.size == 0) {
        keeper_advance(keeper);
    } else {
        atomic_store_explicit(&keeper->is_used, true, memory_order_relaxed);
    }
    trp_keeper_report(keeper, "timer", keeper_set_timer(keeper));
    keeper_show_archive(keeper);
    return TROUPE_OK;
}

static troupe_err_t keeper_init(troupe_actor_t *self, void *state, const void *args)
{
    trp_keeper_t *keeper = *(trp_keeper_t *const *)args;
    *(trp_keeper_t **)state = keeper;
    keeper->self = self;
    return trp_site_get(self, &keeper->site);
}

static const troupe_behavior_t keeper_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.keeper",
    .state_size = sizeof(trp_keeper_t *),
    .init = keeper_init,
    .receive = keeper_receive,
};

/* ---- life ------------------------------------------------------------------------------------ */

static void keeper_on_removed(void *context, trp_view_t topic)
{
    trp_keeper_report(context, "unclaim", trp_claims_set(context, topic, false));
}

static troupe_err_t keeper_register(trp_keeper_t *keeper)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    options.name = "troupe.history";
    options.version = 1;
    options.size_max = TRP_NOTE_SIZE_MAX;
    return trp_types_register(&keeper->pubsub->runtime->types, &options, &keeper->type);
}

troupe_err_t trp_keeper_create(trp_pubsub_t *pubsub, uint64_t size_max, uint32_t histories_max,
                               trp_keeper_t **ret_keeper)
{
    trp_keeper_t *keeper = trp_calloc(1, sizeof(*keeper));
    if (keeper == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_archive_options_t archive = {0, size_max, histories_max, keeper_on_removed, keeper};
    keeper->pubsub = pubsub;
    troupe_err_t err = trp_random_system(&archive.seed, sizeof(archive.seed));
    if (err == TROUPE_OK) {
        err = keeper_register(keeper);
    }
    if (err != TROUPE_OK) {
        trp_free(keeper);
        return err;
    }
    keeper->phase = pubsub->link != NULL ? TRP_KEEPER_JOINING : TRP_KEEPER_SERVING;
    trp_archive_init(&keeper->archive, &archive);
    trp_map_init(&keeper->leavers);
    trp_map_init(&keeper->awaited);
    trp_latch_init(&keeper->retired);
    pubsub->keeper = keeper;
    *ret_keeper = keeper;
    return TROUPE_OK;
}

void trp_keeper_destroy(trp_keeper_t **keeper_p)
{
    trp_keeper_t *keeper = *keeper_p;
    if (keeper != NULL) {
        trp_archive_fini(&keeper->archive);
        trp_map_fini(&keeper->leavers);
        trp_map_fini(&keeper->awaited);
        trp_free(keeper);
        *keeper_p = NULL;
    }
}

troupe_err_t trp_keeper_start(trp_keeper_t *keeper)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    if (keeper == NULL) {
        return TROUPE_OK;
    }
    trp_runtime_t *runtime = keeper->pubsub->runtime;
    options.name = TRP_KEEPER_NAME;
    options.args = &keeper;
    options.args_size = sizeof(trp_keeper_t *);
    options.place = TROUPE_PLACE(0);
    return trp_runtime_spawn(runtime, runtime->guardian_system, &keeper_behavior, &options,
                             &keeper->ref);
}

/* ---- the node's wishes ----------------------------------------------------------------------- */

static void keeper_wake_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_letter_spec_t spec = {.type = TROUPE_TYPE_BYTES};
    TRP_ASSERT(size == sizeof(spec.to));
    memcpy(&spec.to, payload, size);
    (void)!trp_send(d, &spec);
}

/* Should it not be woken, the next request sets its timer. */
static void keeper_wish(const trp_keeper_t *keeper, _Atomic bool *wish)
{
    if (!atomic_exchange(wish, true)) {
        (void)!trp_runtime_post(keeper->pubsub->runtime, trp_id_dispatcher(keeper->ref.id),
                                keeper_wake_task, &keeper->ref, sizeof(keeper->ref));
    }
}

void trp_keeper_ready(trp_keeper_t *keeper)
{
    if (keeper != NULL) {
        keeper_wish(keeper, &keeper->may_serve);
    }
}

void trp_keeper_leave(trp_keeper_t *keeper)
{
    if (keeper != NULL) {
        keeper_wish(keeper, &keeper->must_leave);
    }
}

bool trp_keeper_may_go(trp_keeper_t *keeper)
{
    return keeper == NULL || !atomic_load(&keeper->is_used) || trp_latch_is_set(&keeper->retired);
}

troupe_err_t trp_keeper_leave_and_wait(trp_keeper_t *keeper, uint64_t deadline_ns)
{
    if (deadline_ns > trp_clock_now()) { /* Else the others would pause for nothing. */
        trp_keeper_leave(keeper);
    }
    bool is_over = trp_keeper_may_go(keeper) || trp_latch_wait(&keeper->retired, deadline_ns);
    return is_over ? TROUPE_OK : TROUPE_ETIMEOUT;
}
