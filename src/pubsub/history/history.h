/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends and reads notes as actors' messages. Readers and history owners use this, and so does the hub.
 *
 * Thread rule: in a callback of `self`, on a node that runs pub/sub. */

#ifndef TROUPE_PUBSUB_HISTORY_HISTORY_H
#define TROUPE_PUBSUB_HISTORY_HISTORY_H

#include "actor/api/memory.h"
#include "pubsub/history/store.h"
#include "pubsub/pubsub.h"

/* The common checks of the public functions. ETHREAD; ENOTREADY; EINVAL: the topic's name is invalid. */
troupe_err_t trp_history_check(const troupe_actor_t *self, troupe_text_t topic);

/* The note as a body, with the excerpt's position and entries unless that is NULL. EOVERLOAD. */
troupe_err_t trp_history_pack(const troupe_actor_t *self, const trp_history_note_t *note, const trp_excerpt_t *excerpt,
                              troupe_body_t **ret_body);
/* ETYPE: it is another message; EPROTOCOL. */
troupe_err_t trp_history_unpack(const troupe_actor_t *self, const troupe_message_t *message,
                                trp_history_note_t *ret_note);

/* Packs and tells it. Errors as troupe_tell. */
troupe_err_t trp_history_tell(troupe_actor_t *self, troupe_ref_t to, const trp_history_note_t *note,
                              const trp_excerpt_t *excerpt);

/* Asks for a replay by `tag`, `after` and `last`. The answer is one REPLAY, in order with the
 * entries that the history owner publishes. Either may be lost: ask again. Errors as troupe_tell. */
troupe_err_t trp_history_ask(troupe_actor_t *self, trp_view_t topic, const troupe_history_options_t *options);

/* troupe_history_read, on any thread. Writes `ret_decoded` if the event's body is an object, which the caller must free. */
bool trp_history_read(const trp_pubsub_t *pubsub, const troupe_message_t *message, troupe_history_event_t *ret_event,
                      trp_decoded_t *ret_decoded);

#endif
