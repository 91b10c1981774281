/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence in the directory: lists of the present topics, and *watches*, which remember what their actors must tell.
 *
 *     the mediator --a place has changed--> watch: topic -> the count that was told last --> the watcher's actor
 *
 * A watch queues topics, not events, and its actor reads a topic's count when it tells it. A topic that comes and goes
 * before its turn leaves nothing behind. So a watch never holds more than the topics that are present, and those that
 * were told as present.
 *
 * Thread rule: any thread. The functions take the directory's lock, for a bounded time. */

#ifndef TROUPE_PUBSUB_DIRECTORY_PRESENCE_H
#define TROUPE_PUBSUB_DIRECTORY_PRESENCE_H

#include <troupe/topics.h>

#include "pubsub/directory/topic.h"

typedef struct trp_presence_watch trp_presence_watch_t;

/* As troupe_presence_list, for a well-formed pattern. */
void trp_presence_list(trp_directory_t *directory, trp_view_t pattern, troupe_presence_fn fn, void *context);

/* The watch begins awake. ENOMEM, EFULL. */
troupe_err_t trp_presence_open(trp_directory_t *directory, trp_view_t pattern, uint64_t actor,
                               trp_presence_watch_t **ret_watch);
void trp_presence_close(trp_directory_t *directory, trp_presence_watch_t **watch_p);
trp_view_t trp_presence_pattern(const trp_presence_watch_t *watch);

typedef enum trp_presence_step {
    TRP_PRESENCE_ASLEEP, /* Nothing has changed. The mediator will wake the actor. */
    TRP_PRESENCE_BUSY,   /* It has done a slice of work, and has nothing to tell yet. */
    TRP_PRESENCE_LACKS_MEMORY,
    TRP_PRESENCE_CHANGED,
    TRP_PRESENCE_CAUGHT_UP, /* Once, after the topics that were present at the start. */
} trp_presence_step_t;

typedef struct trp_presence_news {
    trp_presence_step_t step;
    const trp_atom_t *topic; /* For a change. The receiver owns a reference. */
    uint64_t subscribers;
} trp_presence_news_t;

/* Takes the next thing to tell, which then counts as told. */
trp_presence_news_t trp_presence_next(trp_directory_t *directory, trp_presence_watch_t *watch);

/* ---- the mediator ---------------------------------------------------------------------------- */

/* With keep-all, a member that this side goes on without stays a member, but its subscribers do not count. ENOMEM. */
troupe_err_t trp_presence_set_absent(trp_directory_t *directory, uint64_t node, bool is_absent);
/* The id of an actor that must be woken after a change, or 0. */
uint64_t trp_presence_take_woken(trp_directory_t *directory);
/* Frees the names of closed watches while the budget lasts. */
void trp_presence_free_closed(trp_directory_t *directory, int64_t *budget);

#endif
