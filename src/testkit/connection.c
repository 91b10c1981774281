/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The simulated network. */

#include "testkit/connection.h"

#include <string.h>
#include <zmq.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"
#include "testkit/alarm.h"

constexpr uint32_t CONNECTION_DELAY_NS = 100000;
constexpr uint32_t CONNECTION_JITTER_NS = 900000;
constexpr size_t CONNECTION_HEADER_SIZE = 66; /* A packet's header, which counts against the bandwidth. */
constexpr uint64_t CONNECTION_RETRY_MIN_NS = 200 * TRP_NS_PER_MS; /* TCP's timeout, which doubles. */
constexpr uint64_t CONNECTION_RETRY_MAX_NS = 6400 * TRP_NS_PER_MS;
constexpr size_t CONNECTION_BUFFER_SIZE = 256u << 10;         /* The kernels of both ends hold so much together. */
constexpr uint64_t CONNECTION_PAUSED_NS = 20 * TRP_NS_PER_MS; /* Between looks at a paused receiver. */

typedef enum connection_state {
    CONNECTION_UNUSED, /* The server end, until it has accepted. */
    CONNECTION_DIALLING,
    CONNECTION_GREETING,
    CONNECTION_OPEN,
    CONNECTION_CLOSED,
} connection_state_t;

typedef struct trp_mock_connection_end {
    struct connection *connection;
    struct trp_mock_connection_end *peer;
    trp_world_host_t *host;
    connection_state_t state;
    trp_list_link_t link;         /* In the list of its ROUTER. */
    trp_mock_socket_t *socket;    /* NULL while it is unused or closed. */
    trp_descriptor_t *descriptor; /* From TCP's handshake until it is closed. */
    bool is_within_message;       /* The last part that it received has more behind it. */
    bool awaits_room;             /* A send has met the high-water mark. */
    int probes_missed;
    trp_sim_alarm_t timer; /* For the handshake, and then for TCP's keepalive. */
    trp_connection_counts_t counts;

    trp_list_t unsent;    /* Messages that wait for the handshake. */
    trp_list_t under_way; /* From this end to its peer. */
    uint64_t busy_until;  /* When these have all left. */
    trp_sim_alarm_t arrival;
    uint64_t retry_ns;
    trp_list_t unread; /* The kernel has them, but the I/O thread is paused or busy. */
    trp_sim_alarm_t reading;
} connection_end_t;

typedef struct connection {
    trp_list_link_t link;
    uint32_t id; /* Also its routing id. */
    uint16_t port;
    bool is_silenced;
    connection_end_t client;
    connection_end_t server;
} connection_t;

typedef struct connection_table {
    trp_list_t all;
    trp_list_t routers;
    uint32_t next_id;
} connection_table_t;

static connection_table_t connection_table;

static void connection_on_arrival(trp_sim_alarm_t *alarm);

/* ---- sending --------------------------------------------------------------------------------- */

static trp_world_route_t *connection_route(const connection_end_t *end)
{
    return &end->host->routes[end->peer->host->index];
}

static uint64_t connection_size(const trp_mock_packet_t *packet)
{
    if (packet->part.bytes == nullptr) {
        return CONNECTION_HEADER_SIZE;
    }
    return CONNECTION_HEADER_SIZE + packet->part.bytes->size;
}

static uint64_t connection_duration(const trp_world_route_t *route, const trp_mock_packet_t *packet)
{
    if (route->bytes_per_s == 0) {
        return 0;
    }
    return connection_size(packet) * TRP_NS_PER_S / route->bytes_per_s;
}

static void connection_put(connection_end_t *end, trp_mock_packet_t *packet)
{
    end->counts.sent += connection_size(packet);
    if (end->connection->is_silenced) {
        trp_mock_packet_destroy(packet);
        return;
    }

    const trp_world_route_t *route = connection_route(end);
    uint64_t at = trp_max(end->busy_until, trp_world.now);
    if (end->socket != nullptr) {
        at = trp_max(at, end->socket->context->busy_until);
    }

    packet->begins_at = at;
    at += connection_duration(route, packet);
    end->busy_until = at;
    packet->leaves_at = at;
    packet->arrives_at =
        at + route->delay_ns + CONNECTION_DELAY_NS + trp_random_below(&trp_world.random, CONNECTION_JITTER_NS);

    if (trp_list_is_empty(&end->under_way)) {
        trp_sim_alarm_set(&end->arrival, packet->arrives_at, connection_on_arrival);
    }

    trp_list_push_back(&end->under_way, &packet->link);
}

static void connection_put_control(connection_end_t *end, trp_mock_packet_kind_t kind)
{
    connection_put(end, trp_mock_packet_create(kind, (trp_mock_part_t){}));
}

/* A message counts towards the high-water mark if the kernels have no room for it. */
static bool connection_is_full(const connection_end_t *end)
{
    const trp_list_t *queues[] = {&end->peer->unread, &end->under_way};
    uint64_t size = 0;
    int len = 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(queues) && end->socket->send_len_max > 0; i++) {
        TRP_LIST_FOREACH (at, queues[i]) {
            const trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
            size += connection_size(packet);
            if (size > CONNECTION_BUFFER_SIZE && !packet->part.has_more) {
                len++;
            }
            if (len == end->socket->send_len_max) {
                return true;
            }
        }
    }

    return false;
}

bool trp_connections_is_full(trp_mock_socket_t *router)
{
    const bool is_full = connection_is_full(router->end);
    if (is_full) {
        router->end->awaits_room = true;
    }
    return is_full;
}

static void connection_signal_room(connection_end_t *end)
{
    if (end->awaits_room && end->socket != nullptr && !connection_is_full(end)) {
        end->awaits_room = false;
        trp_descriptor_signal(end->socket->signal, 1);
    }
}

void trp_connections_send(trp_mock_socket_t *socket, trp_mock_part_t part)
{
    connection_end_t *end = socket->end;
    if (part.bytes != nullptr) {
        trp_world.bytes_sent += part.bytes->size;
        trp_world.bytes_hash = trp_hash_bytes(part.bytes->data, part.bytes->size, trp_world.bytes_hash);
    }

    trp_mock_packet_t *packet = trp_mock_packet_create(TRP_MOCK_DATA, part);
    if (end->state == CONNECTION_OPEN) {
        connection_put(end, packet);
    } else {
        trp_list_push_back(&end->unsent, &packet->link);
    }
}

/* ---- closing --------------------------------------------------------------------------------- */

static void connection_drop_unsent(connection_end_t *end)
{
    trp_mock_packets_clear(&end->unsent);
    end->busy_until = 0;

    while (!trp_list_is_empty(&end->under_way)) {
        trp_list_link_t *at = trp_list_last(&end->under_way);
        trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
        if (packet->leaves_at <= trp_world.now) {
            return;
        }

        trp_list_remove(at);
        trp_mock_packet_destroy(packet);
    }
}

/* Closes one end, and tells its peer. Its own socket is told if `reports`. */
static void connection_close(connection_end_t *end, bool reports)
{
    if (end->state == CONNECTION_CLOSED) {
        return;
    }

    trp_mock_socket_t *socket = end->socket;
    int fd = end->descriptor != nullptr ? end->descriptor->fd : 0;
    if (socket != nullptr && reports) {
        if (end->state == CONNECTION_GREETING) {
            trp_mock_socket_report(socket, ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL, 0);
        }
        const uint16_t event = end->state == CONNECTION_DIALLING ? ZMQ_EVENT_CLOSED : ZMQ_EVENT_DISCONNECTED;
        trp_mock_socket_report(socket, event, fd);
    }

    if (socket != nullptr && socket->is_stream) {
        trp_descriptor_signal(socket->signal, 1);
    }
    if (socket != nullptr && socket->end == end) {
        socket->end = nullptr;
    }
    if (end->descriptor != nullptr) {
        trp_descriptor_close(end->descriptor);
    }

    trp_list_unlink(&end->link);
    end->descriptor = nullptr;
    end->socket = nullptr;
    end->state = CONNECTION_CLOSED;
    trp_sim_alarm_cancel(&end->timer);

    connection_drop_unsent(end);
    connection_put_control(end, TRP_MOCK_CLOSE);
}

static void connection_clear(connection_end_t *end)
{
    trp_sim_alarm_cancel(&end->arrival);
    trp_sim_alarm_cancel(&end->reading);
    trp_mock_packets_clear(&end->under_way);
    trp_mock_packets_clear(&end->unread);
    end->counts.unread = 0;
    end->busy_until = 0;
}

/* Frees the connection if no socket has it any more. */
static void connection_collect(connection_t *connection)
{
    if (connection->client.socket == nullptr && connection->server.socket == nullptr) {
        connection_clear(&connection->client);
        connection_clear(&connection->server);
        trp_list_remove(&connection->link);
        trp_free(connection);
    }
}

static void connection_end(connection_end_t *end)
{
    connection_close(end, false);
    connection_collect(end->connection);
}

void trp_connections_end_socket(trp_mock_socket_t *socket)
{
    trp_list_unlink(&socket->bound_link);
    TRP_LIST_FOREACH_SAFE (at, &socket->accepted) {
        connection_end(TRP_CONTAINER_OF(at, connection_end_t, link));
    }
    if (socket->end != nullptr) {
        connection_end(socket->end);
    }
}

static void connection_free_stream(trp_mock_socket_t *socket)
{
    trp_connections_end_socket(socket);
    trp_mock_packets_clear(&socket->inbox);
    trp_free(socket->context);
    trp_free(socket);
}

void trp_connections_end_stream(trp_descriptor_t *descriptor)
{
    if (descriptor == nullptr || descriptor->kind != TRP_DESCRIPTOR_STREAM) {
        return;
    }

    trp_mock_socket_t *socket = descriptor->owner;
    TRP_LIST_FOREACH_SAFE (at, &socket->context->sockets) {
        trp_descriptor_t *waiting = TRP_CONTAINER_OF(at, trp_mock_socket_t, link)->signal;
        connection_free_stream(waiting->owner);
        trp_descriptor_close(waiting);
    }

    connection_free_stream(socket);
    descriptor->kind = TRP_DESCRIPTOR_SOCKET;
    descriptor->owner = nullptr;
}

void trp_connections_end_process(const trp_process_t *process)
{
    TRP_LIST_FOREACH_SAFE (at, &connection_table.all) {
        connection_t *connection = TRP_CONTAINER_OF(at, connection_t, link);
        connection_end_t *ends[] = {&connection->client, &connection->server};
        for (size_t i = 0; i < TRP_ARRAY_LEN(ends); i++) {
            if (ends[i]->socket != nullptr && ends[i]->socket->context->process == process) {
                connection_close(ends[i], false);
            }
        }

        connection_collect(connection);
    }
}

void trp_connections_shut_down(connection_end_t *end)
{
    connection_close(end, true);
    connection_collect(end->connection);
}

/* ---- what the kernel knows ------------------------------------------------------------------- */

static bool connection_is_passable(const connection_end_t *end)
{
    return !end->connection->is_silenced && !connection_route(end)->is_cut;
}

/* With what has arrived of a packet that is slow for lack of bandwidth. */
static uint64_t connection_received(connection_end_t *end)
{
    trp_list_link_t *at = trp_list_first(&end->peer->under_way);
    if (at == nullptr || !connection_is_passable(end->peer)) {
        return end->counts.received;
    }

    const trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
    const uint64_t length = packet->leaves_at - packet->begins_at;
    const uint64_t left = trp_sub_or_zero(packet->arrives_at, trp_world.now);
    if (left >= length) {
        return end->counts.received;
    }

    const uint64_t byte_ns = length / connection_size(packet) + 1;
    return end->counts.received + (length - left) / byte_ns;
}

/* Acknowledgements take no time, but they do not cross a cut. */
trp_connection_counts_t trp_connections_count(connection_end_t *end)
{
    if (connection_is_passable(end->peer)) {
        uint64_t acked = connection_received(end->peer);
        end->counts.acked = trp_max(end->counts.acked, acked);
    }

    trp_connection_counts_t counts = end->counts;
    counts.received = connection_received(end);
    return counts;
}

static void connection_set_timer(connection_end_t *end, uint64_t delay_ns, trp_sim_alarm_fn fire)
{
    trp_sim_alarm_cancel(&end->timer);
    if (delay_ns != 0) {
        trp_sim_alarm_set(&end->timer, trp_world.now + delay_ns, fire);
    }
}

static void connection_on_timeout(trp_sim_alarm_t *alarm)
{
    trp_connections_shut_down(TRP_CONTAINER_OF(alarm, connection_end_t, timer));
}

/* TCP sends no probe while data waits for its acknowledgement. */
static void connection_on_keepalive(trp_sim_alarm_t *alarm)
{
    connection_end_t *end = TRP_CONTAINER_OF(alarm, connection_end_t, timer);
    const trp_connection_counts_t counts = trp_connections_count(end);
    const bool is_missed =
        counts.acked == counts.sent && !(connection_is_passable(end) && connection_is_passable(end->peer));
    if (is_missed) {
        end->probes_missed++;
    } else {
        end->probes_missed = 0;
    }

    const bool is_dead = end->probes_missed >= end->socket->keepalive_probes;
    const trp_sim_alarm_fn fire = is_dead ? connection_on_timeout : connection_on_keepalive;
    connection_set_timer(end, end->socket->keepalive_ns, fire);
}

/* ---- receiving ------------------------------------------------------------------------------- */

static trp_mock_socket_t *connection_find_router(const trp_world_host_t *host, uint16_t port)
{
    TRP_LIST_FOREACH (at, &connection_table.routers) {
        trp_mock_socket_t *router = TRP_CONTAINER_OF(at, trp_mock_socket_t, bound_link);
        const trp_process_t *process = router->context->process;
        if (process->host == host && !process->is_crashed && router->listener->port == port) {
            return router;
        }
    }
    return nullptr;
}

/* A firewall looks only at TCP's first packet. */
static bool connection_meets(const connection_t *connection, troupe_sim_firewall_t rule)
{
    return connection->server.state == CONNECTION_UNUSED &&
           trp_world_firewall(connection->client.host, connection->server.host) == rule;
}

static void connection_begin_greeting(connection_end_t *end, uint16_t event, trp_mock_packet_kind_t answer)
{
    end->state = CONNECTION_GREETING;
    end->descriptor = trp_descriptor_open(TRP_DESCRIPTOR_SOCKET);
    end->descriptor->owner = end;
    end->descriptor->port = end == &end->connection->server ? end->connection->port : 0;

    trp_mock_socket_report(end->socket, event, end->descriptor->fd);
    connection_set_timer(end, end->socket->handshake_ns, connection_on_timeout);
    connection_put_control(end, answer);
}

static void connection_accept(connection_end_t *end)
{
    if (!connection_meets(end->connection, TROUPE_SIM_REJECT)) {
        end->socket = connection_find_router(end->host, end->connection->port);
    }

    /* A simulated ROUTER has no bytes of ZMTP, so the link's probe for its greeting would only wait. */
    const trp_mock_socket_t *client = end->connection->client.socket;
    const bool is_from_stream = client != nullptr && client->is_stream;
    if (end->socket != nullptr && !end->socket->is_stream && is_from_stream) {
        end->socket = nullptr;
    }

    if (end->socket == nullptr) {
        connection_close(end, false);
        return;
    }

    if (end->socket->is_stream) {
        trp_mock_socket_t *listener = end->socket;
        end->socket = trp_mock_stream_create(trp_descriptor_open(TRP_DESCRIPTOR_STREAM), listener->context->process);
        trp_list_push_back(&listener->context->sockets, &end->socket->link);
        trp_descriptor_signal(listener->signal, 1);
        end->socket->end = end;
    } else {
        trp_list_push_back(&end->socket->accepted, &end->link);
    }

    connection_begin_greeting(end, ZMQ_EVENT_ACCEPTED, TRP_MOCK_ACCEPT);
}

static void connection_end_greeting(connection_end_t *end)
{
    end->state = CONNECTION_OPEN;
    if (end == &end->connection->server) {
        connection_put_control(end, TRP_MOCK_GREETING);
    }

    trp_mock_socket_report(end->socket, ZMQ_EVENT_HANDSHAKE_SUCCEEDED, 0);
    connection_set_timer(end, end->socket->keepalive_ns, connection_on_keepalive);

    while (!trp_list_is_empty(&end->unsent)) {
        trp_list_link_t *at = trp_list_pop_front(&end->unsent);
        connection_put(end, TRP_CONTAINER_OF(at, trp_mock_packet_t, link));
    }
}

static void connection_take_data(connection_end_t *end, trp_mock_part_t *part)
{
    part->source_fd = end->descriptor->fd;
    if (end->socket->type == ZMQ_ROUTER && !end->is_within_message) {
        const uint32_t *id = &end->connection->id;
        trp_mock_part_t head = {
            .bytes = trp_mock_bytes_create(id, sizeof(*id)), .has_more = true, .source_fd = part->source_fd};
        trp_mock_socket_receive(end->socket, head);
    }

    end->is_within_message = part->has_more;
    trp_mock_socket_receive(end->socket, *part);
    part->bytes = nullptr;
}

static void connection_take(connection_end_t *end, trp_mock_packet_t *packet)
{
    switch (packet->kind) {
    case TRP_MOCK_DATA:
        connection_take_data(end, &packet->part);
        break;
    case TRP_MOCK_CONNECT:
        connection_accept(end);
        break;
    case TRP_MOCK_ACCEPT:
        connection_begin_greeting(end, ZMQ_EVENT_CONNECTED, TRP_MOCK_GREETING);
        break;
    case TRP_MOCK_GREETING:
        connection_end_greeting(end);
        break;
    case TRP_MOCK_CLOSE:
        connection_close(end, true);
        break;
    }
}

/* When the I/O thread behind this end can work; now or earlier if it can at once. */
static uint64_t connection_ready_at(const connection_end_t *end)
{
    if (end->socket == nullptr) {
        return 0;
    }

    const trp_mock_context_t *context = end->socket->context;
    if (context->process->is_frozen) {
        return trp_world.now + CONNECTION_PAUSED_NS;
    }
    return context->busy_until;
}

static bool connection_has_message(connection_end_t *end)
{
    TRP_LIST_FOREACH (at, &end->unread) {
        trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
        if (packet->kind == TRP_MOCK_CLOSE) { /* A message that it cuts short is dropped. */
            trp_list_remove(at);
            trp_list_push_front(&end->unread, at);
        }
        if (!packet->part.has_more) {
            return true;
        }
    }

    return false;
}

static void connection_on_reading(trp_sim_alarm_t *alarm)
{
    connection_end_t *end = TRP_CONTAINER_OF(alarm, connection_end_t, reading);
    while (connection_has_message(end)) {
        if (connection_ready_at(end) > trp_world.now) {
            trp_sim_alarm_set(alarm, connection_ready_at(end), connection_on_reading);
            return;
        }

        trp_list_link_t *at = trp_list_pop_front(&end->unread);
        trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
        end->counts.unread -= connection_size(packet);
        if (end->state != CONNECTION_CLOSED) {
            connection_take(end, packet);
        }

        trp_mock_packet_destroy(packet);
    }

    connection_signal_room(end->peer);
    connection_collect(end->connection);
}

static void connection_on_arrival(trp_sim_alarm_t *alarm)
{
    connection_end_t *end = TRP_CONTAINER_OF(alarm, connection_end_t, arrival);
    if (!connection_is_passable(end) || connection_meets(end->connection, TROUPE_SIM_DROP)) {
        TRP_DEFAULT(end->retry_ns, CONNECTION_RETRY_MIN_NS);
        trp_sim_alarm_set(alarm, trp_world.now + end->retry_ns, connection_on_arrival);
        if (end->retry_ns < CONNECTION_RETRY_MAX_NS) {
            end->retry_ns *= 2;
        }
        return;
    }

    end->retry_ns = 0;
    TRP_LIST_FOREACH_SAFE (at, &end->under_way) {
        const trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
        if (packet->arrives_at > trp_world.now) {
            trp_sim_alarm_set(alarm, packet->arrives_at, connection_on_arrival);
            break;
        }

        trp_list_remove(at);
        trp_list_push_back(&end->peer->unread, at);
        end->peer->counts.received += connection_size(packet);
        end->peer->counts.unread += connection_size(packet);
    }

    if (connection_is_passable(end->peer)) {
        end->counts.acked = end->peer->counts.received;
    }

    connection_on_reading(&end->peer->reading);
}

/* ---- opening --------------------------------------------------------------------------------- */

void trp_connections_open(void)
{
    trp_list_init(&connection_table.all);
    trp_list_init(&connection_table.routers);
    connection_table.next_id = 1;
}

void trp_connections_close(void)
{
    TRP_ASSERT(trp_list_is_empty(&connection_table.all)); /* Each went with its last socket. */
}

bool trp_connections_listen(trp_mock_socket_t *router)
{
    if (connection_find_router(router->context->process->host, router->listener->port) != nullptr) {
        return false;
    }
    trp_list_push_back(&connection_table.routers, &router->bound_link);
    return true;
}

static void connection_init_end(connection_t *connection, connection_end_t *end, trp_world_host_t *host)
{
    end->connection = connection;
    end->peer = end == &connection->client ? &connection->server : &connection->client;
    end->host = host;

    trp_list_link_init(&end->link);
    trp_list_init(&end->unsent);
    trp_list_init(&end->under_way);
    trp_list_init(&end->unread);
}

void trp_connections_dial(trp_mock_socket_t *dealer, trp_world_host_t *host, uint16_t port)
{
    const trp_process_t *process = dealer->context->process;
    connection_t *connection = trp_world_alloc(sizeof(*connection));
    connection->id = connection_table.next_id;
    connection_table.next_id++;
    connection->port = port;
    connection->is_silenced = host == nullptr || process->is_crashed;

    connection_init_end(connection, &connection->client, process->host);
    connection_init_end(connection, &connection->server, host);
    connection->client.state = CONNECTION_DIALLING;
    connection->client.socket = dealer;
    dealer->end = &connection->client;

    trp_list_push_back(&connection_table.all, &connection->link);
    connection_put_control(&connection->client, TRP_MOCK_CONNECT);
}

void trp_connections_select(trp_mock_socket_t *router, const void *routing_id, size_t size)
{
    router->end = nullptr;
    TRP_LIST_FOREACH (at, &router->accepted) {
        connection_end_t *end = TRP_CONTAINER_OF(at, connection_end_t, link);
        if (size == sizeof(end->connection->id) && memcmp(routing_id, &end->connection->id, size) == 0) {
            router->end = end;
            return;
        }
    }
}

static bool connection_is_open(const connection_t *connection)
{
    return connection->client.state == CONNECTION_OPEN && connection->server.state == CONNECTION_OPEN;
}

uint64_t trp_connections_open_len(void)
{
    uint64_t len = 0;
    TRP_LIST_FOREACH (at, &connection_table.all) {
        const connection_t *connection = TRP_CONTAINER_OF(at, connection_t, link);
        if (connection_is_open(connection) && connection->client.host != connection->server.host) {
            len++;
        }
    }
    return len;
}

/* ---- faults ---------------------------------------------------------------------------------- */

static void connection_retime(connection_end_t *end)
{
    end->busy_until = trp_world.now;
    TRP_LIST_FOREACH (at, &end->under_way) {
        trp_mock_packet_t *packet = TRP_CONTAINER_OF(at, trp_mock_packet_t, link);
        if (packet->leaves_at <= trp_world.now || packet->leaves_at == packet->begins_at) {
            continue;
        }

        const uint64_t flight = packet->arrives_at - packet->leaves_at;
        const uint64_t duration = connection_duration(connection_route(end), packet);
        const double share_left =
            (double)(packet->leaves_at - trp_world.now) / (double)(packet->leaves_at - packet->begins_at);
        if (share_left < 1) {
            end->busy_until += (uint64_t)(share_left * (double)duration);
        } else {
            end->busy_until += duration;
        }

        packet->leaves_at = end->busy_until;
        packet->begins_at = trp_sub_or_zero(packet->leaves_at, duration);
        packet->arrives_at = packet->leaves_at + flight;

        if (at == trp_list_first(&end->under_way)) {
            trp_sim_alarm_set(&end->arrival, packet->arrives_at, connection_on_arrival);
        }
    }
}

void trp_connections_set_bandwidth(trp_world_route_t *route, uint64_t bytes_per_s)
{
    if (route->bytes_per_s == bytes_per_s) {
        return;
    }

    route->bytes_per_s = bytes_per_s;
    TRP_LIST_FOREACH (at, &connection_table.all) {
        connection_t *connection = TRP_CONTAINER_OF(at, connection_t, link);
        if (!connection->is_silenced && connection_route(&connection->client) == route) {
            connection_retime(&connection->client);
        } else if (!connection->is_silenced && connection_route(&connection->server) == route) {
            connection_retime(&connection->server);
        }
    }
}

/* NULL stands for any host. */
static bool connection_is_between(const connection_t *connection, const trp_world_host_t *from,
                                  const trp_world_host_t *to)
{
    const bool is_from = from == nullptr || connection->client.host == from;
    const bool is_to = to == nullptr || connection->server.host == to;
    return is_from && is_to;
}

bool trp_connections_harm(const trp_world_host_t *from, const trp_world_host_t *to, bool silently)
{
    connection_t *chosen = nullptr;
    uint64_t seen = 0;
    TRP_LIST_FOREACH (at, &connection_table.all) {
        connection_t *connection = TRP_CONTAINER_OF(at, connection_t, link);
        if (!connection_is_open(connection) || connection->is_silenced ||
            !connection_is_between(connection, from, to)) {
            continue;
        }

        /* The n-th candidate replaces the choice with a chance of 1 in n, so all are equally likely. */
        seen++;
        if (trp_random_below(&trp_world.random, seen) == 0) {
            chosen = connection;
        }
    }

    if (chosen == nullptr) {
        return false;
    }

    connection_clear(&chosen->client);
    connection_clear(&chosen->server);
    chosen->is_silenced = silently;
    if (!silently) {
        connection_put_control(&chosen->client, TRP_MOCK_CLOSE);
        connection_put_control(&chosen->server, TRP_MOCK_CLOSE);
    }
    return true;
}

void trp_connections_silence_host(const trp_world_host_t *host)
{
    TRP_LIST_FOREACH (at, &connection_table.all) {
        connection_t *connection = TRP_CONTAINER_OF(at, connection_t, link);
        if (connection->client.host == host || connection->server.host == host) {
            connection_clear(&connection->client);
            connection_clear(&connection->server);
            connection->is_silenced = true;
        }
    }
}
