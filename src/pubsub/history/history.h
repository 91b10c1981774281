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

/* The arguments of troupe_history_append. */
typedef struct trp_history_append {
    troupe_text_t topic;
    const troupe_history_retention_t *retention;
    troupe_type_t type;
    trp_view_t body;
    /* The message is not published. Instead, all of the topic's subscribers get the entry as a note. */
    bool is_only_note;
} trp_history_append_t;

troupe_err_t trp_history_append(troupe_actor_t *self, const trp_history_append_t *append);

/* Two steps of an append. The first checks the arguments and makes the note, on any thread. The second writes `self`
 * into the note as its origin, and tells it. The caller keeps its reference, and publishes the message. */
troupe_err_t trp_history_pack_append(const trp_pubsub_t *pubsub, const trp_history_append_t *append,
                                     troupe_body_t **ret_body);
troupe_err_t trp_history_send_append(troupe_actor_t *self, troupe_body_t *note);

/* Asks for a replay by `tag`, `after` and `last`. The answer is one REPLAY, in order with the
 * entries that the history owner publishes. Either may be lost: ask again. Errors as troupe_tell. */
troupe_err_t trp_history_ask(troupe_actor_t *self, trp_view_t topic, const troupe_history_options_t *options);

/* troupe_history_read, on any thread. Writes `ret_decoded` if the event's body is an object, which the caller must free. */
bool trp_history_read(const trp_pubsub_t *pubsub, const troupe_message_t *message, troupe_history_event_t *ret_event,
                      trp_decoded_t *ret_decoded);

#endif
