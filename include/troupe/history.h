/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Histories of topics: what is *appended* to a topic is numbered, kept within bounds, and
 * published, so that who comes late or comes back gets what it has missed, or is told of a gap.
 *
 *     err = troupe_history_append(self, name, &retention, type, &price, sizeof(price));
 *
 *     options.last = 1;                                          the last value, then what comes
 *     err = troupe_history_subscribe(self, name, &options, &follower);
 *     if (troupe_history_read(self, message, &event)) ...        in receive
 *
 * One node of the cluster keeps a topic's history, in memory, and hands it over when it stops. If
 * that node dies the history begins anew, in another *epoch*. What troupe_publish sends to the same
 * topic is neither numbered nor kept. docs/guarantees.md, "Histories", has the promises.
 *
 * Functions with `self` must be called in that actor's callbacks. ENOTREADY: the node runs no
 * pub/sub. Since 0.1. */

#ifndef TROUPE_HISTORY_H
#define TROUPE_HISTORY_H

#include <troupe/actor.h>

TROUPE_BEGIN_DECLS

#define TROUPE_HISTORY_NAME_SIZE_MAX 2000u /* Bytes of the name of a topic that has a history. */
#define TROUPE_HISTORY_SIZE_MAX 4194304u   /* Bytes of one history, and of one body: 4 MiB. */

/* Where an entry stands. Means the same on all nodes. */
typedef struct troupe_history_position {
    uint64_t epoch; /* Random; 0: this is no position. */
    uint64_t seq;   /* From 1 on, without holes; 0: before the first. */
} troupe_history_position_t;

/* What is kept: the newest entries that are within all bounds. Zeroed, it is the last value. */
typedef struct troupe_history_retention {
    uint32_t len_max;    /* 0: 1. */
    uint32_t age_max_ms; /* 0: any. */
    /* Bytes, with about 100 for each entry besides its body; the newest is kept whatever its size.
     * 0: TROUPE_HISTORY_SIZE_MAX, which is also the most. */
    uint32_t size_max;
} troupe_history_retention_t;

/* Appends a copy of the body; its retention holds for the whole history from then on. OK: it is on
 * its way, as with troupe_tell, whose errors it has; EINVAL also for the name, the retention, and
 * a type of objects. */
TROUPE_API troupe_err_t troupe_history_append(troupe_actor_t *self, troupe_text_t topic,
                                              const troupe_history_retention_t *retention,
                                              troupe_type_t type, const void *body, size_t size);

typedef struct troupe_history_options {
    size_t size;                     /* sizeof(troupe_history_options_t) */
    uint64_t tag;                    /* Comes back in each event. */
    troupe_history_position_t after; /* Begins behind this position; or, if it is none, */
    uint32_t last;                   /* with up to so many of the newest entries. */
    bool is_replay_only;             /* Ends by itself with TROUPE_HISTORY_CAUGHT_UP. */
} troupe_history_options_t;

#define TROUPE_HISTORY_OPTIONS_INIT                                                                \
    {                                                                                              \
        sizeof(troupe_history_options_t), 0, {0, 0}, 0, false                                      \
    }

/* Has the caller sent what is kept and then what is appended: each entry once and in order, or a
 * gap in its place. That is done by a *follower*, a child of the caller, which ends when that ends
 * or restarts, or by troupe_kill; what it has sent by then still arrives. `options` may be NULL.
 * EINVAL; the errors of troupe_spawn; those of troupe_subscribe are the reason of its end
 * (TROUPE_SIGNAL_CHILD_ENDED). If `all_for_one` restarts it, it begins again as at first. */
TROUPE_API troupe_err_t troupe_history_subscribe(troupe_actor_t *self, troupe_text_t topic,
                                                 const troupe_history_options_t *options,
                                                 troupe_ref_t *ret_follower);

typedef enum troupe_history_event_kind {
    TROUPE_HISTORY_ENTRY = 1,
    TROUPE_HISTORY_GAP = 2,       /* What came up to `position` is not there any more. */
    TROUPE_HISTORY_CAUGHT_UP = 3, /* Once, behind what was kept when the subscription began. */
} troupe_history_event_kind_t;

#define TROUPE_HISTORY_MISSED_UNKNOWN UINT64_MAX

/* Points into its message, and is valid as long as that. */
typedef struct troupe_history_event {
    troupe_history_event_kind_t kind;
    troupe_text_t topic;
    uint64_t tag;
    troupe_history_position_t position; /* To go on behind, after this event. */
    uint64_t missed;                    /* Entries in a gap; unknown if the epoch is a new one. */
    /* An entry's type as its publisher had it, and here: 0 if none has that name and version. */
    troupe_text_t type_name;
    uint64_t type_version;
    troupe_type_t type;
    const void *body; /* Aligned to 8 bytes. */
    size_t size;
} troupe_history_event_t;

/* Whether the message is an event of a history. Plain subscribers of the topic, and of patterns,
 * get its entries in this form too: with tag 0, and at most once, as any publish. Takes a short
 * lock. */
TROUPE_API bool troupe_history_read(const troupe_actor_t *self, const troupe_message_t *message,
                                    troupe_history_event_t *ret_event);

/* Of the histories that this node keeps. The first three are of now, the rest since the start. */
typedef struct troupe_history_stats {
    size_t size; /* sizeof(troupe_history_stats_t), set by the caller */
    uint64_t histories;
    uint64_t entries;
    uint64_t bytes;
    uint64_t appended;
    uint64_t replays;
    uint64_t evicted;     /* Entries given up for the node's bounds, or for want of memory. */
    uint64_t handed_over; /* Histories, to other nodes. */
    uint64_t conflicts;   /* Histories begun anew, as another node kept the same. */
    uint64_t dropped;     /* Messages that were malformed, or could not be served or passed on. */
} troupe_history_stats_t;

/* EINVAL. Any thread. */
TROUPE_API troupe_err_t troupe_history_stats(troupe_node_t *node,
                                             troupe_history_stats_t *ret_stats);

TROUPE_END_DECLS

#endif
