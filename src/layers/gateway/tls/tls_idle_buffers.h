/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Frees the buffers of idle TLS connections, 34 KiB each. SSL_MODE_RELEASE_BUFFERS would allocate at every read.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_GATEWAY_TLS_TLS_IDLE_BUFFERS_H
#define TROUPE_GATEWAY_TLS_TLS_IDLE_BUFFERS_H

#include <openssl/ssl.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"

typedef struct trp_tls_idle_buffers {
    trp_dispatcher_t *d;
    trp_list_t entries; /* Connections that have buffers. */
    trp_alarm_t alarm;  /* Armed while the list is not empty. */
} trp_tls_idle_buffers_t;

/* Embedded in a connection. */
typedef struct trp_tls_idle_entry {
    trp_list_link_t link;
    SSL *ssl;
    bool was_used; /* Since the last sweep. */
} trp_tls_idle_entry_t;

/* Whether OpenSSL holds bytes that were not read, or the beginning of a record. */
bool trp_tls_has_partial(const SSL *ssl);

void trp_tls_idle_buffers_init(trp_tls_idle_buffers_t *idle_buffers, trp_dispatcher_t *d);
void trp_tls_idle_buffers_fini(trp_tls_idle_buffers_t *idle_buffers);

/* Call before each use of the connection. */
void trp_tls_idle_buffers_touch(trp_tls_idle_buffers_t *idle_buffers, trp_tls_idle_entry_t *idle_entry);
/* Call when the connection ends. */
void trp_tls_idle_buffers_remove(trp_tls_idle_buffers_t *idle_buffers, trp_tls_idle_entry_t *idle_entry);

#endif
