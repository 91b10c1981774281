/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node that the others have given up: its actors end, it still answers questions, and another node takes
 * its place. */

#include <troupe/troupe.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "support/check.h"

#define MAIL_LEN 7u
#define WAIT_MS 20000u

static _Atomic uint32_t ended; /* Actors whose stop has run. */
static _Atomic uint32_t kept;  /* Messages that wait in a stash. */

static troupe_err_t keeper_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    (void)message;
    atomic_fetch_add(&kept, 1);
    return troupe_stash(self);
}

static void keeper_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    atomic_fetch_add(&ended, 1);
}

static const troupe_behavior_t keeper_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "keeper",
    .receive = keeper_receive,
    .stop = keeper_stop,
};

static troupe_node_t *node_up(troupe_node_t *seed)
{
    const char *address = seed != NULL ? troupe_node_address(seed) : NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.dispatchers = 2;
    options.seeds = (troupe_string_list_t){&address, seed != NULL};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, WAIT_MS * (uint32_t)check_slowness()));
    return node;
}

static bool user_mail_is_settled(troupe_node_t *node, troupe_stats_t *stats)
{
    memset(stats, 0, sizeof(*stats));
    stats->size = sizeof(*stats);
    return troupe_node_stats(node, WAIT_MS, stats) == TROUPE_OK && stats->user.in_flight == 0;
}

static void a_node_that_is_down_ends_its_actors_and_accounts_for_their_mail(void)
{
    troupe_stats_t stats;
    troupe_ref_t keeper = troupe_ref_none();
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    troupe_node_t *other = node_up(NULL);
    troupe_node_t *node = node_up(other);
    REQUIRE_OK(troupe_node_spawn(node, &keeper_behavior, NULL, &keeper));
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    for (uint32_t i = 0; i < MAIL_LEN; i++) {
        REQUIRE_OK(troupe_inbox_tell(inbox, keeper, TROUPE_TYPE_BYTES, "x", 1, WAIT_MS));
    }
    CHECK_EVENTUALLY(atomic_load(&kept) == MAIL_LEN, WAIT_MS);

    REQUIRE_OK(troupe_cluster_down(other, troupe_node_uid(node)));
    CHECK_EVENTUALLY(troupe_node_state(node) == TROUPE_NODE_DOWN, WAIT_MS);
    CHECK_EVENTUALLY(atomic_load(&ended) == 1, WAIT_MS);
    CHECK_ERR(troupe_inbox_receive(inbox, WAIT_MS, &letter), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_node_spawn(node, &keeper_behavior, NULL, &keeper), TROUPE_ESTOPPED);
    CHECK_EVENTUALLY(user_mail_is_settled(node, &stats), WAIT_MS);
    CHECK_EQ_U64(stats.user.dropped[TROUPE_DROP_STOPPED], MAIL_LEN);

    troupe_inbox_close(&inbox);
    CHECK_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
    node = node_up(other); /* As the program would, to be a member again. */
    CHECK_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
    troupe_node_destroy(&other);
}

/* A load balancer sends them to a node that is a member. */
static void clients_of_a_node_that_is_down_are_let_go(void)
{
    troupe_ref_t listener;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_listener_options_t listening = TROUPE_LISTENER_OPTIONS_INIT;
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    char byte = 0;
    troupe_node_t *other = node_up(NULL);
    troupe_node_t *node = node_up(other);
    listening.address = "127.0.0.1:0";
    listening.session.behavior = &keeper_behavior;
    listening.session.framing.kind = TROUPE_FRAMING_NONE;
    REQUIRE_OK(troupe_node_listen(node, &listening, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    address.sin_port = htons((uint16_t)strtoul(strrchr(info.address, ':') + 1, NULL, 10));
    int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(connect(client, (struct sockaddr *)&address, sizeof(address)) == 0);
    uint32_t before = atomic_load(&kept);
    CHECK_EQ_I64(send(client, "x", 1, 0), 1);
    CHECK_EVENTUALLY(atomic_load(&kept) > before, WAIT_MS);

    REQUIRE_OK(troupe_cluster_down(other, troupe_node_uid(node)));
    CHECK(recv(client, &byte, 1, 0) <= 0); /* The end, or a reset. */
    (void)close(client);
    CHECK_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
    troupe_node_destroy(&other);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_that_is_down_ends_its_actors_and_accounts_for_their_mail),
    CHECK_CASE(clients_of_a_node_that_is_down_are_let_go),
};

CHECK_MAIN("node.down", cases)
