/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program on troupe_main whose dispatchers a test can block. It has an actor /user/GROUP in each of the groups
 * `default` and `blocking`. At a message, the actor prints a line, and waits for a byte on standard input. With
 * the variable BLOCKER_AT_STOP, its `stop` callback waits for a byte too. With BLOCKER_IN_SETUP, its setup waits
 * for the join, and then for a byte. */

#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

static troupe_err_t blocker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    (void)puts("blocked");
    (void)fflush(stdout);
    (void)getchar();
    return TROUPE_OK;
}

static void blocker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    if (getenv("BLOCKER_AT_STOP") != NULL) { /* NOLINT(concurrency-mt-unsafe): nobody sets one. */
        (void)getchar();
    }
}

static const troupe_behavior_t blocker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "blocker",
    .receive = blocker_receive,
    .stop = blocker_stop,
};

static troupe_err_t blocker_spawn(troupe_node_t *node, const char *group)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = group;
    options.group = group;
    return troupe_node_spawn(node, &blocker_behavior, &options, NULL);
}

static troupe_err_t blocker_setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    if (getenv("BLOCKER_IN_SETUP") != nullptr) { /* NOLINT(concurrency-mt-unsafe): nobody sets one. */
        (void)puts("setup");
        (void)fflush(stdout);
        TROUPE_TRY(troupe_node_wait_up(node, UINT32_MAX));
        (void)getchar();
    }

    troupe_err_t err = blocker_spawn(node, "default");
    return err == TROUPE_OK ? blocker_spawn(node, "blocking") : err;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, blocker_setup, NULL);
}
