/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Supervision: a parent's handling of failed children. Thread rule: the parent's dispatcher. */

#ifndef TROUPE_ACTOR_LIFECYCLE_SUPERVISE_H
#define TROUPE_ACTOR_LIFECYCLE_SUPERVISE_H

#include <stdint.h>

#include <troupe/actor.h>

#include "actor/delivery/system_message.h"
#include "actor/memory/cell_extra.h"
#include "base/backoff.h"
#include "base/table.h"

/* Without `restarts_max`, each restart beyond this many in a window pauses, so that a failing child keeps no dispatcher
 * busy. The pause doubles while the child fails by itself, and starts again once the child has run for the longest one.
 * It does not grow while the child works through its input, because good messages may be queued behind the bad ones. It
 * is divided by the number of messages since the last failure. A child that mostly works does not pause at all while
 * its backlog is long, or it would slow its topic for all. */
constexpr uint32_t TRP_PROMPT_RESTARTS_MAX = 10;
constexpr uint32_t TRP_PAUSE_MIN_MS = 100;
constexpr uint32_t TRP_PAUSE_MAX_MS = 5000;
constexpr uint32_t TRP_WINDOW_MS_DEFAULT = 60000;
constexpr uint32_t TRP_BACKOFF_MAX_MS_DEFAULT = 60000;
constexpr uint32_t TRP_RESTARTS_LEN_MAX = 1u << 24; /* Children with a history of restarts. */

/* Decides on a child's failure, and sends the directive. Inside an activation of the parent. */
void trp_supervise(trp_dispatcher_t *d, troupe_actor_t *cell, const trp_child_failed_t *failed);
/* A sibling has answered an all-for-one decision. */
void trp_supervise_suspended(trp_dispatcher_t *d, troupe_actor_t *cell, uint64_t child,
                             const trp_suspended_t *suspended);
/* Handles TRP_SYSTEM_CHILD_ENDED: removes the child at once, and queues the signal in the mailbox. */
void trp_supervise_child_ended(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);

void trp_supervise_fini(trp_extra_t *extra);

/* ---- the window of restarts ------------------------------------------------------------------ */

/* Counts the restarts of a child, or of all children together, in a sliding window, and keeps their back-off.
 *
 *     times:  | t0 | t1 | ... | t9 |      one per restart in the window, oldest first
 *
 * At most TRP_RESTART_WINDOW_TIMES_MAX times are kept. If more restarts are allowed, several share the time of the
 * latest of them, so the count is never too low.
 *
 * Thread rule: the supervisor's dispatcher. */

constexpr uint32_t TRP_RESTART_WINDOW_TIMES_MAX = 1024;

/* Zeroed memory is the history of a child that never failed. */
typedef struct trp_restart_window {
    trp_table_entry_t entry;
    uint64_t child; /* Key; 0: all children as one. */
    uint64_t *times;
    uint32_t len;
    uint32_t capacity;
    uint32_t last_len; /* Restarts that share the last time. */
    trp_backoff_t backoff;
    uint64_t pause_ns;       /* The last pause, undivided; 0: restarts are prompt. */
    uint64_t due_ns;         /* When the last restart's wait was over. */
    uint64_t quiet_until_ns; /* No `actor.keeps_failing` is logged before this time. */
} trp_restart_window_t;

/* `policy` has its defaults filled in, here and below. */
uint32_t trp_restart_window_count(trp_restart_window_t *restarts, const troupe_supervision_t *policy, uint64_t now);
/* Records a restart. Returns false if the window is full, or without memory. */
bool trp_restart_window_add(trp_restart_window_t *restarts, const troupe_supervision_t *policy, uint64_t now);
/* The back-off for the restart that was just recorded. */
uint64_t trp_restart_window_delay(trp_restart_window_t *restarts, const troupe_supervision_t *policy, uint64_t now,
                                  trp_random_t *random);
void trp_restart_window_fini(trp_restart_window_t *restarts);

#endif
