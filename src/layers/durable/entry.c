/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes and reads entries and their wrappers. */

#include "durable/entry.h"

#include "base/ascii.h"

/* ---- numbers --------------------------------------------------------------------------------- */

troupe_err_t trp_durable_put_numbers(trp_buf_t *out, const uint64_t *numbers, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        TROUPE_TRY(trp_buf_append_varint(out, numbers[i]));
    }
    return TROUPE_OK;
}

bool trp_durable_take_numbers(trp_view_t *in, uint64_t *const *numbers, size_t len)
{
    size_t taken = 0;
    while (taken < len && trp_view_take_varint(in, numbers[taken]) == TROUPE_OK) {
        taken++;
    }
    return taken == len;
}

/* ---- entries --------------------------------------------------------------------------------- */

troupe_err_t trp_durable_put_entry(trp_buf_t *out, const trp_durable_entry_t *entry)
{
    const uint64_t numbers[] = {entry->seq,      entry->time_ms,    entry->missed,
                                entry->failures, entry->origin_seq, entry->version};
    TROUPE_TRY(trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers)));

    const trp_view_t blocks[] = {entry->consumer, entry->type, entry->body};
    for (size_t i = 0; i < TRP_ARRAY_LEN(blocks); i++) {
        TROUPE_TRY(trp_buf_append_block(out, blocks[i].data, blocks[i].size));
    }
    return TROUPE_OK;
}

bool trp_durable_take_entry(trp_view_t *in, trp_durable_entry_t *ret_entry)
{
    trp_view_t rest = *in;
    trp_durable_entry_t entry;
    uint64_t *const numbers[] = {&entry.seq,      &entry.time_ms,    &entry.missed,
                                 &entry.failures, &entry.origin_seq, &entry.version};
    if (!trp_durable_take_numbers(&rest, numbers, TRP_ARRAY_LEN(numbers))) {
        return false;
    }
    if (trp_view_take_block(&rest, TROUPE_DURABLE_NAME_SIZE_MAX, &entry.consumer) != TROUPE_OK ||
        trp_view_take_block(&rest, TROUPE_TYPE_NAME_SIZE_MAX, &entry.type) != TROUPE_OK ||
        trp_view_take_block(&rest, TRP_DURABLE_WRAPPED_SIZE_MAX, &entry.body) != TROUPE_OK) {
        return false;
    }

    *in = rest;
    *ret_entry = entry;
    return true;
}

/* The outbox stores a new entry in the form of any other, with the delay in the place of the time. */
troupe_err_t trp_durable_put_new_entry(trp_buf_t *out, const trp_durable_new_entry_t *entry)
{
    trp_durable_entry_t form = trp_durable_entry_of(entry);
    form.time_ms = entry->delay_ms;
    return trp_durable_put_entry(out, &form);
}

bool trp_durable_take_new_entry(trp_view_t *in, trp_durable_new_entry_t *ret_entry)
{
    trp_durable_entry_t form;
    if (!trp_durable_take_entry(in, &form)) {
        return false;
    }

    *ret_entry = (trp_durable_new_entry_t){
        .delay_ms = form.time_ms, .version = form.version, .type = form.type, .body = form.body};
    return true;
}

/* ---- wrappers -------------------------------------------------------------------------------- */

static troupe_err_t entry_put_wrapper(trp_buf_t *out, const trp_durable_extras_t *extras,
                                      const trp_durable_entry_t *entry)
{
    TROUPE_TRY(trp_buf_append_block(out, extras->id.data, extras->id.size));
    TROUPE_TRY(trp_buf_append_block(out, extras->headers.data, extras->headers.size));
    return trp_durable_put_entry(out, entry);
}

troupe_err_t trp_durable_wrap(trp_buf_t *out, const trp_durable_extras_t *extras, trp_durable_entry_t *entry)
{
    trp_buf_clear(out);
    const troupe_err_t err = entry_put_wrapper(out, extras, entry);
    *entry = (trp_durable_entry_t){.type = trp_view_from_string(TRP_DURABLE_WRAPPER), .body = trp_buf_view(out)};

    if (err == TROUPE_OK && out->size > TRP_DURABLE_WRAPPED_SIZE_MAX) {
        return TROUPE_ETOOBIG;
    }
    return err;
}

trp_durable_extras_t trp_durable_unwrap(trp_durable_entry_t *entry)
{
    if (!trp_view_equal_string(entry->type, TRP_DURABLE_WRAPPER)) {
        return (trp_durable_extras_t){};
    }

    trp_view_t in = entry->body;
    trp_durable_extras_t extras;
    if (trp_view_take_block(&in, TROUPE_ENTRY_ID_SIZE_MAX, &extras.id) != TROUPE_OK ||
        trp_view_take_block(&in, 2 * (size_t)TROUPE_ENTRY_HEADERS_SIZE_MAX, &extras.headers) != TROUPE_OK) {
        return (trp_durable_extras_t){};
    }

    trp_durable_entry_t inner;
    if (!trp_durable_take_entry(&in, &inner) || inner.body.size > TROUPE_DURABLE_BODY_SIZE_MAX) {
        return (trp_durable_extras_t){};
    }

    entry->version = inner.version;
    entry->type = inner.type;
    entry->body = inner.body;
    if (entry->consumer.size == 0) {
        entry->consumer = inner.consumer;
        entry->origin_seq = inner.origin_seq;
    }
    return extras;
}

bool trp_durable_is_key_header(trp_view_t name)
{
    return name.size == strlen(TROUPE_ENTRY_KEY_HEADER) &&
           trp_ascii_ncasecmp((const char *)name.data, TROUPE_ENTRY_KEY_HEADER, name.size) == 0;
}

trp_view_t trp_durable_key(const trp_durable_extras_t *extras)
{
    trp_view_t in = extras->headers;
    trp_view_t name;
    trp_view_t value;
    while (in.size > 0 && trp_view_take_block(&in, in.size, &name) == TROUPE_OK &&
           trp_view_take_block(&in, in.size, &value) == TROUPE_OK) {
        if (trp_durable_is_key_header(name)) {
            return value;
        }
    }

    return trp_view_make(nullptr, 0);
}
