/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An open confirmed publish, shared by the files that send it, keep its turn and end it.
 *
 * While it may still come back to wait it is in one of its topic's two lists:
 *
 *     confirms   waits for subscribers or for its turn; by number
 *     sent       nobody has taken it yet, and it waits if nobody does; those that are sent again come first,
 *                then the others by the version of their targets
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_CONFIRM_CONFIRM_STATE_H
#define TROUPE_PUBSUB_CONFIRM_CONFIRM_STATE_H

#include "pubsub/confirm/pending_acks.h"
#include "pubsub/publish/group.h"
#include "pubsub/shard.h"

struct trp_confirm {
    trp_pubsub_shard_t *shard;
    trp_body_t *body;
    uint64_t actor;
    uint64_t tag;
    uint64_t number; /* Rises with each that begins on this dispatcher. */
    uint32_t key;    /* High half of its token: dispatcher << 24 | number. */
    uint32_t topic_id;
    uint32_t topic_generation;
    trp_choice_t choice;
    bool to_groups;
    bool may_wait;        /* For subscribers; others wait for their turn only. */
    bool is_waiting;      /* In its topic's list of those. */
    bool is_sending;      /* Answers that come meanwhile don't end it. */
    bool is_lost;         /* Some part could not be sent. */
    trp_node_link_t link; /* In one of the topic's lists, or in none. */
    trp_alarm_t alarm;
    uint64_t version;    /* Of the targets that it was sent to last. */
    uint64_t retry_at;   /* Not before this to the same targets again. */
    uint64_t retry_ns;   /* The last pause before that; 0: it has not come back yet. */
    uint64_t wait_until; /* The end of its waiting. */
    uint64_t timeout_ns;
    trp_pending_acks_t awaited;
};

/* Whether nobody was there so far. For those who were and did not take it, it is counted as dropped. */
static inline bool trp_confirm_found_nobody(const trp_confirm_t *confirm)
{
    return confirm->awaited.taken == 0 && confirm->awaited.missed == 0 && !confirm->is_lost;
}

/* ---- sending (confirm.c) ------------------------------------------------------------------ */

/* Sends it; TROUPE_ENOMEM when what is awaited can't be kept. */
troupe_err_t trp_confirm_send(trp_confirm_t *confirm, trp_route_cache_topic_t *topic);

/* ---- turns (confirm.c) -------------------------------------------------------------------- */

/* Whether an earlier one of its publisher, to the same kind of subscribers, has to go first. */
bool trp_confirm_is_behind(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic);
/* Whether there is an earlier one at all that waits, or may yet come back to do so. */
bool trp_confirm_follows(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic);
/* Whether one that waits can be sent now. */
bool trp_confirm_may_go(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic);
/* Sets its alarm for the next moment at which time alone changes something for it. */
void trp_confirm_rest(trp_confirm_t *confirm, const trp_route_cache_topic_t *topic);
/* Nobody took it: it pauses before it is sent to the same targets again. */
void trp_confirm_pause(trp_confirm_t *confirm);
/* Puts it among those that wait. TROUPE_ENOMEM; TROUPE_EFULL. */
troupe_err_t trp_confirm_wait(trp_confirm_t *confirm, trp_route_cache_topic_t *topic);
/* Puts it among those that are under way and may come back. TROUPE_ENOMEM. */
troupe_err_t trp_confirm_depart(trp_confirm_t *confirm, trp_route_cache_topic_t *topic);
/* Takes it out of the topic's lists. Who was behind one that was under way is woken; for one that waited the caller
 * looks after them. */
void trp_confirm_leave(trp_confirm_t *confirm);

#endif
