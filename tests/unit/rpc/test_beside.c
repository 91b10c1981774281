/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of where an endpoint's clients get their sessions: beside the servant that they call, as long as they are few. */

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actor/scheduler/dispatcher.h"
#include "booth.h"
#include "rpc/frame.h"

#define PATIENCE_MS 20000u
#define FRAME_SIZE 64u

/* Clients that have called for the first time, by their dispatcher. */
static _Atomic uint32_t guests[2];

static troupe_err_t count_guest(void *context, const troupe_guest_t *guest,
                                troupe_text_t *ret_principal)
{
    (void)context;
    (void)guest;
    (void)ret_principal;
    atomic_fetch_add(&guests[(*trp_here)->dispatcher->index], 1);
    return TROUPE_OK;
}

static void beside_open(booth_t *booth)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    options.greet = count_guest;
    atomic_store(&guests[0], 0);
    atomic_store(&guests[1], 0);
    booth_open(booth, &options);
}

static troupe_listener_info_t beside_info(const booth_t *booth)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_listener_get(booth->node, booth->listener, &info));
    return info;
}

/* ---- proxies --------------------------------------------------------------------------------- */

static void beside_visit(const booth_t *booth)
{
    troupe_proxy_t *proxy = booth_proxy(booth);
    CHECK_OK(booth_add(proxy, 1, 1));
    troupe_proxy_close(&proxy);
    CHECK_EVENTUALLY(beside_info(booth).connections == 0, PATIENCE_MS);
}

static void a_client_is_beside_the_servant_that_it_calls(void)
{
    enum { CLIENTS = 12 };
    booth_t booth;
    beside_open(&booth);
    _Atomic uint32_t *beside = &guests[trp_id_dispatcher(booth.servant.id)];
    uint32_t early = 0;
    while (atomic_load(beside) ==
           0) { /* The door there may not be open yet, nor the servant known. */
        beside_visit(&booth);
        early++;
    }
    atomic_store(beside, 0);
    for (uint32_t i = 0; i < CLIENTS; i++) {
        beside_visit(&booth);
    }
    CHECK_EQ_U64(atomic_load(beside), CLIENTS);
    CHECK_EQ_U64(beside_info(&booth).accepted, early + CLIENTS);
    CHECK_EQ_U64(beside_info(&booth).refused, 0);
    booth_close(&booth);
}

static void many_clients_are_served_by_all_dispatchers(void)
{
    enum { CLIENTS = 40 };
    booth_t booth;
    troupe_proxy_t *proxies[CLIENTS];
    beside_open(&booth);
    for (uint32_t i = 0; i < CLIENTS; i++) {
        proxies[i] = booth_proxy(&booth);
        CHECK_OK(booth_add(proxies[i], i, 1));
    }
    CHECK_GT_U64(atomic_load(&guests[0]), 0);
    CHECK_GT_U64(atomic_load(&guests[1]), 0);
    for (uint32_t i = 0; i < CLIENTS; i++) {
        troupe_proxy_close(&proxies[i]);
    }
    booth_close(&booth);
}

/* ---- clients of another make ----------------------------------------------------------------- */

static int beside_connect(const booth_t *booth)
{
    const struct timeval patience = {PATIENCE_MS / 1000, 0};
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    address.sin_port = htons((uint16_t)strtoul(strrchr(booth->address, ':') + 1, NULL, 10));
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(fd >= 0 && connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    return fd;
}

/* Asks for a service's description; returns the frame's size. */
static size_t beside_question(uint8_t frame[FRAME_SIZE], const char *name)
{
    const trp_request_t request = {.kind = TRP_REQUEST_CALL, .id = 7};
    const trp_view_t text = trp_view_from_string(name);
    size_t size = TRP_REQUEST_SIZE + text.size;
    trp_store_le32(frame, (uint32_t)size);
    trp_request_put(frame + 4, &request);
    memcpy(frame + 4 + TRP_REQUEST_SIZE, text.data, text.size);
    return 4 + size;
}

static void check_answer(int fd, uint16_t status)
{
    uint8_t head[4 + TRP_ANSWER_SIZE];
    CHECK_EQ_I64(recv(fd, head, sizeof(head), MSG_WAITALL), (int64_t)sizeof(head));
    CHECK_EQ_U64(trp_load_le16(head + 6), status);
    CHECK_EQ_U64(trp_load_le64(head + 4 + TRP_ANSWER_ID_OFFSET), 7);
}

static void a_question_in_pieces_is_answered(void)
{
    booth_t booth;
    uint8_t frame[FRAME_SIZE];
    beside_open(&booth);
    for (size_t cut = 1; cut < 50; cut += 12) {
        int fd = beside_connect(&booth);
        size_t size = beside_question(frame, "calc.desk");
        CHECK_EQ_I64(send(fd, frame, cut < size ? cut : size, MSG_NOSIGNAL),
                     cut < size ? cut : size);
        CHECK_EVENTUALLY(beside_info(&booth).connections > 0, PATIENCE_MS);
        if (cut < size) {
            CHECK_EQ_I64(send(fd, frame + cut, size - cut, MSG_NOSIGNAL), size - cut);
        }
        check_answer(fd, TROUPE_OK);
        (void)close(fd);
    }
    booth_close(&booth);
}

static void who_asks_for_nothing_that_is_served_stays(void)
{
    booth_t booth;
    uint8_t frame[FRAME_SIZE];
    beside_open(&booth);
    int fd = beside_connect(&booth);
    size_t size = beside_question(frame, "no.such");
    CHECK_EQ_I64(send(fd, frame, size, MSG_NOSIGNAL), size);
    check_answer(fd, TROUPE_ENOENT);
    (void)close(fd);
    booth_close(&booth);
}

static void who_goes_without_a_word_leaves_nothing(void)
{
    booth_t booth;
    beside_open(&booth);
    for (uint32_t i = 0; i < 10; i++) {
        (void)close(beside_connect(&booth));
    }
    CHECK_EVENTUALLY(beside_info(&booth).accepted == 10 && beside_info(&booth).connections == 0,
                     PATIENCE_MS);
    booth_close(&booth);
}

/* Its connection ends in order, and not by being broken off. */
static void a_silent_client_is_drained(void)
{
    booth_t booth;
    char bytes[256];
    ssize_t size = 0;
    troupe_listener_info_t info = {.size = sizeof(info)};
    beside_open(&booth);
    int fd = beside_connect(&booth);
    CHECK_EVENTUALLY(beside_info(&booth).connections == 1, PATIENCE_MS);
    CHECK_OK(troupe_listener_drain(booth.node, booth.listener, PATIENCE_MS, &info));
    do { /* It is told that the endpoint goes. */
        size = recv(fd, bytes, sizeof(bytes), 0);
    } while (size > 0);
    CHECK_EQ_I64(size, 0);
    CHECK_EQ_U64(info.ended[TROUPE_SESSION_DRAINED], 1);
    (void)close(fd);
    booth_close(&booth);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_client_is_beside_the_servant_that_it_calls),
    CHECK_CASE(many_clients_are_served_by_all_dispatchers),
    CHECK_CASE(a_question_in_pieces_is_answered),
    CHECK_CASE(who_asks_for_nothing_that_is_served_stays),
    CHECK_CASE(who_goes_without_a_word_leaves_nothing),
    CHECK_CASE(a_silent_client_is_drained),
};

CHECK_MAIN("rpc.beside", cases)
