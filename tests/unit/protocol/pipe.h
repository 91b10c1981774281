/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A protocol without a node: frames are run through it by hand, at any time and on any dispatcher
 * that the test says, and what its middleware and handlers do is written down as letters. Thread
 * rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_PROTOCOL_PIPE_H
#define TROUPE_TESTS_PROTOCOL_PIPE_H

#include <string.h>

#include "base/memory.h"
#include "protocol/pipeline.h"
#include "support/check.h"

#define PIPE_TRACE_SIZE 256u

typedef struct pipe {
    troupe_protocol_options_t options;
    troupe_protocol_t *protocol;
    troupe_protocol_session_t session;
    trp_run_site_t site;
    char trace[PIPE_TRACE_SIZE]; /* What was called, in its order. */
    troupe_outcome_t outcome;    /* Of the last frame. */
    troupe_err_t error;
    troupe_err_t result; /* Of the handlers. */
    troupe_verdict_t verdict;
    int64_t memory_before;
} pipe_t;

static pipe_t pipe_now;

static inline void pipe_note(const char *what)
{
    size_t size = strlen(pipe_now.trace);
    REQUIRE(size + strlen(what) < PIPE_TRACE_SIZE);
    memcpy(pipe_now.trace + size, what, strlen(what) + 1);
}

/* ---- what can be put into it ----------------------------------------------------------------- */

static inline troupe_err_t pipe_handle(troupe_incoming_t *in)
{
    (void)in;
    pipe_note("H");
    return pipe_now.result;
}

/* Its context is two letters: for the begin, and for the end. */
static inline troupe_verdict_t pipe_begin(troupe_incoming_t *in, void *context, uint64_t *memo)
{
    char letter[2] = {((const char *)context)[0], '\0'};
    CHECK_NOT_NULL(in->handler);
    CHECK_EQ_U64(*memo, 0);
    *memo = (uint64_t)(uintptr_t)context;
    pipe_note(letter);
    return TROUPE_VERDICT_PASS;
}

static inline void pipe_end(troupe_incoming_t *in, void *context, uint64_t memo,
                            troupe_outcome_t outcome)
{
    char letter[2] = {((const char *)context)[1], '\0'};
    CHECK_NOT_NULL(in->handler);
    CHECK_EQ_U64(memo, (uint64_t)(uintptr_t)context);
    CHECK_LT_U64(outcome, TROUPE_OUTCOME_LEN);
    pipe_note(letter);
}

/* Passes on the test's verdict. */
static inline troupe_verdict_t pipe_judge(troupe_incoming_t *in, void *context, uint64_t *memo)
{
    (void)in;
    (void)context;
    (void)memo;
    pipe_note("J");
    return pipe_now.verdict;
}

static inline troupe_middleware_t pipe_middleware(const char *letters, bool is_early)
{
    troupe_middleware_t middleware = TROUPE_MIDDLEWARE_INIT;
    middleware.is_early = is_early;
    middleware.begin = pipe_begin;
    middleware.end = pipe_end;
    middleware.context = (void *)(uintptr_t)letters;
    return middleware;
}

static inline void pipe_use(const char *letters, bool is_early)
{
    troupe_middleware_t middleware = pipe_middleware(letters, is_early);
    REQUIRE_OK(troupe_protocol_use(pipe_now.protocol, &middleware));
}

static inline troupe_handler_t pipe_handler(uint32_t number, const char *name, troupe_codec_t codec)
{
    troupe_handler_t handler = TROUPE_HANDLER_INIT;
    handler.number = number;
    handler.name = name;
    handler.codec = codec;
    handler.handle = pipe_handle;
    return handler;
}

/* ---- life ------------------------------------------------------------------------------------ */

static inline troupe_err_t pipe_refuse(troupe_incoming_t *in, void *context,
                                       troupe_outcome_t outcome)
{
    (void)context;
    pipe_now.outcome = outcome;
    pipe_now.error = in->error;
    return TROUPE_OK;
}

/* Options may be changed between this and pipe_open. Whatever is refused is told to pipe_refuse. */
static inline void pipe_prepare(troupe_key_kind_t kind)
{
    memset(&pipe_now, 0, sizeof(pipe_now));
    pipe_now.memory_before = trp_memory_live();
    pipe_now.options = (troupe_protocol_options_t)TROUPE_PROTOCOL_OPTIONS_INIT;
    pipe_now.options.key_kind = kind;
    pipe_now.options.key_size = 1;
    pipe_now.options.refuse = pipe_refuse;
    pipe_now.options.on_unknown = TROUPE_POLICY_CALL;
    pipe_now.options.on_malformed = TROUPE_POLICY_CALL;
    pipe_now.options.on_forbidden = TROUPE_POLICY_CALL;
    pipe_now.options.on_limited = TROUPE_POLICY_CALL;
    pipe_now.options.on_failed = TROUPE_POLICY_CALL;
}

static inline void pipe_open(void)
{
    REQUIRE_OK(troupe_protocol_create(&pipe_now.options, &pipe_now.protocol));
}

static inline void pipe_add(const troupe_handler_t *handler)
{
    REQUIRE_OK(troupe_protocol_add(pipe_now.protocol, handler));
}

static inline void pipe_build(void)
{
    if (troupe_protocol_build(pipe_now.protocol) != TROUPE_OK) {
        CHECK_FAIL("%s", troupe_protocol_problem(pipe_now.protocol));
    }
}

static inline void pipe_close(void)
{
    troupe_protocol_destroy(&pipe_now.protocol);
    CHECK_NULL(pipe_now.protocol);
    CHECK_EQ_I64(trp_memory_live(), pipe_now.memory_before);
}

/* ---- frames ---------------------------------------------------------------------------------- */

/* Runs a frame of that session; returns the outcome, and writes the trace anew. The frame lies in
 * memory of its own. */
static inline troupe_outcome_t pipe_run_as(troupe_protocol_session_t *session, const void *frame,
                                           size_t size)
{
    uint64_t before[TROUPE_OUTCOME_LEN];
    uint8_t *copy = trp_alloc(size);
    REQUIRE_NOT_NULL(copy);
    if (size > 0) {
        memcpy(copy, frame, size);
    }
    troupe_message_t message = {troupe_ref_none(), copy, size, TROUPE_TYPE_BYTES, true};
    memcpy(before, session->counts, sizeof(before));
    pipe_now.trace[0] = '\0';
    pipe_now.outcome = TROUPE_OUTCOME_HANDLED;
    CHECK_OK(trp_pipeline_run(pipe_now.protocol, &pipe_now.site, session, NULL, &message));
    trp_free(copy);
    troupe_outcome_t outcome = TROUPE_OUTCOME_LEN;
    uint64_t sum = 0;
    for (size_t i = 0; i < TROUPE_OUTCOME_LEN; i++) {
        sum += session->counts[i] - before[i];
        outcome = session->counts[i] != before[i] ? (troupe_outcome_t)i : outcome;
    }
    CHECK_EQ_U64(sum, 1); /* One frame, one outcome. */
    if (outcome >= TROUPE_OUTCOME_UNKNOWN) {
        CHECK_EQ_U64(pipe_now.outcome, outcome);
    }
    return outcome;
}

static inline troupe_outcome_t pipe_run(const void *frame, size_t size)
{
    return pipe_run_as(&pipe_now.session, frame, size);
}

static inline troupe_outcome_t pipe_run_text(const char *frame)
{
    return pipe_run(frame, strlen(frame));
}

static inline troupe_protocol_info_t pipe_info(void)
{
    troupe_protocol_info_t info = {.size = sizeof(info)};
    REQUIRE_OK(troupe_protocol_get(pipe_now.protocol, &info));
    return info;
}

#endif
