/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The server of a load test. Clients need no node: they connect to its endpoint.
 *
 *     ping-server [ADDRESS]      127.0.0.1:7000; until SIGINT or SIGTERM */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "ping.troupe.h"

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* The state of the one actor that serves all: no other thread touches it. */
typedef struct counts {
    unsigned long ping1;
    unsigned long ping2;
} counts_t;

static troupe_err_t ping1(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    counts_t *counts = state;
    (void)self;
    (void)call;
    counts->ping1++;
    return TROUPE_OK;
}

static troupe_err_t ping2(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    counts_t *counts = state;
    (void)self;
    (void)call;
    counts->ping2++;
    return TROUPE_OK; /* That is the answer. */
}

static void stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    const counts_t *counts = state;
    (void)self;
    (void)reason;
    printf("%lu one-way, %lu two-way\n", counts->ping1, counts->ping2);
}

int main(int argc, char **argv)
{
    static const ping_host_methods_t methods = {.ping1 = ping1, .ping2 = ping2};
    static const troupe_behavior_t behavior = {.size = sizeof(troupe_behavior_t),
                                               .name = "host",
                                               .state_size = sizeof(counts_t),
                                               .stop = stop};
    const troupe_servant_t servant = ping_host_servant(&methods, &behavior);
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_joined_t *member = NULL;
    troupe_ref_t endpoint;
    sigset_t ends;
    int signal_number = 0;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ends, NULL); /* For the node's threads as well. */
    must(troupe_join(NULL, &member), "join");
    must(troupe_serve(member->node, &servant, NULL, NULL), "serve");
    const char *address = argc > 1 ? argv[1] : "127.0.0.1:7000";
    const troupe_endpoint_options_t *options = TROUPE_WITH(endpoint, .listener.address = address);
    must(troupe_endpoint_open(member->node, options, &endpoint), address);
    must(troupe_listener_get(member->node, endpoint, &info), "endpoint");
    printf("listening at %s\n", info.address);
    fflush(stdout);
    sigwait(&ends, &signal_number);
    must(troupe_leave(&member), "leave");
    return EXIT_SUCCESS;
}
