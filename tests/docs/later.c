/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The program around the handlers of docs/guide/gateways.md that answer later: a shop, a server, and a client
 * that asks it. */

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "later.inc"

/* The guide shows the handler that asks. This one offloads its work instead. */

typedef struct search {
    uint32_t number;
    uint16_t limit; /* What a client may ask for is bounded. */
    unsigned found;
} search_t;

/* Runs on a pool thread, and touches only its context. */
static troupe_err_t search_work(void *context)
{
    search_t *search = context;
    for (unsigned n = 2; n <= search->limit; n++) {
        unsigned divisor = 2;
        while (n % divisor != 0) {
            divisor++;
        }
        if (divisor == n) {
            search->found = n;
        }
    }
    return TROUPE_OK;
}

/* Runs in the session. If the session has ended, `self` is NULL. */
static troupe_err_t search_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                void *context)
{
    search_t *search = context;
    troupe_err_t err = result;
    (void)state;
    if (self != NULL && err == TROUPE_OK) {
        char text[32];
        snprintf(text, sizeof(text), "%u", search->found);
        err = answer(self, search->number, text, strlen(text));
    }
    free(search);
    return err;
}

static troupe_err_t on_largest_prime(troupe_incoming_t *in) /* .body_size_min = 6 */
{
    search_t *search = calloc(1, sizeof(*search));
    if (search == NULL) {
        return TROUPE_ENOMEM;
    }
    memcpy(&search->number, in->body, sizeof(search->number));
    memcpy(&search->limit, (const char *)in->body + sizeof(search->number), sizeof(search->limit));
    troupe_err_t err = troupe_offload(in->self, search_work, search_done, search);
    if (err != TROUPE_OK) { /* TROUPE_EFULL: the pool's queue is full. */
        free(search);
    }
    return err;
}

static void must(bool ok, const char *what)
{
    if (!ok) {
        fprintf(stderr, "%s\n", what);
        exit(EXIT_FAILURE);
    }
}

static troupe_err_t shop_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    must(message->size == 3 && memcmp(message->body, "tea", 3) == 0, "the shop is asked for tea");
    return troupe_reply(self, TROUPE_TYPE_TEXT, "3.20", 4);
}

static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    return troupe_protocol_dispatch(protocol, self, state, state, message);
}

static const troupe_behavior_t shop_behavior = {
    .name = "shop", .receive = shop_receive};
static const troupe_behavior_t guest_behavior = {.name = "guest",
                                                 .state_size = sizeof(troupe_protocol_session_t),
                                                 .receive = guest_receive};

static void make_protocol(void)
{
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    troupe_handler_t price = TROUPE_HANDLER_INIT;
    troupe_handler_t prime = TROUPE_HANDLER_INIT;
    price.number = 1;
    price.body_size_min = 4;
    price.handle = on_price;
    prime.number = 2;
    prime.body_size_min = 6;
    prime.handle = on_largest_prime;
    must(troupe_protocol_create(&options, &protocol) == TROUPE_OK, "options");
    (void)troupe_protocol_add(protocol, &price);
    (void)troupe_protocol_add(protocol, &prime);
    must(troupe_protocol_build(protocol) == TROUPE_OK, "protocol");
}

/* Frames have a byte with their size, a key of two, and the number that the client has chosen. */
static const char price_question[] = "\x09\x01\x00 42!tea";
static const char prime_question[] = "\x08\x02\x00 43!\x64\x00";

static void ask(int client, const char *question, size_t size, const char *answer)
{
    char heard[64] = {0};
    must(write(client, question, size) == (ssize_t)size, "the question can't be asked");
    must(read(client, heard, sizeof(heard) - 1) > 7, "no answer");
    must(memcmp(heard + 3, question + 3, 4) == 0, "an answer to something else");
    must(strcmp(heard + 7, answer) == 0, heard + 7);
}

int main(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_listener_options_t door = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    troupe_listener_info_t info = {0};
    troupe_ref_t listener;
    struct sockaddr_in place = {.sin_family = AF_INET};
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    make_protocol();
    must(troupe_node_create(&options, &node) == TROUPE_OK, "create");
    must(troupe_node_start(node) == TROUPE_OK, "start");
    must(troupe_node_spawn(node, &shop_behavior, NULL, &seller) == TROUPE_OK, "spawn");
    door.address = "127.0.0.1:0";
    door.session.behavior = &guest_behavior;
    door.session.framing.kind = TROUPE_FRAMING_LENGTH;
    door.session.framing.length_size = 1;
    must(troupe_node_listen(node, &door, &listener) == TROUPE_OK, "listen");
    must(troupe_listener_get(node, listener, &info) == TROUPE_OK, "listener");
    place.sin_port = htons((uint16_t)strtoul(strrchr(info.address, ':') + 1, NULL, 10));
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    must(connect(client, (const struct sockaddr *)&place, sizeof(place)) == 0, "connect");
    ask(client, price_question, sizeof(price_question) - 1, "3.20");
    ask(client, prime_question, sizeof(prime_question) - 1, "97");
    close(client);
    must(troupe_node_stop(node, 10000) == TROUPE_OK, "stop");
    troupe_node_destroy(&node);
    troupe_protocol_destroy(&protocol);
    return EXIT_SUCCESS;
}
