/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of endpoints whose clients, and of proxies whose servers, don't keep to the protocol. */

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "base/random.h"
#include "booth.h"
#include "rpc/frame.h"

#define PATIENCE_MS 20000u
#define URL_SIZE 64

/* ---- hostile clients ------------------------------------------------------------------------- */

static int client_connect(const booth_t *booth)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    const char *port = strrchr(booth->address, ':');
    address.sin_port = htons((uint16_t)strtoul(port + 1, NULL, 10));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(fd >= 0 && connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0);
    return fd;
}

/* Sends all of it, as far as the other side takes it. */
static void fd_send(int fd, const void *data, size_t size)
{
    const uint8_t *at = data;
    ssize_t sent = 0;
    while (size > 0 && (sent = send(fd, at, size, MSG_NOSIGNAL)) > 0) {
        at += sent;
        size -= (size_t)sent;
    }
}

static bool fd_receive(int fd, void *data, size_t size)
{
    return recv(fd, data, size, MSG_WAITALL) == (ssize_t)size;
}

/* Whether the other side closes the connection; what it says before is thrown away. */
static bool fd_ends(int fd)
{
    uint8_t rest[4096];
    while (recv(fd, rest, sizeof(rest), 0) > 0) {
    }
    (void)close(fd);
    return true;
}

static void send_frame(int fd, trp_request_t head, const void *body, size_t size)
{
    uint8_t frame[4 + TRP_REQUEST_SIZE + 256];
    trp_store_le32(frame, (uint32_t)(TRP_REQUEST_SIZE + size));
    trp_request_put(frame + 4, &head);
    memcpy(frame + 4 + TRP_REQUEST_SIZE, body, size);
    fd_send(fd, frame, 4 + TRP_REQUEST_SIZE + size);
}

static uint16_t receive_status(int fd, uint64_t id)
{
    static uint8_t frame[65536];
    uint8_t size[4];
    REQUIRE(fd_receive(fd, size, sizeof(size)) && trp_load_le32(size) <= sizeof(frame));
    REQUIRE(fd_receive(fd, frame, trp_load_le32(size)));
    CHECK_EQ_U64(trp_load_le64(frame + TRP_ANSWER_ID_OFFSET), id);
    return trp_load_le16(frame + 2);
}

static void what_is_no_request_ends_the_connection(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    uint8_t bytes[64] = {0};
    int fd = client_connect(&booth);
    fd_send(fd, "\xff\xff\xff\xff", 4); /* Too large. */
    CHECK(fd_ends(fd));
    fd = client_connect(&booth);
    trp_store_le32(bytes, 5); /* Too short. */
    fd_send(fd, bytes, 9);
    CHECK(fd_ends(fd));
    fd = client_connect(&booth);
    trp_store_le32(bytes, TRP_REQUEST_SIZE); /* Of no kind. */
    bytes[4] = 9;
    fd_send(fd, bytes, 4 + TRP_REQUEST_SIZE);
    CHECK(fd_ends(fd));
    fd = client_connect(&booth); /* Headers that aren't there. */
    send_frame(fd, (trp_request_t){.kind = 1, .method = 1, .headers_size = 4000}, "", 0);
    CHECK(fd_ends(fd));
    booth_close(&booth);
}

static void odd_requests_are_answered(void)
{
    booth_t booth;
    booth_open(&booth, NULL);
    int fd = client_connect(&booth);
    trp_request_t head = {.kind = TRP_REQUEST_CALL, .method = 1, .id = UINT64_MAX};
    send_frame(fd, head, "", 0); /* A version that nobody has. */
    CHECK_EQ_U64(receive_status(fd, UINT64_MAX), TROUPE_EVERSION);
    head.contract = calc_desk_service.hash;
    send_frame(fd, head, "\xc1\xc1", 2); /* No message. */
    CHECK_EQ_U64(receive_status(fd, UINT64_MAX), TROUPE_EBODY);
    head.method = 999;
    send_frame(fd, head, "", 0);
    CHECK_EQ_U64(receive_status(fd, UINT64_MAX), TROUPE_EMETHOD);
    head.method = TRP_METHOD_DESCRIBE;
    send_frame(fd, head, "no.such", 7);
    CHECK_EQ_U64(receive_status(fd, UINT64_MAX), TROUPE_ENOENT);
    const trp_request_t pull = {.kind = TRP_REQUEST_PULL, .contract = 1, .id = 3};
    send_frame(fd, pull, "", 0);
    CHECK_EQ_U64(receive_status(fd, 3), TROUPE_ECANCELED);
    const trp_request_t cancel = {.kind = TRP_REQUEST_CANCEL, .id = 4}; /* Of no call. */
    send_frame(fd, cancel, "", 0);
    head.method = 3;
    head.id = 5;
    send_frame(fd, head, "", 0);
    CHECK_EQ_U64(receive_status(fd, 5), TROUPE_OK);
    (void)close(fd);
    booth_close(&booth);
}

static void random_bytes_harm_nobody(void)
{
    booth_t booth;
    trp_random_t random;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = booth_proxy(&booth);
    trp_random_seed(&random, 4711);
    for (uint32_t round = 0; round < 200; round++) {
        uint8_t body[200];
        for (size_t i = 0; i < sizeof(body); i++) {
            body[i] = (uint8_t)trp_random_next(&random);
        }
        const trp_request_t head = {
            .kind = (uint8_t)(1 + trp_random_below(&random, 3)),
            .flags = (uint8_t)trp_random_next(&random),
            .method = (uint16_t)trp_random_below(&random, 9),
            .headers_size = (uint32_t)trp_random_below(&random, sizeof(body)),
            .left_ns = trp_random_next(&random),
            .contract = round % 2 == 0 ? calc_desk_service.hash : trp_random_below(&random, 3),
            .id = trp_random_below(&random, 3),
        };
        int fd = client_connect(&booth);
        for (uint32_t i = 0; i < 5; i++) {
            send_frame(fd, head, body, trp_random_below(&random, sizeof(body)));
        }
        (void)close(fd);
    }
    CHECK_OK(booth_add(proxy, 1, 2));
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void who_does_not_read_is_sent_away(void)
{
    static char text[60000];
    static uint8_t body[60100];
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    booth_t booth;
    size_t size = 0;
    options.listener.session.send_size_max = (size_t)256 * 1024;
    booth_open(&booth, &options);
    memset(text, 'x', sizeof(text));
    const calc_line_t line = {{text, sizeof(text)}};
    REQUIRE_OK(troupe_layout_pack(&calc_line_layout, &line, body + 4 + TRP_REQUEST_SIZE,
                                  sizeof(body) - 4 - TRP_REQUEST_SIZE, &size, NULL));
    const trp_request_t head = {
        .kind = TRP_REQUEST_CALL, .method = 5, .contract = calc_desk_service.hash, .id = 1};
    trp_store_le32(body, (uint32_t)(TRP_REQUEST_SIZE + size));
    trp_request_put(body + 4, &head);
    int fd = client_connect(&booth);
    for (uint32_t i = 0; i < 1000 && info.ended[TROUPE_SESSION_SLOW] == 0; i++) {
        fd_send(fd, body, 4 + TRP_REQUEST_SIZE + size);
        CHECK_OK(troupe_listener_get(booth.node, booth.listener, &info));
    }
    CHECK_EVENTUALLY(troupe_listener_get(booth.node, booth.listener, &info) == TROUPE_OK &&
                         info.ended[TROUPE_SESSION_SLOW] == 1,
                     PATIENCE_MS);
    (void)close(fd);
    booth_close(&booth);
}

/* ---- hostile servers ------------------------------------------------------------------------- */

/* Says what it is, and then something else. */
typedef struct villain {
    pthread_t thread;
    int listener;
    uint8_t bytes[64]; /* Instead of an answer to the first call. */
    size_t size;
    bool is_reply;        /* They are not instead of it, but its body. */
    bool is_known;        /* Whether it describes the service before that. */
    _Atomic uint32_t met; /* Connections. */
    uint32_t partings; /* So many clients hear a good-bye with the greeting; others are served. */
} villain_t;

/* Answers a request: for the description, or with an empty reply. `parts`: with a good-bye in the same breath. */
static void villain_answer(int fd, bool parts)
{
    enum { SIZE = 4 + TRP_ANSWER_SIZE };
    uint8_t size[4];
    uint8_t request[256];
    uint8_t answers[2 * SIZE];
    if (!fd_receive(fd, size, sizeof(size)) || trp_load_le32(size) > sizeof(request) ||
        !fd_receive(fd, request, trp_load_le32(size))) {
        return;
    }
    const trp_answer_t head = {.id = trp_load_le64(request + TRP_REQUEST_ID_OFFSET),
                               .detail = calc_desk_service.hash};
    const trp_answer_t good_bye = {.status = TROUPE_ESTOPPED};
    trp_store_le32(answers, TRP_ANSWER_SIZE);
    trp_answer_put(answers + 4, &head);
    trp_store_le32(answers + SIZE, TRP_ANSWER_SIZE);
    trp_answer_put(answers + SIZE + 4, &good_bye);
    fd_send(fd, answers, parts ? 2 * SIZE : SIZE);
}

static void villain_reply(const villain_t *villain, int fd)
{
    uint8_t request[4 + TRP_REQUEST_SIZE];
    uint8_t answer[4 + TRP_ANSWER_SIZE];
    if (fd_receive(fd, request, sizeof(request))) {
        const trp_answer_t head = {.id = trp_load_le64(request + 4 + TRP_REQUEST_ID_OFFSET)};
        trp_store_le32(answer, (uint32_t)(TRP_ANSWER_SIZE + villain->size));
        trp_answer_put(answer + 4, &head);
        fd_send(fd, answer, sizeof(answer));
        fd_send(fd, villain->bytes, villain->size);
    }
}

static void villain_serve(const villain_t *villain, int fd)
{
    uint8_t first = 0;
    if (villain->is_known) {
        villain_answer(fd, false);
    }
    if (villain->is_reply) {
        villain_reply(villain, fd);
    } else if (fd_receive(fd, &first, 1)) {
        fd_send(fd, villain->bytes, villain->size);
    }
}

static void *villain_run(void *context)
{
    villain_t *villain = context;
    int fd = -1;
    while ((fd = accept(villain->listener, NULL, NULL)) >= 0) {
        uint32_t before = atomic_fetch_add(&villain->met, 1);
        if (villain->partings == 0) {
            villain_serve(villain, fd);
        } else if (before < villain->partings) {
            villain_answer(fd, true);
        } else {
            villain_answer(fd, false);
            villain_answer(fd, false);
        }
        (void)shutdown(fd, SHUT_WR);
        (void)fd_ends(fd);
    }
    return NULL;
}

static void villain_listen(villain_t *villain, char ret_url[URL_SIZE])
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    socklen_t size = sizeof(address);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    villain->listener = socket(AF_INET, SOCK_STREAM, 0);
    REQUIRE(bind(villain->listener, (struct sockaddr *)&address, size) == 0 &&
            listen(villain->listener, 8) == 0 &&
            getsockname(villain->listener, (struct sockaddr *)&address, &size) == 0);
    (void)snprintf(ret_url, URL_SIZE, "troupe+tcp://127.0.0.1:%u", ntohs(address.sin_port));
}

static troupe_proxy_t *villain_begin(villain_t *villain)
{
    char url[URL_SIZE];
    villain_listen(villain, url);
    REQUIRE(pthread_create(&villain->thread, NULL, villain_run, villain) == 0);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.address = url;
    options.dispatch_timeout_ms = villain->partings == 0 ? 1000 : PATIENCE_MS;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    return proxy;
}

static void villain_end(villain_t *villain, troupe_proxy_t **proxy)
{
    troupe_proxy_close(proxy);
    (void)shutdown(villain->listener, SHUT_RDWR);
    (void)pthread_join(villain->thread, NULL);
    (void)close(villain->listener);
}

static troupe_err_t call_villain(villain_t *villain)
{
    troupe_proxy_t *proxy = villain_begin(villain);
    const troupe_request_t request = calc_request(proxy, CALC_PING, NULL);
    troupe_err_t err = troupe_proxy_call(&request, NULL);
    villain_end(villain, &proxy);
    return err;
}

static void answers_that_are_none_end_calls(void)
{
    villain_t villain = {.is_known = true};
    CHECK_ERR(call_villain(&villain), TROUPE_EUNREACHABLE); /* It says nothing. */
    villain.size = sizeof(villain.bytes);
    memset(villain.bytes, 0xff, sizeof(villain.bytes)); /* A size without bounds. */
    CHECK_ERR(call_villain(&villain), TROUPE_EPROTOCOL);
    memset(villain.bytes, 0, sizeof(villain.bytes)); /* One that is too small. */
    CHECK_ERR(call_villain(&villain), TROUPE_EPROTOCOL);
    trp_store_le32(villain.bytes, TRP_ANSWER_SIZE); /* Answers of calls that there never were. */
    trp_store_le64(villain.bytes + 4 + TRP_ANSWER_ID_OFFSET, UINT64_MAX);
    villain.size = 4 + TRP_ANSWER_SIZE;
    CHECK_ERR(call_villain(&villain), TROUPE_EUNREACHABLE);
    villain.size = 10; /* Cut off. */
    CHECK_ERR(call_villain(&villain), TROUPE_EUNREACHABLE);
}

/* How the stream ends. */
static troupe_err_t read_villain(villain_t *villain, uint32_t replies)
{
    troupe_proxy_t *proxy = villain_begin(villain);
    const calc_pair_t pair = {1, 2};
    const troupe_request_t request = calc_request(proxy, CALC_COUNT, &pair);
    troupe_result_t result = TROUPE_RESULT_INIT;
    troupe_slot_t *slot = NULL;
    REQUIRE_OK(troupe_proxy_begin(&request, &slot));
    for (uint32_t i = 0; i < replies; i++) {
        CHECK_OK(troupe_slot_next(slot, PATIENCE_MS, &result));
    }
    const troupe_err_t err = troupe_slot_next(slot, PATIENCE_MS, &result);
    troupe_result_free(&result);
    troupe_slot_cancel(&slot);
    villain_end(villain, &proxy);
    return err;
}

static void a_stream_whose_reply_is_cut_off_has_not_ended_well(void)
{
    villain_t villain = {.is_known = true, .is_reply = true, .size = 14};
    memcpy(villain.bytes, "\3\0\0\0\x81\1\1\3\0\0\0\x81\1\2", villain.size);
    CHECK_ERR(read_villain(&villain, 2), TROUPE_EEND);
    for (villain.size = 13; villain.size > 7; villain.size--) {
        CHECK_ERR(read_villain(&villain, 0), TROUPE_EPROTOCOL);
    }
}

static void who_is_no_endpoint_is_found_out(void)
{
    villain_t villain = {.is_known = false};
    CHECK_ERR(call_villain(&villain), TROUPE_EUNREACHABLE);
    memcpy(villain.bytes, "HTTP/1.1 400 Bad Request\r\n\r\n", 28);
    villain.size = 28;
    CHECK_ERR(call_villain(&villain), TROUPE_EPROTOCOL);
}

/* Nothing was sent to it that could be lost. */
static void an_endpoint_that_stops_as_it_greets_costs_no_call(void)
{
    villain_t villain = {.partings = 4};
    CHECK_OK(call_villain(&villain));
    CHECK_EQ_U64(atomic_load(&villain.met), 5);
}

/* On a dispatcher, which leaves connecting to others. */
static troupe_err_t caller_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_proxy_t *proxy = NULL;
    const calc_pair_t pair = {1, 2};
    (void)self;
    (void)state;
    memcpy(&proxy, args, sizeof(proxy));
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    (void)!troupe_proxy_send(&note); /* It may be kept until there is a connection. */
    return TROUPE_OK;
}

static troupe_err_t caller_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t caller_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .name = "caller",
                                                  .init = caller_init,
                                                  .receive = caller_receive};

static uint64_t processor_ms(void)
{
    struct timespec used = {0, 0};
    CHECK(clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used) == 0);
    return (uint64_t)used.tv_sec * 1000 + (uint64_t)used.tv_nsec / 1000000;
}

static void who_is_sent_away_does_not_run_in_circles(void)
{
    villain_t villain = {.bytes = "HTTP/1.1 400 Bad Request\r\n\r\n", .size = 28};
    booth_t booth;
    booth_open(&booth, NULL);
    troupe_proxy_t *proxy = villain_begin(&villain);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t caller;
    options.args = &proxy;
    options.args_size = sizeof(proxy);
    REQUIRE_OK(troupe_node_spawn(booth.node, &caller_behavior, &options, &caller));
    CHECK_EVENTUALLY(atomic_load(&villain.met) > 0, PATIENCE_MS);
    /* Whatever happens now happens without an event that could be waited for. */
    uint64_t before = processor_ms();
    (void)poll(NULL, 0, 1000);
    CHECK_LT_U64(processor_ms() - before, 100 * check_slowness());
    villain_end(&villain, &proxy);
    booth_close(&booth);
}

/* ---- an endpoint that is slow to pass one-way calls on --------------------------------------- */

/* The method of the next request, or -1 at the end of the connection. */
static int receive_method(int fd)
{
    uint8_t size[4];
    uint8_t request[256];
    const bool is_there = fd_receive(fd, size, sizeof(size)) &&
                          trp_load_le32(size) <= sizeof(request) &&
                          fd_receive(fd, request, trp_load_le32(size));
    return is_there ? trp_load_le16(request + 2) : -1;
}

static void send_notice(int fd, troupe_err_t status)
{
    uint8_t notice[4 + TRP_ANSWER_SIZE];
    trp_store_le32(notice, TRP_ANSWER_SIZE);
    trp_answer_put(notice + 4, &(trp_answer_t){.status = (uint16_t)status});
    fd_send(fd, notice, sizeof(notice));
}

static void *send_note(void *proxy)
{
    const calc_pair_t pair = {1, 2};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    CHECK_OK(troupe_proxy_send(&note));
    return NULL;
}

/* A second confirmation would reset the closed socket, or pass for that of later calls. */
static void an_idle_proxy_asks_for_each_confirmation_once(void)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    villain_t villain = {0};
    char url[URL_SIZE];
    villain_listen(&villain, url);
    options.service = &calc_desk_service;
    options.address = url;
    options.dispatch_timeout_ms = PATIENCE_MS;
    options.idle_ms = 50;
    REQUIRE_OK(troupe_proxy_open(NULL, &options, &proxy));
    REQUIRE(pthread_create(&villain.thread, NULL, send_note, proxy) == 0);
    int fd = -1;
    do { /* A connection can be idle before its first call. */
        REQUIRE((fd = accept(villain.listener, NULL, NULL)) >= 0);
        villain_answer(fd, false);
    } while (receive_method(fd) < 0 && fd_ends(fd));
    CHECK_EQ_I64(receive_method(fd), TRP_METHOD_DESCRIBE);
    send_notice(fd, TROUPE_EAGAIN);
    check_pause(6 * options.idle_ms);
    (void)send_note(proxy);
    CHECK_EQ_I64(receive_method(fd), calc_desk_service.methods[CALC_NOTE].number);
    send_notice(fd, TROUPE_OK);
    CHECK_EQ_I64(receive_method(fd), TRP_METHOD_DESCRIBE);
    send_notice(fd, TROUPE_OK);
    CHECK_EQ_I64(receive_method(fd), -1);
    (void)close(fd);
    (void)pthread_join(villain.thread, NULL); /* It uses the proxy. */
    troupe_proxy_close(&proxy);
    (void)close(villain.listener);
}

static const check_case_t cases[] = {
    CHECK_CASE(what_is_no_request_ends_the_connection),
    CHECK_CASE(odd_requests_are_answered),
    CHECK_CASE(random_bytes_harm_nobody),
    CHECK_CASE(who_does_not_read_is_sent_away),
    CHECK_CASE(answers_that_are_none_end_calls),
    CHECK_CASE(a_stream_whose_reply_is_cut_off_has_not_ended_well),
    CHECK_CASE(who_is_no_endpoint_is_found_out),
    CHECK_CASE(an_endpoint_that_stops_as_it_greets_costs_no_call),
    CHECK_CASE(who_is_sent_away_does_not_run_in_circles),
    CHECK_CASE(an_idle_proxy_asks_for_each_confirmation_once),
};

CHECK_MAIN("rpc.hostile", cases)
