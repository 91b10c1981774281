/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tells how far an actor gets between two restarts. Counting its successes would cost every message, so a restart marks
 * the first two messages that wait, and a later look finds which one is next:
 *
 *     next is the first     it has failed by itself, as in its init, so a quick restart is useless
 *     next is the second    it has failed on the first, and good messages may be behind that
 *     next is a later one   it has handled a message
 *
 * Only *input* counts. That excludes what a restart brings about: timers, answers, acknowledgements and the actor's
 * messages to itself.
 *
 * Each restart adds to the actor's *debt*, and each message that it handles repays some. The debt grows if more than
 * three messages in five fail. An actor that fails again before it has repaid all *keeps failing*: what it takes is no
 * progress until it has, so that its senders soon stop waiting for it.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_LIFECYCLE_FAILING_H
#define TROUPE_ACTOR_LIFECYCLE_FAILING_H

#include "actor/api/actor.h"

typedef struct trp_failing {
    uintptr_t first; /* The addresses of two messages, or 0. They may have been freed. */
    uintptr_t second;
    uint64_t marked_at;
    uint32_t taken; /* The actor's count of taken messages at its last restart. */
    uint8_t debt;
    bool goes_on;
    bool has_worked; /* It has failed only after it had worked again. Flow control clears this with each sample. */
} trp_failing_t;

/* Call it before a restart's init. */
void trp_failing_mark(trp_failing_t *failing, const troupe_actor_t *cell);

/* Call it when a receive has failed. If no input waited at the last restart, this message counts as the first. */
void trp_failing_note_message(trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *message);

/* Whether the actor has taken any of the input that waited at its last restart. */
bool trp_failing_has_taken_input(const trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash);

/* Call it when a restart begins. `taken` is the actor's count of taken messages. */
void trp_failing_note_restart(trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash,
                              uint32_t taken);

/* Whether the actor keeps failing, and has done so since the last sample. */
bool trp_failing_goes_on(trp_failing_t *failing, const troupe_actor_t *cell, const trp_message_t *stash,
                         uint32_t taken);

/* Whether its debt is so low that a run of bad luck explains it. */
bool trp_failing_mostly_works(const trp_failing_t *failing);

#endif
