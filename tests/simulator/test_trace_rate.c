/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The kinds of work share a node's rate of new traces. */

#include "simulator/stage.h"
#include "trace/trace.h"

static bool begins_trace(trp_tracer_t *tracer, trp_span_kind_t kind)
{
    trp_trace_context_t context = {0};
    trp_span_t *span = trp_span_begin(tracer, kind, &context);
    const bool is_recorded = span != NULL;
    trp_span_end(&span, TROUPE_OK);
    return is_recorded;
}

/* The tracer allows 101 new traces at once, and as many in each second. */
static void check_flood(trp_span_kind_t frequent, trp_span_kind_t rare)
{
    trp_tracer_t *tracer = NULL;
    uint32_t frequent_len = 0;
    uint32_t rare_len = 0;
    REQUIRE_OK(trp_tracer_create(1, 1000, &tracer));
    while (begins_trace(tracer, frequent)) {
        frequent_len++;
    }
    CHECK_EQ_U64(frequent_len, 101);
    for (uint32_t ms = 1; ms <= 4000; ms++) {
        stage_sleep(1);
        frequent_len += begins_trace(tracer, frequent);
        rare_len += ms % 100 == 0 && begins_trace(tracer, rare);
    }
    CHECK_EQ_U64(rare_len, 40);
    CHECK_GE_U64(frequent_len, 4 * 101);
    CHECK_LE_U64(frequent_len + rare_len, 5 * 101);
    trp_tracer_destroy(&tracer);
}

static void a_flood_of_one_kind_leaves_room_for_the_others(void)
{
    stage_begin(1, 0);
    check_flood(TRP_SPAN_REQUEST, TRP_SPAN_CLIENT);
    check_flood(TRP_SPAN_CLIENT, TRP_SPAN_REQUEST);
    check_flood(TRP_SPAN_CONSUMER, TRP_SPAN_TIMER);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_flood_of_one_kind_leaves_room_for_the_others),
};

CHECK_MAIN("simulator.trace_rate", cases)
