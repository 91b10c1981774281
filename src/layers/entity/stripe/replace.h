/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Replaces an entity that has failed, even if no mail comes, because its subscriptions, plain timers and consumers have
 * ended with it. The stripe keeps a record for each such key:
 *
 *     failure --> waiting --the delay is over: start--> running --no failure for a while--> no record
 *                    ^                                     |
 *                    `------ failure: twice the delay -----'
 *
 * Work that succeeds resets the delay. The first mail and the first tick are no proof of work, because each `start` may
 * cause them. Only the first message of each activation is looked at, so healthy entities pay nothing for each message.
 *
 * Mail starts the key at any time, as it starts any other. A singleton and a state in memory need no record.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STRIPE_REPLACE_H
#define TROUPE_ENTITY_STRIPE_REPLACE_H

#include "entity/local.h"

/* The hooks `may_run`, `settle` and `ended`. */
bool trp_replace_may_run(trp_dispatcher_t *d, troupe_actor_t *cell);
void trp_replace_settle(trp_dispatcher_t *d, troupe_actor_t *cell);
void trp_replace_ended(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t reason);

void trp_replace_fini(trp_dispatcher_t *d, trp_kind_stripe_t *stripe);

#endif
