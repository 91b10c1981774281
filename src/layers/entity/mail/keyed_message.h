/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keyed messages as message cells, and bodies of any type as bytes. wire.h has the format.
 *
 * Thread rule: owner dispatcher, unless a function says otherwise. */

#ifndef TROUPE_ENTITY_MAIL_KEYED_MESSAGE_H
#define TROUPE_ENTITY_MAIL_KEYED_MESSAGE_H

#include "base/copy.h"
#include "entity/local.h"

/* A body as a program gives it: bytes, or an object. */
typedef struct trp_typed_body {
    troupe_type_t type;
    const void *data;
    size_t size;
} trp_typed_body_t;

/* Checks a body, and gives its bytes. Those of an object lie in `scratch`. EINVAL, ETYPE, ETOOBIG, EBODY, ENOMEM. Any
 * thread. */
troupe_err_t trp_typed_body_encode(trp_types_t *types, const trp_typed_body_t *body, trp_buf_t *scratch,
                                   trp_view_t *ret_bytes);

/* Writes `body`, `key` and the trailer. `out` has room for them. Any thread. */
static inline void trp_keyed_message_write(uint8_t *out, trp_view_t body, troupe_text_t key,
                                           const trp_trailer_t *trailer)
{
    trp_copy(out, body.data, body.size);
    trp_copy(out + body.size, key.data, key.size);
    trp_trailer_put(out + body.size + key.size, trailer);
}

static inline uint8_t *trp_keyed_message_bytes(trp_message_t *message)
{
    uint8_t *bytes = trp_message_payload(message);
    if (TRP_UNLIKELY((message->flags & TRP_MESSAGE_SHARED) != 0)) {
        bytes = (uint8_t *)(uintptr_t)trp_body_bytes(*(trp_body_t **)(void *)bytes);
    }
    return bytes;
}

/* A message with space for a deadline, and a shared body of `size` bytes that are still to be written. NULL: no memory. */
trp_message_t *trp_keyed_message_take_large(trp_local_t *local, uint32_t words, size_t size);

/* A local keyed message without a sender or a target, with `words` words of extension. A question's deadline lies in the
 * keyed message's block, as in any message, and a link carries it. Counts nothing. NULL: no memory. */
static TRP_ALWAYS_INLINE trp_message_t *trp_keyed_message_make_question(trp_local_t *local, uint32_t words,
                                                                        trp_view_t body, troupe_text_t key,
                                                                        const trp_trailer_t *trailer,
                                                                        trp_deadline_t deadline)
{
    size_t size = body.size + key.size + TRP_TRAILER_SIZE;
    trp_message_t *message;
    if (TRP_LIKELY(size + words * sizeof(uint64_t) <= TRP_INLINE_SIZE_MAX)) {
        message = trp_message_take(&local->d->pool, words, size + trp_deadline_size(deadline), false);
    } else {
        message = trp_keyed_message_take_large(local, words, size);
    }

    if (TRP_LIKELY(message != nullptr)) {
        if (deadline != 0) {
            message->size = (uint32_t)size;
            trp_message_set_deadline(message, deadline);
        }
        message->type = local->entities->local_type.id;
        trp_keyed_message_write(trp_keyed_message_bytes(message), body, key, trailer);
    }

    return message;
}

static TRP_ALWAYS_INLINE trp_message_t *trp_keyed_message_make(trp_local_t *local, uint32_t words, trp_view_t body,
                                                               troupe_text_t key, const trp_trailer_t *trailer)
{
    return trp_keyed_message_make_question(local, words, body, key, trailer, 0);
}

/* A keyed message that is known to be valid. Only its holder has its bytes, so it may write the trailer back. */
typedef struct trp_keyed_message_view {
    trp_message_t *message;
    trp_view_t body;
    troupe_text_t key;
    uint8_t *trailer_at;
    trp_trailer_t trailer;
} trp_keyed_message_view_t;

static inline trp_keyed_message_view_t trp_keyed_message_view(trp_message_t *message)
{
    uint8_t *bytes = trp_keyed_message_bytes(message);
    uint8_t *trailer_at = bytes + message->size - TRP_TRAILER_SIZE;
    const trp_trailer_t trailer = trp_trailer_get(trailer_at);
    size_t size = message->size - TRP_TRAILER_SIZE - trailer.key_size;
    return (trp_keyed_message_view_t){.message = message,
                                      .body = {.data = bytes, .size = size},
                                      .key = {.data = (const char *)bytes + size, .size = trailer.key_size},
                                      .trailer_at = trailer_at,
                                      .trailer = trailer};
}

/* Makes a local keyed message one for another node. False: it was dropped. */
bool trp_keyed_message_export(trp_local_t *local, trp_keyed_message_view_t *keyed);

/* Gives a new local keyed message headers, which the message inside will have. Without memory, it goes without them. */
void trp_keyed_message_set_headers(trp_local_t *local, trp_message_t *message, trp_view_t headers);

/* Copies a shared body that cannot be written, and leaves its headers out of the message's size. False: no memory. */
bool trp_keyed_message_make_writable(trp_message_t *message);

/* Sets the view's type to this node's id, or to 0 if the type is unknown. The bytes stay as they are. */
void trp_keyed_message_import(trp_local_t *local, trp_keyed_message_view_t *keyed);

/* Returns the message inside, without a target. NULL: it was dropped. */
trp_message_t *trp_keyed_message_open(trp_local_t *local, const trp_keyed_message_view_t *keyed);

/* Counts, reports and frees it. A dead letter names the inner type and the key. */
void trp_keyed_message_drop(trp_local_t *local, const trp_keyed_message_view_t *keyed, troupe_drop_t reason);

#endif
