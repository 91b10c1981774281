/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The extra part of a cell holds the state that only some actors need. It is allocated on first use. Each group of
 * fields belongs to the file named above it. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_MEMORY_CELL_EXTRA_H
#define TROUPE_ACTOR_MEMORY_CELL_EXTRA_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/actor.h>

#include "actor/api/actor.h"
#include "actor/behavior/shedding.h"
#include "actor/lifecycle/failing.h"
#include "actor/lifecycle/names.h"
#include "actor/scheduler/dispatcher.h"
#include "base/list.h"
#include "base/ref_map.h"
#include "base/table.h"

/* lifecycle/children.c: ids by index; a free entry holds the next free index + 1. */
typedef struct trp_children {
    uint64_t *ids;
    uint8_t *marks;          /* TRP_CHILD_*. In the same block as `ids`. */
    struct trp_name **names; /* References, by index; NULL for an unnamed child. NULL until a child has a name. */
    uint32_t len;            /* Entries ever used. */
    uint32_t capacity;
    uint32_t free_first; /* Index + 1; 0: none. */
    uint32_t alive;
} trp_children_t;

/* lifecycle/supervise.c: an all-for-one decision that waits for the siblings. */
typedef struct trp_verdict {
    uint32_t token; /* 0: none is open. */
    uint32_t waiting;
    troupe_directive_t directive;
    uint64_t delay_ns;
} trp_verdict_t;

/* lifecycle/watch.c: the actors that watch this one. */
typedef struct trp_watchers {
    troupe_ref_t first; /* Most actors need no table. Its id is 0 if it is free. */
    trp_ref_map_t others;
} trp_watchers_t;

/* behavior/actor.c */
typedef struct trp_becomes {
    uint32_t len;
    troupe_receive_fn stack[TROUPE_BECOME_DEPTH_MAX];
} trp_becomes_t;

/* behavior/hold.c: the open handler. */
typedef struct trp_open_handler {
    trp_handler_t request; /* Without `call`. It points into `texts`. */
    uint64_t since_ns;
    trp_ask_target_t last_target;
    trp_handler_end_fn on_end;
    void *context;
    char texts[];
} trp_open_handler_t;

/* Steps that an alarm or the end of a child leaves for the actor's next activation. */
enum {
    TRP_PENDING_CHILDREN_ENDED = 1 << 0,
    TRP_PENDING_BACKOFF_OVER = 1 << 1,
    TRP_PENDING_HOLD_EXPIRED = 1 << 2,
    TRP_PENDING_IDLE = 1 << 3,
};

struct trp_extra {
    trp_mailbox_bounds_t bounds; /* First: see trp_mailbox_is_plain. */
    troupe_actor_t *cell;
    uint32_t pending;   /* TRP_PENDING_*: steps to take in the next activation. */
    uint32_t taken;     /* scheduler/activation.c: see trp_backlog_t. */
    uint32_t round_end; /* stats.c: `taken` at the end of the round of trp_work_t; 0: not in it. */
    /* lifecycle/spawn.c */
    troupe_overflow_t overflow;
    troupe_supervision_t supervision;
    struct trp_spawn_waiter *waiter; /* A plain thread that waits for init; NULL: none. */
    /* lifecycle/children.c, lifecycle/supervise.c, lifecycle/lifecycle.c */
    trp_children_t children;
    trp_table_t restarts; /* trp_restart_window_t by child, see lifecycle/supervise.h. */
    trp_verdict_t verdict;
    uint32_t token_next;
    uint64_t restart_delay_ns;
    uint32_t failure; /* The troupe_err_t that has suspended or stopped the actor. */
    uint32_t taken_at_failure;
    bool is_escalated;
    trp_alarm_t backoff;
    trp_failing_t failing;
    /* lifecycle/watch.c */
    trp_watchers_t watchers;
    trp_table_t watching; /* trp_watching_t by reference. */
    /* behavior/timers.c */
    trp_table_t timers; /* trp_actor_timer_t by key. */
    uint64_t timer_turn;
    uint64_t idle_timeout_ns;
    trp_alarm_t idle;
    /* behavior/ask.c */
    trp_list_t asks;
    /* scheduler/activation.c */
    trp_shedding_t shedding;
    /* behavior/stash.c */
    trp_message_t *stash_head;
    trp_message_t *stash_tail;
    size_t stash_size;
    uint32_t put_back; /* The part of `taken` that was no progress, because it is to be taken again. */
    /* behavior/hold.c */
    trp_aborted_t aborted;
    trp_alarm_t hold;
    trp_open_handler_t *handler; /* NULL: none is open. */
    /* delivery/mailbox.c */
    trp_message_t *searched; /* No message of the mailbox up to this one passes a hold. */
    struct trp_mail_index *index;
    /* behavior/actor.c */
    trp_becomes_t *becomes;
    /* threads/offload.c */
    uint32_t incarnation;       /* Counts restarts, to recognize the results of older offloads. */
    uint32_t offloads;          /* Unfinished, without detached jobs. */
    uint64_t offloads_since_ns; /* When `offloads` last rose from 0. */
    /* flow/receiver/congestion.c, flow/sender/pause.c */
    struct trp_congestion *congestion;
    trp_pause_t pause;
    /* events.c */
    uint64_t repeats_until_ns; /* A failure before this time is a repeat. */
    bool has_repeated;         /* The last failure was one. */
    bool is_event_subscriber;
    /* threads/inbox.c */
    struct trp_letter_queue *queue; /* NULL unless the actor is an inbox. */
};

/* Allocates the extra part if necessary. NULL without memory. */
trp_extra_t *trp_extra_get(troupe_actor_t *cell);

/* Schedules a step for the next activation. Requires `cell->extra`. */
void trp_extra_pend(troupe_actor_t *cell, uint32_t pending);

#endif
