/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Servants: what is served, its instances, and the call that one of them serves.
 *
 *     served: service, functions, limits --- instances: actors
 *                                              cell: the program's state | trp_instance_t
 *
 * Thread rule: the servant's dispatcher; what is served is immutable but for its counters. */

#ifndef TROUPE_RPC_SERVER_SERVANT_H
#define TROUPE_RPC_SERVER_SERVANT_H

#include <stdbool.h>
#include <stdint.h>

#include <troupe/service.h>

#include "actor/api/actor.h"
#include "base/list.h"
#include "base/table.h"
#include "rpc/interceptors.h"
#include "rpc/internal.h"
#include "rpc/stats/server_stats.h"

#define TRP_SERVANT_QUEUE_LEN 65536u
#define TRP_SERVANT_DUE_MAX 65536u
#define TRP_SERVANT_INSTANCES_MAX 65536u
#define TRP_SERVANT_IDLE_MS 300000u
#define TRP_SERVANT_LEAVE_MS 10000u /* For the answers that an instance owes when it has to end. */

struct trp_served {
    trp_served_t
        *next; /* All that were served on the node. They stay until its end, as behaviors do. */
    trp_rpc_t *rpc;
    const troupe_service_t *service;
    troupe_ref_t ref; /* Who serves it, itself or as a host. Under the room's mutex. */
    troupe_servant_t servant;
    troupe_behavior_t own;      /* The program's, or one that does nothing. */
    troupe_behavior_t behavior; /* Of instances: the room's callbacks around those. */
    size_t instance_offset;     /* In the state. */
    uint32_t due_max;
    troupe_permit_fn permit;
    void *permit_context;
    troupe_interceptor_t interceptors[TROUPE_INTERCEPTORS_MAX];
    uint32_t interceptor_len;
    trp_server_stats_t *counts;
    uint32_t instances; /* troupe_instances_t */
    /* Of a host: what its instances serve, how they are spawned, and how many there may be. */
    const trp_served_t *worker; /* NULL: it is no host. */
    troupe_spawn_options_t spawn;
    void *args; /* A copy of the program's, for `spawn`. */
    uint32_t instances_max;
    const struct trp_kind_config *kind; /* NULL: they are no entities. */
    /* Of a host's instances. */
    uint32_t idle_ms; /* One ends when it had no call for so long; 0: never. */
    bool is_once;     /* It ends with its first answer. */
    bool is_private;  /* Others are not told. */
};

/* What the room keeps of an instance, behind the program's state. */
typedef struct trp_instance {
    const trp_served_t *served;
    trp_list_t dues; /* Calls that it answers later. */
    uint32_t due_len;
    bool is_leaving;  /* It ends once there are none. */
    trp_alarm_t last; /* When it ends in any case. */
} trp_instance_t;

struct troupe_call {
    troupe_actor_t *self;
    trp_instance_t *instance;
    const troupe_method_t *method;
    troupe_ref_t caller;  /* Who gets the answer; none: nobody wants one. */
    uint64_t id;          /* The caller's name for it. */
    uint64_t deadline_ns; /* 0: none. */
    trp_view_t headers;   /* Those that came, in the message. */
    trp_headers_t added;  /* By interceptors; they count first. */
    trp_headers_t out;    /* For the answer. */
    bool is_answered;
    bool is_shown;                /* The request is in the log. */
    bool is_local;                /* Its caller has our tables, and takes objects. */
    trp_due_t *due;               /* Not NULL: it is answered later. */
    uint64_t begun_ns;            /* 0: its time isn't taken. */
    trp_method_figures_t *counts; /* Of its method; NULL: it isn't counted. */
    trp_memos_t memos;
};

/* A call that is answered later. Lies in a chunk of its shard, and is found by its index and generation. */
struct trp_due {
    trp_table_entry_t entry; /* By call.caller. */
    trp_node_link_t link;    /* In its instance's list. */
    uint32_t index;
    uint32_t generation;
    uint32_t next_free; /* Index + 1. */
    bool is_open;
    bool is_far; /* Another node waits for it. */
    trp_alarm_t alarm;
    trp_rpc_buffer_t headers; /* A copy of the call's, whose message has gone. */
    troupe_call_t call;
    struct trp_reply_stream_out *stream; /* NULL: it has one reply. */
};

/* What a servant serves: its behavior lies in it. */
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
/* Serves one request: the body of a message of that type. */
troupe_err_t trp_servant_take(troupe_actor_t *self, void *state, const troupe_message_t *message);
/* Answers a request with an error. */
void trp_servant_refuse(troupe_actor_t *self, const troupe_message_t *message,
                        const trp_request_t *request, troupe_err_t error, const char *text);

/* ---- answers --------------------------------------------------------------------------------- */

/* What an answer is made of. */
typedef struct trp_reply {
    uint8_t flags;
    troupe_err_t status;
    uint64_t detail;
    const troupe_layout_t *layout; /* Of `message`; NULL: `text` is the body. */
    const void *message;
    troupe_text_t text;
} trp_reply_t;

/* Answers and ends the call. EBODY, ETOOBIG: it is still open. */
troupe_err_t trp_call_answer(troupe_call_t *call, const trp_reply_t *reply);
/* Writes an answer into the shard's buffer, and says of which type it is. */
troupe_err_t trp_answer_write(trp_rpc_shard_t *shard, const troupe_call_t *call,
                              const trp_reply_t *reply);
/* Sends an answer, head and all, to who waits for it. */
troupe_err_t trp_answer_send(const troupe_call_t *call, troupe_type_t type, trp_view_t answer);
/* Ends it, with an answer that was sent or without one: frees what it has and lets its interceptors end. */
void trp_call_close(troupe_call_t *call, const trp_reply_t *reply);
static inline void trp_call_drop(troupe_call_t *call, troupe_err_t error)
{
    const trp_reply_t none = {.status = error};
    trp_call_close(call, &none);
}

static inline bool trp_call_is_open(const troupe_call_t *call)
{
    return !call->is_answered && (call->due == NULL || call->due->is_open);
}

/* A call that was kept open goes on in its due, whichever of the two the program uses. NULL: it was answered. */
static inline troupe_call_t *trp_call_present(troupe_call_t *call)
{
    return !trp_call_is_open(call) ? NULL : call->due != NULL ? &call->due->call : call;
}

/* Writes the request to the node's log, or, with `reply`, its answer. */
void trp_call_show(troupe_call_t *call, const void *request, const trp_reply_t *reply);

/* ---- calls that are answered later ----------------------------------------------------------- */

/* It was answered, or nobody wants it any more. */
void trp_due_end(trp_due_t *due);
/* The caller has cancelled it, or its time is over. `stream` is what it is called by, 0: by its caller. */
troupe_err_t trp_due_cancel(troupe_actor_t *self, void *state, troupe_ref_t caller,
                            uint64_t stream);
/* Whether that caller still waits for an answer to a call that was kept open here. */
bool trp_due_is_awaited(const trp_rpc_shard_t *shard, troupe_ref_t caller);
/* Lets the servant know that its time is over. */
void trp_due_expire(trp_dispatcher_t *d, trp_due_t *due);
/* A node has gone, and with it all callers there. Any thread. */
void trp_dues_node_down(const trp_rpc_t *rpc, uint64_t node);
/* Somebody else waits for it from now on. EEXIST, ENOMEM. */
troupe_err_t trp_due_set_caller(trp_due_t *due, troupe_ref_t caller);
/* Tells all who wait for an instance that there will be no answer: it stops or restarts. */
void trp_dues_orphan(trp_instance_t *instance);
void trp_dues_init(trp_rpc_shard_t *shard);
void trp_dues_fini(trp_rpc_shard_t *shard);

/* ---- streams: the servant's side ------------------------------------------------------------- */

/* Makes a call that is kept open one with many replies. ENOMEM. */
troupe_err_t trp_reply_stream_open(trp_due_t *due);
void trp_reply_stream_close(trp_due_t *due);
/* One more reply. EFULL. */
troupe_err_t trp_reply_stream_put(trp_due_t *due, const void *reply);
/* The last answer follows what is still there. */
troupe_err_t trp_reply_stream_end(trp_due_t *due, const trp_reply_t *reply);
/* Sends what is there now, if the caller waits; with the last answer the call ends. */
void trp_reply_stream_flush(trp_due_t *due);
/* The caller wants more. */
troupe_err_t trp_reply_stream_pull(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message, const trp_request_t *request);

#endif
