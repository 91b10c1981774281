/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Session ticket keys. A leaked key can decrypt the sessions of its tickets (TLS 1.2), so none is kept for long
 * (RFC 5077, 5.5):
 *
 *     sealing: 2 h       opening: 2 h more      gone
 *     [ keys[0] ------> ][ keys[1] ---------> ]
 *
 * Keys are rotated lazily, during handshakes. Thread rule: any; a mutex guards the keys. */

#ifndef TROUPE_GATEWAY_TLS_TLS_TICKETS_H
#define TROUPE_GATEWAY_TLS_TLS_TICKETS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include <openssl/ssl.h>

#define TRP_TICKET_NAME_SIZE 16u /* Fixed by OpenSSL. */
#define TRP_TICKET_KEY_SIZE 32u

typedef struct trp_ticket_key {
    unsigned char name[TRP_TICKET_NAME_SIZE]; /* Sent unencrypted in tickets. */
    unsigned char cipher[TRP_TICKET_KEY_SIZE];
    unsigned char mac[TRP_TICKET_KEY_SIZE];
    uint64_t made_ns; /* 0: there is none. */
} trp_ticket_key_t;

typedef struct trp_tls_tickets {
    _Atomic uint32_t refs;
    pthread_mutex_t mutex;
    trp_ticket_key_t keys[2]; /* Current and previous. */
} trp_tls_tickets_t;

/* NULL: no memory. */
trp_tls_tickets_t *trp_tls_tickets_create(void);
trp_tls_tickets_t *trp_tls_tickets_ref(trp_tls_tickets_t *tickets);
/* Nulls the pointer; NULL is allowed. */
void trp_tls_tickets_unref(trp_tls_tickets_t **tickets);

/* Makes `ssl` use these keys, which must outlive it. */
void trp_tls_tickets_attach(trp_tls_tickets_t *tickets, SSL_CTX *ssl);

/* Replaces expired keys. Returns false if random bytes for a new key are unavailable. */
bool trp_tls_tickets_rotate(trp_tls_tickets_t *tickets, uint64_t now_ns);

#endif
