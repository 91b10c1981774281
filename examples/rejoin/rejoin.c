/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A service that stays in its cluster. After a long pause or a split the others may have given its node up:
 * its actors are stopped then, and the service makes a new node with all that belongs to one.
 * troupe_main does this by itself, so only a server with its own `main` needs this code. A guest comes back
 * by itself.
 *
 * In two terminals, and then try `kill -STOP` on the second, wait 10 s, and `kill -CONT`:
 *     $ rejoin 127.0.0.1:7001
 *     $ rejoin 127.0.0.1:7002 127.0.0.1:7001 */

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

static const char topic_name[] = "who.serves";

/* ---- the service's work ----------------------------------------------------------------------------- */

/* Says twice a second that it is there. */
static troupe_err_t worker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_every(self, 1, 500, TROUPE_TYPE_TEXT, "I do", 4);
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    return troupe_topic_publish(self, topic_name, NULL, message->type, message->body,
                                message->size);
}

static const troupe_behavior_t worker_behavior = {
    .name = "worker",
    .init = worker_init,
    .receive = worker_receive,
};

/* ---- a node, and the next one ------------------------------------------------------------------------ */

typedef struct service {
    const char *address;
    const char *seed;
    troupe_node_t *node; /* The present one. */
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    troupe_node_state_t state; /* Of the node, as it has told. */
} service_t;

/* On a thread of the node, which can't stop itself: the service's own thread is woken for that. */
static void service_on_state(troupe_node_t *node, troupe_node_state_t state, troupe_err_t reason,
                             void *user)
{
    service_t *service = user;
    (void)node;
    (void)reason;
    pthread_mutex_lock(&service->mutex);
    service->state = state;
    pthread_cond_signal(&service->changed);
    pthread_mutex_unlock(&service->mutex);
}

/* All that belongs to one node is made here: actors, topics, listeners. What is to outlive it is kept
 * by the program. */
static troupe_err_t service_open(service_t *service)
{
    const troupe_node_options_t *options = TROUPE_WITH(
        node, .cluster_name = "rejoin", .bind = service->address, .seeds = {&service->seed, 1},
        .on_state = service_on_state, .on_state_user = service);
    service->state = TROUPE_NODE_CREATED;
    /* The next node inherits the peers of the last one, and whether it lost a split. */
    if (service->node == NULL) {
        TROUPE_TRY(troupe_node_create(options, &service->node));
    } else {
        TROUPE_TRY(troupe_node_recreate(options, &service->node));
    }
    TROUPE_TRY(troupe_node_start(service->node));
    TROUPE_TRY(troupe_node_wait_up(service->node, 60000));
    return troupe_node_spawn(service->node, &worker_behavior, NULL, NULL);
}

/* Waits until the node is no member any more. A node that is told to leave has `left`. */
static void service_wait(service_t *service)
{
    pthread_mutex_lock(&service->mutex);
    while (service->state != TROUPE_NODE_DOWN && service->state != TROUPE_NODE_LEFT) {
        pthread_cond_wait(&service->changed, &service->mutex);
    }
    pthread_mutex_unlock(&service->mutex);
}

static int service_run(service_t *service)
{
    for (int number = 1;; number++) {
        troupe_err_t err = service_open(service);
        if (err == TROUPE_OK) {
            printf("Node %d serves.\n", number);
            service_wait(service);
        }
        /* It may have been given up at any time, also before all was made. */
        bool is_down = troupe_node_state(service->node) == TROUPE_NODE_DOWN;
        if (service->node != NULL) {
            (void)!troupe_node_stop(service->node, TROUPE_STOP_DEFAULT);
        }
        if (is_down) {
            printf("The others have given node %d up.\n", number);
            continue;
        }
        troupe_node_destroy(&service->node);
        if (err != TROUPE_OK) {
            fprintf(stderr, "node %d: %s\n", number, troupe_err_text(err));
            return EXIT_FAILURE;
        }
        printf("Node %d was told to leave.\n", number);
        return EXIT_SUCCESS;
    }
}

int main(int argc, char **argv)
{
    if (argc != 2 && argc != 3) {
        fprintf(stderr, "usage: rejoin ADDRESS [SEED]\n");
        return EXIT_FAILURE;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    service_t service = {.address = argv[1],
                         .seed = argc == 3 ? argv[2] : argv[1],
                         .mutex = PTHREAD_MUTEX_INITIALIZER,
                         .changed = PTHREAD_COND_INITIALIZER};
    return service_run(&service);
}
