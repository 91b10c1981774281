/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A chat over a topic. The main thread publishes what you type, and an actor prints what anybody says.
 * In three terminals:
 *
 *     $ troupe node --node.bind=127.0.0.1:7001
 *     $ chat 127.0.0.1:7001 ada
 *     $ chat 127.0.0.1:7001 ben
 *
 * Each chat is a guest, so it may be killed without harm to the others. If the server restarts, a guest comes back by
 * itself. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#define ROOM "chat.lobby"

static troupe_err_t display_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    TROUPE_TRY(troupe_outage_subscribe(troupe_actor_node(self), troupe_self(self)));
    /* The acknowledgement comes when every member knows of the subscription. */
    return troupe_topic_subscribe(self, ROOM, TROUPE_WITH(subscribe, .cluster = true));
}

static troupe_err_t display_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    troupe_outage_t outage;
    (void)state;
    if (troupe_outage_read(troupe_actor_node(self), message, &outage)) {
        printf("You are %s.%s\n", outage.is_away ? "offline" : "back",
               outage.lost > 0 ? " Your last lines may be lost." : "");
    } else if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        printf("You are in the room. Type, and end with Ctrl-D.\n");
    } else if (message->type.id == TROUPE_TYPE_TEXT.id) {
        printf("%.*s\n", (int)message->size, (const char *)message->body);
    }
    fflush(stdout);
    return TROUPE_OK;
}

static const troupe_behavior_t display = {
    .name = "display",
    .init = display_init,
    .receive = display_receive,
};

static troupe_err_t chat(const troupe_joined_t *member, const char *name)
{
    TROUPE_TRY(troupe_node_spawn(member->node, &display, NULL, NULL));
    char words[256];
    while (fgets(words, sizeof(words), stdin) != NULL) {
        char line[512];
        words[strcspn(words, "\n")] = '\0';
        snprintf(line, sizeof(line), "<%s> %s", name, words);
        troupe_err_t err =
            troupe_port_publish(member->port, ROOM, TROUPE_TYPE_TEXT, line, strlen(line), 5000);
        if (err != TROUPE_OK) { /* An outage or a slow reader is no reason to end the chat. */
            fprintf(stderr, "not sent: %s\n", troupe_err_text(err));
        }
    }
    return TROUPE_OK;
}

int main(int argc, char **argv)
{
    if (argc != 3) {
        fprintf(stderr, "usage: chat SEED NAME\n");
        return EXIT_FAILURE;
    }
    troupe_joined_t *member = NULL;
    if (troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &member) != TROUPE_OK) {
        return EXIT_FAILURE; /* It has logged the reason. */
    }
    troupe_err_t err = chat(member, argv[2]);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
