/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which of this machine's addresses a client uses. */

#include <stdio.h>

#include "lobby.h"

static lobby_t lobby;

/* Answers with the address that the question came to. */
static troupe_err_t guide_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    (void)state;
    (void)message;
    CHECK_OK(troupe_session_get(self, &info));
    return troupe_session_send(self, info.local, strlen(info.local));
}

static const troupe_behavior_t guide_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guide",
    .receive = guide_receive,
};

static void check_local(const char *listens_at, const char *host, troupe_transport_t transport)
{
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    char answer[TROUPE_CLIENT_ADDRESS_SIZE] = "";
    trp_sockaddr_t place;
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    lobby_prepare(&lobby, &guide_behavior);
    lobby.options.address = listens_at;
    lobby.options.session.transport = transport;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby_start(&lobby);
    (void)snprintf(address, sizeof(address), "%s%s", host,
                   strrchr(lobby_info(&lobby).address, ':'));
    REQUIRE_OK(trp_sockaddr_parse(address, &place));
    int client = socket(place.address.ss_family,
                        transport == TROUPE_TRANSPORT_STREAM ? SOCK_STREAM : SOCK_DGRAM, 0);
    (void)setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(client, (const struct sockaddr *)&place.address, place.size) == 0);
    CHECK_EQ_I64(send(client, "where?", 6, 0), 6);
    CHECK_GT_U64(recv(client, answer, sizeof(answer) - 1, 0), 0);
    CHECK_EQ_STR(answer, address);
    (void)close(client);
    lobby_close(&lobby);
}

static void a_session_knows_which_address_its_client_uses(void)
{
    check_local("0.0.0.0:0", "127.0.0.2", TROUPE_TRANSPORT_STREAM);
    check_local("127.0.0.1:0", "127.0.0.1", TROUPE_TRANSPORT_STREAM);
}

static void so_does_one_of_datagrams(void)
{
    check_local("0.0.0.0:0", "127.0.0.2", TROUPE_TRANSPORT_DATAGRAM);
    check_local("127.0.0.1:0", "127.0.0.1", TROUPE_TRANSPORT_DATAGRAM);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_session_knows_which_address_its_client_uses),
    CHECK_CASE(so_does_one_of_datagrams),
};

CHECK_MAIN("gateway.local", cases)
