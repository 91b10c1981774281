/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The record of one run: what an all-seeing observer knows. The simulated nodes write to it and
 * the invariants read it, without locks, because only one simulated thread runs at a time. */

#ifndef TROUPE_SIMULATOR_RECORD_H
#define TROUPE_SIMULATOR_RECORD_H

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "base/attr.h"
#include "simulator/random/plan.h"
#include "simulator/random/tally.h"

#define RECORD_LIVES_MAX 256u
#define RECORD_TOPICS 3u
/* The longest delays of TCP and of the link before they try again. */
#define RECORD_RECOVERY_MS 12000u

/* The news that one incarnation has been told about another. */
typedef struct opinion {
    uint64_t uid; /* The membership that this is about. A guest has a new one after each outage. */
    bool is_member;
    uint64_t up_ms; /* Since when it is up. */
    bool is_up;
    bool is_down; /* Or removed. It is final. */
    bool is_removed;
    bool may_be_lost; /* A fault began as the verdict was reached, so it may never have spread. */
    bool is_own_verdict;
} opinion_t;

/* The messages that one incarnation has sent to another, and those that have arrived. */
typedef struct stream {
    uint64_t told;
    uint64_t told_ms; /* When the last tell was sent. */
    uint64_t heard;
    uint64_t heard_sent_ms; /* When the last tell that has arrived was sent. */
    uint64_t last_stamp;
    uint64_t bulk; /* A bit for each of the last 64 tells that was a bulk body. */
} stream_t;

/* One incarnation of a node. That of a guest lasts through its outages. */
typedef struct life {
    uint32_t index; /* In the record. */
    uint32_t host;
    uint64_t uid;
    char address[24];
    uint64_t began_ms;
    troupe_node_state_t state;
    uint64_t member_uid; /* Its present membership, or the one that it seeks. */
    /* When its last outage, with the recovery, ends. UINT64_MAX: it is away. */
    uint64_t away_until_ms;
    bool is_forgetting;    /* Its subscriber is hearing of the removals with which an outage begins. */
    bool is_resumed;       /* The operator has let it go on with a store that has lost commits. */
    bool has_lost_servers; /* It is a guest that has lost them during its stop. */
    bool has_ended;        /* It has crashed, or is down or stopping. */
    bool has_failed;       /* It has crashed or is down, so it has handed nothing over. */
    bool has_joined;
    bool doubts_store; /* It founds no cluster, because the last one has refused its database. */
    bool is_guest;
    bool was_up; /* Never set for a guest, which counts on no side. */
    uint64_t up_number;
    uint64_t split_for_ms; /* For how long it has been unable to talk to some member. */
    uint64_t must_lose_ms; /* When its side of such a lasting split last had to lose; 0: never. */
    bool is_uninformed;    /* Its process has been no member, and remembers no lost split. */
    uint32_t cluster;      /* Another life of its cluster, or its own index. */
    bool is_given_up;      /* Some member has seen it down. */
    bool is_voted_out;     /* The winning side of a split has downed it. */
    bool has_lost_split;   /* It has stopped by its own decision. */
    bool is_removed;       /* A server has logged the end of its membership. Its state follows. */
    bool has_yielded;      /* It has given way to another cluster. */
    bool has_told_of_wait; /* It has logged why it finds no cluster. */
    uint64_t up_ms;
    uint64_t seeking_ms;          /* For how long it has looked for a cluster, unhindered. */
    uint64_t store_for_ms;        /* For how long it has been able to use the store. */
    uint64_t slow_call_until_ms;  /* A call that has begun during a delay can end after that delay. */
    uint64_t could_renew_ms;      /* When that was last long enough to renew the lease. */
    uint64_t wrote_ms;            /* When it handled its last write that was confirmed. */
    excuse_t founding_excuse;     /* Why it could found a cluster beside a living one. */
    uint64_t given_up_running_ms; /* For how long it has run since. */
    uint64_t given_up_ms;         /* The same, with the time that `given_up_excuse` excuses. */
    excuse_t given_up_excuse;
    opinion_t opinions[RECORD_LIVES_MAX];

    /* The workload's. */
    troupe_ref_t worker;
    troupe_proxy_t *proxy;
    troupe_topic_t topics[RECORD_TOPICS];
    bool is_subscribed[RECORD_TOPICS];
    uint32_t requests_open;
    stream_t streams[RECORD_LIVES_MAX]; /* To each other life. */
    uint64_t published_stamp;           /* The stamp of its latest publish. */
    bool has_read_back;                 /* An entry that it appended after the last fault. */
} life_t;

typedef struct host {
    life_t *life; /* The latest, or NULL. */
    bool is_running;
    bool is_paused;
    bool is_lost;
    bool has_been_member;     /* Its present process. */
    bool knows_peers;         /* From its peers file. */
    bool loses_files;         /* Before its next start. */
    uint64_t blind_until_ms;  /* Until then its seeds may lead it astray. */
    bool remembers_split;     /* It must remember a lost split. */
    const life_t *remembered; /* The life that lost it. */
    /* Until then a fault, or the recovery from it, may keep it from talking to that host. */
    uint64_t hindered_until_ms[PLAN_NODES_MAX];
} host_t;

/* Shared with the parent process. */
typedef struct outcome {
    char invariant[32]; /* Empty: none is broken. */
    char detail[256];
    uint64_t virtual_ms;
    uint64_t incarnations;
    uint64_t messages;
    troupe_sim_stats_t stats;
    tally_t tally;
} outcome_t;

typedef struct record {
    const plan_t *plan;
    outcome_t *outcome;
    troupe_sim_t *sim;
    const char *strict; /* The invariant for which no excuse counts, or NULL. */
    bool is_verbose;
    bool is_quiet;            /* The workload starts nothing new but publishes. */
    bool is_over;             /* Nothing is checked any more. */
    excuse_t may_down;        /* A fault has happened that can make a strategy stop a running node. */
    excuse_t guests_may_down; /* The same for guests, with the faults that hit no server. */
    uint64_t may_down_ms;     /* When such a fault was last active. */
    uint64_t fault_ms;        /* When the latest fault began. A slow start of a node delays the plan. */
    uint64_t restored_ms;     /* When the store went back to a backup; 0: it has not. */
    bool is_copy_harmful;     /* A node may run durable kinds on a copy of the store. */
    bool has_tied;            /* With keep-majority and a store, a server has reached exactly half of the voters. */
    host_t hosts[PLAN_NODES_MAX];
    life_t *lives[RECORD_LIVES_MAX];
    uint32_t lives_len;
} record_t;

extern record_t record;

uint64_t record_now(void);
life_t *record_add_life(uint32_t host);
life_t *record_find_life(uint64_t uid);
void record_allow_down(excuse_t excuse);
/* Whether a fault has hindered one of its links since it began. */
bool record_was_hindered(const life_t *life);

/* Counts one check. Returns whether the invariant is violated without an excuse. */
bool record_check(const char *invariant, bool is_violated, excuse_t excuse);

/* Completes the outcome of a run that has broken no invariant. */
void record_finish(uint32_t incarnations);
/* Ends the process with the invariant broken, unless the run is over. */
void record_fail(const char *invariant, const char *format, ...) TRP_PRINTF(2, 3);
/* For calls that have no reason to fail. */
#define MUST(call) record_must((call), #call)
void record_must(troupe_err_t err, const char *text);
/* The same for a spawn, which a node that has ended may refuse. */
void record_must_start(const life_t *life, troupe_err_t err);
/* Prints only with --log. */
void record_print_log(const troupe_log_record_t *line, uint32_t host);

/* Whether a guest has been without a membership at or after that time. */
static inline bool record_was_away(const life_t *life, uint64_t since_ms)
{
    return life->away_until_ms > since_ms;
}

static inline bool record_may_send(const life_t *life)
{
    return !life->has_ended && !life->has_lost_servers;
}

#endif
