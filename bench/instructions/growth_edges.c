/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cases of growth.h that need sockets. Each operation waits for its answer, so the node does the same work for it
 * however its threads are scheduled. */

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "actor/api/dispatcher.h"
#include "growth.h"
#include "load.troupe.h"
#include "rpc/frame.h"

#define CLIENTS_MAX 1000u
#define CLOCK_STEP_NS 4000
#define NS_PER_S 1000000000
#define CHECK(condition) growth_must((condition) ? TROUPE_OK : TROUPE_ESYSTEM, #condition)

enum { TCP = 9790, UDP, ENDPOINT, NATS }; /* The ports, which are the variants. */
enum { USERS = 1, SERVICES = 2 };         /* The node has N of these. */

static troupe_node_t *node;
static troupe_audience_t *audience;
static struct in_addr host; /* On loopback, and of this process alone. */
static int clients[CLIENTS_MAX];
static char input[65536];
static sem_t passed;
static _Atomic int64_t slow_ns; /* 0: the clock is the real one. */

/* While a case runs, the node's clock advances only by being read. On a slow machine, periodic work and warnings would
 * otherwise fall into every round. */
int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
    int64_t now = clock_id == CLOCK_MONOTONIC || clock_id == CLOCK_MONOTONIC_COARSE ? slow_ns : 0;
    while (now != 0 && !atomic_compare_exchange_weak(&slow_ns, &now, now + CLOCK_STEP_NS)) {
    }
    *tp = (struct timespec){now / NS_PER_S, now % NS_PER_S};
    return now != 0 ? 0 : (int)syscall(SYS_clock_gettime, clock_id, tp);
}

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t session_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    return growth_case->variant == TCP ? troupe_audience_join(self, audience) : TROUPE_OK;
}

static troupe_err_t session_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

static troupe_err_t mirror_echo(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *number)
{
    (void)self, (void)state;
    troupe_due_t due;
    return number->value != 0 ? troupe_call_defer(call, &due) : troupe_call_reply(call, number);
}

static void node_serve(uint32_t len)
{
    static const load_mirror_methods_t methods = {.echo = mirror_echo};
    static troupe_service_t services[CLIENTS_MAX];
    troupe_servant_t servant = load_mirror_servant(&methods, NULL);
    troupe_ref_t ref;
    for (uint32_t i = 0; i < len; i++) {
        services[i] = load_mirror_service;
        services[i].hash += i;
        servant.service = &services[i];
        MUST(troupe_serve(node, &servant, OPTIONS(serve_options, .name = growth_text("s#", i)), &ref));
    }
}

static void node_listen(const char *address)
{
    static const troupe_behavior_t session = {
        .size = sizeof(session), .init = session_init, .receive = session_receive};
    troupe_listener_options_t listener = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_ref_t ref;
    listener.address = address;
    listener.session.behavior = &session;
    if (growth_case->variant == UDP) {
        listener.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    }
    listener.session.framing.kind = TROUPE_FRAMING_LINE;
    MUST(troupe_audience_open(node, OPTIONS(audience_options, .framing = listener.session.framing), &audience));
    MUST(troupe_node_listen(node, &listener, &ref));
}

static void node_on_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d, (void)payload, (void)size;
    (void)sem_post(&passed);
}

/* ---- clients --------------------------------------------------------------------------------- */

static void client_send(uint32_t i, const void *data, size_t size)
{
    CHECK(send(clients[i], data, size, MSG_NOSIGNAL) == (ssize_t)size);
}

/* Sends the text and a PING, and reads up to the PONG or the echo. */
static troupe_err_t client_say(uint32_t i, const char *text)
{
    client_send(i, input, (size_t)snprintf(input, sizeof(input), "%sPING\r\n", text));
    for (size_t size = 0; memmem(input, size, growth_case->variant == NATS ? "PONG" : "PING", 4) == NULL;) {
        const ssize_t got = recv(clients[i], input + size, sizeof(input) - size, 0);
        CHECK(got > 0);
        size += (size_t)got;
        CHECK(memmem(input, size, "-ERR", 4) == NULL);
    }
    return TROUPE_OK;
}

/* A call whose id is not 1 is never answered. */
static void client_request(uint32_t i, trp_request_t request)
{
    uint8_t frame[4 + TRP_REQUEST_SIZE + 3] = {[4 + TRP_REQUEST_SIZE] = 0x81, 1, request.id != 1};
    frame[0] = TRP_REQUEST_SIZE + (request.kind == TRP_REQUEST_CALL ? 3 : 0);
    trp_request_put(frame + 4, &request);
    client_send(i, frame, 4u + frame[0]);
}

static void client_call(uint32_t i, uint64_t id)
{
    client_request(i, (trp_request_t){.kind = TRP_REQUEST_CALL,
                                      .method = 1,
                                      .left_ns = GROWTH_FOREVER_MS * UINT64_C(1000000),
                                      .contract = load_mirror_service.hash,
                                      .id = id});
}

static troupe_err_t client_use(uint32_t i)
{
    if (growth_case->variant != ENDPOINT) {
        return client_say(i, growth_case->variant == NATS ? growth_text("PUB a.#.z 0\r\n\r\n", i) : "");
    }
    struct {
        uint16_t flags, status;
        uint32_t headers_size;
        uint64_t id;
        uint8_t rest[256];
    } answer = {0};
    client_call(i, 1);
    while (answer.id != 1) {
        uint32_t size = 0;
        CHECK(recv(clients[i], &size, sizeof(size), MSG_WAITALL) > 0 && size <= sizeof(answer));
        CHECK(recv(clients[i], &answer, size, MSG_WAITALL) > 0);
    }
    return (troupe_err_t)answer.status;
}

static troupe_err_t client_close(uint32_t i)
{
    if (clients[i] != 0) {
        (void)shutdown(clients[i], SHUT_WR);
        while (growth_case->variant != UDP && recv(clients[i], input, sizeof(input), 0) > 0) {
        }
        (void)close(clients[i]);
        clients[i] = 0;
    }
    return TROUPE_OK;
}

static troupe_err_t client_open(uint32_t i)
{
    static uint32_t opened;
    const struct sockaddr_in address = {AF_INET, htons((uint16_t)growth_case->variant), host, {0}};
    const struct sockaddr_in own = {AF_INET, 0, {htonl(INADDR_LOOPBACK + opened++)}, {0}};
    MUST(client_close(i));
    clients[i] = socket(AF_INET, growth_case->variant == UDP ? SOCK_DGRAM : SOCK_STREAM, 0);
    CHECK(bind(clients[i], (const struct sockaddr *)&own, sizeof(own)) == 0);
    CHECK(connect(clients[i], (const struct sockaddr *)&address, sizeof(address)) == 0);
    (void)setsockopt(clients[i], IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    (void)setsockopt(clients[i], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 120}, sizeof(struct timeval));
    return growth_case->variant != NATS
               ? client_use(i)
               : client_say(i, growth_text("CONNECT {\"verbose\":false,\"auth_token\":\"t#\"}\r\nSUB "
                                           "a.#.z a\r\nSUB _INBOX.#.* b\r\n",
                                           i));
}

OP(client_set_up, client_open(0))
OP(endpoint_use, client_use(0))

static troupe_err_t endpoint_call(uint32_t i)
{
    client_call(0, i + 2);
    return client_use(0);
}

static troupe_err_t endpoint_cancel(uint32_t i)
{
    client_request(0, (trp_request_t){.kind = TRP_REQUEST_CANCEL, .id = i + 2});
    return client_use(0);
}

OP(nats_add, client_say(0, growth_text(growth_case->text, i)))
OP(nats_publish, client_say(0, growth_text("PUB b.#.z 0\r\n\r\n", i)))
OP(nats_request, client_say(0, growth_text("PUB nobody b.#.z 0\r\n\r\n", i)))
OP(nats_answer, client_say(0, growth_text("PUB _INBOX.00000.# 0\r\n\r\n", i)))
OP(nats_unsubscribe, client_say(0, growth_text("UNSUB #\r\n", i)))

/* ---- the table ------------------------------------------------------------------------------- */

#define CLIENTS(port) client_open, client_use, NULL, client_close, .variant = (port), .len_max = CLIENTS_MAX
#define SUBSCRIPTIONS(lines)                                                                                           \
    nats_add, nats_publish, nats_request, nats_unsubscribe, client_set_up, lines, .variant = NATS

/* The columns are add, use, miss, remove and set-up. */
/* clang-format off */
const growth_case_t growth_cases[] = {
    {"gateway-clients", CLIENTS(TCP)},
    {"gateway-datagram-peers", client_open, client_use, .variant = UDP, .len_max = CLIENTS_MAX},
    {"endpoint-clients", CLIENTS(ENDPOINT)},
    {"endpoint-services", endpoint_use, .set_up = client_set_up, .variant = ENDPOINT, .flags = SERVICES, .len_max = 300},
    {"endpoint-calls", endpoint_call, endpoint_use, endpoint_cancel, endpoint_cancel, client_set_up, .variant = ENDPOINT, .len_max = 4000},
    {"nats-clients", CLIENTS(NATS)},
    {"nats-users", CLIENTS(NATS), .flags = USERS},
    {"nats-subscriptions", SUBSCRIPTIONS("SUB b.#.z #\r\n")},
    {"nats-patterns", SUBSCRIPTIONS("SUB *.#.z #\r\n")},
    {"nats-requests", nats_add, NULL, nats_answer, nats_answer, client_set_up, "PUB a.00000.z _INBOX.00000.# 0\r\n\r\n", .variant = NATS},
    {"nats-calls", SUBSCRIPTIONS("SUB r.# #\r\nPUB troupe.call.load.mirror.echo r.# 11\r\n{\"value\":1}\r\n"), .len_max = 1000},
    {.name = NULL},
};
/* clang-format on */

/* ---- running --------------------------------------------------------------------------------- */

/* Tasks to both dispatchers in turn follow the work that no answer has waited for. */
void growth_run(growth_op_fn *op, uint32_t first, uint32_t step, uint32_t end)
{
    for (uint32_t i = first; i < end; i += step) {
        MUST(op(i));
    }
    for (uint32_t i = 0; i < 6; i++) {
        MUST(trp_runtime_post(trp_node_runtime(node), i % 2, node_on_task, &i, sizeof(i)));
        CHECK(sem_wait(&passed) == 0);
    }
}

void growth_start(uint32_t len)
{
    const uint32_t port = growth_case->variant;
    char users[] = "/tmp/troupe-growth-XXXXXX";
    char address[64];
    const int file = mkstemp(users);
    for (uint32_t i = 0; i < len && growth_case->flags == USERS; i++) {
        CHECK(dprintf(file, "%s", growth_text("user u#\ntoken t#\npublish >\nsubscribe >\n", i)) > 0);
    }
    host.s_addr = htonl(UINT32_C(0x7f800000) | (uint32_t)getpid());
    (void)snprintf(address, sizeof(address), "%s:%u", inet_ntop(AF_INET, &host, input, sizeof(input)), port);
    MUST(troupe_node_create(OPTIONS(node_options, .dispatchers = 1, .log_level = TROUPE_LOG_ERROR,
                                    .nats_address = port == NATS ? address : NULL,
                                    .nats_users_file = growth_case->flags == USERS ? users : NULL,
                                    .endpoint_address = port == ENDPOINT ? address : NULL),
                            &node));
    MUST(troupe_node_start(node));
    CHECK(close(file) == 0 && unlink(users) == 0 && sem_init(&passed, 0, 0) == 0);
    node_serve(growth_case->flags == SERVICES ? len : 1);
    if (port == TCP || port == UDP) {
        node_listen(address);
    }
    MUST(growth_case->set_up != NULL ? growth_case->set_up(len) : TROUPE_OK);
    /* The first call loads the service's description, with a deadline in real time. */
    for (int i = 0; i < 5 && growth_case->add == nats_add; i++) {
        MUST(client_say(0, "PUB troupe.call.load.mirror.echo a.00000.z 2\r\n{}\r\n"));
    }
    struct timespec now;
    CHECK(clock_gettime(CLOCK_MONOTONIC, &now) == 0);
    slow_ns = now.tv_sec * NS_PER_S + now.tv_nsec;
}

void growth_stop(void)
{
    const int64_t end_ns = slow_ns + NS_PER_S / 100; /* The clock must not go back. */
    (void)clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &(struct timespec){end_ns / NS_PER_S, end_ns % NS_PER_S},
                          NULL);
    slow_ns = 0;
    for (uint32_t i = 0; i < CLIENTS_MAX && clients[i] != 0; i++) {
        (void)setsockopt(clients[i], SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
        (void)close(clients[i]);
        clients[i] = 0;
    }
    troupe_audience_close(&audience);
    troupe_node_destroy(&node);
}
