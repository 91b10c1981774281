/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state shared by a listener's acceptors and sessions. Thread rule: immutable once listening, except for the
 * atomics and `tls`. */

#ifndef TROUPE_GATEWAY_LISTENER_LISTENER_H
#define TROUPE_GATEWAY_LISTENER_LISTENER_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/gateway.h>

#include "base/list.h"
#include "base/view.h"
#include "gateway/listener/address_limit.h"
#include "gateway/listener/trusted_proxies.h"
#include "gateway/session_origin.h"
#include "gateway/tls/tls_context.h"

/* ---- peek placement -------------------------------------------------------------------------- */

/* Chooses a dispatcher from a client's first bytes. They are peeked at before the client has an actor, and stay in
 * the socket, so the connection can still move to another acceptor.
 *
 * Thread rule: see each function. */

typedef struct trp_peek {
    /* Chooses the client's dispatcher; `own` is the current one. Runs on any dispatcher. NULL: no peeking. */
    uint32_t (*place)(void *context, trp_view_t first, uint32_t own);
    void *context;            /* Lives as long as the listener. */
    uint32_t connections_max; /* Above this many, peeking stops in favour of an even spread. */
} trp_peek_t;

/* Whether the address is valid, and is neither on loopback nor a Unix socket. Any thread. */
bool trp_gateway_listener_is_public(const troupe_listener_options_t *options);

/* Like troupe_node_listen. `peek` applies to unencrypted streams. `tls_greeting` is sent in the clear before each
 * TLS handshake. It must outlive the listener, and have at most 1,024 bytes so that one write sends it. Either may
 * be NULL. Any thread but a dispatcher's. */
troupe_err_t trp_gateway_listen(troupe_node_t *node, const troupe_listener_options_t *options, const trp_peek_t *peek,
                                const char *tls_greeting, troupe_ref_t *ret_listener);

/* ---- listener -------------------------------------------------------------------------------- */

typedef struct trp_gateway trp_gateway_t;

/* The options, copied and checked. */
typedef struct trp_gateway_listener_config {
    trp_gateway_t *gateway;
    trp_runtime_t *runtime;
    trp_drain_gate_t *drain_gate;
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    trp_session_rules_t rules;
    uint32_t backlog;
    uint32_t connections_max;
    uint32_t connections_per_address_max;
    uint32_t accepts_per_second_max;
    const struct troupe_protocol *protocol; /* Borrowed; NULL: none. */
    uint32_t handshakes_per_second_max;
    troupe_spread_t spread;
    troupe_usher_fn usher;
    void *usher_context;
    bool replaces_silent;
    uint32_t amplification_max; /* May be TROUPE_AMPLIFICATION_ANY. */
    uint32_t unconfirmed_max;   /* 0: no bound. */
    trp_peek_t peek;
    bool has_proxy_protocol;
    bool is_system;                               /* Its only acceptor is on the system dispatcher. */
    const trp_trusted_proxies_t *trusted_proxies; /* The gateway's. */
} trp_gateway_listener_config_t;

/* The args of the listener's actor. The large `tls` member is omitted if unused. */
typedef struct trp_gateway_listener_args {
    trp_gateway_listener_config_t config;
    trp_tls_config_t tls;
} trp_gateway_listener_args_t;

static inline size_t trp_gateway_listener_args_size(const trp_gateway_listener_args_t *args)
{
    if (args->config.rules.has_tls) {
        return sizeof(*args);
    }
    return offsetof(trp_gateway_listener_args_t, tls);
}

typedef struct trp_gateway_listener {
    trp_session_origin_t source;
    trp_gateway_listener_config_t config;
    char path[TROUPE_CLIENT_ADDRESS_SIZE]; /* The Unix socket's path, or "". */
    uint32_t acceptors_len;
    /* One per acceptor, or a single socket whose clients acceptor 0 distributes. */
    uint32_t sockets_len;
    _Atomic int sockets[TRP_DISPATCHERS_MAX];        /* -1: an acceptor has taken it over. */
    _Atomic uint64_t acceptors[TRP_DISPATCHERS_MAX]; /* Actor ids; 0: not started. */
    uint64_t id;                                     /* The actor's id. */
    trp_list_link_t link;                            /* In the gateway's list, under its mutex. */
    pthread_mutex_t tls_mutex;
    trp_tls_context_t *tls;   /* For new connections. Reference; guarded by `tls_mutex`. */
    _Atomic bool must_verify; /* Open connections have yet to be checked against `tls`. */
    /* A request's purpose shows only when it has been read. So a WebSocket listener takes some more connections
     * from an address, and applies the limit itself to upgrades. */
    trp_address_limit_t address_limit;
    trp_address_limit_t upgrade_limit;
    trp_shared_rate_t accepts; /* Both rates are shared by all acceptors. */
    trp_shared_rate_t handshakes;
    _Atomic uint64_t accepted;
    _Atomic uint64_t refused_address;
    _Atomic uint64_t refused_rate;
    trp_gateway_drops_t drops;
    _Atomic uint64_t errors;
} trp_gateway_listener_t;

static inline trp_gateway_listener_t *trp_gateway_listener_of(trp_session_origin_t *source)
{
    return TRP_CONTAINER_OF(source, trp_gateway_listener_t, source);
}

#define TRP_GATEWAY_LACKS_CLUSTER (TRP_CLOSED_CLUSTER | TRP_CLOSED_AWAY)

/* Whether the node cannot serve a new client, for one of these TRP_CLOSED_* reasons. The monitor always answers. */
static inline bool trp_gateway_listener_is_closed(const trp_gateway_listener_t *listener, uint8_t reasons)
{
    return !listener->config.is_system && trp_runtime_is_closed(listener->config.runtime, reasons);
}

/* A trusted proxy stands for many clients, and no limit per address applies to it. */
static inline bool trp_gateway_listener_trusts(const trp_gateway_listener_t *listener, const struct sockaddr *address)
{
    return trp_trusted_proxies_contain(listener->config.trusted_proxies, address);
}

/* EINVAL: `ret_text` says what is wrong with the options. */
troupe_err_t trp_gateway_listener_configure(const troupe_listener_options_t *options,
                                            trp_gateway_listener_args_t *ret_args, const char **ret_text);

/* Logs and returns the errors of trp_tls_context_create. */
troupe_err_t trp_gateway_listener_create(const trp_gateway_listener_args_t *args,
                                         trp_gateway_listener_t **ret_listener);
static inline trp_gateway_listener_t *trp_gateway_listener_ref(trp_gateway_listener_t *listener)
{
    (void)trp_session_origin_ref(&listener->source);
    return listener;
}
/* Nulls the pointer; NULL is allowed. Any thread. */
void trp_gateway_listener_unref(trp_gateway_listener_t **listener);

/* Transfers a socket to the caller. -1: already taken, or absent. Any thread. */
int trp_gateway_listener_take_socket(trp_gateway_listener_t *listener, uint32_t index);
/* Closes a descriptor from trp_gateway_listener_take_socket; -1 is allowed. Any thread. */
void trp_gateway_listener_close_socket(trp_gateway_listener_t *listener, int fd);

/* Any thread. */
void trp_gateway_listener_get(const trp_gateway_listener_t *listener, troupe_listener_info_t *ret_info);

/* A reference to the TLS context for new connections, or NULL. Any thread. */
trp_tls_context_t *trp_gateway_listener_tls(trp_gateway_listener_t *listener);
/* Loads certificates for new connections. Any thread. */
troupe_err_t trp_gateway_listener_renew_tls(trp_gateway_listener_t *listener, const trp_tls_config_t *config);
/* Reloads the files of `before`. Discards the result if that context was replaced meanwhile. */
troupe_err_t trp_gateway_listener_reload_tls(trp_gateway_listener_t *listener, const trp_tls_context_t *before);

#endif
