/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The writes and messages of a stateful entity's callback. Both are collected until the callback returns:
 *
 *     rows --callback succeeded--> the writer --confirmed--.
 *     sent --------------------------> deferred -----------+--> receivers
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_TRANSACTION_H
#define TROUPE_ENTITY_STATE_TRANSACTION_H

#include "entity/local.h"
#include "entity/mail/keyed_message.h"

/* A deferred message's extension holds the receiver's node, a position, and the entity's actor. */
constexpr uint32_t TRP_DEFERRED_WORDS = 3;

/* Gives the entity that may write now. ETHREAD, EINVAL; EPERM: `self` is not stateful, or is not durable although it
 * must be; EAGAIN: it is loading; ESTOPPED: it has failed. */
troupe_err_t trp_transaction_enter(troupe_actor_t *self, bool must_be_durable, trp_entity_t **ret_entity);

/* A row of the entity's key, with the body and its type. The bytes of an object lie in the dispatcher's scratch
 * buffer. */
troupe_err_t trp_transaction_encode(const trp_entity_t *entity, const trp_typed_body_t *body,
                                    troupe_store_row_t *ret_row);

/* Adds a row for the entity's shard, or for the outbox. ETOOBIG, ENOMEM. */
troupe_err_t trp_transaction_write(trp_entity_t *entity, troupe_store_row_t *row);

/* Takes over a message with TRP_DEFERRED_WORDS, which the running entity sends and has counted as made. */
void trp_transaction_send(trp_local_t *local, trp_message_t *message, troupe_ref_t to);

/* Whether some of its writes are neither confirmed nor lost. */
bool trp_transaction_is_open(const trp_local_t *local, const trp_entity_t *entity);

/* Counts the messages that the entity has told itself and that still wait for a commit. They go to `receiver`. */
uint32_t trp_transaction_redirect(const trp_entity_t *entity, const troupe_actor_t *receiver);

/* Whether a tell to an entity waits for a commit. */
bool trp_transaction_holds_tell(const trp_local_t *local);

/* The hooks of these names, and the writer's task. */
bool trp_transaction_aborted(troupe_actor_t *cell, troupe_abort_t how, troupe_err_t error, const char *text);
void trp_transaction_failed(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t error);
void trp_transaction_settle(trp_dispatcher_t *d, troupe_actor_t *cell);
bool trp_transaction_must_defer(trp_dispatcher_t *d, uint64_t sender);
troupe_err_t trp_transaction_defer(trp_dispatcher_t *d, const trp_outgoing_t *out);
troupe_err_t trp_transaction_defer_effect(trp_dispatcher_t *d, const trp_effect_t *effect);
void trp_transaction_on_confirmed(trp_dispatcher_t *d, void *payload, size_t size);

/* Drops what still waits. Writes that the stop has left uncommitted count as one lost tell. */
void trp_transaction_fini(trp_local_t *local);

/* ---- guard ----------------------------------------------------------------------------------- */

/* Ends a loop in which a stored item crashes the process, and an overdue timer loads it again after each restart.
 *
 * Before an entity starts for such a timer or as a singleton, a *guard* is committed: a cell that counts the tries. It
 * is removed once the entity has started and its due timers have fired. An entity that finds its guard is a *suspect*.
 * Suspects start one at a time, so only the culprit's count goes on rising, until it is refused for a while.
 *
 * The cell is stored as a timer that never fires.
 *
 * Thread rule: owner dispatcher. */

#define TRP_GUARD_NAME "ttroupe:\x01"

static inline bool trp_cell_is_guard(const troupe_store_row_t *row)
{
    return troupe_text_equal(row->name, (troupe_text_t){.data = TRP_GUARD_NAME, .size = sizeof(TRP_GUARD_NAME) - 1});
}

/* Asks for a guard for an entity that has not begun to load. */
void trp_guard_want(trp_entity_t *entity);

/* Looks at a page before the entity gets it. EAGAIN: the guard is being written, so read the page again; EBUSY: another
 * suspect has its turn; EFAILED: the entity must not start; ENOMEM. */
troupe_err_t trp_guard_check(trp_entity_t *entity, const trp_read_t *read);

/* The entity has started, or has ended without a crash. */
void trp_guard_release(trp_entity_t *entity);

#endif
