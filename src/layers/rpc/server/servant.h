/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Servants: a served service, its instances, and their calls.
 *
 *     served: service, functions, limits --- instances: actors
 *                                              cell: the program's state | trp_instance_t
 *
 * Thread rule: the servant's dispatcher; trp_served_t is immutable except for its counters. */

#ifndef TROUPE_RPC_SERVER_SERVANT_H
#define TROUPE_RPC_SERVER_SERVANT_H

#include <stdint.h>

#include <troupe/service.h>

#include "actor/api/actor.h"
#include "base/list.h"
#include "base/table.h"
#include "rpc/interceptors.h"
#include "rpc/internal.h"
#include "rpc/stats/server_stats.h"

constexpr uint32_t TRP_SERVANT_QUEUE_LEN = 65536;
constexpr uint32_t TRP_SERVANT_DUE_MAX = 65536;
constexpr uint32_t TRP_SERVANT_INSTANCES_MAX = 65536;
constexpr uint32_t TRP_SERVANT_IDLE_MS = 300000;
constexpr uint32_t TRP_SERVANT_LEAVE_MS = 10000; /* Time for a leaving instance to finish its calls. */

struct trp_served {
    trp_served_t *next; /* The node's list. Entries live as long as the node, like behaviors. */
    trp_rpc_t *rpc;
    const troupe_service_t *service;
    troupe_ref_t ref; /* The servant or its host. Under trp_rpc_t's mutex. */
    troupe_servant_t servant;
    troupe_behavior_t own;      /* The program's behavior; may be empty. */
    troupe_behavior_t behavior; /* The instances' behavior, which wraps `own`. */
    size_t instance_offset;     /* Offset of trp_instance_t in the actor's state. */
    uint32_t due_max;
    troupe_permit_fn permit;
    troupe_permit_key_fn permit_key;
    void *permit_context;
    troupe_interceptor_t interceptors[TROUPE_INTERCEPTORS_MAX];
    uint32_t interceptor_len;
    trp_server_stats_t *counts;
    uint32_t instances; /* troupe_instances_t */
    /* Only for a host: how its instances are created. */
    const trp_served_t *worker; /* NULL: not a host. */
    troupe_spawn_options_t spawn;
    void *args; /* A copy of the program's spawn arguments. */
    uint32_t instances_max;
    const struct trp_kind_config *kind; /* NULL: the instances are not entities. */
    trp_entry_t *versions;              /* For entities and their front: the verdicts on other versions. */
    /* Only for a host's instances. */
    uint32_t idle_ms; /* Idle timeout; 0: none. */
    bool is_once;     /* The instance stops after its first answer. */
    bool is_private;  /* The servant is not announced. */
};

/* The module's part of an instance's state. It follows the program's part. */
typedef struct trp_instance {
    const trp_served_t *served;
    trp_list_t dues; /* Deferred calls. */
    uint32_t due_len;
    bool is_leaving;            /* The instance stops once `dues` is empty. */
    bool is_used;               /* It has had a permitted call, or a message other than a request. */
    uint16_t refused_len;       /* The requests that it has taken before that; wraps. */
    trp_rpc_buffer_t principal; /* Per caller: the principal that an interceptor has named. */
    trp_alarm_t last;           /* Forces a leaving instance to stop. */
} trp_instance_t;

struct troupe_call {
    troupe_actor_t *self;
    trp_instance_t *instance;
    const troupe_method_t *method;
    troupe_ref_t caller;  /* Receives the answer; none for a one-way call. */
    uint64_t id;          /* The caller's call id. */
    uint64_t deadline_ns; /* 0: none. */
    trp_view_t headers;   /* The request's headers; they point into the message. */
    trp_headers_t added;  /* Added by interceptors; they take precedence. */
    trp_headers_t out;    /* For the answer. */
    bool is_answered;
    bool is_logged;               /* The request is in the log. */
    bool is_local;                /* The caller has the same tables, and accepts objects. */
    bool is_traced;               /* It has `span` and `trace`. */
    trp_due_t *due;               /* Set if the call is deferred. */
    uint64_t taken_ns;            /* When the servant took the call, by the coarse clock. */
    uint64_t begun_ns;            /* 0: the call is not timed. */
    trp_method_figures_t *counts; /* The method's counters; may be NULL. */
    trp_memos_t memos;
    trp_span_t *span;          /* NULL: not recorded, or ended. */
    trp_trace_context_t trace; /* For the work that the call causes. */
};

/* A deferred call. It lives in a chunk of its shard, and is found by index and generation. */
struct trp_due {
    trp_table_entry_t entry; /* By call.caller. */
    trp_list_link_t link;    /* In its instance's list. */
    uint32_t index;
    uint32_t generation;
    uint32_t next_free; /* Index + 1. */
    bool is_open;
    bool is_remote; /* The caller is on another node. */
    uint64_t since_ns;
    trp_alarm_t alarm;
    trp_rpc_buffer_t headers; /* A copy, because the request's message is freed. */
    troupe_call_t call;
    struct trp_reply_stream_out *stream; /* NULL: not a stream. */
};

/* The hook `fill` of trp_caller_port_t. */
void trp_call_fill_handler(trp_handler_t *handler);

static inline uint64_t trp_due_id(const trp_due_t *due)
{
    return (uint64_t)due->generation << 32 | due->index;
}

/* A servant's behavior is embedded in its trp_served_t. */
static inline const trp_served_t *trp_served_of(const troupe_actor_t *self)
{
    const void *served = (const char *)self->behavior - offsetof(trp_served_t, behavior);
    return served;
}

static inline trp_instance_t *trp_instance_of(troupe_actor_t *self)
{
    return (trp_instance_t *)(void *)(self->state + trp_served_of(self)->instance_offset);
}

/* The method of that number; NULL: there is none. */
const troupe_method_t *trp_service_method(const troupe_service_t *service, uint16_t number);
/* Whether a call of another version was forwarded by a front whose version is compatible. */
bool trp_served_takes_forward(const trp_served_t *served, uint8_t flags, uint64_t contract);
/* Serves one request message. */
troupe_err_t trp_servant_take(troupe_actor_t *self, void *state, const troupe_message_t *message);
/* Answers a request with an error. */
void trp_servant_refuse(troupe_actor_t *self, const troupe_message_t *message, const trp_request_t *request,
                        troupe_err_t error, const char *text);

/* ---- answers --------------------------------------------------------------------------------- */

/* The contents of an answer. */
typedef struct trp_reply {
    uint8_t flags;
    troupe_err_t status;
    uint64_t detail;
    const troupe_layout_t *layout; /* Describes `message`; NULL: `text` is the body. */
    const void *message;
    troupe_text_t text;
} trp_reply_t;

/* Answers and ends the call. EBODY, ETOOBIG: it is still open. */
troupe_err_t trp_call_answer(troupe_call_t *call, const trp_reply_t *reply);
/* Encodes an answer into `shard->out`, and sets `shard->out_type`. */
troupe_err_t trp_answer_write(trp_rpc_shard_t *shard, const troupe_call_t *call, const trp_reply_t *reply);
/* Sends a whole answer frame to the caller. */
troupe_err_t trp_answer_send(const troupe_call_t *call, troupe_type_t type, trp_view_t answer);
/* Ends a call, answered or not: counts it, ends its interceptors and frees its headers. */
void trp_call_close(troupe_call_t *call, const trp_reply_t *reply);
static inline void trp_call_drop(troupe_call_t *call, troupe_err_t error)
{
    const trp_reply_t none = {.status = error};
    trp_call_close(call, &none);
}

static inline bool trp_call_is_open(const troupe_call_t *call)
{
    return !call->is_answered && (call->due == nullptr || call->due->is_open);
}

/* The live copy of a call, which for a deferred call is in its due. NULL: the call was answered. */
static inline troupe_call_t *trp_call_present(troupe_call_t *call)
{
    if (!trp_call_is_open(call)) {
        return nullptr;
    }
    return call->due != nullptr ? &call->due->call : call;
}

/* Writes the request to the node's log, or, with `reply`, its answer. */
void trp_call_log(troupe_call_t *call, const void *request, const trp_reply_t *reply);
/* Warns of a call that has failed, or was slow. */
void trp_call_log_trouble(const troupe_call_t *call, const trp_reply_t *reply);

/* ---- deferred calls -------------------------------------------------------------------------- */

/* NULL: no open call has that id. */
trp_due_t *trp_due_find_by_id(const trp_rpc_shard_t *shard, uint64_t id);
/* Releases a call that was answered or cancelled. */
void trp_due_end(trp_due_t *due);
/* Ends a cancelled or expired call. It is found by `stream`, or by `caller` if that is 0. */
troupe_err_t trp_due_cancel(troupe_actor_t *self, void *state, troupe_ref_t caller, uint64_t stream);
/* Whether `caller` has an open deferred call on this shard. */
bool trp_due_is_awaited(const trp_rpc_shard_t *shard, troupe_ref_t caller);
/* Notifies the servant that the call has expired. */
void trp_due_expire(trp_dispatcher_t *d, trp_due_t *due);
/* Expires the deferred calls from a lost node. Any thread. */
void trp_dues_node_down(const trp_rpc_t *rpc, uint64_t node);
/* Changes the recipient of the answer. EEXIST: `caller` already has a call here. */
troupe_err_t trp_due_set_caller(trp_due_t *due, troupe_ref_t caller);
/* Fails all deferred calls of an instance that stops or restarts. */
void trp_dues_orphan(trp_instance_t *instance);
/* The hook `list_deferred` of trp_caller_port_t. */
uint32_t trp_dues_list(trp_dispatcher_t *d, trp_deferred_call_t *out, uint32_t capacity);
void trp_dues_init(trp_rpc_shard_t *shard);
void trp_dues_fini(trp_rpc_shard_t *shard);

/* ---- streams: the servant's side ------------------------------------------------------------- */

/* Turns a deferred call into a stream. ENOMEM. */
troupe_err_t trp_reply_stream_open(trp_due_t *due);
void trp_reply_stream_close(trp_due_t *due);
/* Buffers a reply. EFULL. */
troupe_err_t trp_reply_stream_put(trp_due_t *due, const void *reply);
/* Queues the final answer after the buffered replies. */
troupe_err_t trp_reply_stream_end(trp_due_t *due, const trp_reply_t *reply);
/* Sends the buffered replies if the caller is waiting. Sending the final answer ends the call. */
void trp_reply_stream_flush(trp_due_t *due);
/* If the program has ended the stream, ends the call and leaves the unread rest to the dispatcher (stream.c).
 * False: the call is still open. */
bool trp_reply_stream_detach(trp_due_t *due);
/* Frees the rest of that stream, if an earlier incarnation or entity has left one. */
void trp_reply_stream_cancel_rest(const troupe_actor_t *self, const trp_request_t *cancel);
/* The hook `undelivered` of trp_caller_port_t. */
bool trp_reply_stream_on_undelivered(trp_dispatcher_t *d, trp_message_t *message);
/* Handles a pull request. */
troupe_err_t trp_reply_stream_pull(troupe_actor_t *self, void *state, const troupe_message_t *message,
                                   const trp_request_t *request);

#endif
