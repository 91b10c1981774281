/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Answers FOLLOW requests. */

#include "durable/owner/followers.h"

#include <troupe/timer.h>

#include "base/array.h"
#include "base/clock.h"

#define FOLLOWERS_WAITING_MAX (1u << 20)
#define FOLLOWERS_TIMER 2u /* The cursors have the key 1. */

typedef struct trp_durable_waiting_follower {
    troupe_ref_t asker;
    uint64_t next_seq;
} trp_durable_waiting_follower_t;

/* A follower that is ahead of the log, or has had another last entry, has seen commits that the database has lost. */
static uint64_t followers_place(const trp_durable_topic_t *topic,
                                const trp_durable_follow_t *follow)
{
    const trp_durable_log_t *log = &topic->entries;
    const bool has_other_last = follow->next_seq == log->last + 1 && follow->seen_ms != 0 &&
                                follow->seen_ms != topic->last_ms;
    if (follow->next_seq != 0 && follow->next_seq <= log->last + 1 && !has_other_last) {
        return follow->next_seq;
    }
    return log->last + 1 - trp_min(follow->last_len, log->last - log->expired);
}

static troupe_err_t followers_on_page(trp_durable_topic_t *topic,
                                      const trp_durable_pending_read_t *read, trp_view_t rows)
{
    const uint64_t next_seq = read->frame.follow.next_seq;
    const trp_durable_frame_t answer = {.op = TRP_DURABLE_FOLLOWED,
                                        .followed = {.next_seq = next_seq, .last_seq = read->last}};
    return trp_durable_log_send_page(topic, read, next_seq, &answer, rows);
}

static troupe_err_t followers_answer(trp_durable_topic_t *topic, troupe_ref_t asker,
                                     uint64_t next_seq)
{
    const trp_durable_log_t *log = &topic->entries;
    const trp_durable_followers_t *followers = &topic->followers;
    const uint64_t first = trp_max(next_seq, log->expired + 1);
    uint64_t seq = log->last + 1 - followers->newest_len;
    if (first < seq) {
        const trp_durable_frame_t frame = {.op = TRP_DURABLE_FOLLOW, .follow.next_seq = next_seq};
        return trp_durable_log_ask(topic, asker, &frame, first, TRP_DURABLE_BATCH_LEN,
                                   followers_on_page);
    }
    trp_durable_frame_t answer = {.op = TRP_DURABLE_FOLLOWED, .followed = {next_seq, log->last}};
    if (first <= log->last) {
        answer.followed.entries = trp_buf_view(&followers->newest);
        for (trp_durable_entry_t entry; seq < first; seq++) {
            (void)trp_durable_take_entry(&answer.followed.entries, &entry);
        }
    }
    return trp_durable_answer(topic, asker, &answer);
}

/* All waits end together, so that one timer is enough. */
static troupe_err_t followers_wait(trp_durable_topic_t *topic, troupe_ref_t asker,
                                   uint64_t next_seq)
{
    trp_durable_followers_t *followers = &topic->followers;
    uint8_t bytes[TRP_DURABLE_SIGNAL_SIZE_MAX];
    if (followers->len == FOLLOWERS_WAITING_MAX ||
        TRP_ARRAY_RESERVE(followers->waiting, followers->capacity, followers->len + 1, 4) !=
            TROUPE_OK) {
        trp_durable_refuse(topic, asker, TROUPE_EBUSY);
        return TROUPE_OK;
    }
    followers->waiting[followers->len++] = (trp_durable_waiting_follower_t){asker, next_seq};
    if (followers->len > 1) {
        return TROUPE_OK;
    }
    const trp_view_t wake =
        trp_durable_signal(&(trp_durable_frame_t){.op = TRP_DURABLE_WAKE}, bytes);
    followers->until_ns = troupe_now(topic->self) + trp_clock_from_ms(TRP_DURABLE_WAIT_MAX_MS);
    return troupe_timer_once(topic->self, FOLLOWERS_TIMER, TRP_DURABLE_WAIT_MAX_MS, topic->type,
                             wake.data, wake.size);
}

static bool followers_is_at_end(const trp_durable_topic_t *topic, uint64_t next_seq)
{
    return trp_max(next_seq, topic->entries.expired + 1) > topic->entries.last;
}

troupe_err_t trp_followers_receive(trp_durable_topic_t *topic, const trp_durable_follow_t *follow)
{
    const troupe_ref_t asker = troupe_sender(topic->self);
    const uint64_t next_seq = followers_place(topic, follow);
    topic->followers.are_known = true;
    return follow->may_wait && next_seq == follow->next_seq && followers_is_at_end(topic, next_seq)
               ? followers_wait(topic, asker, next_seq)
               : followers_answer(topic, asker, next_seq);
}

/* The newest entries always fit one answer. Without memory, the followers get them from the store. */
void trp_followers_offer(trp_durable_topic_t *topic, const trp_durable_entry_t *entry)
{
    trp_durable_followers_t *followers = &topic->followers;
    if (!followers->are_known) {
        return;
    }
    if (followers->newest_len == 0 || followers->newest_len == TRP_DURABLE_BATCH_LEN ||
        followers->newest.size >= TRP_DURABLE_BATCH_SIZE) {
        trp_buf_clear(&followers->newest);
        followers->newest_len = 0;
    }
    const bool is_kept = trp_durable_put_entry(&followers->newest, entry) == TROUPE_OK;
    followers->newest_len = is_kept ? followers->newest_len + 1 : 0;
}

troupe_err_t trp_followers_serve(trp_durable_topic_t *topic)
{
    trp_durable_followers_t *followers = &topic->followers;
    if (followers->len == 0 || (followers_is_at_end(topic, followers->waiting[0].next_seq) &&
                                troupe_now(topic->self) < followers->until_ns)) {
        return TROUPE_OK;
    }
    while (followers->len > 0) {
        const trp_durable_waiting_follower_t *follower = &followers->waiting[--followers->len];
        TROUPE_TRY(followers_answer(topic, follower->asker, follower->next_seq));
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
