/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The gateway's state on one dispatcher: its sessions, their shared read buffer, and the work deferred to the end of
 * a turn. Thread rule: that dispatcher. */

#ifndef TROUPE_GATEWAY_SHARD_H
#define TROUPE_GATEWAY_SHARD_H

#include "base/log.h"
#include "gateway/drain_gate.h"
#include "gateway/output/slow_clients.h"
#include "gateway/session/session.h"
#include "gateway/stats/disconnect_log.h"
#include "gateway/tls/tls_idle_buffers.h"
#include "gateway/udp/batch_buffers.h"
#include "gateway/websocket/websocket_buffers.h"

typedef struct trp_gateway trp_gateway_t;

typedef void (*trp_session_fn)(trp_gateway_session_t *session, void *context);

/* Output that is sent for many sessions at once. Embedded in its owner. */
typedef struct trp_gateway_flusher {
    trp_list_link_t link; /* In the shard's list. */
    void (*send)(struct trp_gateway_flusher *flusher);
    void (*drop)(struct trp_gateway_flusher *flusher); /* Replaces `send` if the shard ends first. May be NULL. */
} trp_gateway_flusher_t;

/* The handle through which a drain reaches an acceptor or connector. Embedded in its owner. */
typedef struct trp_entrance {
    trp_list_link_t link; /* In the shard's list. */
    trp_session_origin_t *source;
    /* Stops admitting clients. Idempotent. */
    void (*close)(struct trp_entrance *entrance);
    /* Visits the sessions that the shard does not list. `fn` may free its session. May be NULL. */
    void (*visit)(struct trp_entrance *entrance, trp_session_fn fn, void *context);
} trp_entrance_t;

struct trp_gateway_shard {
    trp_dispatcher_t *d;
    trp_gateway_t *gateway;
    trp_drain_gate_t *drain_gate;   /* The gateway's. */
    trp_gateway_session_t *current; /* The session whose input is being handled. */
    trp_list_t sessions;            /* Stream sessions. */
    trp_list_t leaving;             /* Stream sessions that are draining. */
    trp_list_t entrances;
    trp_list_t dirty;
    trp_list_t resumes;
    trp_list_t flushers;             /* Sent at the end of the turn. */
    trp_list_t gatherers;            /* Flushers that are delayed for batching, like `dirty`. */
    uint64_t gather_until;           /* End of the batching delay; 0: none. */
    uint64_t gather_ns_max;          /* The gateway's. */
    uint64_t write_ns;               /* Duration of the last write, capped at `gather_ns_max`. */
    bool has_enough;                 /* A session has a full batch, so output is not delayed. */
    trp_datagram_buffers_t *buffers; /* NULL: no datagrams so far. */
    trp_alarm_t retry;               /* Used if the task cannot be allocated. */
    bool has_task;                   /* The task that processes the lists is posted. */
    bool is_late;                    /* The task ran while `current` was set, and must be reposted. */
    trp_alarm_t step;                /* Runs drain steps: see drain.c. */
    uint32_t steps;
    trp_tls_idle_buffers_t idle_buffers;
    trp_output_memory_t memory;      /* Accounts for all queued output. */
    trp_slow_clients_t slow_clients; /* Initialized by the gateway. */
    trp_log_limit_t log_limit;
    trp_disconnect_log_t disconnects;
    trp_failure_events_t handshakes; /* Failed handshakes of clients. */
    trp_failure_events_t attempts;   /* Failed attempts of connectors. */
    uint8_t *buffer;                 /* TRP_GATEWAY_HEADROOM_SIZE + TRP_GATEWAY_READ_SIZE. */
    trp_ws_buffers_t websockets;
};

troupe_err_t trp_gateway_shard_create(trp_gateway_t *gateway, trp_dispatcher_t *d, trp_gateway_shard_t **ret_shard);
/* Closes the connections that are left. */
void trp_gateway_shard_destroy(trp_gateway_shard_t **shard);

static inline trp_gateway_shard_t *trp_gateway_shard_of(const trp_dispatcher_t *d)
{
    return d->ext[TRP_EXT_GATEWAY];
}

/* Whether the node's output limit is exceeded. */
static inline bool trp_gateway_shard_is_over_limit(const trp_gateway_shard_t *shard)
{
    return trp_output_memory_is_over(&shard->memory);
}

/* Bracket the handling of a session's input. Tasks can run in between, at the end of an activation. They then skip
 * the shard's lists, which may contain this session. */
void trp_gateway_shard_enter(trp_gateway_session_t *session);
void trp_gateway_shard_leave(trp_gateway_shard_t *shard);

/* Schedules a flush at the end of this activation, or batched with the next ones. */
void trp_gateway_shard_flush_soon(trp_gateway_session_t *session);
/* Schedules trp_reader_run. */
void trp_gateway_shard_resume_soon(trp_gateway_session_t *session);
/* Schedules the flusher's `send`. */
void trp_gateway_shard_send_soon(trp_gateway_shard_t *shard, trp_gateway_flusher_t *flusher);
/* Schedules `send` with the sessions' batched output. `write_ns` is how long other dispatchers take to write its
 * data. */
void trp_gateway_shard_gather(trp_gateway_shard_t *shard, trp_gateway_flusher_t *flusher, uint64_t write_ns);

/* Visits all sessions. `fn` may free its session. */
void trp_gateway_shard_visit(trp_gateway_shard_t *shard, trp_session_fn fn, void *context);

/* The buffers for datagram I/O; NULL: no memory. */
trp_datagram_buffers_t *trp_gateway_shard_buffers(trp_gateway_shard_t *shard);

#endif
