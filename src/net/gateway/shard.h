/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shard: the gateway's part of one dispatcher. Its sessions, the buffer that they all read into, and
 * what is to be done at the end of a turn. Thread rule: that dispatcher. */

#ifndef TROUPE_GATEWAY_SHARD_H
#define TROUPE_GATEWAY_SHARD_H

#include "base/log.h"
#include "net/gateway/drain_gate.h"
#include "net/gateway/output/slow_clients.h"
#include "net/gateway/session/session.h"
#include "net/gateway/stats/disconnect_log.h"
#include "net/gateway/stats/failure_events.h"
#include "net/gateway/tls/tls_idle_buffers.h"
#include "net/gateway/udp/batch_buffers.h"
#include "net/gateway/websocket/websocket_buffers.h"

typedef struct trp_gateway trp_gateway_t;

typedef void (*trp_session_fn)(trp_gateway_session_t *session, void *context);

/* Output that is sent for many sessions at once. Embedded in its owner. */
typedef struct trp_gateway_outbox {
    trp_node_link_t link; /* In the shard's list. */
    void (*send)(struct trp_gateway_outbox *outbox);
    void (*drop)(struct trp_gateway_outbox
                     *outbox); /* The shard ends before that. NULL: nothing is to be done. */
} trp_gateway_outbox_t;

/* Where sessions come in on this dispatcher: embedded in an acceptor or a connector. */
typedef struct trp_entrance {
    trp_node_link_t link; /* In the shard's list. */
    trp_session_origin_t *source;
    /* Stops admitting clients. Idempotent. */
    void (*close)(struct trp_entrance *entrance);
    /* Visits its sessions that are in no list of the shard; the one visited may go. NULL: there are none. */
    void (*visit)(struct trp_entrance *entrance, trp_session_fn fn, void *context);
} trp_entrance_t;

struct trp_gateway_shard {
    trp_dispatcher_t *d;
    trp_gateway_t *gateway;
    trp_drain_gate_t *drain_gate;   /* The gateway's. */
    trp_gateway_session_t *current; /* Whose input is being handled. */
    trp_list_t sessions;            /* Stream sessions. */
    trp_list_t leaving;             /* Stream sessions that are draining. */
    trp_list_t entrances;
    trp_list_t dirty;
    trp_list_t resumes;
    trp_list_t outboxes;             /* That have something to send, */
    trp_list_t gatherers;            /* and those that wait for more of it, as `dirty` does. */
    uint64_t gather_until;           /* End of the batching delay; 0: none. */
    uint64_t gather_ns_max;          /* The gateway's. */
    uint64_t write_ns;               /* What writing took the last time, or that. */
    bool has_enough;                 /* A session has a full batch, so output is not delayed. */
    trp_datagram_buffers_t *buffers; /* NULL: no datagrams so far. */
    trp_alarm_t retry;               /* When there was no memory for the task. */
    bool has_task;                   /* Posted, to look at the lists above. */
    bool is_late;     /* It came while a session was being handled, and comes again after that. */
    trp_alarm_t step; /* Runs drain steps: see drain.c. */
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

troupe_err_t trp_gateway_shard_create(trp_gateway_t *gateway, trp_dispatcher_t *d,
                                      trp_gateway_shard_t **ret_shard);
/* Closes the connections that are left. */
void trp_gateway_shard_destroy(trp_gateway_shard_t **shard);

static inline trp_gateway_shard_t *trp_gateway_shard_of(const trp_dispatcher_t *d)
{
    return d->ext[TRP_EXT_GATEWAY];
}

/* Whether too much waits for all clients of the node together. */
static inline bool trp_gateway_shard_is_crowded(const trp_gateway_shard_t *shard)
{
    return trp_output_memory_is_over(&shard->memory);
}

/* The session's input is handled between these. Tasks may run meanwhile, at the end of an activation: the
 * lists are left alone then, since the session itself could be on them. */
void trp_gateway_shard_enter(trp_gateway_session_t *session);
void trp_gateway_shard_leave(trp_gateway_shard_t *shard);

/* The session's output leaves soon: at the end of this activation, or with what the next ones add to it. */
void trp_gateway_shard_flush_soon(trp_gateway_session_t *session);
/* The session's input is looked at soon. */
void trp_gateway_shard_resume_soon(trp_gateway_session_t *session);
/* The outbox is asked to send soon. */
void trp_gateway_shard_send_soon(trp_gateway_shard_t *shard, trp_gateway_outbox_t *outbox);
/* The same, together with the output of sessions. What it sends takes other dispatchers so long to write. */
void trp_gateway_shard_gather(trp_gateway_shard_t *shard, trp_gateway_outbox_t *outbox,
                              uint64_t write_ns);

/* Visits all sessions; the one visited may go. */
void trp_gateway_shard_visit(trp_gateway_shard_t *shard, trp_session_fn fn, void *context);

/* The buffers for datagram I/O; NULL: no memory. */
trp_datagram_buffers_t *trp_gateway_shard_buffers(trp_gateway_shard_t *shard);

#endif
