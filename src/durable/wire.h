/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The frames of durable topics. docs/durable-topics.md specifies them.
 *
 *     frame    op | name | 12 numbers | items
 *     items    entries, or the verdicts of a FETCH
 *
 * Thread rule: any thread. */

#ifndef TROUPE_DURABLE_WIRE_H
#define TROUPE_DURABLE_WIRE_H

#include <troupe/durable.h>

#include "base/buf.h"
#include "base/number.h"

#define TRP_DURABLE_KIND "troupe.topics"
#define TRP_DURABLE_TYPE "troupe.durable"
#define TRP_DURABLE_FRAME_SIZE_MAX (2u * 1024u * 1024u)
/* A frame takes entries up to this number, or until it has reached this size. */
#define TRP_DURABLE_BATCH_LEN 1000u
#define TRP_DURABLE_BATCH_SIZE (256u * 1024u)
#define TRP_DURABLE_WAIT_MAX_MS 5000u /* Of a FETCH. */
#define TRP_DURABLE_TRIES_MAX 254u
/* A topic remembers a producer for this long. A producer retries for half as long. */
#define TRP_DURABLE_MARK_MS 3600000u

typedef enum trp_durable_op {
    TRP_DURABLE_PUBLISH = 1,
    TRP_DURABLE_FORGET,
    TRP_DURABLE_FETCH,
    TRP_DURABLE_SEEK,
    TRP_DURABLE_DELETE,
    TRP_DURABLE_READ,
    TRP_DURABLE_READ_DEAD,
    TRP_DURABLE_RETAIN,
    TRP_DURABLE_ANSWER,
    TRP_DURABLE_TRIM, /* These two come from timers. */
    TRP_DURABLE_WAKE,
} trp_durable_op_t;

/* Fields that an op does not use are zero. */
typedef struct trp_durable_frame {
    uint8_t op;
    trp_view_t name; /* Of a consumer. */
    uint64_t id;     /* Of a producer or a worker. */
    uint64_t seq;
    uint64_t len;
    uint64_t wait_ms;
    uint64_t window;
    uint64_t ack_timeout_ms;
    uint64_t tries_max;
    uint64_t backoff_ms;
    uint64_t age_ms;
    uint64_t size;
    uint64_t serial; /* Of a FETCH: how many of its worker's fetches were answered. */
    uint64_t
        generation; /* Of a FETCH: that of the cursor which gave the entries of its verdicts. */
    trp_view_t items;
} trp_durable_frame_t;

/* As troupe_entry_t. */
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

/* Registers the type of frames, or finds it. The errors of troupe_type_register. */
troupe_err_t trp_durable_type(troupe_node_t *node, troupe_type_t *ret_type);

/* These three append. After an error, `out` may hold a part. ETOOBIG, ENOMEM. */
troupe_err_t trp_durable_put_numbers(trp_buf_t *out, const uint64_t *numbers, size_t len);
troupe_err_t trp_durable_put_frame(trp_buf_t *out, const trp_durable_frame_t *frame);
troupe_err_t trp_durable_put_entry(trp_buf_t *out, const trp_durable_entry_t *entry);

/* These three take from the front, and return false if the bytes are cut off or exceed a bound. */
bool trp_durable_take_numbers(trp_view_t *in, uint64_t *const *numbers, size_t len);
bool trp_durable_take_entry(trp_view_t *in, trp_durable_entry_t *ret_entry);
bool trp_durable_take_verdict(trp_view_t *in, uint64_t *ret_seq, bool *ret_is_done);

/* Checks the whole frame with its items. The views point into the bytes. EPROTOCOL. */
troupe_err_t trp_durable_read_frame(trp_view_t in, trp_durable_frame_t *ret_frame);

static inline trp_view_t trp_durable_view(troupe_text_t text)
{
    return trp_view_make(text.data, text.size);
}

static inline troupe_text_t trp_durable_text(trp_view_t view)
{
    return (troupe_text_t){view.size > 0 ? (const char *)view.data : "", view.size};
}

#endif
