/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic's state on its owner, and its rows in the store: the log, the dead letters and retention.
 *
 *     expired | first ........................ last | next
 *
 * Thread rule: in a callback of the topic's entity. An error fails the entity, which is then loaded anew. */

#ifndef TROUPE_DURABLE_OWNER_LOG_H
#define TROUPE_DURABLE_OWNER_LOG_H

#include <troupe/store.h>

#include "base/list.h"
#include "base/map.h"
#include "durable/wire.h"

/* The first byte of a cell's name. */
enum { TRP_DURABLE_CELL_STATE = 's', TRP_DURABLE_CELL_MARK = 'p', TRP_DURABLE_CELL_CURSOR = 'c' };

typedef struct trp_durable_topic {
    troupe_actor_t *self;
    troupe_type_t type;
    /* The state cell. */
    uint64_t expired; /* The number of the last entry that was removed. */
    uint64_t last;
    uint64_t last_ms;
    uint64_t size; /* Of the bodies in the log. */
    uint64_t dead_last;
    uint64_t age_max_ms;
    uint64_t size_max;

    uint64_t loaded_last;  /* `last` as it was loaded, */
    uint64_t loaded_epoch; /* and the epoch of the owner that wrote it. */

    uint32_t trim_len; /* Rows that retention is reading; 0: none. */
    bool is_trim_due;  /* The timer is set because the log is too big. */
    trp_list_t reads;  /* That wait for their page. */
    uint32_t reads_len;
    trp_list_t marks; /* Of producers. */
    trp_map_t marks_by_id;
    uint64_t mail_ns; /* When the last message was handled, by trp_clock_boot. */
    uint64_t
        sweep_ns; /* No mark expires before this time. 0: no message has come since the load. */
    trp_list_t cursors;
    uint32_t cursors_len;
    uintptr_t cursors_made;
    uint64_t wake_ns; /* When the cursors' timer fires; 0: it is not set. */
    trp_buf_t out;    /* The frame that is being written. */
    trp_buf_t cell;   /* The body of the row that is being written. */
} trp_durable_topic_t;

/* Starts an ANSWER in `out`, to which entries may be added. */
troupe_err_t trp_durable_answer_begin(trp_durable_topic_t *topic, uint64_t seq);
/* The answer leaves after the writes so far are committed. Its asker retries if it is lost. */
void trp_durable_answer_send(trp_durable_topic_t *topic, troupe_ref_t to);
/* Both in one. */
troupe_err_t trp_durable_answer(trp_durable_topic_t *topic, troupe_ref_t to, uint64_t seq);

/* Writes a cell of numbers and further bytes, or removes it if `len` is 0. */
troupe_err_t trp_durable_log_put(trp_durable_topic_t *topic, trp_view_t name,
                                 const uint64_t *numbers, size_t len, trp_view_t rest);
troupe_err_t trp_durable_log_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);
/* Frees the reads that wait. */
void trp_durable_log_fini(trp_durable_topic_t *topic);

/* Numbers the entry and adds it to the log. Follow it with trp_durable_log_save. */
troupe_err_t trp_durable_log_append(trp_durable_topic_t *topic, uint64_t now_ms,
                                    trp_durable_entry_t *entry);
/* Writes the state cell, and sets the timer for the retention limits. */
troupe_err_t trp_durable_log_save(trp_durable_topic_t *topic);
troupe_err_t trp_durable_log_append_dead(trp_durable_topic_t *topic,
                                         const trp_durable_entry_t *entry);
/* Takes an entry off a page of the log. False: there is none. */
bool trp_durable_log_take(trp_view_t *rows, trp_durable_entry_t *ret_entry);

/* Starts to remove what exceeds the limits. */
troupe_err_t trp_durable_log_trim(trp_durable_topic_t *topic);
/* Answers a READ or a READ_DEAD. */
troupe_err_t trp_durable_log_read(trp_durable_topic_t *topic, const trp_durable_frame_t *frame);

#endif
