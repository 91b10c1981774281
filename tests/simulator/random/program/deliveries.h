/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program's own ledger: which numbered message was accepted, and which readers have seen it. */

#ifndef TROUPE_SIMULATOR_PROGRAM_DELIVERIES_H
#define TROUPE_SIMULATOR_PROGRAM_DELIVERIES_H

#include "simulator/random/program/program.h"

/* From its cluster-wide acknowledgement on, a reader is owed the messages of its topic. */
void deliveries_set_subscribed(const step_t *reader, bool is_subscribed);

/* Returns the number that is the body of the sender's next message. */
uint32_t deliveries_begin(const step_t *sender);
/* The send has returned OK. */
void deliveries_accept(uint32_t number);
/* Returns the message's number. */
uint32_t deliveries_see(const step_t *reader, const void *body);
/* A request has its result. */
void deliveries_answer(uint32_t number, troupe_err_t result);
/* Whether a job is unseen, and no member that was owed it stays. A stop reports such jobs. */
bool deliveries_has_lost_jobs(void);

/* Behind a fault a link stalls, lets its senders go, and drops what its queue cannot hold. Returns the count of those
 * drops, or 0 if the plan has no fault. */
uint64_t deliveries_link_drops(void);

/* Call once nothing moves any more. */
void deliveries_audit(void);

#endif
