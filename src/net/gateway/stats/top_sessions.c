/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/stats/top_sessions.h"

#include <stdlib.h>
#include <string.h>

#include <troupe/node.h>
#include <troupe/traffic.h>

#include "actor/scatter_gather.h"
#include "actor/threads/external_send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "net/gateway/gateway.h"
#include "net/gateway/listener/listener.h"
#include "net/gateway/session_origin.h"
#include "net/gateway/shard.h"
#include "net/gateway/sockaddr.h"

/* The rows are a heap: the least busy is the first, and the next to make room. */
typedef struct top_sessions_census {
    trp_scatter_gather_t base;
    char source[TROUPE_CLIENT_ADDRESS_SIZE]; /* "": all. */
    trp_top_sessions_t roll;
    size_t len_max;
} top_sessions_census_t;

static uint64_t row_frames(const trp_top_sessions_row_t *row)
{
    return row->traffic.frames_in + row->traffic.frames_out;
}

/* ---- the heap -------------------------------------------------------------------------------- */

static void heap_swap(trp_top_sessions_row_t *rows, size_t a, size_t b)
{
    trp_top_sessions_row_t row = rows[a];
    rows[a] = rows[b];
    rows[b] = row;
}

static void heap_rise(trp_top_sessions_row_t *rows, size_t at)
{
    while (at > 0 && row_frames(&rows[at]) < row_frames(&rows[(at - 1) / 2])) {
        heap_swap(rows, at, (at - 1) / 2);
        at = (at - 1) / 2;
    }
}

static void heap_sink(trp_top_sessions_row_t *rows, size_t len)
{
    size_t at = 0;
    for (;;) {
        size_t least = at;
        for (size_t child = 2 * at + 1; child <= 2 * at + 2 && child < len; child++) {
            least = row_frames(&rows[child]) < row_frames(&rows[least]) ? child : least;
        }
        if (least == at) {
            return;
        }
        heap_swap(rows, at, least);
        at = least;
    }
}

/* ---- on the dispatchers ---------------------------------------------------------------------- */

static void row_write(const trp_gateway_session_t *session, trp_top_sessions_row_t *row)
{
    const trp_dispatcher_t *d = session->shard->d;
    const troupe_actor_t *cell = session->cell;
    trp_sockaddr_format(&session->client.any, session->client_size, row->client,
                        sizeof(row->client));
    (void)trp_text_copy(row->source, sizeof(row->source), session->source->address);
    row->who = cell != NULL ? trp_dispatcher_ref(d, cell->id) : troupe_ref_none();
    row->id = session->actor;
    row->age_ns = d->now > session->since_ns ? d->now - session->since_ns : 0;
    row->traffic = trp_gateway_session_traffic(session);
    row->dropped = trp_gateway_session_drops(session);
}

static void top_sessions_add(trp_gateway_session_t *session, void *context)
{
    top_sessions_census_t *census = context;
    trp_top_sessions_t *roll = &census->roll;
    if (census->source[0] != '\0' && strcmp(census->source, session->source->address) != 0) {
        return;
    }
    roll->total++;
    if (roll->len < census->len_max) {
        row_write(session, &roll->rows[roll->len]);
        heap_rise(roll->rows, roll->len);
        roll->len++;
    } else if (session->frames_in + session->frames_out > row_frames(&roll->rows[0])) {
        row_write(session, &roll->rows[0]);
        heap_sink(roll->rows, roll->len);
    }
}

static void top_sessions_visit(trp_scatter_gather_t *base, trp_dispatcher_t *d)
{
    trp_gateway_shard_visit(trp_gateway_shard_of(d), top_sessions_add, base);
}

static void top_sessions_free(trp_scatter_gather_t *base)
{
    trp_top_sessions_fini(&((top_sessions_census_t *)base)->roll);
}

/* ---- who asks -------------------------------------------------------------------------------- */

static int top_sessions_compare(const void *a, const void *b)
{
    uint64_t first = row_frames(a);
    uint64_t second = row_frames(b);
    return first < second ? 1 : first > second ? -1 : 0;
}

troupe_err_t trp_top_sessions_take(trp_gateway_t *gateway, const char *source, size_t len_max,
                                   uint64_t deadline_ns, trp_top_sessions_t *ret_roll)
{
    TRP_ASSERT(len_max > 0 && len_max <= TRP_TOP_SESSIONS_LEN_MAX);
    top_sessions_census_t *census =
        trp_scatter_gather_new(sizeof(*census), top_sessions_visit, top_sessions_free);
    if (census == NULL) {
        return TROUPE_ENOMEM;
    }
    (void)trp_text_copy(census->source, sizeof(census->source), source != NULL ? source : "");
    census->len_max = len_max;
    census->roll.rows = trp_calloc(len_max, sizeof(*census->roll.rows));
    troupe_err_t err = census->roll.rows != NULL
                           ? trp_scatter_gather_take(&census->base, gateway->runtime, deadline_ns)
                           : TROUPE_ENOMEM;
    if (err == TROUPE_OK) {
        qsort(census->roll.rows, census->roll.len, sizeof(*census->roll.rows),
              top_sessions_compare);
        *ret_roll = census->roll;
        census->roll = (trp_top_sessions_t){.rows = NULL};
    }
    trp_scatter_gather_unref(&census->base);
    return err;
}

void trp_top_sessions_fini(trp_top_sessions_t *roll)
{
    trp_free(roll->rows);
    *roll = (trp_top_sessions_t){.rows = NULL};
}

/* ---- two looks --------------------------------------------------------------------------------- */

static int top_sessions_compare_ids(const void *a, const void *b)
{
    const trp_top_sessions_row_t *first = a;
    const trp_top_sessions_row_t *second = b;
    return first->id > second->id ? 1 : first->id < second->id ? -1 : 0;
}

void trp_top_sessions_index(trp_top_sessions_t *roll)
{
    qsort(roll->rows, roll->len, sizeof(*roll->rows), top_sessions_compare_ids);
}

const trp_top_sessions_row_t *trp_top_sessions_find(const trp_top_sessions_t *earlier,
                                                    const trp_top_sessions_row_t *row)
{
    return row->id == 0 ? NULL
                        : bsearch(row, earlier->rows, earlier->len, sizeof(*earlier->rows),
                                  top_sessions_compare_ids);
}

/* ---- visiting all sessions ------------------------------------------------------------------- */

/* A listener's sessions for a program that looks for one of them. (The tools ask for the busiest: top_sessions.h.) */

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
