/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gives back the buffers of TLS connections that are quiet. Taking and returning them at each read, as
 * OpenSSL offers, would be an allocation each time; keeping them is 34 KiB a connection.
 *
 * Thread rule: the dispatcher of its shard. */

#ifndef TROUPE_GATEWAY_TLS_TLS_IDLE_BUFFERS_H
#define TROUPE_GATEWAY_TLS_TLS_IDLE_BUFFERS_H

#include <stdbool.h>

#include <openssl/ssl.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"

/* Zeroed memory is one that has no connection. */
typedef struct trp_tls_idle_buffers {
    trp_dispatcher_t *d;
    trp_list_t warm;   /* Connections that have buffers. */
    trp_alarm_t alarm; /* Set while there are any. */
} trp_tls_idle_buffers_t;

/* Part of a connection. */
typedef struct trp_tls_warmth {
    trp_node_link_t link;
    SSL *ssl;
    bool was_used; /* Since the last look. */
} trp_tls_warmth_t;

/* Whether OpenSSL holds bytes that were not read, or the beginning of a record. */
bool trp_tls_is_amid(const SSL *ssl);

void trp_tls_idle_buffers_init(trp_tls_idle_buffers_t *idle_buffers, trp_dispatcher_t *d);
void trp_tls_idle_buffers_fini(trp_tls_idle_buffers_t *idle_buffers);

/* The connection is used, and has buffers or is about to. */
void trp_tls_warm(trp_tls_idle_buffers_t *idle_buffers, trp_tls_warmth_t *warmth);
/* It ends. */
void trp_tls_chill(trp_tls_idle_buffers_t *idle_buffers, trp_tls_warmth_t *warmth);

#endif
