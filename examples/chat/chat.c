/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A chat of two nodes over a topic.
 *
 *     chat                              both nodes in this one process, a short talk, the end
 *     chat NAME ADDRESS [SEED]          one node of a real cluster; what you type is said to all
 *
 * In two terminals:   chat ada 127.0.0.1:7001
 *                     chat ben 127.0.0.1:7002 127.0.0.1:7001  */

#define _GNU_SOURCE /* memmem */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

static const char room[] = "chat.lobby";

/* ---- the chatter: an actor that says what it is told to say and prints what it hears --------------- */

typedef struct chatter {
    char name[32];
    troupe_ref_t owner; /* An inbox that hears of each line printed; none in a terminal. */
} chatter_t;

static troupe_err_t chatter_init(troupe_actor_t *self, void *state, const void *args)
{
    chatter_t *chatter = state;
    *chatter = *(const chatter_t *)args;
    /* The acknowledgement comes when every member knows of the subscription. */
    return troupe_topic_subscribe(self, room, TROUPE_WITH(subscribe, .cluster = true));
}

static troupe_err_t chatter_tell_owner(troupe_actor_t *self, const chatter_t *chatter,
                                       const void *text, size_t size)
{
    if (troupe_ref_is_none(chatter->owner)) {
        return TROUPE_OK;
    }
    return troupe_tell(self, chatter->owner, TROUPE_TYPE_TEXT, text, size);
}

static troupe_err_t chatter_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    chatter_t *chatter = state;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        return chatter_tell_owner(self, chatter, "ready", 5);
    }
    if (message->type.id == TROUPE_TYPE_BYTES.id) { /* To be said: published to the room. */
        char line[512];
        snprintf(line, sizeof(line), "<%s> %.*s", chatter->name, (int)message->size,
                 (const char *)message->body);
        return troupe_topic_publish(self, room, NULL, TROUPE_TYPE_TEXT, line, strlen(line));
    }
    printf("%s sees %.*s\n", chatter->name, (int)message->size, (const char *)message->body);
    fflush(stdout);
    return chatter_tell_owner(self, chatter, message->body, message->size);
}

static const troupe_behavior_t chatter_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "chatter",
    .state_size = sizeof(chatter_t),
    .init = chatter_init,
    .receive = chatter_receive,
};

/* ---- a person: a node with one chatter ------------------------------------------------------- */

typedef struct person {
    troupe_joined_t *member;
    troupe_ref_t chatter;
} person_t;

/* Without a seed, the node founds the cluster. With one, it is a guest even on a fixed port, so it may be killed without
 * harm to the others. */
static troupe_err_t join(person_t *person, const char *address, const char *seed)
{
    char defaults[512];
    snprintf(defaults, sizeof(defaults), "{cluster.name: chat, cluster.guest: %s, node.bind: '%s'}",
             seed != NULL ? "true" : "false", address);
    return troupe_join(TROUPE_WITH(join, .seeds = seed, .defaults = defaults, .reconnect = true),
                       &person->member);
}

static troupe_err_t spawn_chatter(person_t *person, const char *name, troupe_ref_t owner)
{
    chatter_t args = {.owner = owner};
    snprintf(args.name, sizeof(args.name), "%s", name);
    const troupe_spawn_options_t *options =
        TROUPE_WITH(spawn, .name = "chatter", .args = &args, .args_size = sizeof(args));
    return troupe_node_spawn(person->member->node, &chatter_behavior, options, &person->chatter);
}

/* Waits until the chatter has said that it heard a line with these words. */
static troupe_err_t wait_for(const person_t *person, const char *words)
{
    bool is_found = false;
    while (!is_found) {
        troupe_letter_t *letter = NULL;
        TROUPE_TRY(troupe_inbox_receive(person->member->inbox, 20000, &letter));
        const troupe_message_t *message = troupe_letter_message(letter);
        is_found = memmem(message->body, message->size, words, strlen(words)) != NULL;
        troupe_letter_free(&letter);
    }
    return TROUPE_OK;
}

static troupe_err_t say(const person_t *person, const char *words)
{
    return troupe_inbox_tell(person->member->inbox, person->chatter, TROUPE_TYPE_BYTES, words,
                             strlen(words), 5000);
}

/* ---- both in one process --------------------------------------------------------------------- */

static troupe_err_t talk(person_t *ada, person_t *ben)
{
    TROUPE_TRY(join(ada, "127.0.0.1:0", NULL));
    TROUPE_TRY(join(ben, "127.0.0.1:0", troupe_node_address(ada->member->node)));
    TROUPE_TRY(spawn_chatter(ada, "ada", troupe_inbox_ref(ada->member->inbox)));
    TROUPE_TRY(spawn_chatter(ben, "ben", troupe_inbox_ref(ben->member->inbox)));
    TROUPE_TRY(wait_for(ada, "ready"));
    TROUPE_TRY(wait_for(ben, "ready"));

    TROUPE_TRY(say(ada, "Good evening, Ben."));
    TROUPE_TRY(wait_for(ben, "Good evening"));
    TROUPE_TRY(say(ben, "Good evening, Ada."));
    TROUPE_TRY(wait_for(ada, "Good evening, Ada"));
    TROUPE_TRY(say(ada, "Good night."));
    return wait_for(ben, "Good night");
}

/* ---- one node in a terminal ------------------------------------------------------------------ */

/* If the founder restarts, a guest comes back by itself. Lines that are typed meanwhile reach no other node. */
static troupe_err_t chat(person_t *person, const char *name, const char *address, const char *seed)
{
    char line[256];
    TROUPE_TRY(join(person, address, seed));
    TROUPE_TRY(spawn_chatter(person, name, troupe_ref_none()));
    printf("%s is at %s; type, and end with Ctrl-D\n", name,
           troupe_node_address(person->member->node));
    while (fgets(line, sizeof(line), stdin) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        TROUPE_TRY(say(person, line));
    }
    return TROUPE_OK;
}

/* Prints an error, and returns whether there was one. */
static bool report(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    return err != TROUPE_OK;
}

int main(int argc, char **argv)
{
    person_t first = {0};
    person_t second = {0};
    troupe_err_t err;
    if (argc == 1) {
        err = talk(&first, &second);
    } else if (argc == 3 || argc == 4) {
        err = chat(&first, argv[1], argv[2], argc == 4 ? argv[3] : NULL);
    } else {
        fprintf(stderr, "usage: chat [NAME ADDRESS [SEED]]\n");
        return EXIT_FAILURE;
    }
    bool has_failed = report(err);
    has_failed |= report(troupe_leave(&second.member)); /* NULL is allowed. */
    has_failed |= report(troupe_leave(&first.member));
    return has_failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
