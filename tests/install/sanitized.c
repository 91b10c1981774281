/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A correct program for the sanitizers. It passes its own memory by messages between a thread and two dispatchers, and
 * bodies of all sizes between two nodes. With the argument `race`, its actors also write a variable of the thread.
 *
 *     sanitized STORE_URL [race] */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#define WAIT_MS 30000u
#define ROUNDS 10
#define BURST 48
#define SIZE_MAX_BYTES (256u * 1024u)
#define MUST(call) must(call, #call)

static volatile bool is_racy;
static volatile int unguarded;

static void must(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s\n", call, troupe_err_text(err));
        _Exit(1);
    }
}

static troupe_node_t *node_start(const char *seed, const char *store_url, troupe_type_t *ret_type)
{
    troupe_node_t *node = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = store_url == NULL ? "127.0.0.1:0" : NULL;
    options.seeds = (troupe_string_list_t){&seed, seed != NULL};
    options.store_url = store_url;
    options.dispatchers = 2;
    troupe_type_options_t type = TROUPE_TYPE_OPTIONS_INIT;
    type.name = "large";
    type.size_max = SIZE_MAX_BYTES;
    MUST(troupe_node_create(&options, &node));
    MUST(troupe_type_register(node, &type, ret_type));
    MUST(troupe_node_start(node));
    MUST(troupe_node_wait_up(node, WAIT_MS));
    return node;
}

static int *counter_of(const troupe_message_t *message)
{
    int *counter = NULL;
    memcpy(&counter, message->body, sizeof(counter));
    return counter;
}

static troupe_err_t relay_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(state, args, sizeof(troupe_ref_t));
    return TROUPE_OK;
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (is_racy) {
        unguarded++;
    }
    if (counter_of(message) != NULL) {
        (*counter_of(message))++;
    }
    return troupe_tell(self, *(troupe_ref_t *)state, message->type, message->body, message->size);
}

static troupe_ref_t relay_spawn(troupe_node_t *node, uint32_t dispatcher, troupe_ref_t next)
{
    static const troupe_behavior_t relay = {.size = sizeof(relay),
                                            .name = "relay",
                                            .state_size = sizeof(next),
                                            .init = relay_init,
                                            .receive = relay_receive};
    troupe_ref_t ref;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.place = TROUPE_PLACE(dispatcher);
    options.args = &next;
    options.args_size = sizeof(next);
    MUST(troupe_node_spawn(node, &relay, &options, &ref));
    return ref;
}

/* From an inbox on `near` through two relays on `far`, and back. Pointers stay within one node. */
static void circulate(troupe_node_t *near, troupe_node_t *far, troupe_type_t type)
{
    static char body[SIZE_MAX_BYTES];
    troupe_inbox_t *inbox = NULL;
    MUST(troupe_inbox_open(near, NULL, &inbox));
    troupe_ref_t first = relay_spawn(far, 0, relay_spawn(far, 1, troupe_inbox_ref(inbox)));
    for (int round = 0; round < ROUNDS; round++) {
        for (unsigned i = 0; i < BURST; i++) {
            int *counter = near == far ? calloc(1, sizeof(*counter)) : NULL;
            memcpy(body, &counter, sizeof(counter));
            MUST(troupe_inbox_tell(inbox, first, type, body, SIZE_MAX_BYTES >> (i % 16), WAIT_MS));
            unguarded++;
        }
        for (unsigned i = 0; i < BURST; i++) {
            troupe_letter_t *letter = NULL;
            MUST(troupe_inbox_receive(inbox, WAIT_MS, &letter));
            int *counter = counter_of(troupe_letter_message(letter));
            MUST(counter == NULL || *counter == 2 ? TROUPE_OK : TROUPE_EBODY);
            free(counter);
            troupe_letter_free(&letter);
        }
    }
    troupe_inbox_close(&inbox);
}

int main(int argc, char **argv)
{
    troupe_type_t type;
    troupe_producer_t *producer = NULL;
    is_racy = argc > 2;
    troupe_node_t *near = node_start(NULL, argv[1], &type);
    circulate(near, near, type);
    MUST(troupe_producer_open(near, "orders", 0, &producer));
    MUST(troupe_producer_publish(producer, TROUPE_TYPE_TEXT, "tea", 3, WAIT_MS, NULL));
    troupe_producer_close(&producer);
    troupe_node_destroy(&near);

    near = node_start(NULL, NULL, &type);
    troupe_node_t *far = node_start(troupe_node_address(near), NULL, &type);
    circulate(near, far, type);
    troupe_node_destroy(&far);
    troupe_node_destroy(&near);
    return 0;
}
