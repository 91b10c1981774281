/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The replication: the pure core of presence. It keeps a node's presence table equal to that of the others, by sync
 * messages that may be lost, duplicated or late (docs/internals/presence.md).
 *
 *     enter, exit --> unsent --write--> unreported --> the driver reports and retires them
 *     read, tick, dismiss ------------> unreported
 *
 * Time is counted in ticks, so that a node which was held up does not find all others silent.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_HUB_PRESENCE_REPLICATION_H
#define TROUPE_HUB_PRESENCE_REPLICATION_H

#include "hub/presence/sync_message.h"
#include "hub/presence/table.h"

#define TRP_REPLICATION_TICK_MS 100u
#define TRP_REPLICATION_BEAT_TICKS 20u     /* The interval of heartbeats and of WANTs. */
#define TRP_REPLICATION_SILENCE_TICKS 100u /* Then a silent node's members leave. */
#define TRP_REPLICATION_REST_TICKS 5u      /* Between two snapshots. */
#define TRP_REPLICATION_PACE 2048u         /* Members of a snapshot in one tick. */
#define TRP_REPLICATION_PEERS_MAX 1024u

/* One node's entries. A snapshot first moves them all to `unlisted`, then back as it lists each. */
typedef struct trp_replication_origin {
    uint64_t uid;
    uint64_t seq; /* The number of its last sync message. */
    trp_list_t listed;
    trp_list_t unlisted;
    bool is_listing; /* A snapshot is in progress, and no part of it was missed. */
} trp_replication_origin_t;

typedef struct trp_replication_options {
    uint64_t uid;
    uint64_t seed;
    size_t members_max;
    size_t sync_message_size_max;
} trp_replication_options_t;

typedef struct trp_replication {
    trp_presence_table_t table;
    trp_replication_origin_t own;
    trp_table_t peers;
    trp_list_t unsent; /* This and the next are queues of changes. */
    trp_list_t unreported;
    uint64_t now;
    uint64_t beat_at;
    uint64_t next_snapshot_at;
    uint32_t allowance; /* Snapshot members that this tick may still send. */
    bool owes_snapshot;
    troupe_hub_presence_info_t info;
    trp_sync_writer_t writer;
} trp_replication_t;

void trp_replication_init(trp_replication_t *replication, const trp_replication_options_t *options);
void trp_replication_fini(trp_replication_t *replication);

/* Adds a local connection to a group. Idempotent. EFULL, ENOMEM; ETOOBIG: the names do not fit in a sync message. */
troupe_err_t trp_replication_enter(trp_replication_t *replication,
                                   const trp_presence_record_t *record);

/* Removes the connection from the group. The user is ignored. */
void trp_replication_exit(trp_replication_t *replication, const trp_presence_record_t *record);

/* Applies the items of a sync message. */
void trp_replication_read(trp_replication_t *replication, trp_sync_message_t *sync_message);

/* Removes the members of a node that is known to be gone. */
void trp_replication_dismiss(trp_replication_t *replication, uint64_t uid);
/* Listens to a dismissed node again, because that node or this one has reconnected. */
void trp_replication_readmit(trp_replication_t *replication, uint64_t uid);

void trp_replication_tick(trp_replication_t *replication);

/* The next sync message, valid until another is written. Empty: none is due. */
troupe_text_t trp_replication_write(trp_replication_t *replication);

/* The final sync message, with which this node leaves. */
troupe_text_t trp_replication_write_bye(trp_replication_t *replication);

#endif
