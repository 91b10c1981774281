/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A cursor's state, and the functions of cursors.c, cursor.c and loading.c that the other files of consumers use.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CONSUMER_CURSOR_STATE_H
#define TROUPE_DURABLE_OWNER_CONSUMER_CURSOR_STATE_H

#include "base/multimap.h"
#include "durable/owner/consumer/window.h"

constexpr size_t TRP_CURSOR_LOADED_SIZE_MAX = (size_t)4 * 1024 * 1024; /* The copies of entries. */

typedef struct trp_cursor_waiter {
    trp_list_link_t link;
    trp_multimap_link_t by_worker;
    troupe_ref_t asker;
    uint64_t worker;
    uint64_t serial;
    uint64_t len;
    uint64_t until_ns;
    uint32_t pulls_len; /* The open pulls of its NATS client. */
    bool is_pull;
    bool renews;      /* The worker has chosen no timeout. */
    bool is_by_speed; /* These three are as in a FETCH. */
    bool is_watched;
    bool is_on_guest;
} trp_cursor_waiter_t;

constexpr uint32_t TRP_CURSOR_PAGES_MAX = 32;

/* A page of postponed entries' cells that is being read. */
typedef struct trp_cursor_page {
    uint64_t key;   /* 0: the page has retries. */
    uint64_t first; /* The first number of the key's queue, or the first due time. */
    uint32_t len;
} trp_cursor_page_t;

/* The state of postpone/postpone.h. */
typedef struct trp_cursor_postponing {
    bool is_allowed; /* The workers have chosen no window. */
    bool is_crowded; /* It was the turn of a new entry, but the window had none. */
    /* The window was found full at this time, with this `high`; 0: not yet. */
    uint64_t full_ns;
    uint64_t full_high;
    trp_cursor_page_t reads[TRP_CURSOR_PAGES_MAX];
    uint32_t reads_len;     /* The pages that are still to come, */
    uint32_t returning_len; /* and the places of the window that are kept for them. */
    uint32_t due_len;       /* The retries that were due in the last page. */
    uint64_t stored_id;     /* These two are in the consumer's cell of that purpose. */
    uint64_t stored_skipped;
} trp_cursor_postponing_t;

/* The consumer's cell of jobs/results.h. */
typedef struct trp_cursor_results {
    uint64_t id; /* Begins the names of its results; 0: no worker has asked for any. */
    uint64_t age_ms;
    bool is_on;    /* The last worker has asked for them. */
    bool is_short; /* See trp_results_lack_room. It is not stored. */
} trp_cursor_results_t;

/* The state of status.h. */
typedef struct trp_cursor_status {
    trp_durable_status_t now;
    uint64_t due_ns;    /* The gauge gets no newer copy before this time. */
    bool knows_options; /* A worker has asked for entries since the load, or a NATS client has set the options. */
    bool workers_renew; /* The last worker renews its jobs, so they have no timeout. */
} trp_cursor_status_t;

typedef struct trp_cursor {
    trp_list_link_t link;
    uintptr_t id; /* Lets a page find its cursor, unless that was removed or moved. */
    /* Serves the cursor when the pages that it has read have arrived. */
    troupe_err_t (*on_pages)(trp_durable_topic_t *topic, struct trp_cursor *cursor);
    trp_window_t window;
    trp_cursor_postponing_t postponing;
    trp_cursor_results_t results;
    trp_cursor_status_t status;
    trp_buf_t recent; /* These two are the stored records, until the topic starts. */
    trp_buf_t archive;
    uint64_t save_ns;                /* When the new leases must be stored; 0: there are none. */
    uint64_t loaded_epoch;           /* The epoch of the owner that last stored the window. */
    uint64_t claims_until_ns;        /* Unclaimed entries go back then. */
    uint64_t retries_yield_until_ns; /* New entries go first until then. */
    uint64_t backlog_end;            /* The last entry that has waited behind a batch of one. */
    uint64_t missed_logged;          /* The part of the window's `missed` that the log has had. */
    uint64_t finished;               /* The window's position when the cursor was last served. */
    /* The hash of the key that the log has named as filling the window; 0: none. */
    uint64_t logged_key;
    bool has_leases;      /* At the last review. So some jobs may be slow. */
    bool has_worker;      /* A worker has come since the load. Until then, no entries are loaded. */
    uint64_t reading;     /* The first entry of the page that is being read; 0: none. */
    uint64_t unreadable;  /* An entry that the store did not return; 0: none. */
    uint64_t reread_ns;   /* When that entry may be read again. */
    uint64_t shown_done;  /* The entries outside its lag, when the gauge was last set. */
    uint64_t attended_ns; /* When a worker last sent a request or was waiting. */
    trp_list_t waiters;
    uint32_t waiters_len;
    uint64_t pulls_len;  /* The sum over the waiters. */
    uint32_t recent_len; /* The most waiters of late. An answered one soon comes back for more. */
    uint64_t recent_until_ns;
    trp_multimap_t by_worker;
    uint64_t waits_until_ns; /* No waiter times out before this. */
    trp_table_entry_t by_name;
    trp_durable_gauge_t gauge; /* Has the name. */
    uint8_t name[];
} trp_cursor_t;

#define TRP_CURSOR_OF(at) TRP_CONTAINER_OF(at, trp_cursor_t, link)
#define TRP_WAITER_OF(at) TRP_CONTAINER_OF(at, trp_cursor_waiter_t, link)

/* NULL: the topic has no such consumer. */
static inline trp_cursor_t *trp_cursor_find(const trp_durable_topic_t *topic, trp_view_t name)
{
    trp_table_entry_t *entry = trp_table_find(&topic->cursors_by_name, name.data, name.size);
    return TRP_CONTAINER_OR_NULL(entry, trp_cursor_t, by_name);
}

/* NULL: the consumer with that `id` was removed or moved. */
static inline trp_cursor_t *trp_cursor_find_id(const trp_durable_topic_t *topic, uintptr_t id)
{
    TRP_LIST_FOREACH (link, &topic->cursors) {
        if (TRP_CURSOR_OF(link)->id == id) {
            return TRP_CURSOR_OF(link);
        }
    }
    return nullptr;
}

/* NULL: no memory. */
trp_cursor_t *trp_cursor_create(trp_durable_topic_t *topic, trp_view_t name);
void trp_cursor_remove_waiter(trp_cursor_t *cursor, trp_cursor_waiter_t *waiter);
/* Answers a FETCH or a PULL without a look for entries. */
troupe_err_t trp_cursor_answer_empty(trp_durable_topic_t *topic, const trp_cursor_t *cursor,
                                     const trp_cursor_waiter_t *waiter);
/* Gives each waiting worker such an answer. */
void trp_cursor_dismiss_waiters(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Removes the stored cells too. */
troupe_err_t trp_cursor_delete(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Counts a failure, and takes the entry from its worker. If `is_blamed` is false, another entry of its batch may be the
 * cause, so the entry gets at least one more try, alone. A pulled entry has no back-off, nor has one whose node is
 * lost. */
void trp_cursor_fail(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item,
                     trp_window_cause_t cause, bool is_blamed);
/* The time at which an entry that is delivered now times out. */
uint64_t trp_cursor_deadline(const trp_durable_topic_t *topic, const trp_cursor_t *cursor, bool is_pulled);
/* Handles timeouts and dead letters, delivers to the waiting workers, and saves the window. */
troupe_err_t trp_cursor_serve(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Tells the monitor how long the workers may now be silent. A busy worker may be so until its entry times out. */
void trp_cursor_expect_workers(const trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Saves the window, at once if it has changed. */
troupe_err_t trp_cursor_save(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* The number of unfinished entries. */
uint64_t trp_cursor_lag(const trp_durable_topic_t *topic, const trp_cursor_t *cursor);
/* Finds the entries that wait for their key, and returns the first item whose key must be read for that, or NULL. */
const trp_window_item_t *trp_cursor_block(const trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Starts to read `len` entries from `first` on, unless another page is being read. */
troupe_err_t trp_cursor_read(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t first, uint64_t len);
/* Starts to read the entries that are delivered next, unless they are in memory. */
troupe_err_t trp_cursor_fill(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Marks a held entry as kept. If memory is short, drops the copy, so that kept entries can fill the whole window. */
void trp_cursor_keep(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item);
/* The worker has begun that entry. Unless it ends soon, it is stored as a lease, and so outlasts this node. */
troupe_err_t trp_cursor_lease(trp_durable_topic_t *topic, trp_cursor_t *cursor, uint64_t worker, uint64_t seq);
/* Takes the entry from its worker without a failure. It is due at once. */
void trp_cursor_give_back(const trp_durable_topic_t *topic, trp_cursor_t *cursor, trp_window_item_t *item);

#endif
