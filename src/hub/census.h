/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The census: the pure core of presence. It keeps a node's attendance equal to that of the others,
 * by bulletins that may be lost, doubled or late (docs/internals/presence.md).
 *
 *     enter, exit --> unsent --write--> untold --> the driver tells and retires them
 *     read, tick, dismiss ------------> untold
 *
 * Time is counted in ticks, so that a node which was held up does not find all others silent.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_HUB_CENSUS_H
#define TROUPE_HUB_CENSUS_H

#include "hub/attendance.h"
#include "hub/bulletin.h"

#define TRP_CENSUS_TICK_MS 100u
#define TRP_CENSUS_BEAT_TICKS 20u     /* Between two bulletins at most, and between two wants. */
#define TRP_CENSUS_SILENCE_TICKS 100u /* After which a node's members have left. */
#define TRP_CENSUS_REST_TICKS 5u      /* Between two snapshots. */
#define TRP_CENSUS_PACE 2048u         /* Members of a snapshot in one tick. */
#define TRP_CENSUS_PEERS_MAX 1024u

/* The attendees of one node. A snapshot begins by making all unlisted, and moves them back. */
typedef struct trp_census_origin {
    uint64_t uid;
    uint64_t seq; /* Of its last bulletin. */
    trp_list_t listed;
    trp_list_t unlisted;
    bool is_listing; /* A snapshot is under way, and nothing of it was missed. */
} trp_census_origin_t;

typedef struct trp_census_options {
    uint64_t uid;
    uint64_t seed;
    size_t members_max;
    size_t bulletin_size_max;
} trp_census_options_t;

typedef struct trp_census {
    trp_attendance_t attendance;
    trp_census_origin_t own;
    trp_table_t peers;
    trp_list_t unsent; /* Changes, as the next. */
    trp_list_t untold;
    uint64_t now;
    uint64_t beat_at;
    uint64_t rested_at;
    uint32_t allowance; /* What is left of the pace. */
    bool owes_snapshot;
    troupe_hub_presence_info_t info;
    trp_bulletin_draft_t draft;
} trp_census_t;

void trp_census_init(trp_census_t *census, const trp_census_options_t *options);
void trp_census_fini(trp_census_t *census);

/* A connection of this node is in the group, with this user. Twice is once. EFULL, ENOMEM;
 * ETOOBIG: no bulletin would hold the names. */
troupe_err_t trp_census_enter(trp_census_t *census, const trp_stay_t *stay);

/* It is not, with whichever user. */
void trp_census_exit(trp_census_t *census, const trp_stay_t *stay);

/* Takes the items of a bulletin. */
void trp_census_read(trp_census_t *census, trp_bulletin_t *bulletin);

/* That node is known to be gone. */
void trp_census_dismiss(trp_census_t *census, uint64_t uid);

void trp_census_tick(trp_census_t *census);

/* The next bulletin, valid until another is written. Empty: none is due. */
troupe_text_t trp_census_write(trp_census_t *census);

/* The last one. */
troupe_text_t trp_census_write_bye(trp_census_t *census);

#endif
