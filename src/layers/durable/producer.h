/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread's handle of a producer: the actor, and an inbox for its receipts.
 *
 * Thread rule: one thread at a time. */

#ifndef TROUPE_DURABLE_PRODUCER_H
#define TROUPE_DURABLE_PRODUCER_H

#include "durable/client.h"
#include "entity/mail/keyed_message.h"

/* Explains TROUPE_EEXIST to a client. */
#define TRP_DURABLE_ID_IN_USE_TEXT "a different entry has had this id in the last hour, so this one is not stored"

struct troupe_producer {
    trp_durable_client_t client;
    troupe_inbox_t *inbox;
    troupe_port_t *port;
    troupe_ref_t actor;
    uint32_t window;
    uint32_t in_flight;
    size_t sent_size; /* Bytes sent since the producer last had nothing in flight. */
    uint64_t last;
    uint64_t *seqs; /* Unless NULL: gets the number of each stored entry, and is moved on. */
    uint64_t duplicates;
    uint64_t refused_len;  /* Entries whose ids were in use: those that the next flush reports, */
    uint64_t reported_len; /* and those that earlier ones have reported. */
    bool has_unflushed;    /* No flush has told the program about its last entries. */
    troupe_err_t error;    /* Not OK: the actor has given up. */
    bool may_restart;      /* The program has got that error, so the next entry gets a new actor. */
    trp_buf_t entry;
    trp_buf_t scratch;
};

/* As troupe_producer_open. With `ends_if_full`, a full store stops the producer with EFULL. */
troupe_err_t trp_producer_open(troupe_node_t *node, const char *topic, uint32_t window, bool ends_if_full,
                               troupe_producer_t **ret_producer);

/* Appends a new entry to `out`. `options` and `traceparent` may be NULL. The errors of a publish. Any thread. */
troupe_err_t trp_producer_encode(troupe_node_t *node, const troupe_entry_options_t *options,
                                 const trp_typed_body_t *body, const char *traceparent, trp_buf_t *scratch,
                                 trp_buf_t *out);

#endif
