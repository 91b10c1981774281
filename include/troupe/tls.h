/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* TLS of a listener: its certificates, and whom it asks for one; and what both sides have in common. Plain
 * data; any thread.
 *
 * TLS 1.2 and 1.3 are spoken, 1.2 with forward secrecy and authenticated ciphers only; nobody
 * renegotiates. Sessions are resumed by tickets: who shows one is not verified again, for up to two hours after it
 * was. Since 0.1. */

#ifndef TROUPE_TLS_H
#define TROUPE_TLS_H

#include <stdbool.h>
#include <stddef.h>

#include <troupe/api.h>
#include <troupe/error.h>

TROUPE_BEGIN_DECLS

#define TROUPE_TLS_PATH_SIZE 512       /* Room for a path, with its zero. */
#define TROUPE_TLS_NAME_SIZE 256       /* Room for a server's name, with its zero. */
#define TROUPE_TLS_PROTOCOLS_SIZE 256  /* Room for the list of protocols, with its zero. */
#define TROUPE_TLS_IDENTITIES_MAX 16   /* Of a listener. */
#define TROUPE_TLS_SUBJECT_SIZE 256    /* Room for a subject, cut off to fit, with its zero. */
#define TROUPE_TLS_FINGERPRINT_SIZE 65 /* Room for a SHA-256 in hexadecimal, with its zero. */
#define TROUPE_TLS_NAMES_MAX 256       /* Of a peer that a program is asked about. */

/* Who the listener is, for clients that ask for that name. A name may have one identity for each type of key, such as
 * ECDSA and RSA; each client gets one that it supports. */
typedef struct troupe_tls_identity {
    /* "chat.example.org", or "*.example.org" for any one label before it; NULL: for all other names, and
     * for clients that give none. */
    const char *server_name;
    const char *certificate_file; /* PEM: the certificate, then its chain. */
    const char *key_file;         /* PEM: its key, not encrypted. */
} troupe_tls_identity_t;

/* Whether clients must have a certificate that an authority of `ca_file` has signed. */
typedef enum troupe_tls_verify {
    TROUPE_TLS_VERIFY_NONE = 0, /* They aren't asked. */
    TROUPE_TLS_VERIFY_OPTIONAL, /* They are asked; who has none is let in, who has a wrong one isn't. */
    TROUPE_TLS_VERIFY_REQUIRED, /* Who has none isn't let in. */
} troupe_tls_verify_t;

typedef enum troupe_tls_version {
    TROUPE_TLS_1_2 = 0,
    TROUPE_TLS_1_3,
} troupe_tls_version_t;

/* What the certificate of the other side says. All is there during the call only. */
typedef struct troupe_tls_peer {
    const char *subject;     /* RFC 2253, cut off to fit TROUPE_TLS_SUBJECT_SIZE; "": none. */
    const char *fingerprint; /* SHA-256 in hexadecimal. */
    /* Alternative names: "DNS:chat.example.org", "IP:192.0.2.1", "email:ann@example.org" and "URI:...". Those
     * of other kinds, or with bytes that are not printable, and what is beyond TROUPE_TLS_NAMES_MAX or 16 KiB
     * is left out. */
    const char *const *names;
    size_t names_len;
} troupe_tls_peer_t;

/* Whether the other side is welcome. Asked last, when its certificate is in order: signed by an authority, in
 * its time, not revoked, and of the right name. Who has none is not asked about. Called in the handshake, on the
 * dispatcher that has the connection, on several at a time; of a proxy (<troupe/call.h>) on a thread of its own or
 * the caller's. Must not block: all other clients of the dispatcher would wait. */
typedef bool (*troupe_tls_verify_fn)(const troupe_tls_peer_t *peer, void *context);

/* All is copied. Files are read by the call that takes the options, and again when they have changed, within some
 * seconds, for connections to come. If they can't be used then, all stays as it was, and the node's log says why. */
typedef struct troupe_tls_options {
    size_t size; /* sizeof(troupe_tls_options_t) */
    const troupe_tls_identity_t
        *identities; /* One at least; the first without a name is the rest's. */
    size_t identities_len;
    const char *ca_file; /* PEM: authorities of clients' certificates; NULL without verifying. */
    troupe_tls_verify_t verify;
    /* Protocols for ALPN (RFC 7301), the best first: "chat/2,chat/1". Clients that name only others are
     * turned away; who names none is let in. NULL: whatever a client names is not looked at. */
    const char *protocols;
    troupe_tls_version_t version_min;
    /* PEM: lists of revoked certificates, one of each authority between a client and the one it is believed by, that
     * one included. With a list that has expired nobody gets in but by a ticket, and the node's log warns, until the
     * file has a new one, after which old tickets are good no more. NULL: none; only with `verify`. */
    const char *crl_file;
    /* NULL: who has a good certificate is welcome; only with `verify`. With it there are no tickets, so that it is
     * asked about each connection. */
    troupe_tls_verify_fn verify_fn;
    void *verify_context; /* Must live as long as the listener. */
} troupe_tls_options_t;

#define TROUPE_TLS_OPTIONS_INIT                                                                    \
    {                                                                                              \
        sizeof(troupe_tls_options_t), 0, 0, 0, TROUPE_TLS_VERIFY_NONE, 0, TROUPE_TLS_1_2, 0, 0, 0  \
    }

/* What was agreed with a client. */
typedef struct troupe_tls_info {
    size_t size;                              /* sizeof(troupe_tls_info_t), set by the caller */
    char version[16];                         /* "TLSv1.3" */
    char cipher[64];                          /* "TLS_AES_256_GCM_SHA384" */
    char server_name[TROUPE_TLS_NAME_SIZE];   /* That it asked for; "": none. */
    char protocol[TROUPE_TLS_PROTOCOLS_SIZE]; /* By ALPN; "": none. */
    bool is_resumed;                          /* It has shown a ticket. */
    char subject[TROUPE_TLS_SUBJECT_SIZE];    /* Of its certificate (RFC 2253); "": none. */
    char fingerprint[TROUPE_TLS_FINGERPRINT_SIZE]; /* SHA-256 of its certificate; "": none. */
} troupe_tls_info_t;

TROUPE_END_DECLS

#endif
