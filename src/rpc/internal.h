/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the files of this room share: once a node, and once a dispatcher.
 *
 * Thread rule: trp_rpc_t's fields are fixed after the start or say otherwise; a shard belongs to its dispatcher. */

#ifndef TROUPE_RPC_INTERNAL_H
#define TROUPE_RPC_INTERNAL_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <troupe/contract.h>
#include <troupe/node.h>
#include <troupe/service.h>

#include "base/list.h"
#include "base/table.h"
#include "net/link/send/external_outbox.h"
#include "rpc/client/config.h"
#include "rpc/discovery/directory.h"
#include "rpc/frame.h"
#include "rpc/pending/table.h"
#include "rpc/server/cancelled.h"

/* What the lists and messages of one request or reply may take in memory: this, and for each packed byte as much as the
 * longest number does. So a small body can't ask for much, and how long a large one may be is the contract's to say. */
#define TRP_RPC_MEMORY_MIN (16u * 1024u * 1024u)
#define TRP_RPC_MEMORY_FACTOR 9u /* With a copy of the body. */
#define TRP_RPC_ROOM 4096u       /* Of that, what is always there. */

#define TRP_DUE_CHUNK_BITS 7u
#define TRP_DUE_CHUNK_LEN (1u << TRP_DUE_CHUNK_BITS)
#define TRP_DUES_MAX (1u << 18) /* Of one dispatcher. */
#define TRP_DUE_CHUNKS (TRP_DUES_MAX / TRP_DUE_CHUNK_LEN)

typedef struct trp_due trp_due_t;
typedef struct trp_served trp_served_t;
typedef struct trp_asked trp_asked_t;
typedef struct trp_forward trp_forward_t;

/* A node with which there is a session. */
typedef struct trp_announce_peer {
    uint64_t uid;
    bool knows_quiet; /* It says when it has nothing under way here, if it is asked to, */
    bool is_awaited;  /* and it has yet to. */
} trp_announce_peer_t;

typedef struct trp_announce {
    pthread_mutex_t mutex;
    pthread_cond_t changed; /* Fewer peers are awaited, or fewer of their calls are open. */
    trp_servant_info_t *own;
    size_t own_len;
    size_t own_capacity;
    trp_announce_peer_t *peers;
    size_t peers_len;
    size_t peers_capacity;
    _Atomic bool is_draining; /* The node stops: others hear that it serves nothing. */
    trp_alarm_t again;        /* The system dispatcher's: somebody could not be told. */
} trp_announce_t;

#define TRP_PARTINGS_MAX 64u /* At a time; nodes beyond that wait until their time is over. */

/* Another node that stops. */
typedef struct trp_parting {
    uint64_t uid;
    uint64_t number;   /* Of the question: answers to one before it don't count. */
    uint64_t since_ns; /* Calls begun later have no other servant, and are refused there. */
    uint32_t busy_len;
    bool is_busy[TRP_DISPATCHERS_MAX]; /* Dispatchers that may have calls there. */
} trp_parting_t;

typedef struct trp_quiet {
    trp_alarm_t look;
    uint64_t rest_ns; /* Until the next look. */
    uint64_t number;
    uint32_t len;
    trp_parting_t partings[TRP_PARTINGS_MAX];
} trp_quiet_t;

typedef struct trp_rpc trp_rpc_t;

struct trp_rpc {
    trp_runtime_t *runtime;
    trp_link_t *link; /* NULL: there are no other nodes. */
    trp_log_t *log;
    const trp_client_t *clients; /* These three as in trp_rpc_options_t. */
    size_t client_len;
    uint32_t dispatch_timeout_ms;
    _Atomic bool is_closed;         /* No call of another node is begun any more. */
    trp_external_outboxes_t *doors; /* The way there for plain threads; NULL as `link`. */
    trp_pending_table_t *pending;
    troupe_type_t request_type;
    troupe_type_t answer_type;
    /* The same from callers that take objects, and answers that carry one: they never leave the node. */
    troupe_type_t local_request_type;
    troupe_type_t local_answer_type;
    troupe_type_t leave_type; /* Between a host and its instances. */
    _Atomic bool is_stopped;
    _Atomic uint32_t
        far_asks; /* Calls of actors that other threads have: see client/actor_call.c. */
    _Atomic uint32_t far_dues;     /* Calls of other nodes that servants answer later. */
    trp_cancelled_t withdrawn;     /* Calls that nobody waits for. */
    trp_service_directory_t known; /* Who serves what. */
    trp_client_stats_table_t client_stats_table; /* What proxies have called. */
    trp_announce_t tell;                         /* What others are told of this node. */
    trp_quiet_t quiet;                           /* Other nodes that stop. */
    trp_alarm_t sweep; /* The system dispatcher's: the next deadline that no thread waits for, */
    _Atomic uint64_t sweep_ns; /* and when that is; TRP_CLOCK_NEVER: none. */
    pthread_mutex_t mutex;
    trp_served_t *served; /* All that were served here, ever. Under the mutex. */
};

/* For whom a call is made: what it inherits of the one that was served. */
typedef struct trp_behalf {
    bool is_set;
    uint64_t deadline_ns;       /* Holds as long as that one is open. 0: none. */
    troupe_ref_t caller;        /* Who waits for that one. */
    trp_rpc_buffer_t principal; /* Empty: nobody. */
} trp_behalf_t;

typedef struct trp_rpc_shard {
    trp_rpc_t *rpc;
    trp_dispatcher_t *d;
    trp_rpc_buffer_t out;   /* Where requests and answers are written. */
    troupe_type_t out_type; /* Of the answer there. */
    void *request;          /* Room for the struct of the request that is served. */
    size_t request_size;
    const troupe_call_t *serving;    /* NULL: no method's function runs. */
    troupe_problem_t problem;        /* Why the last answer could not be written; "": it could. */
    const trp_behalf_t *behalf;      /* NULL: no result of a call made while one was served. */
    trp_due_t *dues[TRP_DUE_CHUNKS]; /* Calls that servants of this dispatcher answer later. */
    uint32_t due_fresh;
    uint32_t due_free; /* Index + 1. */
    trp_table_t dues_by_caller;
    trp_list_t streams; /* trp_reply_stream_out: with replies to be sent. */
    trp_list_t
        pieces; /* Of large answers that the link has no room for yet: see server/chunked_reply.c. */
    trp_alarm_t pieces_alarm;
    trp_asked_t *asked_free;
    trp_forward_t *passes;    /* Records of endpoint/forward.c, all of them, */
    trp_forward_t *pass_free; /* and those that are free. */
    uint64_t pass_number;
    TRP_ALIGNED(16) uint8_t room[TRP_RPC_ROOM]; /* For what a request points to. */
} trp_rpc_shard_t;

static inline size_t trp_rpc_memory_max(size_t body_size)
{
    return TRP_RPC_MEMORY_MIN + TRP_RPC_MEMORY_FACTOR * body_size;
}

static inline trp_rpc_t *trp_rpc_of(const troupe_node_t *node)
{
    return trp_node_is_usable(node) ? trp_node_runtime(node)->callers.context : NULL;
}

static inline bool trp_rpc_is_request(const trp_rpc_t *rpc, troupe_type_t type)
{
    return type.id == rpc->request_type.id || type.id == rpc->local_request_type.id;
}

/* The type of a request's message. */
static inline troupe_type_t trp_rpc_type_of(const trp_rpc_t *rpc, const uint8_t *request)
{
    return (request[TRP_REQUEST_FLAGS_OFFSET] & TRP_REQUEST_LOCAL) != 0 ? rpc->local_request_type
                                                                        : rpc->request_type;
}

/* NULL when the node has no such room. */
static inline trp_rpc_shard_t *trp_rpc_shard_of(const trp_dispatcher_t *d)
{
    return d->ext[TRP_EXT_RPC];
}

/* Frees the records of endpoint/forward.c. */
void trp_passes_fini(trp_rpc_shard_t *shard);

/* Ends calls when that time has come. Any thread. */
void trp_rpc_watch_deadline(trp_rpc_t *rpc, uint64_t deadline_ns);

/* Sends a request from a plain thread; `id` waits for the answer, 0: nobody does. Waits for room until the deadline (0:
 * not at all). EFULL, EUNREACHABLE, ENODE, ESTOPPED, EOVERLOAD.
 * `is_last`: as of trp_external_outboxes_send. */
troupe_err_t trp_rpc_post(const trp_rpc_t *rpc, troupe_ref_t servant, uint64_t id, trp_view_t frame,
                          uint64_t room_deadline_ns, bool is_last);

#endif
