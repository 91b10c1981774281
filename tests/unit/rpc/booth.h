/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node with the service `calc.desk` behind an endpoint, for tests of both of its sides.
 *
 * Thread rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_RPC_BOOTH_H
#define TROUPE_TESTS_RPC_BOOTH_H

#include <stdatomic.h>

#include <troupe/troupe.h>

#include "calc.h"
#include "support/check.h"

#define BOOTH_PAUSE (INT64_MIN + 1) /* A note with this `a` blocks the servant for `b` ms. */

typedef struct booth {
    troupe_node_t *node;
    troupe_ref_t servant;
    troupe_ref_t listener;
    char address[TROUPE_CLIENT_ADDRESS_SIZE];  /* "127.0.0.1:40000", where it listens. */
    char url[TROUPE_CLIENT_ADDRESS_SIZE + 16]; /* "troupe+tcp://..." */
} booth_t;

/* What the servant has seen. */
typedef struct booth_counts {
    _Atomic uint64_t adds;
    _Atomic uint64_t notes;
    _Atomic uint64_t pings;
    _Atomic uint64_t later;       /* Calls that aren't answered but by a note, */
    _Atomic uint64_t later_ended; /* and those of them that nobody waits for any more. */
} booth_counts_t;

extern booth_counts_t booth_counts;

/* A node with those options that serves. */
void booth_open_node(booth_t *booth, troupe_node_options_t *options);
/* The same with an endpoint. `options` may be NULL; its address is filled in, unless it has one. */
void booth_open(booth_t *booth, const troupe_endpoint_options_t *options);
void booth_close(booth_t *booth);

troupe_proxy_t *booth_proxy(const booth_t *booth);
/* The same for another service behind the endpoint. */
troupe_proxy_t *booth_proxy_of(const booth_t *booth, const troupe_service_t *service);

/* Answers the last call of `later` with that sum, by a call within the node. */
void booth_answer_later(const booth_t *booth, int64_t sum);

/* Calls `add`; the sum must be right if there is one. */
troupe_err_t booth_add(troupe_proxy_t *proxy, int64_t a, int64_t b);

#endif
