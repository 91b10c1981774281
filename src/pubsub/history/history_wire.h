/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A *note* is any message about histories, local or remote. All notes have one layout, which
 * spec/pubsub.md specifies:
 *
 *     head | topic | entry | entry | ...        entry = head | name of its type | body
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_PUBSUB_HISTORY_HISTORY_WIRE_H
#define TROUPE_PUBSUB_HISTORY_HISTORY_WIRE_H

#include <troupe/topics.h>

#include "base/view.h"

/* A whole history, or the largest body, with heads and names. */
constexpr uint32_t TRP_NOTE_SIZE_MAX = TROUPE_HISTORY_SIZE_MAX + 4096u;

typedef enum trp_note_kind {
    /* To subscribers. */
    TRP_NOTE_ENTRY = TROUPE_HISTORY_ENTRY,
    TRP_NOTE_GAP = TROUPE_HISTORY_GAP,
    TRP_NOTE_CAUGHT_UP = TROUPE_HISTORY_CAUGHT_UP,
    /* Requests to a topic's history owner, and the answer to the second. */
    TRP_NOTE_APPEND = 4,
    TRP_NOTE_ASK = 5,
    TRP_NOTE_REPLAY = 6,
    /* Between history owners: about a topic, and about the one that leaves. */
    TRP_NOTE_TRANSFER = 7,
    TRP_NOTE_YIELD = 8,
    TRP_NOTE_PAUSE = 9,
    TRP_NOTE_PAUSED = 10,
    TRP_NOTE_RESUME = 11,
} trp_note_kind_t;

/* The tag of an APPEND whose sender has also published the message. */
constexpr uint64_t TRP_APPEND_PUBLISHED = 1;

typedef struct trp_history_note {
    trp_note_kind_t kind;
    uint8_t hops; /* Links that a request has crossed. */
    troupe_history_retention_t retention;
    troupe_history_position_t position; /* REPLAY, TRANSFER: before the first entry. */
    uint64_t tag;
    uint64_t count;      /* ASK: how many of the newest; GAP: how many are missed. */
    troupe_ref_t origin; /* The actor that made the request. */
    trp_view_t topic;
    trp_view_t entries; /* Packed. */
} trp_history_note_t;

typedef struct trp_history_entry {
    uint32_t age_ms;
    uint64_t type_version;
    trp_view_t type_name;
    trp_view_t body;
} trp_history_entry_t;

size_t trp_note_size(const trp_history_note_t *note);
/* Writes the note. If `entries` has a size but no data, that much space is left at the end. */
void trp_note_write(const trp_history_note_t *note, uint8_t *out);
/* Changes the origin of the note that is written at `out`. */
void trp_note_write_origin(troupe_ref_t origin, uint8_t *out);
/* Validates the note and its entries. The result points into the bytes. EPROTOCOL. */
troupe_err_t trp_note_read(trp_view_t bytes, trp_history_note_t *ret_note);

size_t trp_history_entry_size(const trp_history_entry_t *entry);
/* Returns where the next one begins. */
uint8_t *trp_history_entry_write(const trp_history_entry_t *entry, uint8_t *out);
/* Takes the first of packed entries; false if there is no whole one. */
bool trp_history_entry_take(trp_view_t *entries, trp_history_entry_t *ret_entry);

/* ---- history cursor -------------------------------------------------------------------------- */

/* A cursor: the position up to which a reader has seen a history. It classifies each new entry.
 *
 * Thread rule: pure functions. */

static inline bool trp_cursor_has_seen(troupe_history_position_t cursor, troupe_history_position_t entry)
{
    return entry.epoch == cursor.epoch && entry.seq <= cursor.seq;
}

static inline bool trp_cursor_is_next(troupe_history_position_t cursor, troupe_history_position_t entry)
{
    return entry.epoch == cursor.epoch && entry.seq == cursor.seq + 1;
}

/* How many entries a reader misses whose replay begins behind `start`; 0: there is no gap. */
static inline uint64_t trp_cursor_missed(troupe_history_position_t cursor, troupe_history_position_t start)
{
    if (cursor.epoch == 0) {
        return 0;
    }
    if (start.epoch != cursor.epoch || start.seq < cursor.seq) {
        return TROUPE_HISTORY_MISSED_UNKNOWN;
    }
    return start.seq - cursor.seq;
}

#endif
