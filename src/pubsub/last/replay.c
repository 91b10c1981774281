/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/replay.h"

#include "base/backoff.h"
#include "base/memory.h"
#include "pubsub/last/notes.h"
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

constexpr uint64_t REPLAY_PAUSE_FIRST_NS = TRP_NS_PER_MS / 2;
constexpr uint32_t REPLAY_DOUBLINGS_MAX = 6;
/* An actor that fails on a value asks for that value again at each restart. So its replays back off. */
constexpr uint64_t REPLAY_REPEAT_FIRST_NS = 100 * TRP_NS_PER_MS;
/* After a page's END, its values are in a link's queue, perhaps behind many others. They get so many timeouts. */
constexpr uint32_t REPLAY_TRANSIT_TIMEOUTS = 8;

typedef enum replay_stage : uint8_t {
    REPLAY_WAITING,
    REPLAY_PLACING,
    REPLAY_AWAITING_MEMBERS,
    REPLAY_CATCHING_UP,
    REPLAY_LIVE,
} replay_stage_t;

typedef struct replay_state {
    trp_notes_t notes;
    trp_alarm_t alarm;
    trp_subscription_t *subscription;
    trp_list_t sources; /* Those that have more to send. */
    uint64_t token;     /* Its key in the shard's `replays`, and the token of its acknowledgements. */
    uint64_t tag;
    uint64_t version;     /* The registry's version that has the subscription. */
    uint64_t sync_due_ns; /* Until then, the marker waits for the entries of new members. */
    uint64_t begin_ns;    /* It does not begin before this time. */
    uint32_t repeats;     /* The replays in a row that were replaced before their marker was read. */
    uint32_t timeout_ms;
    uint32_t missed;
    uint32_t round_len;
    uint32_t round_end; /* The subscriber's `taken` after the mail that waited when the last round began. */
    uint32_t pauses;
    replay_stage_t stage;
    bool has_new_values; /* Since the last round began. */
} replay_t;

typedef struct replay_source {
    trp_list_link_t link;
    replay_t *replay;
    uint64_t node; /* 0: this node. */
    uint32_t cursor;
    uint32_t timeouts;
    uint32_t refusals;   /* Pages in a row that have ended where they began. */
    uint64_t refused_ns; /* The pauses after them. */
    uint64_t due_ns;     /* When its page is overdue. Without a page, when it may be asked. */
    bool is_missed;      /* It counts in `missed`. */
    bool is_given_up;    /* The marker does not wait for it. */
    struct {
        uint32_t key; /* 0: no page is open. */
        uint32_t arrived;
        uint32_t len; /* This and the cursor are from its END. */
        uint32_t next_cursor;
        uint64_t asked_ns;
        bool has_end;
    } page;
} replay_source_t;

static void replay_step(trp_pubsub_shard_t *shard, replay_t *replay);

static replay_t *replay_of(const trp_subscription_t *subscription)
{
    return TRP_CONTAINER_OR_NULL(subscription->notes, replay_t, notes);
}

static uint64_t replay_pause_ns(uint32_t earlier_pauses)
{
    return trp_backoff_doubled(REPLAY_PAUSE_FIRST_NS, earlier_pauses, REPLAY_DOUBLINGS_MAX);
}

/* ---- sources --------------------------------------------------------------------------------- */

static void replay_miss(replay_source_t *source)
{
    if (!source->is_missed) {
        source->is_missed = true;
        source->replay->missed++;
    }
}

static void replay_give_up(replay_source_t *source)
{
    replay_miss(source);
    source->is_given_up = true;
}

static void replay_close_page(trp_pubsub_shard_t *shard, replay_source_t *source)
{
    if (source->page.key != 0) {
        (void)trp_map_remove(&shard->pages, source->page.key, nullptr);
    }
    memset(&source->page, 0, sizeof(source->page));
    source->due_ns = 0;
}

static void replay_remove_source(trp_pubsub_shard_t *shard, replay_source_t *source)
{
    replay_close_page(shard, source);
    trp_list_remove(&source->link);
    trp_free(source);
}

static void replay_remove_sources(trp_pubsub_shard_t *shard, replay_t *replay)
{
    TRP_LIST_FOREACH_SAFE (link, &replay->sources) {
        replay_remove_source(shard, TRP_CONTAINER_OF(link, replay_source_t, link));
    }
}

static void replay_add_source(replay_t *replay, uint64_t node)
{
    replay_source_t *source = trp_calloc(1, sizeof(*source));
    if (source == nullptr) {
        replay->missed++;
        return;
    }

    source->replay = replay;
    source->node = node;
    trp_list_push_back(&replay->sources, &source->link);
}

/* The others are counted with the members that do not acknowledge. */
static void replay_add_reachable_sources(const trp_pubsub_shard_t *shard, replay_t *replay)
{
    replay_add_source(replay, 0);
    TRP_MAP_FOREACH (entry, &shard->sources) {
        if (entry->value == TRP_SOURCE_REACHABLE) {
            replay_add_source(replay, entry->key);
        }
    }
}

/* A source that returns is asked from its start, because its publishes may have been dropped meanwhile. */
static void replay_change_source(trp_pubsub_shard_t *shard, replay_t *replay, const trp_source_message_t *change)
{
    TRP_LIST_FOREACH_SAFE (link, &replay->sources) {
        replay_source_t *source = TRP_CONTAINER_OF(link, replay_source_t, link);
        if (source->node != change->node) {
            continue;
        }
        if (change->state != TRP_SOURCE_REACHABLE) {
            replay_miss(source);
        }
        replay_remove_source(shard, source);
    }

    if (change->state == TRP_SOURCE_REACHABLE) {
        replay_add_source(replay, change->node);
    }
    trp_alarm_set(shard->d, &replay->alarm, shard->d->now);
}

void trp_replay_source_changed(trp_dispatcher_t *d, void *payload, size_t size)
{
    const trp_source_message_t change = TRP_PAYLOAD(trp_source_message_t, payload, size);
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    if (shard == nullptr) {
        return;
    }

    if (change.state == TRP_SOURCE_GONE) {
        (void)trp_map_remove(&shard->sources, change.node, nullptr);
    } else if (trp_map_put(&shard->sources, change.node, change.state) != TROUPE_OK) {
        TRP_LOG(shard->pubsub->options.log, TROUPE_LOG_PUBSUB, TROUPE_LOG_ERROR, "registry.entry_lost",
                "owner=%llx error=%s", (unsigned long long)change.node, troupe_err_name(TROUPE_ENOMEM));
    }

    TRP_MAP_FOREACH (entry, &shard->replays) {
        replay_t *replay = (replay_t *)(uintptr_t)entry->value;
        if (replay->stage >= REPLAY_AWAITING_MEMBERS) {
            replay_change_source(shard, replay, &change);
        }
    }
}

/* ---- pages ----------------------------------------------------------------------------------- */

/* Each value that arrives renews the timeout, so it runs only while the source is silent. */
static void replay_renew_timeout(const trp_pubsub_shard_t *shard, replay_source_t *source)
{
    const uint32_t factor = source->page.has_end ? REPLAY_TRANSIT_TIMEOUTS : 1;
    const uint64_t timeout_ns = factor * trp_clock_from_ms(source->replay->timeout_ms);
    source->due_ns = shard->d->now + trp_backoff_doubled(timeout_ns, source->timeouts, REPLAY_DOUBLINGS_MAX);
}

/* The source could not serve a page yet. It is asked again after a pause. */
static void replay_defer(trp_pubsub_shard_t *shard, replay_source_t *source)
{
    const uint64_t pause_ns = replay_pause_ns(source->refusals);
    replay_close_page(shard, source);
    source->due_ns = shard->d->now + pause_ns;
    source->refusals++;
    source->refused_ns += pause_ns;

    if (source->refused_ns > trp_clock_from_ms(source->replay->timeout_ms)) {
        replay_give_up(source);
    }
}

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
    const troupe_err_t err = trp_dispatcher_post(shard->d, shard->d->index, trp_page_serve_own, &page, sizeof(page));
    if (err != TROUPE_OK) {
        trp_intern_unref(&shard->pubsub->names, &page.name);
    }
    return err;
}

/* `page` has the name and the bounds. */
static void replay_ask(trp_pubsub_shard_t *shard, replay_source_t *source, trp_last_page_t page)
{
    page.node = source->node;
    page.key = replay_next_key(shard);
    page.cursor = source->cursor;
    source->page.key = page.key;
    source->page.asked_ns = shard->d->now;
    replay_renew_timeout(shard, source);

    if (trp_map_put(&shard->pages, page.key, (uintptr_t)source) != TROUPE_OK ||
        replay_send_page(shard, page, source->replay->version) != TROUPE_OK) {
        replay_defer(shard, source);
    }
}

static void replay_finish_page(trp_pubsub_shard_t *shard, replay_source_t *source)
{
    replay_t *replay = source->replay;
    if (!source->page.has_end || source->page.arrived < source->page.len) {
        return;
    }

    if (source->page.next_cursor == TRP_PAGE_CURSOR_END) {
        replay_remove_source(shard, source);
    } else if (source->page.next_cursor == source->cursor) {
        replay_defer(shard, source);
    } else {
        source->cursor = source->page.next_cursor;
        source->refusals = 0;
        source->refused_ns = 0;
        replay_close_page(shard, source);
    }
    replay_step(shard, replay);
}

static replay_source_t *replay_find_page(const trp_pubsub_shard_t *shard, uint32_t key)
{
    return key != 0 ? trp_map_get(&shard->pages, key) : nullptr;
}

static void replay_count_value(trp_pubsub_shard_t *shard, replay_source_t *source, bool is_missed)
{
    if (is_missed) {
        replay_miss(source);
    }
    source->page.arrived++;
    source->replay->has_new_values = true;
    replay_renew_timeout(shard, source);
    replay_finish_page(shard, source);
}

void trp_replay_take_value(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                           const trp_publication_t *what, uint64_t token)
{
    replay_source_t *source = replay_find_page(shard, trp_page_token_key(token));
    if (source == nullptr) {
        return;
    }

    replay_t *replay = source->replay;
    bool is_missed = false;
    if (trp_notes_take_value(&replay->notes, topic, what, source->page.asked_ns, trp_page_token_age_ns(token))) {
        is_missed = !trp_fanout_value(shard, topic, replay->subscription, what);
    }
    replay_count_value(shard, source, is_missed);
}

void trp_replay_miss_value(trp_pubsub_shard_t *shard, uint64_t token)
{
    replay_source_t *source = replay_find_page(shard, trp_page_token_key(token));
    if (source != nullptr) {
        replay_count_value(shard, source, true);
    }
}

void trp_replay_take_end(trp_pubsub_shard_t *shard, const trp_last_page_t *end)
{
    replay_source_t *source = replay_find_page(shard, end->key);
    if (source == nullptr || source->node != end->node) {
        return;
    }

    if (end->lacks_value) {
        replay_miss(source);
    }
    source->page.has_end = true;
    source->page.len = end->len;
    source->page.next_cursor = end->cursor;
    replay_renew_timeout(shard, source);
    replay_finish_page(shard, source);
}

/* ---- rounds ---------------------------------------------------------------------------------- */

/* Returns the bounds of each page of the next round. */
static trp_last_page_t replay_plan_round(const trp_pubsub_shard_t *shard, replay_t *replay, const troupe_actor_t *cell,
                                         uint32_t sources)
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

static bool replay_may_ask(const trp_pubsub_shard_t *shard, const replay_source_t *source)
{
    return source->page.key == 0 && shard->d->now >= source->due_ns;
}

/* Begins a round if the subscriber has taken the values of the last but one. So it has work while a page is on its way.
 * False: the subscriber is behind. */
static bool replay_ask_round(trp_pubsub_shard_t *shard, replay_t *replay, uint32_t sources)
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
        replay_source_t *source = TRP_CONTAINER_OF(link, replay_source_t, link);
        if (replay_may_ask(shard, source)) {
            replay_ask(shard, source, page);
        }
    }
    return true;
}

/* Repeats overdue pages, and asks for further ones. False: the subscriber is behind. */
static bool replay_fetch(trp_pubsub_shard_t *shard, replay_t *replay)
{
    uint32_t sources = 0;
    bool may_ask = false;
    TRP_LIST_FOREACH (link, &replay->sources) {
        replay_source_t *source = TRP_CONTAINER_OF(link, replay_source_t, link);
        if (source->page.key != 0 && shard->d->now >= source->due_ns) {
            source->timeouts++;
            replay_give_up(source);
            replay_close_page(shard, source);
        }
        may_ask = may_ask || replay_may_ask(shard, source);
        sources++;
    }

    return !may_ask || replay_ask_round(shard, replay, sources);
}

/* ---- stages ---------------------------------------------------------------------------------- */

/* Asks the mediator to say when the subscription is in effect on this node, or on all members. */
static troupe_err_t replay_await(trp_pubsub_shard_t *shard, const replay_t *replay, bool is_cluster)
{
    const trp_place_message_t request = {
        .token = replay->token, .timeout_ms = replay->timeout_ms, .cache = shard->d->index, .is_cluster = is_cluster};
    return trp_dispatcher_post(shard->d, trp_runtime_system_index(shard->d->runtime), trp_mediator_place, &request,
                               sizeof(request));
}

/* Gives the replay a new token, so that it ignores the answers to an earlier beginning. */
static troupe_err_t replay_renew_token(trp_pubsub_shard_t *shard, replay_t *replay)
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
static bool replay_place(trp_pubsub_shard_t *shard, replay_t *replay)
{
    if (shard->d->now < replay->begin_ns || atomic_load(&shard->pubsub->is_joining) || trp_send_is_away(shard->d)) {
        return false;
    }
    if (replay_renew_token(shard, replay) != TROUPE_OK || replay_await(shard, replay, false) != TROUPE_OK) {
        return false;
    }

    replay->stage = REPLAY_PLACING;
    return true;
}

/* Sends the marker once no source is awaited. False: it must be tried again. */
static bool replay_catch_up(trp_pubsub_shard_t *shard, replay_t *replay)
{
    TRP_LIST_FOREACH (link, &replay->sources) {
        if (!TRP_CONTAINER_OF(link, replay_source_t, link)->is_given_up) {
            return true;
        }
    }

    /* The entries of a new member may yet name it as a source. */
    if (!trp_pubsub_is_synced(shard->pubsub) && shard->d->now < replay->sync_due_ns) {
        return false;
    }

    const trp_subscription_t *subscription = replay->subscription;
    const troupe_caught_up_t marker = {.topic = {(const char *)subscription->name->bytes, subscription->name->size},
                                       .seq = replay->tag,
                                       .missed = replay->missed + !trp_pubsub_knows_all(shard->pubsub)};
    if (trp_caught_up_send(shard->d, subscription->actor, &marker) != TROUPE_OK) {
        return false;
    }
    replay->stage = REPLAY_LIVE;
    return true;
}

/* Does all that can be done now, and sets the alarm for the rest. */
static void replay_step(trp_pubsub_shard_t *shard, replay_t *replay)
{
    trp_dispatcher_t *d = shard->d;
    trp_alarm_cancel(d, &replay->alarm);
    if (replay->subscription->state == TRP_SUBSCRIPTION_PENDING || atomic_load(&shard->pubsub->is_stopping)) {
        return;
    }

    const uint64_t now = trp_dispatcher_now_exact(d);
    bool must_pause = replay->stage == REPLAY_WAITING ? !replay_place(shard, replay) : !replay_fetch(shard, replay);
    if (replay->stage == REPLAY_CATCHING_UP && !replay_catch_up(shard, replay)) {
        must_pause = true;
    }

    uint64_t next_ns = UINT64_MAX;
    if (must_pause) {
        next_ns = now + replay_pause_ns(replay->pauses);
        replay->pauses++;
    }
    TRP_LIST_FOREACH (link, &replay->sources) {
        const uint64_t due_ns = TRP_CONTAINER_OF(link, replay_source_t, link)->due_ns;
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
    replay_step(trp_pubsub_shard_of(d), TRP_CONTAINER_OF(alarm, replay_t, alarm));
}

/* The subscription is in effect on this node, and all notices of an outage are in its subscriber's mailbox. */
static void replay_start_asking(trp_pubsub_shard_t *shard, replay_t *replay, const trp_acked_message_t *acked)
{
    if (acked->error != TROUPE_OK || replay_await(shard, replay, true) != TROUPE_OK) {
        replay->stage = REPLAY_WAITING;
        return;
    }

    const troupe_actor_t *cell = trp_cell_find(shard->d, replay->subscription->actor);
    replay->stage = REPLAY_AWAITING_MEMBERS;
    replay->version = acked->version;
    replay->sync_due_ns = shard->d->now + trp_clock_from_ms(replay->timeout_ms);
    replay->round_len = REPLAY_ROUND_LEN_FIRST;
    replay->round_end = cell != nullptr ? trp_mailbox_backlog(cell).taken : 0;
    replay->pauses = 0;
    replay->missed = 0;

    /* No value may take the place of a message that waits ahead of such a notice. */
    trp_subscription_renew_mail_key(replay->subscription);
    replay_add_reachable_sources(shard, replay);
}

void trp_replay_take_ack(trp_pubsub_shard_t *shard, const trp_acked_message_t *acked)
{
    replay_t *replay = trp_map_get(&shard->replays, acked->token);
    if (replay == nullptr) {
        return;
    }

    if (replay->stage == REPLAY_PLACING) {
        replay_start_asking(shard, replay, acked);
    } else if (replay->stage == REPLAY_AWAITING_MEMBERS) {
        /* A member that is silent or out of reach may have become a source meanwhile. */
        replay->stage = REPLAY_CATCHING_UP;
        replay->missed += acked->members - acked->nodes + (acked->error == TROUPE_ENOMEM);
    }
    replay_step(shard, replay);
}

/* ---- life ------------------------------------------------------------------------------------ */

/* The subscriber may have lost or emptied its view, so it gets all values again. */
static void replay_reset(trp_pubsub_shard_t *shard, replay_t *replay)
{
    replay_remove_sources(shard, replay);
    trp_notes_clear(&replay->notes);
    replay->stage = REPLAY_WAITING;
    replay->pauses = 0;
}

static troupe_err_t replay_create(trp_pubsub_shard_t *shard, trp_subscription_t *subscription)
{
    replay_t *replay = trp_calloc(1, sizeof(*replay));
    if (replay == nullptr || replay_renew_token(shard, replay) != TROUPE_OK) {
        trp_free(replay);
        return TROUPE_ENOMEM;
    }

    replay->alarm.fn = replay_on_alarm;
    replay->subscription = subscription;
    trp_list_init(&replay->sources);
    subscription->notes = &replay->notes;
    return TROUPE_OK;
}

/* The subscriber asks again, as after a restart. It would take an unread marker for that of its new replay. */
static void replay_replace(const trp_pubsub_shard_t *shard, replay_t *replay, troupe_actor_t *cell)
{
    const bool was_unread = trp_caught_up_withdraw(cell, trp_atom_view(replay->subscription->name), replay->tag);
    if (replay->stage == REPLAY_LIVE && !was_unread) {
        replay->repeats = 0;
    } else if (replay->stage >= REPLAY_AWAITING_MEMBERS) {
        replay->begin_ns =
            shard->d->now + trp_backoff_doubled(REPLAY_REPEAT_FIRST_NS, replay->repeats, REPLAY_DOUBLINGS_MAX);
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

    replay_t *replay = replay_of(subscription);
    replay_reset(shard, replay);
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

static void replay_free(trp_pubsub_shard_t *shard, replay_t *replay)
{
    replay_reset(shard, replay);
    trp_alarm_cancel(shard->d, &replay->alarm);
    replay->subscription->notes = nullptr;
    trp_free(replay);
}

void trp_replay_end(trp_pubsub_shard_t *shard, trp_subscription_t *subscription)
{
    replay_t *replay = replay_of(subscription);
    if (replay != nullptr) {
        (void)trp_map_remove(&shard->replays, replay->token, nullptr);
        replay_free(shard, replay);
    }
}

void trp_replay_restart_all(trp_pubsub_shard_t *shard)
{
    TRP_MAP_FOREACH (entry, &shard->replays) {
        replay_t *replay = (replay_t *)(uintptr_t)entry->value;
        replay_reset(shard, replay);
        trp_alarm_set(shard->d, &replay->alarm, shard->d->now);
    }
}

void trp_replay_fini(trp_pubsub_shard_t *shard)
{
    TRP_MAP_FOREACH (entry, &shard->replays) {
        replay_free(shard, (replay_t *)(uintptr_t)entry->value);
    }
    trp_map_fini(&shard->replays);
    trp_map_fini(&shard->pages);
    trp_map_fini(&shard->sources);
}
