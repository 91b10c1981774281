/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cluster core: membership, failure detection, gossip, settling and split-brain decisions as one
 * plain state machine. It does no I/O, reads no clock and draws no randomness of its own: time and a
 * seed are passed in, so a run can be repeated exactly.
 *
 *     driver:  trp_cluster_core_<input>(core, now, ...);
 *              while (trp_cluster_core_next(core, &output)) { act on it; trp_output_fini(&output); }
 *              call trp_cluster_core_tick at trp_cluster_core_wakeup(core) at the latest
 *
 * A node is first known by address only: the core asks to connect, the driver tells peer_connected
 * with the uid that the link has authenticated, and from then on messages go by uid. `from` of a
 * message is the link's word, never the message's.
 *
 * `now` is monotonic nanoseconds. A step that comes later than asked for means that this process was
 * starved or stopped; the core then doesn't count the time it missed against anybody.
 *
 * Thread rule: a core belongs to its thread. */

#ifndef TROUPE_CLUSTER_CORE_CORE_H
#define TROUPE_CLUSTER_CORE_CORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/cluster.h>
#include <troupe/error.h>

#include "cluster/core/last_view.h"
#include "cluster/core/members.h"
#include "cluster/core/output.h"
#include "cluster/membership/quorum.h"

typedef struct trp_cluster_core trp_cluster_core_t;

/* All in milliseconds; 0 takes the default. */
typedef struct trp_cluster_timings {
    uint32_t probe_interval_ms;  /* 500: one member is probed in each. */
    uint32_t probe_timeout_ms;   /* 200: then others are asked to probe too. */
    uint32_t suspicion_ms;       /* 1,000: least time from suspect to unreachable, before it is
                                    scaled by the logarithm of the members' number. */
    uint32_t gossip_interval_ms; /* 150: between rounds while there is news. */
    uint32_t stable_after_ms;    /* 3,000: unreachable for so long means down. */
    uint32_t seek_interval_ms;   /* 300: between two calls at the seeds. */
    uint32_t form_wait_ms;     /* 2,000: before a cluster is formed, so that a running one can find
                                    this seed first. */
    uint32_t seed_timeout_ms;  /* 5,000: a seed silent for so long counts as absent. */
    uint32_t dial_interval_ms; /* 500: members look for lost seeds that often. */
    uint32_t settle_resend_ms; /* 500 */
    uint32_t exit_linger_ms;   /* 400: between being settled out and stopping. */
    uint32_t leave_timeout_ms; /* 10,000: then it leaves without waiting. */
    uint32_t tombstone_ms;     /* 3,600,000 */
    uint32_t late_ms;          /* 250: a step later than this was starved. */
    uint32_t remove_after_ms;  /* 86,400,000: with keep-all, unreachable for so long means down. */
    /* 15,000: all seeds have waited together, and set the last views aside. */
    uint32_t refound_after_ms;
    uint32_t blackout_ms; /* Ten times stable_after: a node that hears nobody does not judge. */
} trp_cluster_timings_t;

typedef struct trp_cluster_options {
    uint64_t uid; /* Random, not 0. */
    uint64_t random_seed;
    const char *address; /* What others dial. */
    const char *name;    /* May be NULL. */
    const char *key;     /* The public key of its links. May be NULL. */
    const char *const *roles;
    size_t roles_len;
    const char *const *seeds; /* The first may form a cluster alone if it is this node. */
    size_t seeds_len;
    const char *const *peers; /* Addresses known from an earlier run: asked before one is formed. */
    size_t peers_len;
    uint64_t peers_mark; /* trp_cluster_core_mark of that run. 0: not known. */
    bool is_strict;      /* A last view is never set aside without an operator. */
    bool is_rejoin; /* Without seeds, it waits for its old cluster to call before it founds one. */
    const trp_last_view_t *last_view; /* Of the incarnation before; may be NULL. */
    bool saves_promise;               /* The driver acts on TRP_OUTPUT_PROMISE. */
    uint64_t wall_ms;                 /* The time of day at creation. */
    bool hold_ready;                  /* Not to become up before trp_cluster_core_ready. */
    uint32_t form_quorum;             /* Seeds, self among them, that must agree to form; 0: 1. */
    uint32_t members_min;             /* Nobody becomes up before so many have joined; 0: 1. */
    uint32_t members_max;             /* 0: TRP_MEMBERS_MAX */
    trp_quorum_strategy_t strategy;   /* 0: keep majority */
    uint32_t quorum_len;              /* Of static quorum. */
    trp_cluster_timings_t timings;
} trp_cluster_options_t;

/* Counters for the tools. */
typedef struct trp_cluster_stats {
    uint64_t messages_in;
    uint64_t messages_out;
    uint64_t bytes_in;
    uint64_t bytes_out;
    uint64_t malformed; /* Could not be decoded. */
    uint64_t unknown;   /* Of a type or version not known here. */
    uint64_t foreign;   /* Of another cluster. */
    uint64_t spoofed;   /* Spoke for somebody else. */
    uint64_t fenced;    /* From nodes that are down or removed. */
    uint64_t probes;
    uint64_t suspicions;
    uint64_t refutations;
    uint64_t syncs;
    uint64_t starved;       /* Late steps. */
    uint64_t out_of_memory; /* News dropped for want of memory. */
} trp_cluster_stats_t;

/* A seed, and how the last call to it went. The texts are borrowed until the next input. */
typedef struct trp_cluster_seed {
    const char *address;
    const char *result; /* For people. */
    troupe_err_t error; /* Of the last dial, if that failed or was refused. */
    bool is_self;
} trp_cluster_seed_t;

/* Checks and copies the options. EINVAL: no uid, no address or a text out of bounds; ENOMEM. */
troupe_err_t trp_cluster_core_create(const trp_cluster_options_t *options, uint64_t now,
                                     trp_cluster_core_t **ret_core);
void trp_cluster_core_destroy(trp_cluster_core_t **core_p);

/* ---- inputs ----------------------------------------------------------------------------------- */

void trp_cluster_core_tick(trp_cluster_core_t *core, uint64_t now);
void trp_cluster_core_message(trp_cluster_core_t *core, uint64_t now, uint64_t from,
                              const void *data, size_t size);
/* A session to `uid` stands; `address` is the one it calls its own. */
void trp_cluster_core_peer_connected(trp_cluster_core_t *core, uint64_t now, uint64_t uid,
                                     const char *address);
void trp_cluster_core_peer_disconnected(trp_cluster_core_t *core, uint64_t now, uint64_t uid);
/* Whoever was dialled at `address` turned out to be `uid`, which may be this node itself. */
void trp_cluster_core_peer_alias(trp_cluster_core_t *core, uint64_t now, uint64_t uid,
                                 const char *address);
/* A handshake, which may yet fail, has shown that `uid` is a member of that cluster. `address` is the one that was
 * dialled, or NULL if the member has called. */
void trp_cluster_core_member_seen(trp_cluster_core_t *core, uint64_t now, uint64_t uid,
                                  uint64_t cluster, const char *address);
/* The link of `uid` refuses this incarnation, since it was declared down there. */
void trp_cluster_core_refused(trp_cluster_core_t *core, uint64_t now, uint64_t uid);
/* The link has refused `uid`, because it was removed here. */
void trp_cluster_core_refused_removed(trp_cluster_core_t *core, uint64_t now, uint64_t uid);
/* A dial of `address` failed or was refused. */
void trp_cluster_core_dial_failed(trp_cluster_core_t *core, const char *address, troupe_err_t error,
                                  const char *problem);
/* An operator's word to found a cluster, whatever the seeds and the last view say. The node still
 * joins a cluster that it finds. EEXIST: it is a member. */
troupe_err_t trp_cluster_core_found(trp_cluster_core_t *core, uint64_t now);
/* A last view with a promise to `uid` is saved, or cannot be. The candidate now gets its answer. */
void trp_cluster_core_promise_saved(trp_cluster_core_t *core, uint64_t now, uint64_t uid);
/* Further addresses to seek the cluster at; those past the bound are left out. */
void trp_cluster_core_join(trp_cluster_core_t *core, uint64_t now, const char *const *addresses,
                           size_t len);
/* The seeds as they are listed now, at least one, in place of those of the options or of the last list:
 * who is first now may form the cluster. */
void trp_cluster_core_seeds(trp_cluster_core_t *core, uint64_t now, const char *const *addresses,
                            size_t len);
/* Says whether the name service denies that the name of a listed seed exists. */
void trp_cluster_core_seed_unnamed(trp_cluster_core_t *core, const char *address, bool is_unnamed);
/* Leaves; TRP_OUTPUT_STOP_SELF follows. */
void trp_cluster_core_leave(trp_cluster_core_t *core, uint64_t now);
/* Stops at once, with a good-bye to all: nobody has to wait for this node any more. */
void trp_cluster_core_stop(trp_cluster_core_t *core, uint64_t now);
/* Lets a held member become up. */
void trp_cluster_core_ready(trp_cluster_core_t *core, uint64_t now);
/* An operator's word that a member is down, or shall leave. ENOENT: no such member; EPERM: down is
 * not for oneself. */
troupe_err_t trp_cluster_core_down(trp_cluster_core_t *core, uint64_t now, uint64_t uid);
troupe_err_t trp_cluster_core_leave_member(trp_cluster_core_t *core, uint64_t now, uint64_t uid);

/* ---- outputs ---------------------------------------------------------------------------------- */

/* Takes the next output; the caller ends it with trp_output_fini. False when there is none. */
bool trp_cluster_core_next(trp_cluster_core_t *core, trp_output_t *ret_output);
/* When trp_cluster_core_tick is to be called; TRP_CLOCK_NEVER: not before another input. */
uint64_t trp_cluster_core_wakeup(const trp_cluster_core_t *core);

/* ---- questions -------------------------------------------------------------------------------- */

/* Whether it has heard of all settled members. A welcome names only who sends it. */
bool trp_cluster_core_knows_settled(const trp_cluster_core_t *core);
size_t trp_cluster_core_len(const trp_cluster_core_t *core);
/* Members in order of uid, self among them; borrowed until the next input. */
const trp_member_t *trp_cluster_core_at(const trp_cluster_core_t *core, size_t index);
/* NULL when there is none. */
const trp_member_t *trp_cluster_core_find(const trp_cluster_core_t *core, uint64_t uid);
/* 0 when there is none. */
uint64_t trp_cluster_core_leader(const trp_cluster_core_t *core);
uint64_t trp_cluster_core_oldest(const trp_cluster_core_t *core);
/* The id of its cluster. 0: it has none. */
uint64_t trp_cluster_core_id(const trp_cluster_core_t *core);
/* What a later process keeps with the addresses of the members, so that these recognize it (membership/marks.h). */
uint64_t trp_cluster_core_mark(const trp_cluster_core_t *core);
/* Whether somebody is looked for at the address: a contact, or a member that isn't down. */
bool trp_cluster_core_seeks(trp_cluster_core_t *core, const char *address);
/* 0: this process keeps up well, up to TRP_HEALTH_MAX: it is starved. */
uint32_t trp_cluster_core_health(const trp_cluster_core_t *core);
const trp_cluster_stats_t *trp_cluster_core_stats(const trp_cluster_core_t *core);
/* Why a seeking node founds no cluster, as a static sentence. NULL: it does not seek. */
const char *trp_cluster_core_obstacle(const trp_cluster_core_t *core);
/* The next seed from *at_p on, which starts at 0. False after the last. */
bool trp_cluster_core_next_seed(const trp_cluster_core_t *core, size_t *at_p,
                                trp_cluster_seed_t *ret_seed);
/* True if this incarnation was downed or lost a split, or has not been up since an earlier one did.
 * Then writes what the next must remember. */
bool trp_cluster_core_last_view(const trp_cluster_core_t *core, trp_last_view_t *ret_view);
/* Fills a public view of a member. */
void trp_cluster_core_view(const trp_cluster_core_t *core, const trp_member_t *member,
                           troupe_member_t *ret_view);

#endif
