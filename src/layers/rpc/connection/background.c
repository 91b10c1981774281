/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection's background thread. It sends leftover and batched output, reads answers that no thread waits for,
 * and connects for callers that must not wait. Blocking calls alone normally do not start it. */

#include <poll.h>

#include "base/clock.h"
#include "base/number.h"
#include "rpc/connection/state.h"
#include "rpc/pending/table.h"

constexpr uint64_t BACKGROUND_SLICE_NS = 50 * TRP_NS_PER_MS;
constexpr uint64_t BACKGROUND_GATHER_NS = 100 * TRP_NS_PER_US; /* The pause in which a batch grows. */

/* An endpoint stops reading while its answers are not taken, so they are read meanwhile. */
static void background_await_space(trp_rpc_connection_t *connection, int fd, uint64_t epoch)
{
    const bool leads = trp_leader_try(&connection->leader);
    const short events = leads ? POLLOUT | POLLIN : POLLOUT;
    (void)trp_client_socket_poll(fd, events, trp_clock_now() + BACKGROUND_SLICE_NS);
    if (!leads) {
        return;
    }

    if (atomic_load(&connection->epoch) == epoch) {
        trp_rpc_connection_read(connection, epoch, 0);
    }
    trp_leader_pass(&connection->leader);
}

/* Sends buffered output. False: there was none. */
static bool background_send(trp_rpc_connection_t *connection)
{
    (void)pthread_mutex_lock(&connection->mutex);
    uint64_t epoch = atomic_load(&connection->epoch);
    bool has_work = epoch != 0 && connection->out.size > 0;
    troupe_err_t err = TROUPE_OK;
    int fd = -1;
    if (has_work) { /* Otherwise the leader may be setting the socket. */
        err = trp_rpc_connection_flush(connection);
        fd = connection->sock.fd;
    }
    bool is_full = connection->out.size > 0;
    (void)pthread_mutex_unlock(&connection->mutex);

    if (err != TROUPE_OK) {
        trp_rpc_connection_lose(connection, epoch, err);
    } else if (has_work && is_full) {
        background_await_space(connection, fd, epoch);
    } else if (has_work) {
        trp_latch_t pause;
        trp_latch_init(&pause);
        (void)trp_latch_wait(&pause, trp_clock_now() + BACKGROUND_GATHER_NS);
    }

    return has_work;
}

/* Whether calls are pending that no thread waits for, or a socket is needed. */
static bool background_must_lead(trp_rpc_connection_t *connection)
{
    if (atomic_load(&connection->epoch) != 0) {
        atomic_store(&connection->must_connect, false);
    }

    if (atomic_load(&connection->must_read) && trp_pending_table_waiting(connection->pending) == 0) {
        atomic_store(&connection->must_read, false);
        /* Checks again, for a call that was added before the flag was cleared. */
        atomic_store(&connection->must_read, trp_pending_table_waiting(connection->pending) > 0);
    }

    return atomic_load(&connection->must_read) || atomic_load(&connection->must_connect);
}

/* No other thread watches the deadlines of calls with callbacks. */
static void background_sweep(trp_rpc_connection_t *connection, uint64_t now)
{
    if (now >= connection->sweep_ns) {
        const uint64_t next = trp_pending_table_sweep(connection->pending, now);
        connection->sweep_ns = trp_min(next, now + BACKGROUND_SLICE_NS);
    }
}

/* Leads for one step only, so that a thread that waits for its own answer can take over. */
static void background_lead(trp_rpc_connection_t *connection)
{
    trp_latch_t latch;
    trp_latch_init(&latch);
    uint64_t now = trp_clock_now();
    background_sweep(connection, now);

    if (trp_leader_await(&connection->leader, &latch, false, connection->sweep_ns)) {
        bool is_connected = atomic_load(&connection->epoch) != 0;
        const uint64_t deadline_ns = is_connected ? connection->sweep_ns : now + connection->connect_ns;
        trp_rpc_connection_step(connection, &latch, deadline_ns);
        trp_leader_pass(&connection->leader);
    }
}

/* With the mutex held. */
static bool background_is_idle(const trp_rpc_connection_t *connection, uint64_t used_ns)
{
    if (connection->burst_ns > used_ns || connection->out.size > 0) {
        return false;
    }
    return !connection->terms.is_per_caller && trp_rpc_connection_is_confirmed(connection);
}

/* Closes the socket if it is unused. A two-way call holds a slot, and a one-way call updates `burst_ns`.
 * One-way calls must have left the endpoint, or a new connection would overtake them. */
static bool background_close(trp_rpc_connection_t *connection, uint64_t used_ns)
{
    if (!trp_leader_try(&connection->leader)) {
        return false;
    }

    const bool has_no_calls = trp_pending_table_is_unused(connection->pending) &&
                              trp_rpc_connection_confirm(connection, false, trp_clock_now() + BACKGROUND_SLICE_NS);

    (void)pthread_mutex_lock(&connection->mutex);
    const bool is_unused = has_no_calls && background_is_idle(connection, used_ns);
    if (is_unused) {
        atomic_store(&connection->epoch, 0);
    }
    (void)pthread_mutex_unlock(&connection->mutex);

    if (is_unused) {
        trp_rpc_connection_disconnect(connection);
    }

    trp_leader_pass(&connection->leader);
    return is_unused;
}

/* Waits for the idle timeout, and then closes the socket. False: there is no timeout or no socket. */
static bool background_watch_idle(trp_rpc_connection_t *connection)
{
    bool is_there = atomic_load(&connection->epoch) != 0 || atomic_load(&connection->is_suspended);
    if (connection->idle_ns == 0 || !is_there) {
        return false;
    }

    uint64_t now = trp_clock_now();
    uint64_t read_ns = atomic_load_explicit(&connection->read_ns, memory_order_relaxed);
    (void)pthread_mutex_lock(&connection->mutex);
    uint64_t used = trp_max(connection->burst_ns, read_ns);
    (void)pthread_mutex_unlock(&connection->mutex);

    uint64_t end = trp_clock_add(used, connection->idle_ns);
    if (now < end) {
        (void)trp_latch_wait(&connection->lazy_thread.latch, end);
    } else if (!background_close(connection, used)) {
        (void)trp_latch_wait(&connection->lazy_thread.latch, now + connection->idle_ns);
    }
    return true;
}

bool trp_rpc_connection_work(void *context)
{
    trp_rpc_connection_t *connection = context;
    if (background_send(connection)) {
        background_sweep(connection, trp_clock_now());
        return true;
    }

    if (background_must_lead(connection)) {
        background_lead(connection);
        return true;
    }
    return background_watch_idle(connection);
}

troupe_err_t trp_rpc_connection_attend(void *context)
{
    trp_rpc_connection_t *connection = context;
    atomic_store(&connection->must_read, true);
    return trp_lazy_thread_wake(&connection->lazy_thread);
}
