/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The items that end a frame of wire.h, other than entries. wire.c writes and reads them.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_DURABLE_WIRE_ITEMS_H
#define TROUPE_DURABLE_WIRE_ITEMS_H

#include <troupe/durable.h>

#include "base/bytes.h"
#include "base/number.h"
#include "durable/entry.h"

/* Verdicts beside those of troupe_lease_verdict_t. */
enum {
    TRP_DURABLE_GIVE_BACK = TROUPE_LEASE_WORKING + 1, /* The worker has not begun the entry. */
    TRP_DURABLE_KEEP,                                 /* The entry stays open as a lease. */
};

/* The verdict on one lease. */
typedef struct trp_durable_settlement {
    troupe_lease_t lease;
    uint64_t verdict;
    uint64_t delay_ms; /* For a retry, in place of the back-off; 0: none. */
    trp_view_t text;   /* Why the entry has failed, for its dead letter. */
    trp_view_t result; /* For an acknowledgement: a new entry, or empty. */
} trp_durable_settlement_t;

constexpr uint32_t TRP_DURABLE_SETTLEMENT_HEAD_SIZE = 30;
/* Without a result. */
constexpr uint32_t TRP_DURABLE_SETTLEMENT_SIZE_MAX = TRP_DURABLE_SETTLEMENT_HEAD_SIZE + TROUPE_ENTRY_ERROR_SIZE_MAX;

/* In the last two cases, an earlier entry has the same id, and nothing is stored. */
enum { TRP_DURABLE_STORED, TRP_DURABLE_DUPLICATE, TRP_DURABLE_ID_IN_USE };

/* The fate of one published entry. */
typedef struct trp_durable_receipt {
    uint64_t seq; /* The entry's number; for a duplicate, the original's. TROUPE_DURABLE_END: it is delayed. */
    uint64_t outcome;
} trp_durable_receipt_t;

/* The reply to a program's publish is a receipt: the number in 8 bytes, and the outcome. */
constexpr uint32_t TRP_DURABLE_REPLY_SIZE = 9;

static inline void trp_durable_write_reply(const trp_durable_receipt_t *receipt, uint8_t bytes[TRP_DURABLE_REPLY_SIZE])
{
    trp_store_le64(bytes, receipt->seq);
    bytes[sizeof(uint64_t)] = (uint8_t)receipt->outcome;
}

typedef struct trp_durable_dead_letter {
    trp_durable_entry_t entry;
    trp_view_t error;
} trp_durable_dead_letter_t;

/* A consumer's stored options, as in troupe_consumer_options_t. In a request, a zero means that none is given. */
typedef struct trp_durable_options {
    uint64_t window;
    uint64_t ack_timeout_ms;
    uint64_t tries_max;
    uint64_t backoff_ms;
} trp_durable_options_t;

/* A NATS client's settings as it has stated them, neither lowered nor rounded. It compares them with its own. */
typedef struct trp_durable_stated {
    uint64_t window;
    uint64_t ack_timeout_ns;
    uint64_t waiting_max; /* The most pulls that may wait; 0: no limit. */
    trp_view_t description;
} trp_durable_stated_t;

typedef struct trp_durable_consumer_info {
    trp_view_t name;
    /* It is also the time at which it was last raised, in Unix milliseconds. */
    uint64_t generation;
    uint64_t start_seq; /* From the CONFIGURE that created the consumer. */
    uint64_t next_seq;
    uint64_t lag;
    uint64_t held_len;
    uint64_t failed_len;
    uint64_t begun_len; /* The entries that are held, have failed, or both. */
    uint64_t blocked_len;
    uint64_t waiters_len;
    trp_durable_options_t options;
    trp_durable_stated_t stated;
} trp_durable_consumer_info_t;

constexpr uint32_t TRP_DURABLE_WORKER_SIZE = 128; /* The name of a worker's node, with its zero. */

/* In an INSPECTED, it follows each consumer's info. The fields are as in troupe_consumer_info_t. */
typedef struct trp_durable_consumer_status {
    bool has_no_timeout;
    bool has_default_tries;
    uint64_t running_seq;
    uint64_t running_ms;
    trp_view_t worker;
    uint64_t error_seq;
    uint64_t error_age_ms;
    trp_view_t error;
} trp_durable_consumer_status_t;

/* These append all or nothing. ETOOBIG, ENOMEM. */
troupe_err_t trp_durable_put_settlement(trp_buf_t *out, const trp_durable_settlement_t *settlement);
troupe_err_t trp_durable_put_receipt(trp_buf_t *out, const trp_durable_receipt_t *receipt);
troupe_err_t trp_durable_put_dead_letter(trp_buf_t *out, const trp_durable_dead_letter_t *letter);
troupe_err_t trp_durable_put_consumer_info(trp_buf_t *out, const trp_durable_consumer_info_t *info);
troupe_err_t trp_durable_put_consumer_status(trp_buf_t *out, const trp_durable_consumer_status_t *status);

/* These take an item from the front. False: there is none, it is cut off, or a field is out of range. */
bool trp_durable_take_settlement(trp_view_t *in, trp_durable_settlement_t *ret_settlement);
bool trp_durable_take_receipt(trp_view_t *in, trp_durable_receipt_t *ret_receipt);
bool trp_durable_take_dead_letter(trp_view_t *in, trp_durable_dead_letter_t *ret_letter);
bool trp_durable_take_consumer_info(trp_view_t *in, trp_durable_consumer_info_t *ret_info);
bool trp_durable_take_consumer_status(trp_view_t *in, trp_durable_consumer_status_t *ret_status);

#endif
