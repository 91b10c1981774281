/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Clients: sessions (<troupe/session.h>) whose connection is made, not accepted. Whatever takes a session's
 * `self` works in them as it does on the other side.
 *
 * A *connector* is an actor. It looks the name up, connects, shakes hands, and makes the session's actor as
 * its child, on its own dispatcher. When a connection can't be made, or the session has ended, it tries
 * again after a time that is drawn at random, from nothing to a bound that doubles with each failure; a
 * session that has stood for as long as the largest of these bounds makes it begin with the smallest again.
 * Each connection has a new session actor. Stopping the connector ends its session as stopping a listener
 * does.
 *
 * With TROUPE_TRANSPORT_DATAGRAM it talks UDP to one server. There is no connection to be made: the session is
 * there as soon as the name is known, and its datagrams come from that server alone. When the server's machine
 * says that nobody is at that port, the session has ended (TROUPE_SESSION_LOST), is counted as `refused`, and is
 * tried again. Since 0.1. */

#ifndef TROUPE_CLIENT_H
#define TROUPE_CLIENT_H

#include <troupe/actor.h>
#include <troupe/session.h>
#include <troupe/tls.h>

TROUPE_BEGIN_DECLS

#define TROUPE_CONNECT_ADDRESS_SIZE 280 /* Room for an address in text, with its zero. */

/* TLS as a client: 1.2 and 1.3 with the ciphers of listeners. All is copied. Files are read when the connector or
 * proxy starts, and again before a connection when one of them has changed: so certificates and lists are renewed by
 * writing the new file and renaming it over the old one. What can't be used then is logged, and the old one stays. */
typedef struct troupe_tls_client_options {
    size_t size;             /* sizeof(troupe_tls_client_options_t) */
    const char *server_name; /* Whose certificate it must be; NULL: the address's host. */
    const char *ca_file;     /* PEM: authorities of the server's; NULL: the system's. */
    /* The server's certificate is not looked at: whoever is between may read and write everything. */
    bool is_unverified;
    const char
        *certificate_file; /* PEM: its own and its chain, should the server ask; NULL: none. */
    const char *key_file;  /* PEM: its key, not encrypted. */
    const char *protocols; /* For ALPN, the best first: "chat/2,chat/1"; NULL: none. */
    troupe_tls_version_t version_min;
    /* As in troupe_tls_options_t, of the server's certificate; not with `is_unverified`. With either of them every
     * connection is a whole handshake, without tickets. */
    const char *crl_file;
    troupe_tls_verify_fn verify_fn;
    void *verify_context; /* Must live as long as the connector or proxy. */
} troupe_tls_client_options_t;

#define TROUPE_TLS_CLIENT_OPTIONS_INIT                                                             \
    {                                                                                              \
        sizeof(troupe_tls_client_options_t), 0, 0, false, 0, 0, 0, TROUPE_TLS_1_2, 0, 0, 0         \
    }

typedef struct troupe_connect_options {
    size_t size; /* sizeof(troupe_connect_options_t) */
    /* "chat.example.org:7000", "192.0.2.1:7000", "[2001:db8::1]:7000", "[fe80::1%eth0]:7000" or
     * "unix:/run/chat.sock". Names, and interfaces, are looked up for each attempt, which tries a name's addresses (8 at
     * most) one after the other until a session begins. The next attempt begins with the address whose session stood,
     * or behind the one whose session ended soon. Copied. */
    const char *address;
    const char *name; /* Of the connector's actor; NULL: made from its id. */
    /* "The client" is the server here. DATAGRAM: without tls, unix sockets and `connect_ms`. */
    troupe_session_options_t session;
    const troupe_tls_client_options_t *tls; /* NULL: not encrypted. */
    /* For connecting, in each attempt; 0: 10 s. Each address of a name has half of what is left of it at most, but
     * for the last one. */
    uint32_t connect_ms;
    uint32_t backoff_min_ms; /* The first wait's bound; 0: 100, or backoff_max_ms. */
    uint32_t backoff_max_ms; /* Every wait's; 0: 10 s, or backoff_min_ms. */
    /* Failures in a row after which it gives up, and stops; 0: never. A session that ended sooner than
     * after backoff_max_ms is one. */
    uint32_t attempts_max;
    bool is_once; /* It stops when its first session has ended. */
} troupe_connect_options_t;

#define TROUPE_CONNECT_OPTIONS_INIT                                                                \
    {                                                                                              \
        sizeof(troupe_connect_options_t), 0, 0, TROUPE_SESSION_OPTIONS_INIT, 0, 0, 0, 0, 0, false  \
    }

typedef enum troupe_connector_state {
    TROUPE_CONNECTOR_RESOLVING = 0,
    TROUPE_CONNECTOR_CONNECTING,
    TROUPE_CONNECTOR_GREETING, /* Shakes hands for TLS. */
    TROUPE_CONNECTOR_CONNECTED,
    TROUPE_CONNECTOR_WAITING, /* For the next attempt. */
} troupe_connector_state_t;

typedef struct troupe_connector_info {
    size_t size; /* sizeof(troupe_connector_info_t), set by the caller */
    char address[TROUPE_CONNECT_ADDRESS_SIZE]; /* As in the options. */
    troupe_connector_state_t state;
    troupe_ref_t session; /* None, unless it is CONNECTED. */
    uint64_t attempts;
    uint64_t connections; /* Of them, those that became a session. */
    uint64_t unresolved;  /* And those that failed, by reason. */
    uint64_t refused;
    uint64_t timeouts;
    uint64_t handshakes;
    uint64_t others;
    char error[160];                 /* The last failure in words; "": there was none. */
    troupe_datagram_drops_t dropped; /* Of all its sessions. */
} troupe_connector_info_t;

/* "resolving", ...; "?" for a number that is none. Static. Any thread. */
TROUPE_API const char *troupe_connector_state_name(troupe_connector_state_t state);

/* Connects, as a child of `self`. Returns before there is a connection. EINVAL (an option or a file of TLS
 * is not valid), EPERM and ENOENT (a file of TLS), ENOMEM, and the errors of troupe_spawn. The node's log
 * says what is wrong. Reads the files of TLS, which may block for a moment. */
TROUPE_API troupe_err_t troupe_connect(troupe_actor_t *self,
                                       const troupe_connect_options_t *options,
                                       troupe_ref_t *ret_connector);
/* The same below /user, from any thread but a dispatcher's. */
TROUPE_API troupe_err_t troupe_node_connect(troupe_node_t *node,
                                            const troupe_connect_options_t *options,
                                            troupe_ref_t *ret_connector);
/* ENOENT when there is no such connector (any more). Any thread. */
TROUPE_API troupe_err_t troupe_connector_get(troupe_node_t *node, troupe_ref_t connector,
                                             troupe_connector_info_t *ret_info);

/* Ends a connector in order: no further attempt, and its session as those of troupe_listener_drain, whose
 * errors it has. */
TROUPE_API troupe_err_t troupe_connector_drain(troupe_node_t *node, troupe_ref_t connector,
                                               uint32_t timeout_ms);

TROUPE_END_DECLS

#endif
