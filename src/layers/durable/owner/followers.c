/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Answers FOLLOW requests. */

#include "durable/owner/followers.h"

#include "base/array.h"
#include "base/clock.h"

constexpr uint32_t FOLLOWERS_WAITING_MAX = 1u << 20;

typedef struct trp_durable_waiting_follower {
    troupe_ref_t asker;
    uint64_t next_seq;
} trp_durable_waiting_follower_t;

static uint64_t followers_start(const trp_durable_topic_t *topic, uint64_t last_len)
{
    const trp_durable_log_t *log = &topic->entries;
    return log->last + 1 - trp_min(last_len, log->last - log->expired);
}

/* The entries in memory from this number on. It must be one of theirs, or the next. */
static trp_view_t followers_newest(const trp_durable_topic_t *topic, uint64_t first, uint64_t *ret_before_ms)
{
    const trp_durable_followers_t *followers = &topic->followers;
    if (first > topic->entries.last) {
        *ret_before_ms = topic->last_ms;
        return trp_view_make(nullptr, 0);
    }

    trp_view_t entries = trp_buf_view(&followers->newest);
    trp_durable_entry_t entry = {.time_ms = followers->before_ms};
    for (uint64_t seq = topic->entries.last + 1 - followers->newest_len; seq < first; seq++) {
        (void)trp_durable_take_entry(&entries, &entry);
    }

    *ret_before_ms = entry.time_ms;
    return entries;
}

static bool followers_needs_store(const trp_durable_topic_t *topic, uint64_t first)
{
    return first < topic->entries.last + 1 - topic->followers.newest_len;
}

static troupe_err_t followers_answer(trp_durable_topic_t *topic, troupe_ref_t asker, trp_durable_follow_t follow);

/* With `seen_ms`, the page begins with the follower's last entry. */
static troupe_err_t followers_on_page(trp_durable_topic_t *topic, const trp_durable_pending_read_t *read,
                                      trp_view_t rows)
{
    trp_durable_follow_t follow = read->frame.follow;
    trp_view_t rest = rows;
    trp_durable_entry_t seen;
    if (follow.seen_ms != 0 && trp_durable_log_take(&rest, &seen) && seen.seq < follow.next_seq) {
        if (seen.time_ms != follow.seen_ms) {
            return followers_answer(topic, read->asker,
                                    (trp_durable_follow_t){.next_seq = followers_start(topic, follow.last_len)});
        }
        if (rest.size == 0) { /* That entry has filled the page. */
            follow.seen_ms = 0;
            return followers_answer(topic, read->asker, follow);
        }
        rows = rest;
    }

    const trp_durable_frame_t answer = {.op = TRP_DURABLE_FOLLOWED,
                                        .followed = {.next_seq = follow.next_seq, .last_seq = read->last}};
    return trp_durable_log_send_page(topic, read, follow.next_seq, &answer, rows);
}

static troupe_err_t followers_answer(trp_durable_topic_t *topic, troupe_ref_t asker, trp_durable_follow_t follow)
{
    const trp_durable_log_t *log = &topic->entries;
    const uint64_t first = trp_max(follow.next_seq, log->expired + 1);
    if (followers_needs_store(topic, first)) {
        const trp_durable_frame_t frame = {.op = TRP_DURABLE_FOLLOW, .follow = follow};
        const bool can_compare = follow.seen_ms != 0 && first > log->expired + 1;
        const uint64_t read_seq = can_compare ? first - 1 : first;
        return trp_durable_log_ask(topic, asker, &frame, read_seq, TRP_DURABLE_BATCH_LEN, followers_on_page);
    }

    uint64_t before_ms = 0;
    const trp_view_t entries = followers_newest(topic, first, &before_ms);
    const trp_durable_frame_t answer = {
        .op = TRP_DURABLE_FOLLOWED,
        .followed = {.next_seq = follow.next_seq, .last_seq = log->last, .entries = entries}};
    TROUPE_TRY(trp_durable_answer_begin(topic, &answer));
    trp_durable_answer_offer(topic, asker);
    return TROUPE_OK;
}

/* A follower that is ahead of the log, or has had another entry under its last number, has seen commits that the database
 * has lost. If only the store has that entry, followers_on_page compares it. */
static bool followers_has_lost_place(const trp_durable_topic_t *topic, const trp_durable_follow_t *follow)
{
    if (follow->next_seq > topic->entries.last + 1) {
        return true;
    }
    if (follow->seen_ms == 0 || followers_needs_store(topic, follow->next_seq)) {
        return false;
    }

    uint64_t before_ms = 0;
    (void)followers_newest(topic, follow->next_seq, &before_ms);
    return before_ms != follow->seen_ms;
}

/* All waits end together. */
static troupe_err_t followers_wait(trp_durable_topic_t *topic, troupe_ref_t asker, uint64_t next_seq)
{
    trp_durable_followers_t *followers = &topic->followers;
    if (followers->len == FOLLOWERS_WAITING_MAX ||
        TRP_ARRAY_RESERVE(followers->waiting, followers->capacity, followers->len + 1, 4) != TROUPE_OK) {
        trp_durable_refuse(topic, asker, TROUPE_EBUSY);
        return TROUPE_OK;
    }

    followers->waiting[followers->len++] = (trp_durable_waiting_follower_t){.asker = asker, .next_seq = next_seq};
    if (followers->len == 1) {
        followers->until_ns = troupe_now(topic->self) + trp_clock_from_ms(TRP_DURABLE_WAIT_MAX_MS);
    }
    return trp_durable_wake_by(topic, followers->until_ns);
}

static bool followers_is_at_end(const trp_durable_topic_t *topic, uint64_t next_seq)
{
    return trp_max(next_seq, topic->entries.expired + 1) > topic->entries.last;
}

troupe_err_t trp_followers_receive(trp_durable_topic_t *topic, const trp_durable_follow_t *follow)
{
    const troupe_ref_t asker = troupe_sender(topic->self);
    topic->followers.are_known = true;

    if (follow->next_seq == 0 || followers_has_lost_place(topic, follow)) {
        return followers_answer(topic, asker,
                                (trp_durable_follow_t){.next_seq = followers_start(topic, follow->last_len)});
    }
    if (follow->may_wait && followers_is_at_end(topic, follow->next_seq)) {
        return followers_wait(topic, asker, follow->next_seq);
    }
    return followers_answer(topic, asker, *follow);
}

/* The newest entries always fit one answer. Without memory, the followers get them from the store. */
void trp_followers_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry, uint64_t before_ms)
{
    trp_durable_followers_t *followers = &topic->followers;
    if (!followers->are_known) {
        return;
    }

    if (followers->newest_len == 0 || followers->newest_len == TRP_DURABLE_BATCH_LEN ||
        followers->newest.size >= TRP_DURABLE_BATCH_SIZE) {
        trp_buf_clear(&followers->newest);
        followers->newest_len = 0;
        followers->before_ms = before_ms;
    }

    if (trp_durable_put_entry(&followers->newest, entry) == TROUPE_OK) {
        followers->newest_len++;
    } else {
        followers->newest_len = 0;
    }
}

troupe_err_t trp_followers_serve(trp_durable_topic_t *topic)
{
    trp_durable_followers_t *followers = &topic->followers;
    if (followers->len == 0) {
        return TROUPE_OK;
    }
    if (followers_is_at_end(topic, followers->waiting[0].next_seq) && troupe_now(topic->self) < followers->until_ns) {
        return trp_durable_wake_by(topic, followers->until_ns);
    }

    while (followers->len > 0) {
        followers->len--;
        const trp_durable_waiting_follower_t *follower = &followers->waiting[followers->len];
        TROUPE_TRY(followers_answer(topic, follower->asker, (trp_durable_follow_t){.next_seq = follower->next_seq}));
    }
    return TROUPE_OK;
}

void trp_followers_fini(trp_durable_topic_t *topic)
{
    trp_durable_followers_t *followers = &topic->followers;
    for (uint32_t i = 0; i < followers->len; i++) {
        trp_durable_refuse(topic, followers->waiting[i].asker, TROUPE_EBUSY);
    }
    trp_free(followers->waiting);
    trp_buf_fini(&followers->newest);
}
