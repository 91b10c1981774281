/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The calls that test_refusals.py generates from the public headers. */

#ifndef TROUPE_TESTS_INSTALL_REFUSALS_H
#define TROUPE_TESTS_INSTALL_REFUSALS_H

#include <troupe/troupe.h>

typedef struct handles {
    troupe_node_t *node;
    troupe_actor_t *actor;
    troupe_inbox_t *inbox;
    troupe_port_t *port;
    troupe_hub_t *hub;
    troupe_hub_probe_t *hub_probe;
} handles_t;

typedef struct attempt {
    troupe_err_t (*run)(const handles_t *handles);
    bool needs_actor;
} attempt_t;

extern const attempt_t attempts[];

#endif
