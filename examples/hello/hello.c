/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The smallest whole program: a node, an actor with a state, and a question from the main thread. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

/* The greeter's state. It belongs to the actor alone: no lock is needed, ever. */
typedef struct greeter {
    unsigned greeted;
} greeter_t;

/* Called for each message, one at a time. */
static troupe_err_t greeter_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    greeter_t *greeter = state;
    char text[256];
    greeter->greeted += 1;
    snprintf(text, sizeof(text), "Hello, %.*s! You are number %u.", (int)message->size,
             (const char *)message->body, greeter->greeted);
    return troupe_reply(self, TROUPE_TYPE_TEXT, text, strlen(text));
}

static const troupe_behavior_t greeter_behavior = {
    .name = "greeter",
    .state_size = sizeof(greeter_t),
    .receive = greeter_receive,
};

/* The main thread is no actor, so it talks through an inbox. TROUPE_TRY returns a call's error. */
static troupe_err_t ask(troupe_inbox_t *inbox, troupe_ref_t greeter, const char *name)
{
    troupe_letter_t *reply = NULL;
    TROUPE_TRY(
        troupe_inbox_ask(inbox, greeter, TROUPE_TYPE_TEXT, name, strlen(name), 5000, &reply));
    const troupe_message_t *message = troupe_letter_message(reply);
    printf("%.*s\n", (int)message->size, (const char *)message->body);
    troupe_letter_free(&reply);
    return TROUPE_OK;
}

static troupe_err_t greet(const troupe_joined_t *member)
{
    troupe_ref_t greeter; /* Its path is /user/greeter. */
    TROUPE_TRY(troupe_node_spawn(member->node, &greeter_behavior,
                                 TROUPE_WITH(spawn, .name = "greeter"), &greeter));
    TROUPE_TRY(ask(member->inbox, greeter, "moon"));
    return ask(member->inbox, greeter, "world");
}

int main(void)
{
    troupe_joined_t *member = NULL;
    if (troupe_join(NULL, &member) != TROUPE_OK) { /* Without seeds, the node runs alone. */
        return EXIT_FAILURE;
    }
    troupe_err_t err = greet(member);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
