/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A listener's sessions for a program that looks for one of them. (The tools ask for the busiest: top_sessions.h.) */

#include <troupe/node.h>
#include <troupe/traffic.h>

#include "actor/scatter_gather.h"
#include "actor/threads/external_send.h"
#include "base/clock.h"
#include "base/memory.h"
#include "net/gateway/gateway.h"
#include "net/gateway/listener/listener.h"
#include "net/gateway/shard.h"
#include "net/gateway/sockaddr.h"

#define SESSIONS_MORE 64u /* That may come between the question and the answer; and an eighth. */

/* The address becomes text on the asker's thread. */
typedef struct sessions_row {
    troupe_ref_t who;
    trp_gateway_address_t client;
    socklen_t client_size;
    troupe_session_info_t info;
} sessions_row_t;

typedef struct sessions_census {
    trp_scatter_gather_t base;
    const trp_session_origin_t *source; /* Only compared: the asker may have given it up. */
    sessions_row_t *rows;
    size_t len;
    size_t capacity;
    bool is_full; /* There were more. */
} sessions_census_t;

/* ---- on the dispatchers ---------------------------------------------------------------------- */

static void sessions_add(trp_gateway_session_t *session, void *context)
{
    sessions_census_t *census = context;
    if (session->source != census->source || session->cell == NULL) {
        return;
    }
    if (census->len == census->capacity) {
        census->is_full = true;
        return;
    }
    sessions_row_t *row = &census->rows[census->len++];
    row->who = trp_dispatcher_ref(session->shard->d, session->cell->id);
    row->client = session->client;
    row->client_size = session->client_size;
    row->info = trp_gateway_session_info(session);
}

static void sessions_visit(trp_scatter_gather_t *base, trp_dispatcher_t *d)
{
    trp_gateway_shard_visit(trp_gateway_shard_of(d), sessions_add, base);
}

static void sessions_free(trp_scatter_gather_t *base)
{
    trp_free(((sessions_census_t *)base)->rows);
}

/* ---- who asks -------------------------------------------------------------------------------- */

static troupe_err_t sessions_take(trp_gateway_t *gateway, const trp_session_origin_t *source,
                                  uint64_t deadline_ns, sessions_census_t **ret_census)
{
    sessions_census_t *census =
        trp_scatter_gather_new(sizeof(*census), sessions_visit, sessions_free);
    if (census == NULL) {
        return TROUPE_ENOMEM;
    }
    const uint64_t now = atomic_load_explicit(&source->connections, memory_order_relaxed);
    census->source = source;
    census->capacity = now + now / 8 + SESSIONS_MORE;
    census->rows = trp_calloc(census->capacity, sizeof(*census->rows));
    troupe_err_t err = census->rows != NULL
                           ? trp_scatter_gather_take(&census->base, gateway->runtime, deadline_ns)
                           : TROUPE_ENOMEM;
    if (err != TROUPE_OK) {
        trp_scatter_gather_unref(&census->base);
        return err;
    }
    *ret_census = census;
    return TROUPE_OK;
}

/* Again, if more have come than there was room for. */
static troupe_err_t sessions_take_all(trp_gateway_t *gateway, const trp_session_origin_t *source,
                                      uint64_t deadline_ns, sessions_census_t **ret_census)
{
    for (;;) {
        troupe_err_t err = sessions_take(gateway, source, deadline_ns, ret_census);
        if (err != TROUPE_OK || !(*ret_census)->is_full) {
            return err;
        }
        trp_scatter_gather_unref(&(*ret_census)->base);
        if (trp_clock_now() >= deadline_ns) {
            return TROUPE_ETIMEOUT;
        }
    }
}

static void sessions_show(sessions_census_t *census, troupe_session_visit_fn visit, void *context)
{
    for (size_t i = 0; i < census->len; i++) {
        sessions_row_t *row = &census->rows[i];
        trp_sockaddr_format(&row->client.any, row->client_size, row->info.client,
                            sizeof(row->info.client));
        if (!visit(row->who, &row->info, context)) {
            return;
        }
    }
}

troupe_err_t troupe_sessions_visit(troupe_node_t *node, troupe_ref_t who, uint32_t timeout_ms,
                                   troupe_session_visit_fn visit, void *context)
{
    sessions_census_t *census = NULL;
    if (node == NULL || visit == NULL) {
        return TROUPE_EINVAL;
    }
    trp_gateway_t *gateway = trp_gateway_of(trp_node_runtime(node));
    if (gateway != NULL && trp_external_is_inside(gateway->runtime)) {
        return TROUPE_ETHREAD;
    }
    trp_gateway_listener_t *listener = gateway == NULL ? NULL : trp_gateway_find(gateway, who.id);
    if (listener == NULL) {
        return TROUPE_ENOENT;
    }
    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(timeout_ms));
    troupe_err_t err = sessions_take_all(gateway, &listener->source, deadline, &census);
    trp_gateway_listener_unref(&listener);
    if (err == TROUPE_OK) {
        sessions_show(census, visit, context);
        trp_scatter_gather_unref(&census->base);
    }
    return err;
}
