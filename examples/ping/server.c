/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The server of a load test. Clients need no node: they connect to its endpoint.
 *
 *     $ ping-server --endpoint.address=127.0.0.1:7000 */

#include <stdio.h>

#include <troupe/troupe.h>

#include "ping.troupe.h"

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

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const ping_host_methods_t methods = {.ping1 = ping1, .ping2 = ping2};
    static const troupe_behavior_t behavior = {.name = "host",
                                               .state_size = sizeof(counts_t),
                                               .stop = stop};
    (void)config;
    (void)user;
    const troupe_servant_t servant = ping_host_servant(&methods, &behavior);
    return troupe_serve(node, &servant, NULL, NULL);
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
