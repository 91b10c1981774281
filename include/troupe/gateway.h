/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gateways: front doors for clients that are not nodes. Each connection is an actor, its *session*
 * (<troupe/session.h>), on the dispatcher that owns the socket. A listener is an actor, too; below it is one
 * *door* a dispatcher, and below the doors are the sessions. What becomes of them follows from that: stopping
 * the listener ends its sessions, a session that fails is stopped (and the connection closed), poison lets it
 * handle what came before.
 *
 * With TROUPE_TRANSPORT_DATAGRAM each address that sends is a client with a session of its own, begun by its
 * first datagram. When the actor stops, the next datagram begins another session.
 *
 * Addresses of datagrams can be forged, to have answers sent to somebody else. So a client is sent little until its
 * session has confirmed it (troupe_session_confirm): see `amplification_max`. A forger can make the node keep
 * `connections_max` sessions for `idle_ms`, and nobody else comes in meanwhile, unless `replaces_silent` or
 * `unconfirmed_max` is set: with the first a flood makes it harder to come in, but whoever sends at least once in
 * connections_max / accepts_per_second_max seconds stays in. And who knows a client's address can use up its
 * `connections_per_address_max`: that bounds clients that don't forge. Since 0.1. */

#ifndef TROUPE_GATEWAY_H
#define TROUPE_GATEWAY_H

#include <troupe/actor.h>
#include <troupe/session.h>
#include <troupe/tls.h>

TROUPE_BEGIN_DECLS

/* Which dispatcher a connection gets, for life. Datagrams are always spread by the kernel. */
typedef enum troupe_spread {
    /* A socket a dispatcher; the kernel chooses by the hash of both addresses (SO_REUSEPORT). For many
     * clients. Unix sockets: TROUPE_SPREAD_IN_TURN. */
    TROUPE_SPREAD_BY_KERNEL = 0,
    /* One socket, whose connections are given to the dispatchers in turn: as even as can be. For few
     * clients that stay long; a connection costs a message more. */
    TROUPE_SPREAD_IN_TURN,
} troupe_spread_t;

#define TROUPE_AMPLIFICATION_ANY UINT32_MAX /* An `amplification_max`. */

#define TROUPE_PLACE_NOWHERE UINT32_MAX /* An usher's answer: the client is sent away. */

/* Looks at a client's address before anything is spent on it. Its answer is TROUPE_PLACE_DEFAULT (as `spread`
 * says), TROUPE_PLACE(index) for a dispatcher (modulo their number), or TROUPE_PLACE_NOWHERE: closed at once,
 * and counted as refused. On any dispatcher, on several at a time; must not block. While the listener starts,
 * a client may get another dispatcher than that. */
struct sockaddr;
typedef uint32_t (*troupe_usher_fn)(const struct sockaddr *client, size_t size, void *context);

typedef struct troupe_listener_options {
    size_t size; /* sizeof(troupe_listener_options_t) */
    /* "127.0.0.1:7000", "[::]:7000", "[fe80::1%eth0]:7000", "*:7000" (all of IPv4 and IPv6) or
     * "unix:/run/chat.sock"; port 0 takes a free one. With "proxy:" before it, connections from the node's
     * `gateway_trusted_proxies` begin with a PROXY protocol header (since 0.2). Copied. */
    const char *address;
    const char *name; /* Of the listener's actor; NULL: made from its id. */
    troupe_session_options_t session;
    const troupe_tls_options_t *tls; /* STREAM. Copied; NULL: not encrypted. */
    uint32_t backlog;                /* STREAM: connections that the kernel holds; 0: 1,024. */
    uint32_t connections_max;        /* More are closed at once; 0: 1,000,000. */
    /* Connections from one address (IPv6: one network of 64 bits, but for link-local ones); 0: any number.
     * Trusted proxies are exempt, and their clients count. A WebSocket listener applies it to upgrades,
     * and takes 16 more connections for plain requests. */
    uint32_t connections_per_address_max;
    /* Connections taken in a second, over all dispatchers; more wait in the backlog. DATAGRAM: sessions that
     * begin; other clients have to send again. 0: no bound. */
    uint32_t accepts_per_second_max;
    /* TLS handshakes begun in a second, over all dispatchers, which cost far more than a connection. More
     * wait, within their `handshake_ms`, and are counted. 0: no bound. */
    uint32_t handshakes_per_second_max;
    troupe_spread_t spread; /* STREAM. */
    troupe_usher_fn usher;  /* NULL: everybody may come in. DATAGRAM: only whether is looked at. */
    void *usher_context;    /* Must live as long as the listener. */
    /* What its sessions speak, if it is one (<troupe/protocol.h>): `troupe stats` shows its counters with
     * the listener's. It outlives the listener. NULL: none. */
    const struct troupe_protocol *protocol;
    /* DATAGRAM: at `connections_max` a new client takes the place of the one that has been silent for longest on
     * its dispatcher; see above. */
    bool replaces_silent;
    /* DATAGRAM: until its session has confirmed it a client is sent at most so many times the bytes that came from its
     * address, headers included (RFC 9000, 8.1); what is more is refused with TROUPE_EPERM, and counted. So whoever
     * forges an address gains nothing. 0: 3, which does for a short answer to each datagram;
     * TROUPE_AMPLIFICATION_ANY: no bound, for networks without forgers. */
    uint32_t amplification_max;
    /* DATAGRAM: sessions that have not confirmed their client, over all dispatchers. At this bound a new one takes the
     * place of the one that is there for longest (TROUPE_SESSION_REPLACED), and a flood of forged addresses costs no
     * client that was confirmed its place. For listeners whose sessions confirm. 0: no bound. */
    uint32_t unconfirmed_max;
} troupe_listener_options_t;

#define TROUPE_LISTENER_OPTIONS_INIT                                                               \
    {                                                                                              \
        sizeof(troupe_listener_options_t), 0, 0, TROUPE_SESSION_OPTIONS_INIT, 0, 0, 0, 0, 0, 0,    \
            TROUPE_SPREAD_BY_KERNEL, 0, 0, 0, false, 0, 0                                          \
    }

typedef struct troupe_listener_info {
    size_t size; /* sizeof(troupe_listener_info_t), set by the caller */
    char address[TROUPE_CLIENT_ADDRESS_SIZE]; /* Where it listens, with the real port. */
    uint64_t accepted;                        /* Connections since the start. */
    /* Closed at once: see connections_max and connections_per_address_max. Datagrams: those of no session. */
    uint64_t refused;
    uint64_t handshakes_failed;      /* Of TLS or WebSocket, too slow ones as well. */
    uint64_t connections;            /* Now. */
    troupe_datagram_drops_t dropped; /* Of all sessions. */
    uint64_t errors; /* DATAGRAM: that the kernel told of, such as of peers out of reach. */
    bool is_draining;
    uint64_t cut; /* Sessions that a drain ended before they had finished. */
    /* Of `refused`: for the bounds of the listener and of the node, and for that of an address. The others
     * found no memory, or a door that had closed. */
    uint64_t refused_full;
    uint64_t refused_address;
    uint64_t ended[TROUPE_SESSION_ENDS]; /* Sessions, by troupe_session_end_t. */
    uint64_t handshakes_delayed;         /* By handshakes_per_second_max. */
    /* Times that a session ended, or lost frames, because too much waited for all clients of the node. */
    uint64_t crowded;
    uint64_t refused_rate; /* DATAGRAM: of `refused`, for accepts_per_second_max. */
} troupe_listener_info_t;

/* ---- listeners ------------------------------------------------------------------------------ */

/* Listens, as a child of `self`. EINVAL (an option, the address or a file of TLS is not valid),
 * EADDRINUSE, EPERM, ENOENT (a file of TLS), ENOMEM, ESYSTEM, and the errors of troupe_spawn. The node's
 * log says what is wrong. Reads the files of TLS, which may block for a moment. */
TROUPE_API troupe_err_t troupe_listen(troupe_actor_t *self,
                                      const troupe_listener_options_t *options,
                                      troupe_ref_t *ret_listener);
/* The same below /user, from any thread but a dispatcher's. */
TROUPE_API troupe_err_t troupe_node_listen(troupe_node_t *node,
                                           const troupe_listener_options_t *options,
                                           troupe_ref_t *ret_listener);
/* ENOENT when there is no such listener (any more); EINVAL: another `size`, as of all such structs. Any thread. */
TROUPE_API troupe_err_t troupe_listener_get(troupe_node_t *node, troupe_ref_t listener,
                                            troupe_listener_info_t *ret_info);

/* Connections to come are made with these certificates and rules, those that stand are not touched: for other
 * options, and for files that have changed, which are read again by themselves only within some seconds. Tickets stay
 * good unless clients' certificates are verified.
 * ENOENT: no such listener, or no such file; EPERM: a file can't be read; EINVAL: an option, what is in a
 * file, or a listener without TLS. After an error all is as before. Reads files. Any thread.
 * A listener that restarts begins with them, too. */
TROUPE_API troupe_err_t troupe_listener_renew_tls(troupe_node_t *node, troupe_ref_t listener,
                                                  const troupe_tls_options_t *options);

/* Ends a listener in order, for restarts one by one. From now on its port refuses who comes. Each session
 * handles what its client had sent as a whole by now, and waits for the answers to what it has asked others
 * (a held one for its release); then its actor stops, with the end TROUPE_SESSION_DRAINED, and the
 * connection closes when all that was sent has left. Returns when the last has gone and the listener has
 * ended. ETIMEOUT: after `timeout_ms` some were left and were cut off. ENOENT; ESTOPPED: the node ended;
 * ETHREAD: on a dispatcher, where troupe_offload helps. `ret_info` gets the last counters; NULL is allowed. */
TROUPE_API troupe_err_t troupe_listener_drain(troupe_node_t *node, troupe_ref_t listener,
                                              uint32_t timeout_ms,
                                              troupe_listener_info_t *ret_info);

TROUPE_END_DECLS

#endif
