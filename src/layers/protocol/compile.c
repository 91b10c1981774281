/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Compiles a protocol's handlers and middleware into flat tables. */

#include <inttypes.h>
#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "protocol/protocol.h"

/* A placeholder for frames that match no handler. */
static const troupe_handler_t compile_no_handler = {.size = sizeof(troupe_handler_t), .name = NULL};

/* ---- keys ------------------------------------------------------------------------------------ */

static troupe_err_t compile_numbers(troupe_protocol_t *protocol)
{
    uint32_t max = 0;
    for (uint32_t i = 0; i < protocol->len; i++) {
        uint32_t number = protocol->rows[i].handler.number;
        if (number > max) {
            max = number;
        }
    }
    troupe_err_t err = trp_key_numbers_init(&protocol->numbers, protocol->len, max);
    for (uint32_t i = 0; i < protocol->len && err == TROUPE_OK; i++) {
        uint32_t number = protocol->rows[i].handler.number;
        if (trp_key_numbers_find(&protocol->numbers, number) != TRP_ROW_NONE) {
            return trp_protocol_fail(protocol, TROUPE_EEXIST,
                                     "two handlers have the number %" PRIu32, number);
        }
        trp_key_numbers_add(&protocol->numbers, number, i);
    }
    return err;
}

/* Handlers need unique names, even if frames select them by number. */
static troupe_err_t compile_names(troupe_protocol_t *protocol)
{
    troupe_err_t err = trp_key_names_init(&protocol->names, protocol->len);
    for (uint32_t i = 0; i < protocol->len && err == TROUPE_OK; i++) {
        trp_view_t name = protocol->rows[i].name;
        if (name.size == 0) {
            continue;
        }
        if (trp_key_names_find(&protocol->names, name) != TRP_ROW_NONE) {
            return trp_protocol_fail(protocol, TROUPE_EEXIST, "two handlers have the name \"%.*s\"",
                                     (int)name.size, (const char *)name.data);
        }
        trp_key_names_add(&protocol->names, name, i);
    }
    return err;
}

/* ---- chains ---------------------------------------------------------------------------------- */

static trp_step_t *compile_chain_part(const troupe_protocol_t *protocol,
                                      const trp_protocol_row_t *row, bool is_early, trp_step_t *out)
{
    for (uint32_t i = 0; i < protocol->use_len; i++) {
        if (protocol->uses[i].is_early == is_early) {
            *out++ = protocol->uses[i];
        }
    }
    for (size_t i = 0; i < row->handler.middleware_len; i++) {
        const troupe_middleware_t *own = &row->handler.middleware[i];
        if (own->is_early == is_early) {
            *out++ = (trp_step_t){own->begin, own->end, own->context, is_early};
        }
    }
    return out;
}

/* Returns where the next chain begins. */
static trp_step_t *compile_chain(const troupe_protocol_t *protocol, trp_protocol_row_t *row,
                                 trp_step_t *out)
{
    trp_step_t *middle = compile_chain_part(protocol, row, true, out);
    trp_step_t *end = middle;
    if (row->handler.handle != NULL) {
        end = compile_chain_part(protocol, row, false, middle);
    }
    row->steps = out;
    row->early_len = (uint32_t)(middle - out);
    row->step_len = (uint32_t)(end - out);
    return end;
}

static troupe_err_t compile_check_row(troupe_protocol_t *protocol, const trp_protocol_row_t *row)
{
    if (protocol->use_len + row->handler.middleware_len > TROUPE_MIDDLEWARE_MAX) {
        return trp_protocol_fail(protocol, TROUPE_EFULL,
                                 "handler %" PRIu32 " \"%.64s\": there are too many middleware",
                                 row->handler.number, (const char *)row->name.data);
    }
    if (protocol->rate.per_s != 0 && row->handler.cost > protocol->rate.burst) {
        return trp_protocol_fail(protocol, TROUPE_EINVAL,
                                 "handler %" PRIu32 " \"%.64s\": it costs more than a burst",
                                 row->handler.number, (const char *)row->name.data);
    }
    return TROUPE_OK;
}

static troupe_err_t compile_chains(troupe_protocol_t *protocol)
{
    size_t step_len = 0;
    protocol->rows[protocol->len] =
        (trp_protocol_row_t){compile_no_handler, trp_view_from_string(""), NULL, 0, 0};
    for (uint32_t i = 0; i <= protocol->len; i++) {
        TROUPE_TRY(compile_check_row(protocol, &protocol->rows[i]));
        step_len += protocol->use_len + protocol->rows[i].handler.middleware_len;
    }
    protocol->steps = trp_calloc(step_len + 1, sizeof(*protocol->steps));
    if (protocol->steps == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_step_t *out = protocol->steps;
    for (uint32_t i = 0; i <= protocol->len; i++) {
        out = compile_chain(protocol, &protocol->rows[i], out);
    }
    TRP_ASSERT(out <= protocol->steps + step_len);
    return TROUPE_OK;
}

/* ---- all ------------------------------------------------------------------------------------- */

static troupe_err_t compile_all(troupe_protocol_t *protocol)
{
    troupe_err_t err = TROUPE_OK;
    if (trp_protocol_is_numbered(protocol)) {
        err = compile_numbers(protocol);
    }
    TROUPE_TRY(err);
    TROUPE_TRY(compile_names(protocol));
    TROUPE_TRY(compile_chains(protocol));
    TROUPE_TRY(trp_protocol_stats_init(&protocol->counts, protocol->len + 1));
    return trp_scratch_pool_init(&protocol->scratches);
}

troupe_err_t troupe_protocol_build(troupe_protocol_t *protocol)
{
    if (protocol == NULL) {
        return TROUPE_EINVAL;
    }
    if (protocol->is_built || protocol->error != TROUPE_OK) {
        return protocol->is_built ? TROUPE_EBUSY : protocol->error;
    }
    if (protocol->len == 0) {
        return trp_protocol_fail(protocol, TROUPE_EINVAL, "there are no handlers");
    }
    troupe_err_t err = compile_all(protocol);
    if (err != TROUPE_OK) {
        return trp_protocol_fail(protocol, err, "out of memory");
    }
    protocol->is_built = true;
    return TROUPE_OK;
}
