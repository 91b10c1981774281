/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A consumer's position: an *item* for each unfinished entry up to `high`. All other entries up to there are finished,
 * or postponed (postpone/postponed.h).
 *
 *     finished | item  done  done  item  item  done | not looked at
 *                                               high
 *
 * Two cells store the window. The first covers 1,024 numbers, and is the only one in stores of 0.2. The second has the
 * options, and all items if the first cannot hold them. Neither calls an unfinished entry done, so the two can be
 * merged even if the first is newer.
 *
 * An item that is held or delayed, is to become a dead letter, or has failed, also has a *record*. The records are
 * the `type` of the first cell, so each write of the position also replaces or clears them. If they outgrow
 * WINDOW_RECENT_SIZE_MAX, they move to a third cell, the *archive*, and later saves hold only the records that have
 * changed since.
 *
 * The `type` of the second cell has `start_seq` and the settings that a NATS client has stated, unless all are absent.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CONSUMER_WINDOW_H
#define TROUPE_DURABLE_OWNER_CONSUMER_WINDOW_H

#include "durable/owner/log.h"
#include "durable/owner/postpone/postponed.h"

/* Why a delivery has failed. The values are stored. */
typedef enum trp_window_cause : uint8_t {
    TRP_WINDOW_FAILED,
    TRP_WINDOW_GIVEN_UP,
    TRP_WINDOW_TIMED_OUT,
    TRP_WINDOW_NODE_LOST,
} trp_window_cause_t;

/*     DUE --> IN_BATCH --> LEASED <-- UNCLAIMED
 *
 * A worker *holds* the entry in the last three. Each of these returns to DUE, and any state can end in DEAD_LETTER or
 * DONE. */
typedef enum trp_window_state : uint8_t {
    TRP_WINDOW_DUE,         /* It goes to a worker at `due_ns`. */
    TRP_WINDOW_IN_BATCH,    /* It comes again at once if the topic's node crashes. */
    TRP_WINDOW_LEASED,      /* It outlasts such a crash, and its copy may have been dropped. */
    TRP_WINDOW_UNCLAIMED,   /* A restored lease, whose node is not yet known as a member. */
    TRP_WINDOW_DEAD_LETTER, /* It is to become a dead letter. */
    TRP_WINDOW_DONE,        /* The next trp_window_compact removes the item. */
} trp_window_state_t;

/* The values of an item's `key` that are no hash. */
enum { TRP_WINDOW_KEY_UNKNOWN, TRP_WINDOW_KEY_NONE };

typedef struct trp_window_item {
    uint64_t seq;
    uint64_t due_ns;  /* The timeout of a held entry, or else the end of its back-off. */
    uint64_t held_ns; /* When a held entry went to its worker. It is not stored. */
    uint64_t worker;  /* The worker or lease that holds the entry; 0 in the other states. */
    /* The worker's node; 0: the worker is outside the cluster, and has pulled the entry. */
    uint64_t node;
    uint64_t serial; /* The serial of the FETCH that took the entry. */
    uint64_t spent;  /* The last lease whose worker has reported a failure. */
    uint64_t key;    /* A hash of the entry's key (keys.h). */
    uint32_t failures;
    /* With the default tries and back-off: the first failure, in the low 24 bits of Unix seconds; 0: not known. */
    uint32_t failing_since;
    uint8_t losses; /* The failures in which the worker's node was lost. */
    trp_window_state_t state;
    trp_window_cause_t cause;   /* For the last failure. */
    bool is_archived;           /* The archive has its present record. */
    bool is_alone;              /* It was the only entry of its batch. */
    bool is_blocked;            /* An earlier item has its key, or may have it. */
    bool is_acked;              /* An earlier worker has finished it, but its key waits for the present one. */
    bool is_renewed;            /* Its worker renews it, and its timeout has had no grace time since. */
    bool is_on_guest;           /* The worker can outlive the cluster. */
    trp_durable_entry_t *entry; /* A copy, in one allocation; NULL: it is only in the store. */
    char *error;                /* The worker's text for the failure of this try, or NULL. It is not stored. */
} trp_window_item_t;

typedef struct trp_window_options {
    uint64_t len;
    uint64_t ack_timeout_ms;
    uint64_t tries_max;
    uint64_t backoff_ms;
    /* From the CONFIGURE that created the consumer. NATS clients compare it with their own. */
    uint64_t start_seq;
    uint64_t stated_len; /* They also compare these two, which are neither lowered nor rounded. */
    uint64_t stated_timeout_ns;
    uint64_t stated_waiting; /* The most pulls that may wait; 0: no limit. */
    char description[TRP_DURABLE_DESCRIPTION_SIZE];
} trp_window_options_t;

typedef struct trp_window {
    uint64_t high;
    uint64_t missed;     /* Entries that have expired unread, */
    uint64_t missed_at;  /* before this one. */
    uint64_t generation; /* A seek or lost commits raise it, which voids earlier deliveries. */
    trp_window_options_t options;
    /* The last worker has not chosen these options. That is not stored, because each FETCH says it. */
    bool has_default_tries;
    bool has_default_backoff;
    trp_buf_t items; /* Sorted by `seq`. */
    trp_postponed_t postponed;
    size_t loaded_size;
    size_t blocked_len;
    bool has_keys;        /* Some entry has had a key. Until then, no item is blocked. */
    bool is_changed;      /* Since the cells were written. */
    bool has_second_cell; /* The next save must write the second cell too. */
    bool has_archive;     /* That cell may exist. */
} trp_window_t;

#define TRP_WINDOW_FOREACH(item, window)                                                                               \
    for (trp_window_item_t *item = (void *)(window)->items.data, *item##_first = item;                                 \
         item != nullptr && item < item##_first + trp_window_len(window); item++)

static inline size_t trp_window_len(const trp_window_t *window)
{
    return window->items.size / sizeof(trp_window_item_t);
}

static inline trp_window_item_t *trp_window_items(const trp_window_t *window)
{
    return (void *)window->items.data;
}

/* The entry before the first item. */
static inline uint64_t trp_window_base(const trp_window_t *window)
{
    if (trp_window_len(window) == 0) {
        return window->high;
    }
    return trp_window_items(window)->seq - 1;
}

/* All entries up to this one are acknowledged, dead or expired. */
static inline uint64_t trp_window_finished(const trp_window_t *window)
{
    return trp_min(trp_window_base(window), trp_postponed_lowest(&window->postponed) - 1);
}

/* The entries that wait for their key, as of the last trp_keys_block. */
static inline uint64_t trp_window_blocked_len(const trp_window_t *window)
{
    return window->blocked_len + window->postponed.blocked.len;
}

static inline bool trp_window_is_leased(const trp_window_item_t *item)
{
    return item->state == TRP_WINDOW_LEASED || item->state == TRP_WINDOW_UNCLAIMED;
}

static inline bool trp_window_is_held(const trp_window_item_t *item)
{
    return item->state == TRP_WINDOW_IN_BATCH || trp_window_is_leased(item);
}

/* An entry that was only lost with its worker's node keeps its place in the order. */
static inline bool trp_window_is_retry(const trp_window_item_t *item)
{
    return item->failures > 0 && item->cause != TRP_WINDOW_NODE_LOST;
}

static inline bool trp_window_is_due(const trp_window_item_t *item, uint64_t now)
{
    return !trp_window_is_held(item) && item->due_ns <= now && !item->is_blocked;
}

/* Also call it with the present state after any other change of the item's record. Set `worker` before a held state. */
void trp_window_set_state(trp_window_item_t *item, trp_window_state_t state);

/* With the default options. */
void trp_window_init(trp_window_t *window, uint64_t finished);
void trp_window_fini(trp_window_t *window);

/* Stores the options that a request has given. */
void trp_window_take_options(trp_window_t *window, const trp_durable_options_t *given);
/* The same for a worker. An option that it has not given returns to its default, except the window, on which order
 * depends. */
void trp_window_take_worker_options(trp_window_t *window, const trp_durable_options_t *given);

/* Such as "timed_out". */
const char *trp_window_cause_name(trp_window_cause_t cause);
void trp_window_count_failure(const trp_window_t *window, trp_window_item_t *item, trp_window_cause_t cause);
/* How often the entry may still fail. The last of these failures makes it a dead letter. */
uint64_t trp_window_tries_left(const trp_window_t *window, const trp_window_item_t *item);
/* The wait after the entry's next failure. */
uint64_t trp_window_backoff_ms(const trp_window_t *window, const trp_window_item_t *item);

/* NULL: the entry has no item. */
trp_window_item_t *trp_window_find(const trp_window_t *window, uint64_t seq);
/* Adds an item for the entry after `high`. The other items may move. NULL: no memory. */
trp_window_item_t *trp_window_extend(trp_window_t *window);
/* Adds a copy of the item, for an entry that was postponed. The other items may move. ENOMEM. */
troupe_err_t trp_window_insert(trp_window_t *window, const trp_window_item_t *item);
/* Adds items up to that entry, if a window can hold them. An earlier owner may have delivered it. ENOMEM. */
troupe_err_t trp_window_reach(trp_window_t *window, uint64_t seq);

/* Copies the entry into its item. ENOMEM. */
troupe_err_t trp_window_load(trp_window_t *window, trp_window_item_t *item, const trp_durable_entry_t *entry);
void trp_window_unload(trp_window_t *window, trp_window_item_t *item);
/* An empty text removes the error. So does a lack of memory. */
void trp_window_set_error(trp_window_item_t *item, trp_view_t text);
/* These end an item, because its entry is postponed or finished. Follow them with trp_window_compact. */
void trp_window_release(trp_window_t *window, trp_window_item_t *item);
void trp_window_finish(trp_window_t *window, trp_window_item_t *item);
void trp_window_compact(trp_window_t *window);
/* Counts the entries up to `expired` as missed, except kept ones, and loaded ones that are held or given up. */
void trp_window_skip(trp_window_t *window, uint64_t expired);

/* Writes the cells if the window has changed. `name` is the consumer's. `is_stopping`: the topic stops in order. */
troupe_err_t trp_window_save(trp_durable_topic_t *topic, trp_window_t *window, trp_view_t name, bool is_stopping);
troupe_err_t trp_window_remove(trp_durable_topic_t *topic, trp_view_t name);
/* These take the first cell, and then the second. EBODY, ENOMEM. */
troupe_err_t trp_window_restore(trp_window_t *window, trp_view_t body);
troupe_err_t trp_window_merge(trp_window_t *window, trp_view_t body, trp_view_t type);

/* Takes the records, after both cells, and leaves out any that is malformed. ENOMEM. */
troupe_err_t trp_window_restore_records(const trp_durable_topic_t *topic, trp_window_t *window, trp_view_t recent,
                                        trp_view_t archive);

#endif
