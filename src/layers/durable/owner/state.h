/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic's state on its owner. Each part names the header of its functions.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_STATE_H
#define TROUPE_DURABLE_OWNER_STATE_H

#include <troupe/store.h>

#include "base/list.h"
#include "base/log.h"
#include "base/map.h"
#include "base/multimap.h"
#include "base/table.h"
#include "durable/durable.h"
#include "durable/owner/postpone/seq_set.h"
#include "durable/wire.h"

/* A sweep through cells (sweep.h). */
typedef struct trp_durable_sweep {
    const struct trp_durable_sweep_rule *rule; /* NULL: it does not run. */
    uint64_t shard;
} trp_durable_sweep_t;

/* The numbers of the queue cell (queue.h). */
typedef struct trp_durable_queue {
    uint64_t deleted_last; /* The topic's, when the cell was written. */
    uint64_t serial;       /* The number of delayed entries that the topic has ever had, */
    uint64_t era;          /* and that number when it was last deleted. */
    uint64_t delayed_len;  /* The cells of this era. */
    bool has_stale;        /* Cells of earlier eras may be left. */
    bool removes_finished;
    uint64_t handled; /* No consumer may have had the entries after this one, */
    uint64_t skipped; /* up to this one. */
    bool is_changed;  /* Since the cell was written. */
    /* Retention removes the entries up to this one as finished. It is not stored. */
    uint64_t removable;
} trp_durable_queue_t;

/* The reading of delayed entries (delayed.h). All times are due times of cells. */
typedef struct trp_durable_delayed {
    /* No cell is due earlier, except in the page in flight, and from `damage_ms` on. */
    uint64_t next_ms;
    uint64_t page_ms;   /* The page in flight begins here, */
    uint32_t page_len;  /* and has at most so many cells. */
    uint32_t taken_len; /* From the last page. */
    bool is_reading;
    uint64_t damage_ms; /* The first page that could not be read begins here, */
    uint64_t retry_ms;  /* and is read again at this time; 0: there is no such page. */
    uint64_t low_ms;    /* The search for the end of the damage lies between these two. */
    uint64_t high_ms;
    trp_durable_sweep_t sweep;
    uint64_t swept_era; /* The era when the sweep began. */
} trp_durable_delayed_t;

/* The ids of recent entries (ids.h). */
typedef struct trp_durable_ids {
    trp_list_t blocks; /* The oldest first. */
    size_t len;        /* Their records. */
    trp_buf_t added;   /* The records that are in no block yet. */
    trp_map_t by_key;
    trp_list_t runs;        /* The oldest first. */
    uint64_t runs_position; /* The blocks up to here are in runs. */
    uint64_t spilled_hour;  /* No single record of 0.10 is from an earlier hour, */
    uint64_t spilled_ms;    /* or from a later time; 0: there are none. */
    trp_durable_sweep_t sweep;
    trp_list_t lookups; /* The oldest first. */
    size_t lookups_size;
    const struct trp_ids_lookup *finished_lookup; /* Its request is being handled. */
} trp_durable_ids_t;

/* The sweep of postponed entries' cells (postpone/postpone.h). */
typedef struct trp_durable_postponing {
    trp_durable_sweep_t sweep;
    bool must_sweep;
    uint64_t begun_ns;
    uint64_t next_ns; /* No sweep begins earlier. */
} trp_durable_postponing_t;

/* The followers that wait, and the newest entries for them (followers.h). */
typedef struct trp_durable_followers {
    struct trp_durable_waiting_follower *waiting;
    uint32_t len;
    uint32_t capacity;
    uint64_t until_ns; /* When their waits end. */
    bool are_known;    /* A follower has asked since the load. */
    trp_buf_t newest;  /* The last `newest_len` entries of the log, as in a frame. */
    uint32_t newest_len;
    uint64_t before_ms; /* The time of the entry before those. */
} trp_durable_followers_t;

/* The requests for results, and the sweep of expired ones (jobs/results.h). */
typedef struct trp_durable_results {
    trp_list_t waiting;    /* For their job's end, */
    trp_multimap_t by_seq; /* also by its number. */
    trp_list_t reading;    /* For their cell. */
    uint32_t waiting_len;
    uint32_t reading_len;
    uint64_t until_ns; /* No wait is ended before this time. */
    /* When the next sweep must begin; 0: not known. A running sweep collects it here. */
    uint64_t sweep_ms;
    trp_durable_sweep_t sweep;
    trp_seq_set_t written; /* The numbers whose cells may be newer than the sweep's pages. */
} trp_durable_results_t;

typedef struct trp_durable_schedule_table {
    struct trp_durable_stored_schedule **items; /* By name. */
    uint32_t len;
    uint32_t capacity;
    size_t size; /* The size of their cells. */
} trp_durable_schedule_table_t;

/* The schedules (jobs/schedules.h). Each request and each TICK walks the active ones, so the spent ones lie apart. */
typedef struct trp_durable_schedules {
    trp_durable_schedule_table_t active;
    trp_durable_schedule_table_t spent;
    uint64_t expire_ms; /* When the spent ones are next looked at, if there are any. */
    size_t turn;        /* The index at which the next TICK begins. */
    uint64_t renew_ns;  /* The zones are read again from this time on. */
    uint64_t hold_ms;   /* While they are read, their schedules wait until this time; 0: they are not being read. */
    trp_log_limit_t log_limit;
} trp_durable_schedules_t;

/* The reading of the outbox (outbox.h). */
typedef struct trp_durable_outbox_reader {
    bool is_reading; /* A page is in flight, */
    bool is_due;     /* and may lack the newest cells. */
    bool is_page_full;
    uint64_t from;   /* The clock at which that page begins. */
    uint64_t next;   /* The next page must reach back to this clock. */
    trp_map_t taken; /* By source: the clock of its last cell that was taken. */
} trp_durable_outbox_reader_t;

/* The entries, or the dead letters. */
typedef struct trp_durable_log {
    bool is_dead;
    uint64_t expired; /* The number of the last row that was removed. */
    uint64_t last;
    uint64_t size;    /* The bytes of the bodies up to `counted`. */
    uint64_t counted; /* Below `last` after a purge, or if release 0.2 wrote the state. */

    uint32_t trim_len;   /* Rows that retention is reading; 0: none. */
    uint64_t trim_first; /* The first of these, */
    uint64_t trim_last;  /* and `last` when it asked. */
    bool is_trim_due;    /* The timer is set because the log is too big. */
} trp_durable_log_t;

typedef struct trp_durable_topic {
    troupe_actor_t *self;
    troupe_type_t type;
    /* The state cell. */
    trp_durable_log_t entries;
    trp_durable_log_t dead;
    uint64_t last_ms;
    uint64_t age_max_ms;
    uint64_t size_max;
    uint64_t deleted_last; /* The last entry when the topic was deleted. */
    trp_durable_queue_t queue;
    trp_durable_delayed_t delayed;

    uint64_t loaded_last;  /* The last entry as it was loaded, */
    uint64_t loaded_epoch; /* and the epoch of the owner that wrote it. */

    uint64_t moves_ns; /* See trp_durable_log_may_move. */

    /* Deletions of unreadable cells. If there are any, the topic can only be deleted. */
    trp_buf_t bad_cells;

    uint64_t unreadable; /* The entry that a read has last failed to find; 0: none. */
    trp_list_t reads;    /* Requests that wait for a page. */
    uint32_t reads_len;
    trp_list_t last_batches; /* The last batch of each producer. */
    trp_map_t last_batches_by_id;
    uint64_t mail_ns; /* When the last message was handled, by trp_clock_boot. */
    /* No last batch expires before this time. 0: no message has come since the load. */
    uint64_t sweep_ns;
    trp_durable_ids_t ids;
    trp_durable_outbox_reader_t outbox;
    trp_table_t cursors_by_name;
    trp_list_t cursors;
    uint32_t cursors_len;
    uintptr_t cursors_made;
    trp_durable_postponing_t postponing;
    trp_durable_followers_t followers;
    trp_durable_results_t results;
    trp_durable_schedules_t schedules;
    uint64_t wake_ns; /* See trp_durable_wake_by; 0: the timer is not set. */
    trp_durable_gauge_t gauge;
    bool has_gauge;    /* The monitor shows it. */
    bool has_reader;   /* Somebody has read or followed it since the load. */
    bool is_caught_up; /* No consumer has lag. False: that is not known. */
    trp_log_limit_t log_limit;
    /* Each kind of warning has its own, so that none hides another. */
    trp_log_limit_t timeout_log_limit;
    trp_log_limit_t missed_log_limit;
    trp_log_limit_t key_log_limit;
    trp_log_limit_t id_log_limit;
    /* The large answers since the dispatcher has read its clock. They wait for a commit, so no link knows of them yet. */
    size_t unsent_size;
    uint64_t unsent_ns;
    trp_buf_t out;  /* The frame that is being written. */
    trp_buf_t cell; /* The body of the row that is being written. */
} trp_durable_topic_t;

#endif
