/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The entries of durable topics as bytes. Frames, dead letters and the outbox share these forms, so they are stored data
 * and must not change. spec/durable.md specifies them.
 *
 *     entry      6 numbers | consumer | type | body
 *     wrapper    id | headers | entry
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_DURABLE_ENTRY_H
#define TROUPE_DURABLE_ENTRY_H

#include <troupe/durable.h>

#include "base/buf.h"

/* The type name of an entry that has more than a body. */
#define TRP_DURABLE_WRAPPER "troupe.entry"
constexpr uint32_t TRP_DURABLE_WRAPPED_SIZE_MAX = TROUPE_DURABLE_BODY_SIZE_MAX + 16u * 1024u;

/* The fields are as in troupe_entry_t. */
typedef struct trp_durable_entry {
    uint64_t seq;
    uint64_t time_ms;
    uint64_t missed;
    uint64_t failures;
    uint64_t origin_seq;
    uint64_t version;
    trp_view_t consumer;
    trp_view_t type;
    trp_view_t body;
} trp_durable_entry_t;

/* An entry on its way to the topic, in a PUBLISH or in the outbox. It has no number or time yet. */
typedef struct trp_durable_new_entry {
    uint64_t delay_ms;
    uint64_t version;
    trp_view_t type;
    trp_view_t body;
} trp_durable_new_entry_t;

/* The fields that a wrapper adds to an entry. */
typedef struct trp_durable_extras {
    trp_view_t id;
    trp_view_t headers; /* Names and values, each a block. */
} trp_durable_extras_t;

/* These append. After an error, `out` may hold a part. ETOOBIG, ENOMEM. */
troupe_err_t trp_durable_put_numbers(trp_buf_t *out, const uint64_t *numbers, size_t len);
troupe_err_t trp_durable_put_entry(trp_buf_t *out, const trp_durable_entry_t *entry);
troupe_err_t trp_durable_put_new_entry(trp_buf_t *out, const trp_durable_new_entry_t *entry);

/* These take from the front, and return false if the bytes are cut off or exceed a bound. */
bool trp_durable_take_numbers(trp_view_t *in, uint64_t *const *numbers, size_t len);
bool trp_durable_take_entry(trp_view_t *in, trp_durable_entry_t *ret_entry);
bool trp_durable_take_new_entry(trp_view_t *in, trp_durable_new_entry_t *ret_entry);

/* Leaves out the delay. */
static inline trp_durable_entry_t trp_durable_entry_of(const trp_durable_new_entry_t *entry)
{
    return (trp_durable_entry_t){.version = entry->version, .type = entry->type, .body = entry->body};
}

/* Writes the entry and its extras into `out`, and makes the entry their wrapper. ETOOBIG, ENOMEM. */
troupe_err_t trp_durable_wrap(trp_buf_t *out, const trp_durable_extras_t *extras, trp_durable_entry_t *entry);
/* If the entry is a wrapper, makes it the entry inside, and returns the extras. Otherwise these are empty. */
trp_durable_extras_t trp_durable_unwrap(trp_durable_entry_t *entry);

/* The case of the letters does not matter. */
bool trp_durable_is_key_header(trp_view_t name);
/* Empty if the entry has no key. */
trp_view_t trp_durable_key(const trp_durable_extras_t *extras);

static inline trp_view_t trp_durable_view(troupe_text_t text)
{
    return trp_view_make(text.data, text.size);
}

static inline troupe_text_t trp_durable_text(trp_view_t view)
{
    const char *data = view.size > 0 ? (const char *)view.data : "";
    return (troupe_text_t){.data = data, .size = view.size};
}

#endif
