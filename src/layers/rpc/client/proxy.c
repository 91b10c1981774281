/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life cycle of proxies, and finding the servant that an address names. */

#include "rpc/client/proxy.h"

#include <string.h>

#include <troupe/actor.h>
#include <troupe/inbox.h>

#include "actor/api/actor.h"
#include "actor/api/threads.h"
#include "base/assert.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/random.h"
#include "base/sized.h"
#include "base/text.h"
#include "base/thread.h"
#include "base/tsan.h"
#include "rpc/cancel.h"
#include "rpc/discovery/version_check.h"
#include "rpc/internal.h"

constexpr uint32_t PROXY_CALLS_MAX = 65536;
constexpr uint32_t PROXY_DISPATCH_MS = 1000;
constexpr uint32_t PROXY_LINGERING_MAX = 1024; /* Threads of one node. */

static troupe_err_t proxy_locate(troupe_node_t *node, const char *address, uint32_t timeout_ms, troupe_ref_t *ret_ref);

/* ---- references ------------------------------------------------------------------------------ */

troupe_err_t trp_proxy_ref(troupe_proxy_t *proxy)
{
    /* Relaxed: a new reference is made from one that is held. */
    uint32_t before = atomic_fetch_add_explicit(&proxy->refs, 1, memory_order_relaxed);
    if (TRP_LIKELY(before <= proxy->calls_max) ||
        before - atomic_load_explicit(&proxy->held, memory_order_relaxed) <= proxy->calls_max) {
        return TROUPE_OK;
    }

    trp_proxy_unref(proxy);
    return TROUPE_EFULL;
}

void trp_proxy_unref(troupe_proxy_t *proxy)
{
    if (trp_refs_drop(&proxy->refs)) {
        trp_rpc_connection_destroy(&proxy->connection);
        trp_free(proxy->principal);
        trp_free(proxy->token);
        trp_free(proxy);
    }
}

/* The order ensures that `held` never exceeds `refs`. */
void trp_proxy_hold(troupe_proxy_t *proxy)
{
    atomic_fetch_add(&proxy->refs, 1);
    atomic_fetch_add(&proxy->held, 1);
}

void trp_proxy_release(troupe_proxy_t *proxy)
{
    atomic_fetch_sub(&proxy->held, 1);
    trp_proxy_unref(proxy);
}

/* ---- opening --------------------------------------------------------------------------------- */

static bool is_endpoint(const troupe_proxy_options_t *options)
{
    return options->address != nullptr &&
           strncmp(options->address, TRP_RPC_CONNECTION_SCHEME, strlen(TRP_RPC_CONNECTION_SCHEME)) == 0;
}

static bool options_are_good(const troupe_node_t *node, const troupe_proxy_options_t *options)
{
    if (options->service == nullptr) {
        return false;
    }
    if (!troupe_ref_is_none(options->servant) && options->address != nullptr) {
        return false;
    }

    if (node == nullptr) {
        return is_endpoint(options);
    }
    return trp_node_is_usable(node);
}

/* The service's configuration. NULL if there is none, or if the program gave an address or a servant. */
static const trp_client_t *proxy_client(const troupe_node_t *node, const troupe_proxy_options_t *options)
{
    const trp_rpc_t *rpc = trp_rpc_of(node);
    bool is_open = options->address == nullptr && troupe_ref_is_none(options->servant);
    if (rpc == nullptr || !is_open) {
        return nullptr;
    }
    return trp_client_find(rpc->clients, rpc->client_len, options->service->name);
}

static troupe_proxy_t *proxy_new(const troupe_proxy_options_t *options, const char *token)
{
    troupe_proxy_t *proxy = trp_calloc_aligned(sizeof(*proxy));
    if (proxy == nullptr) {
        return nullptr;
    }

    atomic_init(&proxy->refs, 1);
    proxy->fork_depth = trp_fork_depth;
    proxy->service = options->service;
    proxy->timeout_ms = options->timeout_ms;
    proxy->dispatch_timeout_ms = options->dispatch_timeout_ms;
    proxy->calls_max = trp_or(options->calls_max, PROXY_CALLS_MAX);
    proxy->reply_size_max = options->reply_size_max;

    if (options->principal != nullptr) {
        proxy->principal = trp_strdup(options->principal);
    }
    if (token != nullptr) {
        proxy->token = trp_strdup(token);
    }

    const bool lacks_principal = options->principal != nullptr && proxy->principal == nullptr;
    const bool lacks_token = token != nullptr && proxy->token == nullptr;
    if (lacks_principal || lacks_token) {
        trp_proxy_unref(proxy);
        return nullptr;
    }
    return proxy;
}

static troupe_err_t proxy_bind_endpoint(troupe_proxy_t *proxy, const troupe_proxy_options_t *options)
{
    const trp_rpc_connection_options_t connection = {
        .address = options->address,
        .service = options->service,
        .tls = options->tls,
        .connect_timeout_ms = options->connect_timeout_ms,
        .idle_ms = options->idle_ms,
    };
    TROUPE_TRY(trp_rpc_connection_open(&connection, &proxy->connection));
    proxy->pending = trp_rpc_connection_pending(proxy->connection);
    return TROUPE_OK;
}

/* Binds the proxy to an endpoint, a fixed servant or a directory entry. */
static troupe_err_t proxy_bind(troupe_proxy_t *proxy, troupe_node_t *node, const troupe_proxy_options_t *options)
{
    trp_rpc_t *rpc = trp_rpc_of(node);
    if (rpc != nullptr) {
        proxy->client_stats = trp_client_stats_open(&rpc->client_stats_table, options->service);
        proxy->log = rpc->log;
        proxy->tracer = rpc->runtime->tracer;
        proxy->slow_ns = rpc->slow_ns;
        TRP_DEFAULT(proxy->dispatch_timeout_ms, rpc->dispatch_timeout_ms);
    } else {
        TRP_DEFAULT(proxy->dispatch_timeout_ms, PROXY_DISPATCH_MS);
    }

    if (is_endpoint(options)) {
        return trp_refusal_of_rule(TRP_CALLER_AS("troupe_proxy_open", node), proxy_bind_endpoint(proxy, options),
                                   "address must be troupe+tcp://HOST:PORT, or "
                                   "troupe+tls://HOST:PORT with usable `tls` options");
    }
    if (rpc == nullptr) {
        return TROUPE_ENOTREADY;
    }

    proxy->rpc = rpc;
    proxy->pending = proxy->rpc->pending;
    proxy->fixed.servant = options->servant;

    if (options->address != nullptr) {
        TROUPE_TRY(proxy_locate(node, options->address, options->connect_timeout_ms, &proxy->fixed.servant));
    } else if (troupe_ref_is_none(options->servant)) {
        return trp_service_directory_open(&proxy->rpc->directory, proxy->service, &proxy->entry);
    }

    trp_rpc_resolve_servant(proxy->rpc, proxy->service, &proxy->fixed);
    if (proxy->fixed.contract == proxy->service->hash) {
        return TROUPE_OK;
    }
    return trp_service_directory_open(&proxy->rpc->directory, proxy->service, &proxy->version_entry);
}

static troupe_err_t proxy_set_up(troupe_proxy_t *proxy, troupe_node_t *node, const troupe_proxy_options_t *options)
{
    TROUPE_TRY(trp_interceptors_copy(TRP_CALLER_AS("troupe_proxy_open", node), options->interceptors,
                                     options->interceptor_len, proxy->interceptors));
    proxy->interceptor_len = (uint32_t)options->interceptor_len;

    TROUPE_TRY(trp_random_system(&proxy->number, sizeof(proxy->number)));
    return proxy_bind(proxy, node, options);
}

troupe_err_t troupe_proxy_open(troupe_node_t *node, const troupe_proxy_options_t *options, troupe_proxy_t **ret_proxy)
{
    TRP_DEFER_CANCEL();
    options = TRP_SIZED_READ(options);
    TRP_REFUSE_IF(node, options == nullptr, TRP_RULE_SIZED(options));
    TRP_REFUSE_NULL(node, ret_proxy);
    TRP_REFUSE_IF(node, !options_are_good(node, options),
                  "options need a service, and at most one of servant and address");

    troupe_proxy_options_t whole = *options;
    const char *token = nullptr;
    const trp_client_t *client = proxy_client(node, options);
    if (client != nullptr) {
        whole = trp_client_complete(client, options);
        token = client->token;
    }

    troupe_proxy_t *proxy = proxy_new(&whole, token);
    if (proxy == nullptr) {
        return TROUPE_ENOMEM;
    }

    const troupe_err_t err = proxy_set_up(proxy, node, &whole);
    if (err != TROUPE_OK) {
        trp_proxy_unref(proxy);
        return err;
    }

    if (proxy->entry != nullptr || proxy->version_entry != nullptr) {
        trp_rpc_check_versions(proxy->rpc);
    }

    *ret_proxy = proxy;
    return TROUPE_OK;
}

/* ---- closing --------------------------------------------------------------------------------- */

static bool slot_is_of(const troupe_slot_t *slot, const void *proxy)
{
    return slot->inflight.proxy == proxy;
}

typedef struct proxy_linger {
    troupe_proxy_t *proxy; /* Reference. */
    trp_rpc_t *rpc;        /* Its destruction waits for `lingering`. */
    char service[TROUPE_TYPE_NAME_SIZE_MAX + 1];
} proxy_linger_t;

static void proxy_linger(const proxy_linger_t *linger, const _Atomic uint64_t *end_ns)
{
    const uint64_t left = trp_rpc_connection_linger(linger->proxy->connection, end_ns);
    if (left > 0) {
        TRP_LOG(linger->rpc->log, TROUPE_LOG_RPC, TROUPE_LOG_WARN, "proxy.unsent", "service=%s bytes=%llu",
                linger->service, (unsigned long long)left);
    }

    trp_proxy_unref(linger->proxy);
    trp_tsan_give(&linger->rpc->lingering);
    atomic_fetch_sub(&linger->rpc->lingering, 1);
}

static void *proxy_run_linger(void *context)
{
    const proxy_linger_t linger = *(proxy_linger_t *)context;
    trp_free(context);
    proxy_linger(&linger, &linger.rpc->linger_end_ns);
    return nullptr;
}

/* An actor must not wait for a slow endpoint, so a thread takes the reference and sends the remaining one-way calls. */
static void proxy_start_linger(troupe_proxy_t *proxy, trp_rpc_t *rpc)
{
    proxy_linger_t linger = {.proxy = proxy, .rpc = rpc};
    (void)trp_text_copy(linger.service, sizeof(linger.service), proxy->service->name);

    proxy_linger_t *copy = nullptr;
    if (atomic_fetch_add(&rpc->lingering, 1) < PROXY_LINGERING_MAX) {
        copy = trp_alloc(sizeof(*copy));
    }

    if (copy != nullptr) {
        pthread_t thread;
        *copy = linger;
        if (trp_thread_start("troupe-linger", proxy_run_linger, copy, &thread) == TROUPE_OK) {
            (void)pthread_detach(thread);
            return;
        }
        trp_free(copy);
    }

    const _Atomic uint64_t end_ns = trp_clock_now() + TRP_NS_PER_S;
    proxy_linger(&linger, &end_ns);
}

void troupe_proxy_close(troupe_proxy_t **proxy_p)
{
    TRP_DEFER_CANCEL();
    troupe_proxy_t *proxy = proxy_p != nullptr ? *proxy_p : nullptr;
    if (!trp_proxy_is_usable(proxy)) {
        return;
    }

    *proxy_p = nullptr;
    atomic_store(&proxy->is_closed, true);

    if (proxy->connection != nullptr) {
        if (*trp_here == nullptr) {
            trp_rpc_connection_await_oneways(proxy->connection);
        } else if (trp_rpc_shard_of((*trp_here)->dispatcher) != nullptr &&
                   trp_rpc_connection_detach(proxy->connection)) {
            proxy_start_linger(proxy, trp_rpc_shard_of((*trp_here)->dispatcher)->rpc);
            return;
        }
        trp_rpc_connection_close(proxy->connection);
    } else {
        trp_pending_table_end_all(proxy->pending, slot_is_of, proxy, TROUPE_ESTOPPED);
    }

    /* An actor's notice follows its calls. A thread's could overtake calls that other threads have batched. */
    if (*trp_here != nullptr && proxy->rpc != nullptr && (*trp_here)->dispatcher->runtime == proxy->rpc->runtime) {
        trp_cancel_sessions(*trp_here, trp_proxy_session_host(proxy), proxy->number);
    }

    trp_proxy_unref(proxy);
}

void trp_proxy_replace(troupe_proxy_t **proxy_p, troupe_proxy_t *fresh)
{
    troupe_proxy_t *old = *proxy_p;
    *proxy_p = fresh;
    if (old != nullptr) {
        fresh->number = old->number;
        atomic_store(&fresh->home, atomic_load(&old->home));
        trp_proxy_unref(old);
    }
}

troupe_err_t troupe_proxy_wait(troupe_proxy_t *proxy, uint32_t timeout_ms)
{
    TRP_CANCEL_ON_ENTRY();
    TRP_REFUSE_IF(nullptr, !trp_proxy_is_usable(proxy), "proxy is NULL");

    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(timeout_ms));
    if (*trp_here != nullptr || trp_slot_callback_depth > 0) {
        return TROUPE_ETHREAD;
    }
    if (proxy->connection != nullptr) {
        return trp_rpc_connection_wait(proxy->connection, deadline);
    }
    if (proxy->entry == nullptr && proxy->version_entry == nullptr) {
        return TROUPE_OK;
    }
    if (trp_external_is_inside(proxy->rpc->runtime)) {
        return TROUPE_ETHREAD;
    }

    trp_rpc_check_versions(proxy->rpc); /* Repeats checks that failed earlier. */
    if (proxy->entry != nullptr) {
        return trp_service_directory_wait(&proxy->rpc->directory, proxy->entry, deadline);
    }

    char text[TRP_SERVICE_DIRECTORY_TEXT_SIZE];
    troupe_err_t err = trp_service_directory_compare(&proxy->rpc->directory, proxy->version_entry,
                                                     proxy->fixed.contract, deadline, text);
    return err == TROUPE_ENOTREADY ? TROUPE_ETIMEOUT : err;
}

TRP_NOINLINE troupe_err_t trp_proxy_explain(const troupe_proxy_t *proxy, char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE])
{
    trp_service_directory_t *directory = &proxy->rpc->directory;
    if (proxy->entry != nullptr) {
        return trp_service_directory_explain(directory, proxy->entry, ret_text);
    }
    if (proxy->version_entry == nullptr) {
        return TROUPE_OK;
    }
    return trp_service_directory_compare(directory, proxy->version_entry, proxy->fixed.contract, 0, ret_text);
}

/* ---- posting --------------------------------------------------------------------------------- */

troupe_err_t trp_proxy_post(const troupe_proxy_t *proxy, troupe_ref_t servant, uint64_t id, trp_view_t frame,
                            uint64_t space_deadline_ns)
{
    if (proxy->connection != nullptr) {
        return trp_rpc_connection_send(proxy->connection, frame, space_deadline_ns);
    }
    return trp_rpc_post(proxy->rpc, servant, id, frame, space_deadline_ns, false);
}

/* ---- finding a servant ----------------------------------------------------------------------- */

#define LOCATE_SCHEME "troupe://"
constexpr uint32_t LOCATE_MS = 10000;
/* The actor that resolves paths on other members, and its message type, as used by troupe_lookup_at. */
#define LOCATE_PATH "/system/lookup"
#define LOCATE_TYPE "troupe.lookup"

/* Sends the lookup with a slot as its sender, which receives replies like an ask. */
static troupe_err_t locate_begin(trp_rpc_t *rpc, troupe_ref_t lookup, const char *address, uint64_t deadline_ns,
                                 troupe_slot_t **ret_slot)
{
    const trp_inflight_t inflight = {.proxy = nullptr};
    const trp_attempt_t attempt = {.servant = lookup, .deadline_ns = deadline_ns};
    troupe_slot_t *slot = nullptr;
    troupe_type_t type;
    TROUPE_TRY(trp_types_find(&rpc->runtime->types, LOCATE_TYPE, strlen(LOCATE_TYPE), &type));
    TROUPE_TRY(trp_pending_table_take(rpc->pending, &inflight, &attempt, &slot));

    const trp_external_letter_t letter = {.to = lookup,
                                          .from = {.node = rpc->runtime->uid, .id = slot->id},
                                          .type = type,
                                          .body = address,
                                          .size = strlen(address),
                                          .deadline_ns = deadline_ns,
                                          .shared = nullptr};
    troupe_err_t err = trp_external_send(rpc->runtime, &letter);
    if (err != TROUPE_OK) {
        trp_pending_table_put(slot);
        return err;
    }

    *ret_slot = slot;
    return TROUPE_OK;
}

static troupe_err_t locate_remote(trp_rpc_t *rpc, troupe_ref_t lookup, const char *address, uint64_t deadline_ns,
                                  troupe_ref_t *ret_ref)
{
    troupe_slot_t *slot = nullptr;
    TROUPE_TRY(locate_begin(rpc, lookup, address, deadline_ns, &slot));
    if (!trp_slots_await(&slot, 1, 1, deadline_ns)) {
        (void)trp_slot_end(slot, TROUPE_ETIMEOUT);
    }

    troupe_err_t err = slot->error;
    if (err == TROUPE_OK && slot->size == sizeof(*ret_ref)) {
        memcpy(ret_ref, trp_slot_data(slot), sizeof(*ret_ref));
    } else if (err == TROUPE_OK) {
        err = TROUPE_EPROTOCOL;
    }

    trp_pending_table_put(slot);
    return err;
}

/* Resolves "/user/x" on this node, or "troupe://host:port/user/x" on another member within `timeout_ms`. ENOENT: no
 * such actor; ENODE: no such member; ETIMEOUT; ETHREAD: a dispatcher cannot wait for another node; EINVAL. */
static troupe_err_t proxy_locate(troupe_node_t *node, const char *address, uint32_t timeout_ms, troupe_ref_t *ret_ref)
{
    trp_rpc_t *rpc = trp_rpc_of(node);
    if (strncmp(address, LOCATE_SCHEME, strlen(LOCATE_SCHEME)) != 0) {
        /* It may be an endpoint's address with its password, so the log does not show it. */
        TRP_REFUSE_IF(TRP_CALLER_AS("troupe_proxy_open", node), address[0] != '/',
                      "address must begin with a scheme, such as troupe+tcp:// for an endpoint or "
                      "troupe:// for a member's actor, or be a path such as /user/shop");
        return troupe_node_lookup(node, address, ret_ref);
    }

    if (*trp_here != nullptr || trp_slot_callback_depth > 0 || trp_external_is_inside(rpc->runtime)) {
        return TROUPE_ETHREAD;
    }

    troupe_ref_t lookup;
    troupe_err_t err = troupe_node_lookup(node, LOCATE_PATH, &lookup);
    if (err != TROUPE_OK) {
        return TROUPE_ENOTREADY; /* The node hasn't started. */
    }

    const uint64_t timeout = trp_clock_from_ms(trp_or(timeout_ms, LOCATE_MS));
    return locate_remote(rpc, lookup, address, trp_clock_now() + timeout, ret_ref);
}
