/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A protocol: its handlers and middleware, and the flat tables that are compiled from them.
 *
 *     numbers, names --> rows[0 .. len)   a handler each, and where its middleware stands
 *                        rows[len]        nobody's: for frames that have no handler
 *     steps: [ early | others ] [ early | others ] ... [ early ]   each row's chain, with its own
 *
 * Thread rule: the creating thread, until the protocol is built. It is then immutable, except for its counters and
 * scratch memory. */

#ifndef TROUPE_PROTOCOL_PROTOCOL_H
#define TROUPE_PROTOCOL_PROTOCOL_H

#include <troupe/protocol.h>

#include "base/log.h"
#include "protocol/key_table.h"
#include "protocol/rate.h"
#include "protocol/schema.h"
#include "protocol/scratch.h"
#include "protocol/stats.h"

typedef struct trp_step {
    troupe_begin_fn begin;
    troupe_end_fn end;
    void *context;
    bool is_early;
} trp_step_t;

typedef struct trp_protocol_row {
    troupe_handler_t handler;
    trp_view_t name; /* Empty if the handler has no name. */
    const trp_step_t *steps;
    uint32_t step_len;
    uint32_t early_len; /* How many of the steps are early. */
} trp_protocol_row_t;

struct troupe_protocol {
    troupe_protocol_options_t options; /* Defaults filled in. */
    trp_scan_limits_t limits;
    troupe_policy_t policies[TROUPE_OUTCOME_LEN];
    trp_key_numbers_t numbers;
    trp_key_names_t names;
    trp_protocol_row_t *rows;
    uint32_t len; /* Handlers. */
    uint32_t capacity;
    trp_step_t *steps;
    trp_step_t uses[TROUPE_MIDDLEWARE_MAX];
    uint32_t use_len;
    bool is_built;
    bool has_metrics;
    trp_token_bucket_t rate; /* A rate of 0 means no limit. */
    trp_log_t log;           /* Sink NULL: none. */
    trp_log_limit_t log_limit;
    trp_protocol_stats_t counts;
    trp_scratch_pool_t scratches;
    troupe_err_t error; /* The first error while building. */
    char problem[TRP_PROTOCOL_PROBLEM_SIZE];
};

/* Keeps the first error with its text; returns it. */
troupe_err_t trp_protocol_fail(troupe_protocol_t *protocol, troupe_err_t err, const char *format, ...) TRP_PRINTF(3, 4);

/* Adds middleware around all handlers. EFULL, EBUSY, or the protocol's first error. */
troupe_err_t trp_protocol_add_step(troupe_protocol_t *protocol, const trp_step_t *step);

static inline bool trp_protocol_is_member(const troupe_protocol_t *protocol)
{
    return protocol->options.key_kind == TROUPE_KEY_MEMBER || protocol->options.key_kind == TROUPE_KEY_MEMBER_NUMBER;
}

static inline bool trp_protocol_is_numbered(const troupe_protocol_t *protocol)
{
    return protocol->options.key_kind == TROUPE_KEY_NUMBER || protocol->options.key_kind == TROUPE_KEY_MEMBER_NUMBER;
}

/* The largest number that the key format can encode. */
static inline uint32_t trp_protocol_number_max(const troupe_protocol_t *protocol)
{
    uint32_t size = protocol->options.key_size;
    if (protocol->options.key_kind != TROUPE_KEY_NUMBER || size == sizeof(uint32_t)) {
        return UINT32_MAX;
    }
    return (1u << (8 * size)) - 1;
}

/* Whether the key format can encode the key. If not, `ret_text` has the reason. */
bool trp_protocol_can_say(const troupe_protocol_t *protocol, troupe_key_t key, const char **ret_text);

#endif
