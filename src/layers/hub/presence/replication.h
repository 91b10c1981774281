/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The replication: the pure core of presence. It keeps a node's presence table equal to that of the others, by sync
 * messages that may be lost, duplicated or late (src/layers/hub/README.md).
 *
 *     enter, exit --> unsent --write--> unreported --> the driver reports and retires them
 *     read, tick, dismiss ------------> unreported
 *
 * Time is counted in ticks, so that a node which was held up does not find all others silent.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_HUB_PRESENCE_REPLICATION_H
#define TROUPE_HUB_PRESENCE_REPLICATION_H

#include "base/json.h"
#include "hub/codec/json.h"
#include "hub/presence/table.h"

/* ---- sync message ---------------------------------------------------------------------------- */

/* A sync message reports a node's members to all other nodes (src/layers/hub/README.md).
 *
 *     {"from":"<uid>","seq":7,"items":[["join","<id>","room:7","ann"],["want","<uid>","",""]]}
 *
 * Thread rule: pure. */

/* Both the action and the target of a sync message's broadcast. No connection has this id. */
#define TRP_SYNC_MESSAGE_NAME "@roster"
constexpr uint32_t TRP_SYNC_MESSAGE_SIZE_MIN = 128; /* Holds any item without names. */
constexpr uint32_t TRP_SYNC_MESSAGE_SIZE_MAX = 32768;

typedef enum trp_sync_message_verb {
    TRP_SYNC_MESSAGE_JOIN,
    TRP_SYNC_MESSAGE_LEAVE,
    TRP_SYNC_MESSAGE_BEGIN, /* Starts a snapshot: all members join again before END. */
    TRP_SYNC_MESSAGE_END,
    TRP_SYNC_MESSAGE_WANT, /* Requests a snapshot. */
    TRP_SYNC_MESSAGE_BYE,
    TRP_SYNC_MESSAGE_VERB_LEN
} trp_sync_message_verb_t;

typedef struct trp_sync_message_item {
    trp_sync_message_verb_t verb;
    uint64_t id; /* JOIN, LEAVE: the connection's id. WANT: the uid of the node asked. */
    troupe_text_t group;
    troupe_text_t user;
} trp_sync_message_item_t;

/* ---- writing --------------------------------------------------------------------------------- */

typedef struct trp_sync_writer {
    size_t size_max; /* Set by its owner, within the bounds above. */
    size_t size;
    size_t len;
    char text[TRP_SYNC_MESSAGE_SIZE_MAX];
} trp_sync_writer_t;

void trp_sync_message_begin(trp_sync_writer_t *writer, uint64_t from, uint64_t seq);

troupe_text_t trp_sync_message_end(trp_sync_writer_t *writer);

/* ---- reading --------------------------------------------------------------------------------- */

typedef struct trp_sync_message {
    uint64_t from;
    uint64_t seq;
    trp_json_reader_t items; /* The remaining items, in the borrowed text. */
    char group[TRP_HUB_QUOTED_SIZE];
    char user[TRP_HUB_QUOTED_SIZE];
} trp_sync_message_t;

/* Parses and validates a whole UTF-8 text. False: it is malformed. */
bool trp_sync_message_parse(troupe_text_t text, trp_sync_message_t *ret_sync_message);

/* ---- replication ----------------------------------------------------------------------------- */

constexpr uint32_t TRP_REPLICATION_TICK_MS = 100;
constexpr uint32_t TRP_REPLICATION_BEAT_TICKS = 20;     /* The interval of heartbeats and of WANTs. */
constexpr uint32_t TRP_REPLICATION_SILENCE_TICKS = 100; /* Then a silent node's members leave. */
constexpr uint32_t TRP_REPLICATION_REST_TICKS = 5;      /* Between two snapshots. */
constexpr uint32_t TRP_REPLICATION_PACE = 2048;         /* Members of a snapshot in one tick. */
constexpr uint32_t TRP_REPLICATION_PEERS_MAX = 1024;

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
    trp_hub_presence_table_t table;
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
troupe_err_t trp_replication_enter(trp_replication_t *replication, const trp_hub_presence_record_t *record);

/* Removes the connection from the group. The user is ignored. */
void trp_replication_exit(trp_replication_t *replication, const trp_hub_presence_record_t *record);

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
