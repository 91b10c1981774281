/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/fetch.h"

#include "base/memory.h"
#include "pubsub/publish/fanout.h"

/* After a page's END, its values are in a link's queue, perhaps behind many others. They get so many timeouts. */
constexpr uint32_t FETCH_TRANSIT_TIMEOUTS = 8;

/* ---- sources --------------------------------------------------------------------------------- */

static void fetch_miss(trp_replay_source_t *source)
{
    if (!source->is_missed) {
        source->is_missed = true;
        source->replay->missed++;
    }
}

void trp_fetch_give_up(trp_replay_source_t *source)
{
    fetch_miss(source);
    source->is_given_up = true;
}

void trp_fetch_close_page(trp_pubsub_shard_t *shard, trp_replay_source_t *source)
{
    if (source->page.key != 0) {
        (void)trp_map_remove(&shard->pages, source->page.key, nullptr);
    }
    memset(&source->page, 0, sizeof(source->page));
    source->due_ns = 0;
}

static void fetch_remove_source(trp_pubsub_shard_t *shard, trp_replay_source_t *source)
{
    trp_fetch_close_page(shard, source);
    trp_list_remove(&source->link);
    trp_free(source);
}

void trp_fetch_remove_sources(trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    TRP_LIST_FOREACH_SAFE (link, &replay->sources) {
        fetch_remove_source(shard, TRP_CONTAINER_OF(link, trp_replay_source_t, link));
    }
}

static void fetch_add_source(trp_replay_t *replay, uint64_t node)
{
    trp_replay_source_t *source = trp_calloc(1, sizeof(*source));
    if (source == nullptr) {
        replay->missed++;
        return;
    }

    source->replay = replay;
    source->node = node;
    trp_list_push_back(&replay->sources, &source->link);
}

void trp_fetch_add_reachable_sources(const trp_pubsub_shard_t *shard, trp_replay_t *replay)
{
    fetch_add_source(replay, 0);
    TRP_MAP_FOREACH (entry, &shard->sources) {
        if (entry->value == TRP_SOURCE_REACHABLE) {
            fetch_add_source(replay, entry->key);
        }
    }
}

/* A source that returns is asked from its start, because its publishes may have been dropped meanwhile. */
static void fetch_change_source(trp_pubsub_shard_t *shard, trp_replay_t *replay, const trp_source_message_t *change)
{
    TRP_LIST_FOREACH_SAFE (link, &replay->sources) {
        trp_replay_source_t *source = TRP_CONTAINER_OF(link, trp_replay_source_t, link);
        if (source->node != change->node) {
            continue;
        }
        if (change->state != TRP_SOURCE_REACHABLE) {
            fetch_miss(source);
        }
        fetch_remove_source(shard, source);
    }

    if (change->state == TRP_SOURCE_REACHABLE) {
        fetch_add_source(replay, change->node);
    }
    trp_alarm_set(shard->d, &replay->alarm, shard->d->now);
}

void trp_fetch_source_changed(trp_dispatcher_t *d, void *payload, size_t size)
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
        trp_replay_t *replay = (trp_replay_t *)(uintptr_t)entry->value;
        if (replay->stage >= TRP_REPLAY_AWAITING_MEMBERS) {
            fetch_change_source(shard, replay, &change);
        }
    }
}

/* ---- pages ----------------------------------------------------------------------------------- */

void trp_fetch_renew_timeout(const trp_pubsub_shard_t *shard, trp_replay_source_t *source)
{
    const uint32_t factor = source->page.has_end ? FETCH_TRANSIT_TIMEOUTS : 1;
    const uint64_t timeout_ns = factor * trp_clock_from_ms(source->replay->timeout_ms);
    source->due_ns = shard->d->now + trp_backoff_doubled(timeout_ns, source->timeouts, TRP_REPLAY_DOUBLINGS_MAX);
}

void trp_fetch_defer(trp_pubsub_shard_t *shard, trp_replay_source_t *source)
{
    const uint64_t pause_ns = trp_replay_pause_ns(source->refusals);
    trp_fetch_close_page(shard, source);
    source->due_ns = shard->d->now + pause_ns;
    source->refusals++;
    source->refused_ns += pause_ns;

    if (source->refused_ns > trp_clock_from_ms(source->replay->timeout_ms)) {
        trp_fetch_give_up(source);
    }
}

static void fetch_finish_page(trp_pubsub_shard_t *shard, trp_replay_source_t *source)
{
    trp_replay_t *replay = source->replay;
    if (!source->page.has_end || source->page.arrived < source->page.len) {
        return;
    }

    if (source->page.next_cursor == TRP_PAGE_CURSOR_END) {
        fetch_remove_source(shard, source);
    } else if (source->page.next_cursor == source->cursor) {
        trp_fetch_defer(shard, source);
    } else {
        source->cursor = source->page.next_cursor;
        source->refusals = 0;
        source->refused_ns = 0;
        trp_fetch_close_page(shard, source);
    }
    replay->step(shard, replay);
}

static trp_replay_source_t *fetch_find_page(const trp_pubsub_shard_t *shard, uint32_t key)
{
    if (key == 0) {
        return nullptr;
    }
    return trp_map_get(&shard->pages, key);
}

static void fetch_count_value(trp_pubsub_shard_t *shard, trp_replay_source_t *source, bool is_missed)
{
    if (is_missed) {
        fetch_miss(source);
    }

    source->page.arrived++;
    source->replay->has_new_values = true;
    trp_fetch_renew_timeout(shard, source);
    fetch_finish_page(shard, source);
}

void trp_fetch_take_value(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                          const trp_publication_t *what, uint64_t token)
{
    trp_replay_source_t *source = fetch_find_page(shard, trp_page_token_key(token));
    if (source == nullptr) {
        return;
    }

    trp_replay_t *replay = source->replay;
    bool is_missed = false;
    if (trp_notes_take_value(&replay->notes, topic, what, source->page.asked_ns, trp_page_token_age_ns(token))) {
        is_missed = !trp_fanout_value(shard, topic, replay->subscription, what);
    }
    fetch_count_value(shard, source, is_missed);
}

void trp_fetch_miss_value(trp_pubsub_shard_t *shard, uint64_t token)
{
    trp_replay_source_t *source = fetch_find_page(shard, trp_page_token_key(token));
    if (source != nullptr) {
        fetch_count_value(shard, source, true);
    }
}

void trp_fetch_take_end(trp_pubsub_shard_t *shard, const trp_last_page_t *end)
{
    trp_replay_source_t *source = fetch_find_page(shard, end->key);
    if (source == nullptr || source->node != end->node) {
        return;
    }

    if (end->lacks_value) {
        fetch_miss(source);
    }

    source->page.has_end = true;
    source->page.len = end->len;
    source->page.next_cursor = end->cursor;

    trp_fetch_renew_timeout(shard, source);
    fetch_finish_page(shard, source);
}
