/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The traces of open asks. They lie beside the asks, which have no space left. */

#include "actor/behavior/ask_table.h"
#include "actor/scheduler/dispatcher.h"
#include "base/array.h"
#include "base/memory.h"

static uint32_t ask_trace_index(uint64_t id)
{
    return trp_id_slot(id & ~TRP_ASK_MARKS) - TRP_SLOT_ASK;
}

trp_ask_trace_t *trp_ask_table_trace(const trp_ask_table_t *asks, uint64_t id)
{
    return ask_trace_index(id) < asks->traces_capacity ? asks->traces[ask_trace_index(id)] : NULL;
}

TRP_NOINLINE trp_view_t trp_ask_trace_begin(trp_dispatcher_t *d, uint64_t id,
                                            const trp_traced_question_t *question)
{
    trp_ask_table_t *asks = &trp_core(d)->asks;
    const uint32_t before = asks->traces_capacity;
    if (TRP_ARRAY_RESERVE(asks->traces, asks->traces_capacity, asks->fresh, 64) != TROUPE_OK) {
        return question->headers;
    }
    memset(asks->traces + before, 0, (asks->traces_capacity - before) * sizeof(*asks->traces));
    trp_ask_trace_t *trace = d->runtime->tracing->begin_ask(d, question);
    asks->traces[ask_trace_index(id)] = trace;
    return trace != NULL ? trace->headers : question->headers;
}

TRP_NOINLINE void trp_ask_trace_end(trp_dispatcher_t *d, uint64_t id)
{
    trp_ask_table_t *asks = &trp_core(d)->asks;
    trp_ask_trace_t *trace = trp_ask_table_trace(asks, id);
    if (trace != NULL) {
        d->runtime->tracing->end_span(&trace->span, TROUPE_ECANCELED);
        asks->traces[ask_trace_index(id)] = NULL;
        trp_free(trace);
    }
}
