/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/stats/top_sessions.h"

#include <stdlib.h>
#include <string.h>

#include <troupe/gateway.h>
#include <troupe/node.h>

#include "actor/api/stats.h"
#include "actor/api/threads.h"
#include "base/assert.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"
#include "gateway/gateway.h"
#include "gateway/listener/listener.h"
#include "gateway/session_origin.h"
#include "gateway/shard.h"
#include "gateway/sockaddr.h"

/* The rows form a min-heap, so the least busy session is replaced first. */
typedef struct top_sessions_gather {
    trp_scatter_gather_t base;
    char source[TROUPE_CLIENT_ADDRESS_SIZE]; /* "": all. */
    trp_top_sessions_t top;
    size_t len_max;
} top_sessions_gather_t;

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
            if (row_frames(&rows[child]) < row_frames(&rows[least])) {
                least = child;
            }
        }

        if (least == at) {
            return;
        }

        heap_swap(rows, at, least);
        at = least;
    }
}

/* ---- on the dispatchers ---------------------------------------------------------------------- */

/* Asks one of the gateway's hooks about the actor. Either may be NULL. */
static const char *row_ask(const char *(*hook)(const troupe_actor_t *session), const troupe_actor_t *cell)
{
    if (cell == nullptr || hook == nullptr) {
        return "";
    }
    return hook(cell);
}

static void row_write(const trp_gateway_session_t *session, trp_top_sessions_row_t *row)
{
    const trp_dispatcher_t *d = session->shard->d;
    const troupe_actor_t *cell = session->cell;
    trp_sockaddr_format(&session->client.any, session->client_size, row->client, sizeof(row->client));
    (void)trp_text_copy(row->source, sizeof(row->source), session->source->address);

    row->who = troupe_ref_none();
    if (cell != nullptr) {
        row->who = trp_dispatcher_ref(d, cell->id);
    }

    const trp_gateway_t *gateway = trp_gateway_of(d->runtime);
    (void)trp_text_printable(row->user, sizeof(row->user), row_ask(gateway->user_of, cell));
    (void)trp_text_printable(row->name, sizeof(row->name), row_ask(gateway->name_of, cell));

    row->id = session->actor;
    row->age_ns = trp_sub_or_zero(d->now, session->since_ns);
    row->traffic = trp_gateway_session_traffic(session);
    row->dropped = trp_gateway_session_drops(session);
}

static void top_sessions_add(trp_gateway_session_t *session, void *context)
{
    top_sessions_gather_t *gather = context;
    trp_top_sessions_t *top = &gather->top;
    if (gather->source[0] != '\0' && strcmp(gather->source, session->source->address) != 0) {
        return;
    }

    top->total++;
    if (top->len < gather->len_max) {
        row_write(session, &top->rows[top->len]);
        heap_rise(top->rows, top->len);
        top->len++;
    } else if (session->frames_in + session->frames_out > row_frames(&top->rows[0])) {
        row_write(session, &top->rows[0]);
        heap_sink(top->rows, top->len);
    }
}

static void top_sessions_visit(trp_scatter_gather_t *base, trp_dispatcher_t *d)
{
    trp_gateway_shard_visit(trp_gateway_shard_of(d), top_sessions_add, base);
}

static void top_sessions_free(trp_scatter_gather_t *base)
{
    trp_top_sessions_fini(&((top_sessions_gather_t *)base)->top);
}

/* ---- the calling thread ---------------------------------------------------------------------- */

static int top_sessions_compare(const void *a, const void *b)
{
    uint64_t first = row_frames(a);
    uint64_t second = row_frames(b);
    if (first == second) {
        return 0;
    }
    return first < second ? 1 : -1;
}

troupe_err_t trp_top_sessions_take(trp_gateway_t *gateway, const char *source, size_t len_max, uint64_t deadline_ns,
                                   trp_top_sessions_t *ret_top)
{
    TRP_ASSERT(len_max > 0 && len_max <= TRP_TOP_SESSIONS_LEN_MAX);

    top_sessions_gather_t *gather = trp_scatter_gather_new(sizeof(*gather), top_sessions_visit, top_sessions_free);
    if (gather == nullptr) {
        return TROUPE_ENOMEM;
    }

    if (source == nullptr) {
        source = "";
    }
    (void)trp_text_copy(gather->source, sizeof(gather->source), source);
    gather->len_max = len_max;
    gather->top.rows = trp_calloc(len_max, sizeof(*gather->top.rows));
    if (gather->top.rows == nullptr) {
        trp_scatter_gather_unref(&gather->base);
        return TROUPE_ENOMEM;
    }

    troupe_err_t err = trp_scatter_gather_take(&gather->base, gateway->runtime, deadline_ns);
    if (err == TROUPE_OK) {
        qsort(gather->top.rows, gather->top.len, sizeof(*gather->top.rows), top_sessions_compare);
        *ret_top = gather->top;
        gather->top = (trp_top_sessions_t){.rows = nullptr};
    }

    trp_scatter_gather_unref(&gather->base);
    return err;
}

void trp_top_sessions_fini(trp_top_sessions_t *top)
{
    trp_free(top->rows);
    *top = (trp_top_sessions_t){.rows = nullptr};
}

/* ---- comparing snapshots --------------------------------------------------------------------- */

static int top_sessions_compare_ids(const void *a, const void *b)
{
    const trp_top_sessions_row_t *first = a;
    const trp_top_sessions_row_t *second = b;
    if (first->id == second->id) {
        return 0;
    }
    return first->id > second->id ? 1 : -1;
}

void trp_top_sessions_index(trp_top_sessions_t *top)
{
    qsort(top->rows, top->len, sizeof(*top->rows), top_sessions_compare_ids);
}

const trp_top_sessions_row_t *trp_top_sessions_find(const trp_top_sessions_t *earlier,
                                                    const trp_top_sessions_row_t *row)
{
    if (row->id == 0) {
        return nullptr;
    }
    return bsearch(row, earlier->rows, earlier->len, sizeof(*earlier->rows), top_sessions_compare_ids);
}

/* ---- visiting all sessions ------------------------------------------------------------------- */

constexpr uint32_t SESSIONS_MORE = 64; /* Spare rows, besides an eighth, for sessions that start meanwhile. */

/* The calling thread formats the address. */
typedef struct sessions_row {
    troupe_ref_t who;
    trp_gateway_address_t client;
    socklen_t client_size;
    troupe_session_info_t info;
} sessions_row_t;

typedef struct sessions_gather {
    trp_scatter_gather_t base;
    const trp_session_origin_t *source; /* Only compared, since it may be freed after a timeout. */
    sessions_row_t *rows;
    size_t len;
    size_t capacity;
    bool is_full; /* Some sessions did not fit. */
} sessions_gather_t;

/* ---- a visit: on the dispatchers ------------------------------------------------------------- */

static void sessions_add(trp_gateway_session_t *session, void *context)
{
    sessions_gather_t *gather = context;
    if (session->source != gather->source || session->cell == nullptr) {
        return;
    }

    if (gather->len == gather->capacity) {
        gather->is_full = true;
        return;
    }

    sessions_row_t *row = &gather->rows[gather->len++];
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
    trp_free(((sessions_gather_t *)base)->rows);
}

/* ---- a visit: the calling thread ------------------------------------------------------------- */

static troupe_err_t sessions_take(trp_gateway_t *gateway, const trp_session_origin_t *source, uint64_t deadline_ns,
                                  sessions_gather_t **ret_gather)
{
    sessions_gather_t *gather = trp_scatter_gather_new(sizeof(*gather), sessions_visit, sessions_free);
    if (gather == nullptr) {
        return TROUPE_ENOMEM;
    }

    const uint64_t now = atomic_load_explicit(&source->connections, memory_order_relaxed);
    gather->source = source;
    gather->base.skips_named_groups = true;
    gather->capacity = now + now / 8 + SESSIONS_MORE;
    gather->rows = trp_calloc(gather->capacity, sizeof(*gather->rows));
    if (gather->rows == nullptr) {
        trp_scatter_gather_unref(&gather->base);
        return TROUPE_ENOMEM;
    }

    troupe_err_t err = trp_scatter_gather_take(&gather->base, gateway->runtime, deadline_ns);
    if (err != TROUPE_OK) {
        trp_scatter_gather_unref(&gather->base);
        return err;
    }

    *ret_gather = gather;
    return TROUPE_OK;
}

/* Retries until all sessions fit. */
static troupe_err_t sessions_take_all(trp_gateway_t *gateway, const trp_session_origin_t *source, uint64_t deadline_ns,
                                      sessions_gather_t **ret_gather)
{
    for (;;) {
        troupe_err_t err = sessions_take(gateway, source, deadline_ns, ret_gather);
        if (err != TROUPE_OK || !(*ret_gather)->is_full) {
            return err;
        }

        trp_scatter_gather_unref(&(*ret_gather)->base);
        if (trp_clock_now() >= deadline_ns) {
            return TROUPE_ETIMEOUT;
        }
    }
}

static void sessions_show(sessions_gather_t *gather, troupe_session_visit_fn visit, void *context)
{
    for (size_t i = 0; i < gather->len; i++) {
        sessions_row_t *row = &gather->rows[i];
        trp_sockaddr_format(&row->client.any, row->client_size, row->info.client, sizeof(row->info.client));
        if (!visit(row->who, &row->info, context)) {
            return;
        }
    }
}

troupe_err_t troupe_sessions_visit(troupe_node_t *node, troupe_ref_t who, uint32_t timeout_ms,
                                   troupe_session_visit_fn visit, void *context)
{
    TRP_DEFER_CANCEL();
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, visit);

    trp_gateway_t *gateway = trp_gateway_of(trp_node_runtime(node));
    if (gateway == nullptr) {
        return TROUPE_ENOENT;
    }
    if (trp_external_is_inside(gateway->runtime)) {
        return TROUPE_ETHREAD;
    }

    trp_gateway_listener_t *listener = trp_gateway_find(gateway, who.id);
    if (listener == nullptr) {
        return TROUPE_ENOENT;
    }

    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(timeout_ms));
    sessions_gather_t *gather = nullptr;
    troupe_err_t err = sessions_take_all(gateway, &listener->source, deadline, &gather);
    trp_gateway_listener_unref(&listener);
    TROUPE_TRY(err);

    sessions_show(gather, visit, context);
    trp_scatter_gather_unref(&gather->base);
    return TROUPE_OK;
}
