/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include <troupe/call.h>

#include "base/memory.h"
#include "support/check.h"
#include "trace/trace.h"

#define PARENT "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

static trp_span_t *begin(trp_tracer_t *tracer, trp_trace_context_t *context)
{
    REQUIRE(trp_trace_parse(PARENT, strlen(PARENT), context));
    return trp_span_begin(tracer, TRP_SPAN_SERVER, context);
}

static void spans_leave_the_queue_in_order_and_in_batches(void)
{
    trp_tracer_t *tracer = NULL;
    trp_trace_context_t context;
    REQUIRE_OK(trp_tracer_create(1, 1000, &tracer));
    for (uint64_t seq = 1; seq <= 6; seq += 3) {
        for (uint64_t i = 0; i < 3; i++) {
            trp_span_t *span = begin(tracer, &context);
            span->seq = seq + i;
            trp_span_end(&span, TROUPE_OK);
        }
        trp_span_t *two = trp_tracer_take(tracer, 2);
        trp_span_t *rest = trp_tracer_take(tracer, 2);
        CHECK(two->seq == seq && two->next->seq == seq + 1 && two->next->next == NULL);
        CHECK(rest->seq == seq + 2 && rest->next == NULL);
        CHECK_EQ_BYTES(rest->parent, sizeof(rest->parent), "00f067aa0ba902b7", 16);
        trp_tracer_release(tracer, &two, true);
        trp_tracer_release(tracer, &rest, false);
    }
    const trp_trace_counts_t counts = trp_tracer_counts(tracer);
    CHECK(counts.exported == 4 && counts.lost[TRP_SPAN_LOSS_EXPORT] == 2 && counts.queued == 0);
    trp_tracer_destroy(&tracer);
}

static void without_memory_a_span_is_counted_and_its_children_are_not_sampled(void)
{
    trp_tracer_t *tracer = NULL;
    trp_trace_context_t context;
    trp_memory_fail_once(0);
    CHECK_ERR(trp_tracer_create(1, 1000, &tracer), TROUPE_ENOMEM);
    REQUIRE_OK(trp_tracer_create(1, 1000, &tracer));
    trp_memory_fail_once(0);
    CHECK_NULL(begin(tracer, &context));
    (void)trp_memory_fail_off();
    CHECK_STR(context.text, "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00");
    CHECK_EQ_U64(trp_tracer_counts(tracer).lost[TRP_SPAN_LOSS_QUEUE], 1);
    trp_tracer_destroy(&tracer);
}

static void the_random_flag_is_passed_on_and_unknown_flags_are_not(void)
{
    static const struct {
        const char *given;
        const char *parsed;
        const char *after_loss;
    } flags[] = {{"02", "02", "02"}, {"03", "03", "02"}, {"fd", "01", "00"}, {"fe", "02", "02"}};
    const size_t at = TRP_TRACE_TEXT_SIZE - 2;
    trp_tracer_t *tracer = NULL;
    REQUIRE_OK(trp_tracer_create(1, 1000, &tracer));
    for (size_t i = 0; i < TRP_ARRAY_LEN(flags); i++) {
        char text[] = PARENT;
        trp_trace_context_t context;
        memcpy(text + at, flags[i].given, 3);
        REQUIRE(trp_trace_parse(text, strlen(text), &context));
        CHECK_STR(context.text + at, flags[i].parsed);
        trp_memory_fail_once(0);
        CHECK_NULL(trp_span_begin(tracer, TRP_SPAN_SERVER, &context));
        (void)trp_memory_fail_off();
        CHECK_STR(context.text + at, flags[i].after_loss);
    }
    CHECK_EQ_U64(trp_tracer_counts(tracer).lost[TRP_SPAN_LOSS_QUEUE], 2); /* The sampled ones. */
    trp_tracer_destroy(&tracer);
}

static void a_thread_has_a_trace_only_within_its_scope(void)
{
    const trp_trace_context_t context = {.text = PARENT, .state = "a=1", .state_size = 3};
    trp_trace_scope_t scope;
    CHECK_NULL(troupe_trace_parent());
    trp_trace_enter(&scope, &context);
    CHECK_STR(troupe_trace_parent(), PARENT);
    CHECK(troupe_text_equal(troupe_trace_state(), troupe_text_from("a=1")));
    trp_trace_leave(&scope);
    CHECK_EQ_U64(troupe_trace_state().size, 0);
    CHECK_NULL(troupe_trace_parent());
}

static const check_case_t cases[] = {
    CHECK_CASE(spans_leave_the_queue_in_order_and_in_batches),
    CHECK_CASE(without_memory_a_span_is_counted_and_its_children_are_not_sampled),
    CHECK_CASE(the_random_flag_is_passed_on_and_unknown_flags_are_not),
    CHECK_CASE(a_thread_has_a_trace_only_within_its_scope),
};

CHECK_MAIN("trace.trace", cases)
