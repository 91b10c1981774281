/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Trace contexts and spans. src/layers/trace/README.md has the design.
 *
 *     00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
 *        ^ the trace's id                 ^ a span's id     ^ bit 0: sampled; bit 1: the trace's id is random
 *
 * A context stays the text of its W3C header, because headers, logs and the export all need that form.
 *
 * Thread rule: any thread. An open span belongs to whoever will end it. */

#ifndef TROUPE_TRACE_TRACE_H
#define TROUPE_TRACE_TRACE_H

#include <pthread.h>

#include "actor/api/actor.h"
#include "base/ascii.h"
#include "base/token_bucket.h"

#define TRP_TRACE_HEADER "traceparent"
constexpr size_t TRP_TRACE_HEADER_SIZE = sizeof(TRP_TRACE_HEADER) - 1;
#define TRP_TRACE_STATE_HEADER "tracestate"
constexpr size_t TRP_TRACE_STATE_HEADER_SIZE = sizeof(TRP_TRACE_STATE_HEADER) - 1;
constexpr size_t TRP_TRACE_TEXT_SIZE = sizeof(((trp_trace_context_t *)nullptr)->text) - 1;
constexpr uint32_t TRP_TRACE_ID_AT = 3;
constexpr uint32_t TRP_TRACE_ID_SIZE = 32;
constexpr uint32_t TRP_SPAN_ID_AT = 36;
constexpr uint32_t TRP_SPAN_ID_SIZE = 16;
constexpr uint32_t TRP_SPAN_NAME_SIZE = 128;
/* The known flags. Their digit is '0' to '3', so the character has the same low bits. */
constexpr int TRP_TRACE_SAMPLED = 1;
constexpr int TRP_TRACE_RANDOM = 2;

typedef enum trp_span_kind {
    TRP_SPAN_CLIENT,
    TRP_SPAN_SERVER,
    TRP_SPAN_CONSUMER,
    TRP_SPAN_TIMER,
    TRP_SPAN_ASK,
    TRP_SPAN_REQUEST,
} trp_span_kind_t;

#define TRP_SPAN_KINDS_LEN (TRP_SPAN_REQUEST + 1)

typedef struct trp_span {
    struct trp_span *next; /* In the queue. */
    struct trp_tracer *tracer;
    trp_span_kind_t kind;
    troupe_err_t error;
    uint64_t start_ns; /* By the wall clock. */
    uint64_t begun_ns; /* These two by the monotonic clock. */
    uint64_t ended_ns;
    uint64_t seq;      /* An entry's number; otherwise 0. */
    uint32_t attempts; /* 0: not known. */
    uint32_t posts;    /* To the collector, which have failed. */
    trp_trace_context_t context;
    char parent[TRP_SPAN_ID_SIZE];    /* Zeros for a root. */
    char subject[TRP_SPAN_NAME_SIZE]; /* The service, topic or kind. */
    char member[TRP_SPAN_NAME_SIZE];  /* The method, consumer or timer's type. */
    char state[];                     /* The context's. */
} trp_span_t;

enum { TRP_SPAN_LOSS_RATE, TRP_SPAN_LOSS_QUEUE, TRP_SPAN_LOSS_EXPORT, TRP_SPAN_LOSS_LEN };

typedef struct trp_trace_counts {
    uint64_t queued; /* Also the batch in flight. */
    uint64_t exported;
    uint64_t lost[TRP_SPAN_LOSS_LEN];
} trp_trace_counts_t;

typedef struct trp_tracer {
    uint64_t seed;
    uint64_t sample_max;                            /* A new trace is sampled if a random number is at most this. */
    trp_token_bucket_t rate;                        /* With a rate of 0 there is no collector, and no span is made. */
    alignas(TRP_CACHE_LINE) _Atomic uint64_t draws; /* Random numbers of plain threads. */
    pthread_mutex_t mutex;                          /* Guards the rest. */
    trp_token_bucket_fill_t fill;
    trp_token_bucket_fill_t roots_fill;
    trp_token_bucket_fill_t kind_fills[TRP_SPAN_KINDS_LEN];
    trp_span_t *first; /* The queue of ended spans. */
    trp_span_t **end;
    trp_trace_counts_t counts;
} trp_tracer_t;

/* ENOMEM, ESYSTEM. */
troupe_err_t trp_tracer_create(uint32_t sample_one_in, uint32_t spans_per_second_max, trp_tracer_t **ret_tracer);
void trp_tracer_destroy(trp_tracer_t **tracer_p);
/* Takes a list of the oldest ended spans. They count as queued until trp_tracer_release. */
trp_span_t *trp_tracer_take(trp_tracer_t *tracer, size_t len_max);
void trp_tracer_release(trp_tracer_t *tracer, trp_span_t **spans_p, bool are_exported);
/* Returns taken spans to the front of the queue. */
void trp_tracer_put_back(trp_tracer_t *tracer, trp_span_t **spans_p);
trp_trace_counts_t trp_tracer_counts(trp_tracer_t *tracer);

/* ---- contexts -------------------------------------------------------------------------------- */

/* NATS clients may capitalize the name. */
static inline bool trp_trace_is_header(const void *name, size_t size)
{
    return size == TRP_TRACE_HEADER_SIZE &&
           (memcmp(name, TRP_TRACE_HEADER, size) == 0 || trp_ascii_ncasecmp(name, TRP_TRACE_HEADER, size) == 0);
}

static inline bool trp_trace_is_state_header(const void *name, size_t size)
{
    return size == TRP_TRACE_STATE_HEADER_SIZE && trp_ascii_ncasecmp(name, TRP_TRACE_STATE_HEADER, size) == 0;
}

static inline void trp_trace_clear(trp_trace_context_t *context)
{
    *context = (trp_trace_context_t){0};
}

/* Whether there is a context that further work inherits. */
static inline bool trp_trace_is_set(const trp_trace_context_t *context)
{
    return context != nullptr && context->text[0] != '\0';
}

/* Ends the inheritance. Log records still get the trace's id. */
static inline void trp_trace_keep_for_log(trp_trace_context_t *context)
{
    context->text[0] = '\0';
}

static inline bool trp_trace_is_sampled(const trp_trace_context_t *context)
{
    return (context->text[TRP_TRACE_TEXT_SIZE - 1] & TRP_TRACE_SAMPLED) != 0;
}

/* False: the value is malformed. Later versions become version 00, and unknown flags are cleared. */
bool trp_trace_parse(const void *value, size_t size, trp_trace_context_t *ret_context);

/* Borrows the value as the context's tracestate. A long list loses its last members, and a malformed one is ignored. */
void trp_trace_set_state(trp_trace_context_t *context, const void *value, size_t size);

static inline troupe_text_t trp_trace_state(const trp_trace_context_t *context)
{
    const char *data = context->state_size > 0 ? context->state : "";
    return (troupe_text_t){.data = data, .size = context->state_size};
}

/* For the core's asks and requests (trace.c). */
extern const trp_trace_hooks_t trp_trace_hooks;

/* As a dispatcher's `handler`, for a plain thread that handles an entry. */
extern TRP_THREAD_LOCAL const trp_handler_t *trp_trace_thread_handler;

/* The context of the code that runs on this thread. It may be NULL, or not set. */
const trp_trace_context_t *trp_trace_current(void);

/* Makes a borrowed context the current one, from trp_trace_enter to trp_trace_leave. */
typedef struct trp_trace_scope {
    trp_handler_t handler;
    const trp_handler_t **place; /* NULL: the scope is not entered. */
    const trp_handler_t *before;
} trp_trace_scope_t;

void trp_trace_enter(trp_trace_scope_t *scope, const trp_trace_context_t *context);
void trp_trace_leave(trp_trace_scope_t *scope);

/* ---- spans ----------------------------------------------------------------------------------- */

/* The two parts of trp_span_begin. */
void trp_trace_start(trp_tracer_t *tracer, trp_trace_context_t *context);
trp_span_t *trp_span_record(trp_tracer_t *tracer, trp_span_kind_t kind, trp_trace_context_t *context, bool is_root);

/* Begins a span below `context`, or a new trace if that is not set, and makes `context` that of the span's children.
 * NULL: the span is not recorded. Otherwise the caller names it, and must end it. */
static inline trp_span_t *trp_span_begin(trp_tracer_t *tracer, trp_span_kind_t kind, trp_trace_context_t *context)
{
    const bool is_root = !trp_trace_is_set(context);
    if (is_root) {
        trp_trace_start(tracer, context);
    }

    if (TRP_UNLIKELY(trp_trace_is_sampled(context)) && tracer->rate.per_s != 0) {
        return trp_span_record(tracer, kind, context, is_root);
    }
    return nullptr;
}

void trp_span_name(trp_span_t *span, troupe_text_t subject, troupe_text_t member);
/* Queues the span for export. `*span_p` may be NULL. */
void trp_span_end(trp_span_t **span_p, troupe_err_t error);

#endif
