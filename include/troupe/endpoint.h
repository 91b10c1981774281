/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Endpoints: services for clients that are no nodes, over TCP, TLS or unix sockets. An endpoint is a gateway's listener
 * (<troupe/gateway.h>) whose sessions pass calls on to servants: all that this node knows of, its own first. Whatever takes
 * a listener takes an endpoint: troupe_listener_get, _drain, _renew_tls.
 *
 *     troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
 *     options.listener.address = "*:7000";
 *     err = troupe_endpoint_open(node, &options, &endpoint);
 *
 * Programs call it by proxies (<troupe/call.h>) with the address "troupe+tcp://host:7000", or "troupe+tls://...", and need no
 * node for that. docs/wire-rpc.md has the bytes for others. Whoever may connect can ask what is served, and for the contracts.
 *
 * What a client can do is bounded: the size of requests and answers (`listener.session.framing.frame_size_max`; what has more
 * ends with ETOOBIG), its calls under way, and all that a listener bounds. Who doesn't read its answers is sent away. When a
 * client goes, the servants that work for it are told.
 *
 * A drain (troupe_listener_drain, the node's stop) loses no call: those that were begun are answered, and clients make all
 * others, of their own accord, by a new connection. Since 0.1. */

#ifndef TROUPE_ENDPOINT_H
#define TROUPE_ENDPOINT_H

#include <troupe/gateway.h>
#include <troupe/layout.h>

TROUPE_BEGIN_DECLS

#define TROUPE_ENDPOINT_CALLS_MAX 4096u                  /* When the options say nothing. */
#define TROUPE_ENDPOINT_IDLE_MS 600000u                  /* The same. */
#define TROUPE_ENDPOINT_FRAME_SIZE (16u * 1024u * 1024u) /* The same, of `frame_size_max`. */
#define TROUPE_ENDPOINT_NEVER_IDLE UINT32_MAX            /* An `idle_ms`. */
#define TROUPE_ENDPOINT_REFUSALS_MAX 3u /* Then a client that may not come in is sent away. */

/* A client that calls for the first time. Valid in the callback that gets it. */
typedef struct troupe_guest {
    const char *address;          /* "192.0.2.1:50000", "unix" */
    const troupe_tls_info_t *tls; /* NULL: the connection isn't encrypted. */
    const void *headers;          /* Of its call; for troupe_guest_header. */
    size_t headers_size;
} troupe_guest_t;

/* The value of a header, such as a token; empty when there is none. */
TROUPE_API troupe_text_t troupe_guest_header(const troupe_guest_t *guest, const char *name);

/* Says who the client is: `ret_principal`, which is copied, goes with all its calls from now on
 * (troupe_call_principal); it is empty before, for nobody in particular. An error is the answer to the call, and the next
 * one is asked about anew. On any dispatcher, on several at a time; must not block. */
typedef troupe_err_t (*troupe_greet_fn)(void *context, const troupe_guest_t *guest,
                                        troupe_text_t *ret_principal);

typedef struct troupe_endpoint_options {
    size_t size; /* sizeof(troupe_endpoint_options_t) */
    /* Address, TLS, bounds. Of its session `behavior`, `args` and `framing` are the endpoint's, but for frame_size_max. */
    troupe_listener_options_t listener;
    uint32_t
        calls_max; /* Calls and streams of one client under way; beyond that EFULL at once; 0: 4,096. */
    uint32_t
        idle_ms; /* A client without calls is sent away when it was silent for so long; 0: 10 min. */
    troupe_greet_fn greet; /* NULL: the subject of the client's certificate, if one was verified. */
    void *greet_context;   /* Must live as long as the endpoint. */
} troupe_endpoint_options_t;

#define TROUPE_ENDPOINT_OPTIONS_INIT                                                               \
    {                                                                                              \
        sizeof(troupe_endpoint_options_t), TROUPE_LISTENER_OPTIONS_INIT, 0, 0, 0, 0                \
    }

/* Listens below /user. The errors of troupe_node_listen. From any thread but a dispatcher's. */
TROUPE_API troupe_err_t troupe_endpoint_open(troupe_node_t *node,
                                             const troupe_endpoint_options_t *options,
                                             troupe_ref_t *ret_listener);

TROUPE_END_DECLS

#endif
