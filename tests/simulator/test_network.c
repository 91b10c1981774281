/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The test kit's NAT, firewalls and ROUTERs. The cases use bare sockets, so that they do not depend on what a link does
 * about a failed dial. Each host has a ROUTER at port 7000 and a listener for streams at port 7001. */

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <zmq.h>

#include <troupe/troupe.h>

#include "base/attr.h"
#include "support/check.h"
#include "testkit/descriptor.h"
#include "testkit/fake.h"
#include "testkit/fiber.h"

#define HOSTS 3u
#define DEALERS_MAX 16u
#define ROUTER_PORT 7000
#define STREAM_PORT 7001
#define PRIVATE_HOST "172.17.0.2"

TRP_FAKE(zmq_ctx_new);
TRP_FAKE(zmq_ctx_term);
TRP_FAKE(zmq_socket);
TRP_FAKE(zmq_close);
TRP_FAKE(zmq_setsockopt);
TRP_FAKE(zmq_getsockopt);
TRP_FAKE(zmq_bind);
TRP_FAKE(zmq_connect);
TRP_FAKE(zmq_send);
TRP_FAKE(zmq_msg_init);
TRP_FAKE(zmq_msg_recv);
TRP_FAKE(zmq_msg_data);
TRP_FAKE(zmq_msg_close);
TRP_FAKE(socket);
TRP_FAKE(listen);
TRP_FAKE(recv);
TRP_FAKE(close);
int trp_fake_bind(int fd, const struct sockaddr_in *address, socklen_t size);
int trp_fake_connect(int fd, const struct sockaddr_in *address, socklen_t size);
int trp_fake_accept4(int fd, void *ret_address, void *ret_size, int flags);

typedef struct host {
    trp_process_t process;
    void *context;
    void *router;
    int listener;
} host_t;

typedef struct routing_id {
    char bytes[16];
    size_t size;
} routing_id_t;

/* The fate of a dial: the index of the host that it reaches, or one of these. */
enum { UNANSWERED = HOSTS, REFUSED };

static struct {
    troupe_sim_t *sim;
    host_t hosts[HOSTS];
    void *dealers[DEALERS_MAX];
    uint32_t dealers_len;
    struct sockaddr_in target;
    int stream;
} net;

static int open_port(uint16_t port)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    const int fd = trp_fake_socket(AF_INET, SOCK_STREAM, IPPROTO_TCP);
    CHECK(trp_fake_bind(fd, &address, sizeof(address)) == 0);
    return fd;
}

static void set_option(void *socket, int option, int value)
{
    CHECK(trp_fake_zmq_setsockopt(socket, option, &value, sizeof(value)) == 0);
}

static int get_option(void *socket, int option)
{
    int value = 0;
    CHECK(trp_fake_zmq_getsockopt(socket, option, &value, &(size_t){sizeof(value)}) == 0);
    return value;
}

static void *host_listen(void *argument)
{
    host_t *host = argument;
    host->context = trp_fake_zmq_ctx_new();
    host->router = trp_fake_zmq_socket(host->context, ZMQ_ROUTER);
    set_option(host->router, ZMQ_USE_FD, open_port(ROUTER_PORT));
    set_option(host->router, ZMQ_ROUTER_MANDATORY, 1);
    CHECK(trp_fake_zmq_bind(host->router, "") == 0);
    host->listener = open_port(STREAM_PORT);
    CHECK(trp_fake_listen(host->listener, 1) == 0);
    return NULL;
}

static void *host_connect(void *argument TRP_UNUSED)
{
    net.stream = open_port(0);
    CHECK(trp_fake_connect(net.stream, &net.target, sizeof(net.target)) != 0);
    return NULL;
}

/* A socket belongs to the process that creates it. */
static void run_on(uint32_t index, void *(*run)(void *))
{
    trp_fiber_join(trp_fiber_start(&net.hosts[index].process, run, &net.hosts[index]));
}

static void begin(void)
{
    memset(&net, 0, sizeof(net));
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = HOSTS), &net.sim));
    for (uint32_t i = 0; i < HOSTS; i++) {
        net.hosts[i].process.host = &trp_world.hosts[i];
        trp_list_init(&net.hosts[i].process.held);
        run_on(i, host_listen);
    }
}

static void end(void)
{
    for (uint32_t i = 0; i < net.dealers_len; i++) {
        (void)trp_fake_zmq_close(net.dealers[i]);
    }
    for (uint32_t i = 0; i < HOSTS; i++) {
        (void)trp_fake_close(net.hosts[i].listener);
        (void)trp_fake_zmq_close(net.hosts[i].router);
        (void)trp_fake_zmq_ctx_term(net.hosts[i].context);
    }
    troupe_sim_destroy(&net.sim);
}

/* Takes one part. `ret_id` gets its first bytes. */
static bool receive(void *socket, routing_id_t *ret_id)
{
    zmq_msg_t part;
    (void)trp_fake_zmq_msg_init(&part);
    const int size = trp_fake_zmq_msg_recv(&part, socket, ZMQ_DONTWAIT);
    if (size >= 0 && ret_id != NULL) {
        ret_id->size = (size_t)size < sizeof(ret_id->bytes) ? (size_t)size : sizeof(ret_id->bytes);
        memcpy(ret_id->bytes, trp_fake_zmq_msg_data(&part), ret_id->size);
    }
    (void)trp_fake_zmq_msg_close(&part);
    return size >= 0;
}

/* Returns a DEALER that has sent one message, 100 ms ago. */
static void *dial(uint32_t from, const char *host)
{
    char endpoint[64];
    void *dealer = trp_fake_zmq_socket(net.hosts[from].context, ZMQ_DEALER);
    net.dealers[net.dealers_len++] = dealer;
    (void)snprintf(endpoint, sizeof(endpoint), "tcp://%s:%d", host, ROUTER_PORT);
    CHECK(trp_fake_zmq_connect(dealer, endpoint) == 0);
    CHECK(trp_fake_zmq_send(dealer, "x", 1, 0) == 1);
    troupe_sim_sleep(net.sim, 100);
    return dealer;
}

static bool hears(uint32_t index, routing_id_t *ret_id)
{
    return receive(net.hosts[index].router, ret_id) && receive(net.hosts[index].router, NULL);
}

/* Returns 0 or the errno. */
static int answer(uint32_t index, const routing_id_t *id, size_t size)
{
    static const char body[64 << 10];
    void *router = net.hosts[index].router;
    if (trp_fake_zmq_send(router, id->bytes, id->size, ZMQ_SNDMORE | ZMQ_DONTWAIT) < 0) {
        return errno;
    }
    CHECK(trp_fake_zmq_send(router, body, size, ZMQ_DONTWAIT) == (int)size);
    return 0;
}

static bool is_signalled(void *socket)
{
    return trp_descriptor_find(get_option(socket, ZMQ_FD))->count > 0;
}

static uint32_t fate_of_dealer(uint32_t from, const char *host)
{
    void *dealer = dial(from, host);
    uint32_t fate = (get_option(dealer, ZMQ_EVENTS) & ZMQ_POLLOUT) != 0 ? UNANSWERED : REFUSED;
    for (uint32_t i = 0; i < HOSTS; i++) {
        if (hears(i, NULL)) {
            fate = i;
        }
    }
    (void)trp_fake_zmq_close(net.dealers[--net.dealers_len]);
    return fate;
}

static uint32_t fate_of_stream(uint32_t from, const char *host)
{
    char byte = 0;
    net.target = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(STREAM_PORT)};
    CHECK(inet_pton(AF_INET, host, &net.target.sin_addr) == 1);
    run_on(from, host_connect);
    troupe_sim_sleep(net.sim, 100);
    uint32_t fate = trp_fake_recv(net.stream, &byte, 1, 0) < 0 ? UNANSWERED : REFUSED;
    for (uint32_t i = 0; i < HOSTS; i++) {
        const int fd = trp_fake_accept4(net.hosts[i].listener, NULL, NULL, 0);
        if (fd >= 0) {
            fate = i;
            (void)trp_fake_close(fd);
        }
    }
    (void)trp_fake_close(net.stream);
    return fate;
}

/* Both kinds of socket must fare alike. */
static uint32_t fate_of(uint32_t from, const char *host)
{
    const uint32_t fate = fate_of_dealer(from, host);
    CHECK_EQ_U64(fate_of_stream(from, host), fate);
    return fate;
}

static uint64_t connections(void)
{
    troupe_sim_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_sim_stats(net.sim, &stats));
    return stats.connections;
}

static void a_firewall_drops_or_rejects_dials_in_one_direction(void)
{
    begin();
    CHECK_OK(troupe_sim_firewall(net.sim, 0, 1, TROUPE_SIM_DROP));
    CHECK_OK(troupe_sim_firewall(net.sim, TROUPE_SIM_ALL, 2, TROUPE_SIM_REJECT));
    CHECK_OK(troupe_sim_heal(net.sim));
    CHECK_EQ_U64(fate_of(0, "10.0.0.2"), UNANSWERED);
    CHECK_EQ_U64(fate_of(1, "10.0.0.1"), 0);
    CHECK_EQ_U64(fate_of(2, "10.0.0.2"), 1);
    CHECK_EQ_U64(fate_of(0, "10.0.0.3"), REFUSED);
    CHECK_EQ_U64(fate_of(1, "10.0.0.3"), REFUSED);
    CHECK_EQ_U64(fate_of(2, "10.0.0.3"), 2);
    end();
}

static void a_dropped_dial_gets_through_once_the_firewall_opens(void)
{
    begin();
    CHECK_OK(troupe_sim_firewall(net.sim, 0, 1, TROUPE_SIM_DROP));
    (void)dial(0, "10.0.0.2");
    CHECK_EQ_U64(connections(), 0);
    CHECK_OK(troupe_sim_firewall(net.sim, 0, 1, TROUPE_SIM_ACCEPT));
    troupe_sim_sleep(net.sim, 1000);
    CHECK(hears(1, NULL));
    CHECK_EQ_U64(connections(), 1);
    end();
}

static void an_open_connection_crosses_a_firewall_both_ways(void)
{
    routing_id_t id = {0};
    begin();
    void *dealer = dial(0, "10.0.0.2");
    CHECK(hears(1, &id));
    CHECK_OK(troupe_sim_firewall(net.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, TROUPE_SIM_DROP));
    CHECK(trp_fake_zmq_send(dealer, "x", 1, 0) == 1);
    CHECK(answer(1, &id, 1) == 0);
    CHECK(!is_signalled(dealer));
    troupe_sim_sleep(net.sim, 10);
    CHECK(hears(1, NULL));
    CHECK(is_signalled(dealer));
    CHECK((get_option(dealer, ZMQ_EVENTS) & ZMQ_POLLIN) != 0);
    CHECK(receive(dealer, NULL));
    CHECK((get_option(dealer, ZMQ_EVENTS) & ZMQ_POLLIN) == 0);
    end();
}

static void a_host_behind_nat_only_dials_out(void)
{
    routing_id_t id = {0};
    begin();
    CHECK_OK(troupe_sim_nat(net.sim, 1, true));
    CHECK_OK(troupe_sim_nat(net.sim, 2, true));
    CHECK_EQ_U64(fate_of(0, "10.0.0.2"), UNANSWERED);
    CHECK_EQ_U64(fate_of(2, "10.0.0.2"), UNANSWERED);
    CHECK_EQ_U64(fate_of(0, PRIVATE_HOST), UNANSWERED);
    CHECK_EQ_U64(fate_of(1, PRIVATE_HOST), 1);
    CHECK_EQ_U64(fate_of(2, PRIVATE_HOST), 2);
    CHECK_EQ_U64(fate_of_dealer(2, "node1"), UNANSWERED);
    CHECK_EQ_U64(fate_of_dealer(1, "node1"), 1);
    CHECK_EQ_U64(fate_of(1, "10.0.0.1"), 0);
    void *dealer = dial(1, "node0");
    CHECK(hears(0, &id));
    CHECK(answer(0, &id, 1) == 0);
    troupe_sim_sleep(net.sim, 10);
    CHECK(receive(dealer, NULL));
    end();
}

static void nodes_behind_nat_have_one_address(void)
{
    troupe_sim_t *sim = NULL;
    REQUIRE_OK(troupe_sim_create(TROUPE_WITH(sim, .nodes = 1003), &sim));
    for (uint32_t i = 1001; i < 1003; i++) {
        CHECK_OK(troupe_sim_nat(sim, i, true));
        CHECK_OK(troupe_sim_start(sim, i));
        CHECK_STR(troupe_node_address(troupe_sim_node(sim, i)), PRIVATE_HOST ":7000");
    }
    CHECK_ERR(troupe_sim_nat(sim, 1002, false), TROUPE_EBUSY);
    CHECK_OK(troupe_sim_crash(sim, 1002));
    CHECK_OK(troupe_sim_nat(sim, 1002, false));
    CHECK_OK(troupe_sim_start(sim, 1002));
    CHECK_STR(troupe_node_address(troupe_sim_node(sim, 1002)), "10.0.3.235:7000");
    CHECK_ERR(troupe_sim_nat(sim, TROUPE_SIM_ALL, true), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_firewall(sim, 0, 1003, TROUPE_SIM_DROP), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_firewall(sim, 0, 1, (troupe_sim_firewall_t)3), TROUPE_EINVAL);
    troupe_sim_destroy(&sim);
}

static void a_mandatory_router_reports_a_full_queue_and_a_lost_peer(void)
{
    routing_id_t id = {0};
    uint32_t sent = 0;
    uint32_t received = 0;
    begin();
    void *router = net.hosts[1].router;
    void *dealer = dial(0, "10.0.0.2");
    CHECK(hears(1, &id));
    set_option(router, ZMQ_SNDHWM, 10);
    CHECK_OK(troupe_sim_cut(net.sim, 1, 0, true));
    while (sent < 100 && answer(1, &id, 64 << 10) == 0) {
        sent++;
    }
    CHECK_EQ_U64(sent, 13); /* The kernels hold three. */
    CHECK(answer(1, &id, 1) == EAGAIN);
    set_option(router, ZMQ_ROUTER_MANDATORY, 0);
    CHECK(answer(1, &id, 1) == 0); /* It is dropped. */
    set_option(router, ZMQ_ROUTER_MANDATORY, 1);
    CHECK(!is_signalled(router));
    CHECK_OK(troupe_sim_heal(net.sim));
    troupe_sim_sleep(net.sim, 1000);
    CHECK(is_signalled(router));
    while (receive(dealer, NULL)) {
        received++;
    }
    CHECK_EQ_U64(received, sent);
    CHECK(answer(1, &id, 1) == 0);
    CHECK_OK(troupe_sim_break_connection(net.sim, 0, 1));
    troupe_sim_sleep(net.sim, 10);
    CHECK(answer(1, &id, 1) == EHOSTUNREACH);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_firewall_drops_or_rejects_dials_in_one_direction),
    CHECK_CASE(a_dropped_dial_gets_through_once_the_firewall_opens),
    CHECK_CASE(an_open_connection_crosses_a_firewall_both_ways),
    CHECK_CASE(a_host_behind_nat_only_dials_out),
    CHECK_CASE(nodes_behind_nat_have_one_address),
    CHECK_CASE(a_mandatory_router_reports_a_full_queue_and_a_lost_peer),
};

CHECK_MAIN("simulator.network", cases)
