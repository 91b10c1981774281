/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The options that the node gives the module, and the module's counters.
 *
 * Thread rule: plain data. */

#ifndef TROUPE_NATS_OPTIONS_H
#define TROUPE_NATS_OPTIONS_H

#include <troupe/contract.h>
#include <troupe/node.h>

#include "nats/protocol.h"

typedef struct trp_nats trp_nats_t;

typedef struct trp_nats_options {
    troupe_node_t *node;
    const troupe_node_options_t *settings; /* Checked, and with their defaults. All is borrowed. */
    struct trp_link *link;                 /* Not yet started; NULL: none. */
    const char *host;                      /* The host at which other members reach this node. */
    const _Atomic uint32_t *state;         /* The node's troupe_node_state_t. */
    uint64_t uid;
    /* Asks the members for their definitions of a type, which the node then adopts. It blocks. */
    void (*fetch_type)(troupe_node_t *node, const char *name);
    void (*report_skipped_field)(troupe_node_t *node, const troupe_problem_t *problem);
} trp_nats_options_t;

/* Indexes of the counters. Those below TRP_NATS_ERROR_LEN count errors, by trp_nats_error_t. */
enum {
    TRP_NATS_CLIENTS = TRP_NATS_ERROR_LEN,
    TRP_NATS_SUBSCRIPTIONS,
    TRP_NATS_RECEIVED,
    TRP_NATS_SENT,
    TRP_NATS_WITHHELD,
    TRP_NATS_TYPE_FETCHES,
    TRP_NATS_COUNTER_LEN,
};

#endif
