/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the cycles of waits that lead through a question.
 *
 *     publisher --waits for credit--> subscriber --waits for an answer--> (other actors) --> publisher
 *
 * An asker does not know where its question is, because routers, topics, services and entities pass it on. The actor that
 * has the question does know the asker. So an actor that waits for credit sends a *probe* to each asker in its mailbox,
 * which passes it on to its own askers. A receiver that gets a probe names the asked actor as the root of its notices,
 * and flow/sender/credits.c finds the cycle.
 *
 * A program can also wait in ways that the node does not see. So a probe that finds no such receiver goes to the root of
 * the wait for credit. If that actor is idle, it logs the paths that the probe has collected.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_ASK_PROBE_H
#define TROUPE_ACTOR_BEHAVIOR_ASK_PROBE_H

#include "actor/flow/notice_format.h"
#include "base/clock.h"

constexpr uint64_t TRP_ASK_PROBE_NS = 50 * TRP_NS_PER_MS; /* The least time between two searches of a mailbox. */

/* Probes one asker of an actor whose wait for credit ends at `root`. */
void trp_ask_probe(trp_dispatcher_t *d, const troupe_actor_t *cell, trp_wait_root_t root, troupe_ref_t asker);
/* Probes all askers in its mailbox, unless that was done recently. Returns whether it has sent a probe. */
bool trp_ask_probe_mail(trp_dispatcher_t *d, troupe_actor_t *cell, trp_wait_root_t root);

/* Takes a TRP_NOTICE_PROBE or a TRP_NOTICE_BLOCKED, on any dispatcher. */
void trp_ask_probe_take(trp_dispatcher_t *d, const trp_notice_t *notice, trp_view_t paths);

#endif
