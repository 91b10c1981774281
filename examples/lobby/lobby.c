/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A lobby: who is online, and a flag that an operator changes. In four terminals:
 *
 *     $ troupe node --node.bind=127.0.0.1:7001 --store.url=./lobby.db
 *     $ lobby 127.0.0.1:7001 ada
 *     $ lobby 127.0.0.1:7001 'ben.*'
 *     $ troupe pub --durable lobby.notice "Double points tonight"
 *
 * A player is online because its session subscribes to a topic of its own. So it leaves when it ends with Ctrl-D, and
 * also when it is killed. Each player follows the notice, which a later player gets from the store. */

#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#define NAME_SIZE 64

static troupe_err_t session_init(troupe_actor_t *self, void *state, const void *args)
{
    char topic[3 * NAME_SIZE + sizeof("online.")];
    (void)state;

    /* Without the escape, the name `*` would be a pattern, and `a.b` would hide from the watch below. */
    TROUPE_TRY(troupe_topic_escape("online.", troupe_text_from(args), topic, sizeof(topic)));
    TROUPE_TRY(troupe_topic_subscribe(self, topic, NULL));
    TROUPE_TRY(troupe_presence_watch(self, "online.*", NULL));
    return troupe_durable_follow(self, TROUPE_WITH(follow, .topic = "lobby.notice", .last = 1), NULL);
}

static troupe_err_t show_notice(const troupe_entry_t *entry, void *context)
{
    (void)context;
    printf("Notice: %.*s\n", (int)entry->bytes.size, entry->bytes.data);
    return TROUPE_OK;
}

static troupe_err_t session_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_node_t *node = troupe_actor_node(self);
    troupe_presence_t presence;
    char name[NAME_SIZE];
    if (troupe_presence_read(node, message, &presence) &&
        troupe_topic_unescape(presence.topic, name, sizeof(name)) == TROUPE_OK) {
        printf("%s %s.\n", name, presence.subscribers > 0 ? "is online" : "has left");
    }

    return troupe_follower_receive(node, message, show_notice, state);
}

static const troupe_behavior_t session = {
    .name = "session",
    .init = session_init,
    .receive = session_receive,
};

int main(int argc, char **argv)
{
    char name[NAME_SIZE];
    if (argc != 3 || troupe_text_copy(troupe_text_from(argv[2]), name, sizeof(name)) != TROUPE_OK) {
        fprintf(stderr, "usage: lobby SEED NAME, with a NAME of less than %d bytes\n", NAME_SIZE);
        return EXIT_FAILURE;
    }

    setvbuf(stdout, NULL, _IOLBF, 0);
    troupe_joined_t *member = NULL;
    if (troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &member) != TROUPE_OK) {
        return EXIT_FAILURE; /* It has logged the reason. */
    }

    const troupe_err_t err =
        troupe_node_spawn(member->node, &session, TROUPE_WITH(spawn, .args = name, .args_size = sizeof(name)), NULL);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }

    while (err == TROUPE_OK && getchar() != EOF) {
    }

    const troupe_err_t leave_err = troupe_leave(&member);
    return err == TROUPE_OK && leave_err == TROUPE_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
