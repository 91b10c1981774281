/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/replay.h"

#include "base/memory.h"
#include "base/number.h"
#include "pubsub/last/fetch.h"
#include "pubsub/publish/fanout.h"

/* A *round* asks each source for a page, and the sources share its values. It grows while the subscriber keeps up, and
 * shrinks if the subscriber needs more than a few pauses, because live messages queue behind the values. */
constexpr uint32_t REPLAY_ROUND_LEN_MIN = 16;
constexpr uint32_t REPLAY_ROUND_LEN_FIRST = 128;
constexpr uint32_t REPLAY_ROUND_LEN_MAX = 1024;
constexpr size_t REPLAY_ROUND_SIZE = 1024 * 1024;
constexpr uint32_t REPLAY_QUICK_PAUSES_MAX = 5;
/* Two rounds may wait in a mailbox, and they leave half of its room to other mail. */
constexpr uint32_t REPLAY_MAILBOX_SHARE = 4;

/* An actor that fails on a value asks for that value again at each restart. So its replays back off. */
constexpr uint64_t REPLAY_REPEAT_FIRST_NS = 100 * TRP_NS_PER_MS;

static trp_replay_t *replay_of(const trp_subscription_t *subscription)
{
    return TRP_CONTAINER_OR_NULL(subscription->notes, trp_replay_t, notes);
}

/* ---- pages ----------------------------------------------------------------------------------- */

static uint32_t replay_next_key(trp_pubsub_shard_t *shard)
{
    constexpr uint32_t number_max = (1u << TRP_PAGE_INDEX_SHIFT) - 1;
    uint32_t key = 0;
    do {
        shard->last_page = shard->last_page % number_max + 1;
        key = shard->d->index << TRP_PAGE_INDEX_SHIFT | shard->last_page;
    } while (trp_map_find(&shard->pages, key) != nullptr);
    return key;
}

static troupe_err_t replay_send_page(trp_pubsub_shard_t *shard, trp_last_page_t page, uint64_t version)
{
    if (page.node != 0) {
        const trp_page_message_t message = {
            .page = page, .version = version, .name = trp_atom_view(page.name), .space = (trp_space_t)page.name->space};
        uint8_t bytes[TRP_PAGE_SIZE_MAX];
        const size_t size = trp_page_encode(&message, bytes);
        return trp_link_control_send_reliably(shard->pubsub->link, page.node, TRP_SERVICE_PUBSUB, bytes, size);
    }

    page.name = trp_intern_ref(&shard->pubsub->names, page.name);
    const troupe_err_t err =
        trp_dispatcher_post(shard->d, shard->d->index, trp_last_page_serve_own, &page, sizeof(page));
    if (err != TROUPE_OK) {
        trp_intern_unref(&shard->pubsub->names, &page.name);
    }
    return err;
}

/* `page` has the name and the bounds. */
static void replay_ask(trp_pubsub_shard_t *shard, trp_replay_source_t *source, trp_last_page_t page)
{
    page.node = source->node;
    page.key = replay_next_key(shard);
    page.cursor = source->cursor;
    source->page.key = page.key;
    source->page.asked_ns = shard->d->now;
    trp_fetch_renew_timeout(shard, source);

    if (trp_map_put(&shard->pages, page.key, (uintptr_t)source) != TROUPE_OK ||
        replay_send_page(shard, page, source->replay->version) != TROUPE_OK) {
        trp_fetch_defer(shard, source);
    }
}

/* ---- rounds ---------------------------------------------------------------------------------- */

/* Returns the bounds of each page of the next round. */
static trp_last_page_t replay_plan_round(const trp_pubsub_shard_t *shard, trp_replay_t *replay,
                                         const troupe_actor_t *cell, uint32_t sources)
{
    const trp_subscription_t *subscription = replay->subscription;
    trp_mailbox_room_t room = trp_mailbox_room(cell);
    if (subscription->slow == TROUPE_SLOW_DROP_NEWEST || subscription->slow == TROUPE_SLOW_DROP_OLDEST) {
        room.len = trp_min(room.len, subscription->queue_len_max);
    }

    if (replay->pauses > REPLAY_QUICK_PAUSES_MAX) {
        replay->round_len = (uint32_t)trp_max(replay->round_len / 2, REPLAY_ROUND_LEN_MIN);
    } else if (replay->has_new_values) {
        replay->round_len = (uint32_t)trp_min(replay->round_len * 2, REPLAY_ROUND_LEN_MAX);
    }
    replay->has_new_values = false;

    /* Live messages also queue behind the pages in links, so the replays of a dispatcher share one round there. */
    const size_t share = trp_max(REPLAY_ROUND_LEN_MAX / (shard->pages.len + 1), REPLAY_ROUND_LEN_MIN);
    const size_t len = trp_min(trp_min(replay->round_len, share), room.len / REPLAY_MAILBOX_SHARE);
    const size_t size = trp_min(REPLAY_ROUND_SIZE, room.size / REPLAY_MAILBOX_SHARE);
    return (trp_last_page_t){.name = subscription->name,
                             .len_max = (uint32_t)trp_max(len / sources, 1),
                             .size_max = (uint32_t)trp_max(size / sources, 1)};
}

static bool replay_may_ask(const trp_pubsub_shard_t *shard, const trp_replay_source_t *source)
{
    return source->page.key == 0 && shard->d->now >= source->due_ns;
}

/* Begins a round if the subscriber has taken the values of the last but one. So it has work while a page is on its way.
 * False: the subscriber is behind. */
static bool replay_ask_round(trp_pubsub_shard_t *shard, trp_replay_t *replay, uint32_t sources)
{
    const troupe_actor_t *cell = trp_cell_find(shard->d, replay->subscription->actor);
    if (cell == nullptr) {
        return false;
    }

    const trp_backlog_t backlog = trp_mailbox_backlog(cell);
    if (backlog.len > 0 && ((int32_t)(backlog.taken - replay->round_end) < 0 || trp_mailbox_is_full(cell))) {
        return false;
    }

    const trp_last_page_t page = replay_plan_round(shard, replay, cell, sources);
    replay->round_end = backlog.taken + backlog.len;
    replay->pauses = 0;

    TRP_LIST_FOREACH (link, &replay->sources) {
        trp_replay_source_t *source = TRP_CONTAINER_OF(link, trp_replay_source_t, link);
        if (replay_may_ask(shard, source)) {
            replay_ask(shard, source, page);
        }
    }
    return true;
}

/* Repeats overdue pages, and asks for further ones. False: the subscriber is behind. */
static bool replay_fetch(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    uint32_t sources = 0;
    bool may_ask = false;
    TRP_LIST_FOREACH (link, &replay->sources) {
        trp_replay_source_t *source = TRP_CONTAINER_OF(link, trp_replay_source_t, link);
        if (source->page.key != 0 && shard->d->now >= source->due_ns) {
            source->timeouts++;
            trp_fetch_give_up(source);
            trp_fetch_close_page(shard, source);
        }
        if (replay_may_ask(shard, source)) {
            may_ask = true;
        }
        sources++;
    }

    return !may_ask || replay_ask_round(shard, replay, sources);
}

/* ---- stages ---------------------------------------------------------------------------------- */

/* Asks the mediator to say when the subscription is in effect on this node, or on all members. */
static troupe_err_t replay_await(trp_pubsub_shard_t *shard, const trp_replay_t *replay, bool is_cluster)
{
    const trp_place_message_t request = {
        .token = replay->token, .timeout_ms = replay->timeout_ms, .cache = shard->d->index, .is_cluster = is_cluster};
    return trp_dispatcher_post(shard->d, trp_runtime_system_index(shard->d->runtime), trp_mediator_place, &request,
                               sizeof(request));
}

/* Gives the replay a new token, so that it ignores the answers to an earlier beginning. */
static troupe_err_t replay_renew_token(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    shard->next_token++;
    TROUPE_TRY(trp_map_put(&shard->replays, shard->next_token, (uintptr_t)replay));
    if (replay->token != 0) {
        (void)trp_map_remove(&shard->replays, replay->token, nullptr);
    }
    replay->token = shard->next_token;
    return TROUPE_OK;
}

/* False: it must be tried again. A node outside its cluster would know no source. */
static bool replay_place(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    if (shard->d->now < replay->begin_ns || atomic_load(&shard->pubsub->is_joining) || trp_send_is_away(shard->d)) {
        return false;
    }
    if (replay_renew_token(shard, replay) != TROUPE_OK || replay_await(shard, replay, false) != TROUPE_OK) {
        return false;
    }

    replay->stage = TRP_REPLAY_PLACING;
    return true;
}

/* Sends the marker once no source is awaited. False: it must be tried again. */
static bool replay_catch_up(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    TRP_LIST_FOREACH (link, &replay->sources) {
        if (!TRP_CONTAINER_OF(link, trp_replay_source_t, link)->is_given_up) {
            return true;
        }
    }

    /* The entries of a new member may yet name it as a source. */
    if (!trp_pubsub_is_synced(shard->pubsub) && shard->d->now < replay->sync_due_ns) {
        return false;
    }

    const trp_subscription_t *subscription = replay->subscription;
    troupe_caught_up_t marker = {
        .topic = {.data = (const char *)subscription->name->bytes, .size = subscription->name->size},
        .seq = replay->tag,
        .missed = replay->missed,
    };
    if (!trp_pubsub_knows_all(shard->pubsub)) {
        marker.missed++;
    }

    if (trp_caught_up_send(shard->d, subscription->actor, &marker) != TROUPE_OK) {
        return false;
    }

    replay->stage = TRP_REPLAY_LIVE;
    replay->notes.has_view = true;
    return true;
}

/* Does all that can be done now, and sets the alarm for the rest. */
static void replay_step(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    trp_dispatcher_t *d = shard->d;
    trp_alarm_cancel(d, &replay->alarm);
    if (replay->subscription->state == TRP_SUBSCRIPTION_PENDING || atomic_load(&shard->pubsub->is_stopping)) {
        return;
    }

    const uint64_t now = trp_dispatcher_now_exact(d);
    bool must_pause;
    if (replay->stage == TRP_REPLAY_WAITING) {
        must_pause = !replay_place(shard, replay);
    } else {
        must_pause = !replay_fetch(shard, replay);
    }
    if (replay->stage == TRP_REPLAY_CATCHING_UP && !replay_catch_up(shard, replay)) {
        must_pause = true;
    }

    uint64_t next_ns = UINT64_MAX;
    if (must_pause) {
        next_ns = now + trp_replay_pause_ns(replay->pauses);
        replay->pauses++;
    }

    TRP_LIST_FOREACH (link, &replay->sources) {
        const uint64_t due_ns = TRP_CONTAINER_OF(link, trp_replay_source_t, link)->due_ns;
        if (due_ns > now) {
            next_ns = trp_min(next_ns, due_ns);
        }
    }

    if (next_ns != UINT64_MAX) {
        trp_alarm_set(d, &replay->alarm, next_ns);
    }
}

static void replay_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    replay_step(trp_pubsub_shard_of(d), TRP_CONTAINER_OF(alarm, trp_replay_t, alarm));
}

/* The subscription is in effect on this node, and all notices of an outage are in its subscriber's mailbox. */
static void replay_start_asking(trp_pubsub_shard_t *shard, trp_replay_t *replay, const trp_acked_message_t *acked)
{
    if (acked->error != TROUPE_OK || replay_await(shard, replay, true) != TROUPE_OK) {
        replay->stage = TRP_REPLAY_WAITING;
        return;
    }

    replay->stage = TRP_REPLAY_AWAITING_MEMBERS;
    replay->version = acked->version;
    replay->sync_due_ns = shard->d->now + trp_clock_from_ms(replay->timeout_ms);
    replay->round_len = REPLAY_ROUND_LEN_FIRST;

    const troupe_actor_t *cell = trp_cell_find(shard->d, replay->subscription->actor);
    replay->round_end = 0;
    if (cell != nullptr) {
        replay->round_end = trp_mailbox_backlog(cell).taken;
    }
    replay->pauses = 0;
    replay->missed = 0;

    /* No value may take the place of a message that waits ahead of such a notice. */
    trp_subscription_renew_mail_key(replay->subscription);
    trp_fetch_add_reachable_sources(shard, replay);
}

void trp_replay_take_ack(trp_pubsub_shard_t *shard, const trp_acked_message_t *acked)
{
    trp_replay_t *replay = trp_map_get(&shard->replays, acked->token);
    if (replay == nullptr) {
        return;
    }

    if (replay->stage == TRP_REPLAY_PLACING) {
        replay_start_asking(shard, replay, acked);
    } else if (replay->stage == TRP_REPLAY_AWAITING_MEMBERS) {
        /* A member that is silent or out of reach may have become a source meanwhile. */
        replay->stage = TRP_REPLAY_CATCHING_UP;
        replay->missed += acked->members - acked->nodes;
        if (acked->error == TROUPE_ENOMEM) {
            replay->missed++;
        }
    }

    replay_step(shard, replay);
}

/* ---- life ------------------------------------------------------------------------------------ */

/* The subscriber may have lost or emptied its view, so it gets all values again. */
static void replay_reset(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    trp_fetch_remove_sources(shard, replay);
    replay->stage = TRP_REPLAY_WAITING;
    replay->pauses = 0;
}

static troupe_err_t replay_create(trp_pubsub_shard_t *shard, trp_subscription_t *subscription)
{
    trp_replay_t *replay = trp_calloc(1, sizeof(*replay));
    if (replay == nullptr || replay_renew_token(shard, replay) != TROUPE_OK) {
        trp_free(replay);
        return TROUPE_ENOMEM;
    }

    replay->alarm.fn = replay_on_alarm;
    replay->step = replay_step;
    replay->subscription = subscription;
    trp_list_init(&replay->sources);
    subscription->notes = &replay->notes;
    return TROUPE_OK;
}

/* The subscriber asks again, as after a restart. It would take an unread marker for that of its new replay. */
static void replay_replace(const trp_pubsub_shard_t *shard, trp_replay_t *replay, troupe_actor_t *cell)
{
    const bool was_unread = trp_caught_up_withdraw(cell, trp_atom_view(replay->subscription->name), replay->tag);
    if (replay->stage == TRP_REPLAY_LIVE && !was_unread) {
        replay->repeats = 0;
    } else if (replay->stage >= TRP_REPLAY_AWAITING_MEMBERS) {
        replay->begin_ns =
            shard->d->now + trp_backoff_doubled(REPLAY_REPEAT_FIRST_NS, replay->repeats, TRP_REPLAY_DOUBLINGS_MAX);
        replay->repeats++;
    }
}

troupe_err_t trp_replay_begin(trp_pubsub_shard_t *shard, trp_subscription_t *subscription, uint64_t tag,
                              uint32_t timeout_ms)
{
    troupe_actor_t *cell = trp_cell_find(shard->d, subscription->actor);
    TROUPE_TRY(trp_mailbox_count_taken(cell));
    if (subscription->notes == nullptr) {
        TROUPE_TRY(replay_create(shard, subscription));
    } else {
        replay_replace(shard, replay_of(subscription), cell);
    }

    trp_replay_t *replay = replay_of(subscription);
    replay_reset(shard, replay);
    trp_notes_clear(&replay->notes);
    replay->tag = tag;
    replay->timeout_ms = timeout_ms;
    if (subscription->state != TRP_SUBSCRIPTION_PENDING) {
        trp_subscription_activate(&shard->cache, subscription);
        replay_step(shard, replay);
    }
    return TROUPE_OK;
}

void trp_replay_wake(trp_pubsub_shard_t *shard, trp_subscription_t *subscription)
{
    if (subscription->notes != nullptr) {
        replay_step(shard, replay_of(subscription));
    }
}

static void replay_free(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    replay_reset(shard, replay);
    trp_notes_clear(&replay->notes);
    trp_alarm_cancel(shard->d, &replay->alarm);
    replay->subscription->notes = nullptr;
    trp_free(replay);
}

void trp_replay_end(trp_pubsub_shard_t *shard, trp_subscription_t *subscription)
{
    trp_replay_t *replay = replay_of(subscription);
    if (replay != nullptr) {
        (void)trp_map_remove(&shard->replays, replay->token, nullptr);
        replay_free(shard, replay);
    }
}

void trp_replay_restart_all(trp_pubsub_shard_t *shard)
{
    TRP_MAP_FOREACH (entry, &shard->replays) {
        trp_replay_t *replay = (trp_replay_t *)(uintptr_t)entry->value;
        replay_reset(shard, replay);
        trp_notes_outdate(&replay->notes);
        trp_alarm_set(shard->d, &replay->alarm, shard->d->now);
    }
}

void trp_replay_fini(trp_pubsub_shard_t *shard)
{
    TRP_MAP_FOREACH (entry, &shard->replays) {
        replay_free(shard, (trp_replay_t *)(uintptr_t)entry->value);
    }
    trp_map_fini(&shard->replays);
    trp_map_fini(&shard->pages);
    trp_map_fini(&shard->sources);
}
