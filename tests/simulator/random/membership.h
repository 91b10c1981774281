/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The invariants of membership. Each is as strong as spec/guarantees.md promises. */

#ifndef TROUPE_SIMULATOR_MEMBERSHIP_H
#define TROUPE_SIMULATOR_MEMBERSHIP_H

#include "simulator/random/record.h"

/* Called with everything that a node reports. `user` is its life. */
void membership_on_state(troupe_node_t *node, troupe_node_state_t state, troupe_err_t reason, void *user);
void membership_on_log(const troupe_log_record_t *line, void *user);
void membership_on_event(life_t *life, const troupe_member_event_t *event);

bool membership_are_one_cluster(const life_t *a, const life_t *b);
/* If the two are in different clusters, the excuse with which one of those was founded. */
excuse_t membership_why_apart(const life_t *a, const life_t *b);

/* With keep-all, a dead member stays for a day unless a new process has its address. */
bool membership_may_linger(const life_t *life);

/* Called as time passes. */
void membership_check(uint64_t elapsed_ms);

/* NULL if all running nodes are up and have the same, true view. Otherwise what is missing. */
const char *membership_divergence(void);

/* At the end of a run. */
void membership_audit(void);

/* Why the node need not serve requests in the present network, once the faults have lasted for a while. */
excuse_t membership_may_not_serve(const life_t *life);

#endif
