/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state shared by a connector's actor, its session and the API. */

#ifndef TROUPE_GATEWAY_CONNECTOR_CONNECTOR_H
#define TROUPE_GATEWAY_CONNECTOR_CONNECTOR_H

#include <pthread.h>

#include <troupe/actor.h>
#include <troupe/gateway.h>

#include "base/list.h"
#include "gateway/gateway.h"
#include "gateway/session_origin.h"
#include "gateway/sockaddr.h"
#include "gateway/tls/tls_client.h"

/* ---- resolve --------------------------------------------------------------------------------- */

/* Resolves a connector's address. Names are looked up off the dispatcher, because the system's resolver blocks. */

constexpr uint32_t TRP_RESOLVE_ENDPOINTS_MAX = 8; /* Addresses of one name that are tried. */

typedef struct trp_resolve {
    char host[TROUPE_TLS_NAME_SIZE]; /* "": a unix socket. */
    uint16_t port;
    bool is_literal;  /* A literal address, which needs no lookup. */
    const char *text; /* Why the lookup failed; static. */
    uint32_t len;
    trp_sockaddr_t endpoints[TRP_RESOLVE_ENDPOINTS_MAX];
} trp_resolve_t;

/* EINVAL: the address is malformed. */
troupe_err_t trp_resolve_parse(const char *address, trp_resolve_t *ret_target);
/* A troupe_work_fn that looks up a parsed trp_resolve_t. */
troupe_err_t trp_resolve_lookup(void *target);

/* Rotates the given address to the front, if present. DNS may order its answers differently each time. */
void trp_resolve_begin_with(trp_resolve_t *target, const trp_sockaddr_t *endpoint);

/* ---- connector ------------------------------------------------------------------------------- */

/* The options, copied and checked. */
typedef struct trp_connector_config {
    trp_gateway_t *gateway;
    trp_drain_gate_t *drain_gate; /* NULL: the gateway's. */
    char address[TROUPE_CONNECT_ADDRESS_SIZE];
    trp_session_rules_t rules;
    trp_resolve_t target; /* The parsed address. */
    uint32_t connect_ms;
    uint32_t backoff_min_ms;
    uint32_t backoff_max_ms;
    uint32_t attempts_max;
    bool is_once;
    bool has_short_sessions; /* Its server may close after each answer, so that is no failure to report. */
} trp_connector_config_t;

static inline trp_drain_gate_t *trp_connector_gate(const trp_connector_config_t *config)
{
    if (config->drain_gate != nullptr) {
        return config->drain_gate;
    }
    return &config->gateway->drain_gate;
}

/* The args of the connector's actor. */
typedef struct trp_connector_args {
    trp_connector_config_t config;
    trp_tls_client_config_t tls;
} trp_connector_args_t;

/* Each kind has a counter. */
typedef enum trp_connect_failure {
    TRP_CONNECT_UNRESOLVED,
    TRP_CONNECT_REFUSED,
    TRP_CONNECT_TIMEOUT,
    TRP_CONNECT_HANDSHAKE,
    TRP_CONNECT_OTHER,
} trp_connect_failure_t;

/* Classifies an errno from connect. */
trp_connect_failure_t trp_connect_failure_of(int error);

typedef struct trp_connector {
    trp_session_origin_t source;
    trp_connector_config_t config;
    trp_tls_client_t *tls; /* NULL: not encrypted. */
    uint64_t id;           /* The actor's id. */
    int udp_error;         /* See udp/client.h. The actor's dispatcher. */
    _Atomic uint64_t accepted;
    _Atomic uint64_t errors;
    trp_gateway_drops_t drops;
    /* The actor's state, on its dispatcher; NULL: it has ended. */
    struct trp_connector_actor *actor;
    trp_list_link_t link;  /* In the gateway's list, under its mutex. */
    pthread_mutex_t mutex; /* Guards `info`. */
    troupe_connector_info_t info;
} trp_connector_t;

/* EINVAL: `ret_text` says what is wrong with the options. */
troupe_err_t trp_connector_configure(const troupe_connect_options_t *options, trp_connector_args_t *ret_args,
                                     const char **ret_text);

/* Reloads changed TLS files before connecting. A failure is logged, and the previous contents stay in use. */
void trp_connector_renew_tls(trp_connector_t *connector);

/* Returns one reference. Logs and returns the errors of trp_tls_client_create. */
troupe_err_t trp_connector_create(const trp_connector_args_t *args, const trp_session_origin_ops_t *ops,
                                  trp_connector_t **ret_connector);
static inline trp_connector_t *trp_connector_of(trp_session_origin_t *source)
{
    return TRP_CONTAINER_OF(source, trp_connector_t, source);
}
/* Returns the connector with a reference to its source, or NULL. Any thread. */
trp_connector_t *trp_connector_find(trp_gateway_t *gateway, uint64_t id);
/* As troupe_connector_get. Any thread. */
void trp_connector_get(trp_connector_t *connector, troupe_connector_info_t *ret_info);
/* Returns a static text such as "resolving", or "?" for an unknown value. Any thread. */
const char *trp_connector_state_name(troupe_connector_state_t state);
/* Implements trp_session_origin_ops_t.free. */
void trp_connector_free(trp_session_origin_t *source);

/* ---- status of connector; the actor's dispatcher --------------------------------------------- */

void trp_connector_set_state(trp_connector_t *connector, troupe_connector_state_t state);
void trp_connector_set_session(trp_connector_t *connector, troupe_ref_t session);
void trp_connector_note_attempt(trp_connector_t *connector);
/* Counts the failure, and copies the text. */
void trp_connector_note_failure(trp_connector_t *connector, trp_connect_failure_t failure, const char *text);

#endif
