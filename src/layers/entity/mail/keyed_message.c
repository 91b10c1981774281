/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/mail/keyed_message.h"

#include "actor/api/mailbox.h"
#include "actor/api/send.h"
#include "base/text.h"

constexpr size_t KEYED_MESSAGE_SIZE_MAX = TROUPE_BULK_SIZE_MAX;
constexpr size_t KEYED_MESSAGE_OBJECT_SIZE = 256; /* The first guess at an object's encoded size. */

/* An object needs no size here. */
static TRP_COLD troupe_err_t keyed_message_refuse(const trp_types_t *types, troupe_err_t err,
                                                  const trp_typed_body_t *body, size_t size)
{
    return trp_refusal_of_body(TRP_CALLER_AS("a send or a save, for an entity or a durable topic", types->node), err,
                               body->type, body->data, size);
}

troupe_err_t trp_typed_body_encode(trp_types_t *types, const trp_typed_body_t *body, trp_buf_t *scratch,
                                   trp_view_t *ret_bytes)
{
    const trp_type_t *type = trp_types_at(types, body->type.id);
    if (type == nullptr || type->encode == nullptr) {
        *ret_bytes = trp_view_make(body->data, body->size);
        troupe_err_t err = trp_types_check(types, body->type, body->size);
        if (err == TROUPE_OK && body->data == nullptr && body->size > 0) {
            err = TROUPE_EINVAL;
        }
        if (err != TROUPE_OK) {
            return keyed_message_refuse(types, err, body, body->size);
        }
        return TROUPE_OK;
    }

    if (body->data == nullptr) {
        return keyed_message_refuse(types, TROUPE_EINVAL, body, TROUPE_SIZE_OBJECT);
    }

    /* The encoder tells the size that it needs, so a second round has enough space. */
    size_t size = KEYED_MESSAGE_OBJECT_SIZE;
    trp_buf_clear(scratch);
    do {
        troupe_err_t err = trp_buf_reserve(scratch, size);
        if (err == TROUPE_OK) {
            err = type->encode(body->data, scratch->data, scratch->capacity, &size);
        }

        if (err != TROUPE_OK) {
            return keyed_message_refuse(types, err, body, TROUPE_SIZE_OBJECT);
        }
        if (size > type->size_max) {
            return TROUPE_ETOOBIG;
        }
    } while (size > scratch->capacity);

    *ret_bytes = trp_view_make(scratch->data, size);
    return TROUPE_OK;
}

trp_message_t *trp_keyed_message_take_large(trp_local_t *local, uint32_t words, size_t size)
{
    if (size > KEYED_MESSAGE_SIZE_MAX) {
        return nullptr;
    }

    trp_body_t *body = trp_body_new(local->d->runtime->depot, size, false);
    if (body == nullptr) {
        return nullptr;
    }

    trp_message_t *message =
        trp_message_take(&local->d->pool, words, sizeof(trp_body_t *) + sizeof(trp_deadline_t), false);
    if (message == nullptr) {
        troupe_body_unref(&body);
        return nullptr;
    }

    body->type = local->entities->local_type.id;
    message->flags |= TRP_MESSAGE_SHARED;
    message->size = (uint32_t)size;
    memcpy(trp_message_payload(message), &body, sizeof(trp_body_t *));
    return message;
}

void trp_keyed_message_set_headers(trp_local_t *local, trp_message_t *message, trp_view_t headers)
{
    trp_body_t *body = trp_body_with_headers(local->d->runtime->depot, message->type,
                                             trp_view_make(trp_keyed_message_bytes(message), message->size), headers);
    if (body == nullptr) {
        return;
    }

    if ((message->flags & TRP_MESSAGE_SHARED) != 0) {
        trp_body_unref(trp_message_body(message));
    }

    message->flags |= TRP_MESSAGE_SHARED;
    memcpy(trp_message_payload(message), &body, sizeof(trp_body_t *));
}

bool trp_keyed_message_make_writable(trp_message_t *message)
{
    trp_body_t *mapped = trp_message_body(message);
    const trp_view_t headers = trp_body_headers(mapped);
    const bool is_slice = !mapped->is_object && headers.size > 0 && mapped->external != nullptr;
    if (!mapped->is_object) {
        message->size = (uint32_t)mapped->size;
    }

    if (!trp_body_is_shared(mapped) && !is_slice) {
        return true;
    }

    trp_body_t *copy = trp_body_with_headers(mapped->depot, mapped->type,
                                             trp_view_make(trp_body_bytes(mapped), mapped->size), headers);
    if (copy == nullptr) {
        return false;
    }

    memcpy(trp_message_payload(message), &copy, sizeof(trp_body_t *));
    trp_body_unref(mapped);
    return true;
}

/* ---- types on the wire ----------------------------------------------------------------------- */

/* Versions of a contract's message may differ, as far as its decoder allows. Other types must have the same version. */
static uint64_t keyed_message_tag(const trp_type_t *type)
{
    uint64_t version = type->layout != nullptr ? 0 : type->version;
    return trp_type_tag(trp_view_from_string(type->name), version);
}

/* Adds the types that were registered since the last call, as far as there is memory. */
static TRP_NOINLINE void keyed_message_learn_types(trp_local_t *local)
{
    for (size_t id = local->tags.size / sizeof(uint64_t); id < TROUPE_TYPES_MAX; id++) {
        const trp_type_t *type = trp_types_at(local->d->types, (uint16_t)id);
        if (type == nullptr && id > 0) {
            return;
        }

        uint64_t tag = 0;
        if (type != nullptr && !type->is_local) {
            tag = keyed_message_tag(type);
        }

        if (tag != 0 && trp_map_put(&local->ids, tag, id) != TROUPE_OK) {
            return;
        }
        if (trp_buf_append_u64(&local->tags, tag) != TROUPE_OK) {
            return;
        }
    }
}

bool trp_keyed_message_export(trp_local_t *local, trp_keyed_message_view_t *keyed)
{
    size_t at = keyed->trailer.type * sizeof(uint64_t);
    if (TRP_UNLIKELY(at >= local->tags.size)) {
        keyed_message_learn_types(local);
    }

    uint64_t tag = 0;
    if (at < local->tags.size) {
        tag = trp_load_le64(local->tags.data + at);
    }
    if (TRP_UNLIKELY(tag == 0)) {
        trp_keyed_message_drop(local, keyed, TROUPE_DROP_UNKNOWN_TYPE);
        return false;
    }

    keyed->trailer.type = tag;
    keyed->message->type = local->entities->wire_type.id;
    return true;
}

/* Returns the type's id, or 0. */
static TRP_NOINLINE uint64_t keyed_message_register_named(trp_local_t *local, uint64_t tag)
{
    (void)trp_types_register_named(local->d->types, tag);
    keyed_message_learn_types(local);
    const uint64_t *id = trp_map_find(&local->ids, tag);
    return id != nullptr ? *id : 0;
}

void trp_keyed_message_import(trp_local_t *local, trp_keyed_message_view_t *keyed)
{
    uint64_t tag = keyed->trailer.type | 1u;

    /* A new type can also take over the tag of a packed one. */
    if (TRP_UNLIKELY(local->tags.size / sizeof(uint64_t) < atomic_load(&local->d->types->len))) {
        keyed_message_learn_types(local);
    }

    const uint64_t *id = trp_map_find(&local->ids, tag);
    if (id != nullptr) {
        keyed->trailer.type = *id;
    } else {
        keyed->trailer.type = keyed_message_register_named(local, tag);
    }
}

/* ---- opening --------------------------------------------------------------------------------- */

void trp_keyed_message_drop(trp_local_t *local, const trp_keyed_message_view_t *keyed, troupe_drop_t reason)
{
    char key[TROUPE_EVENT_TEXT_SIZE];
    trp_dispatcher_t *d = local->d;
    trp_message_t *message = keyed->message;
    trp_dispatcher_drop(d, reason, troupe_ref_none(), trp_message_sender(d, message), (uint16_t)keyed->trailer.type,
                        trp_text_escape(key, sizeof(key), keyed->key.data, keyed->key.size));
    trp_message_free(&d->pool, message);
}

/* Returns TROUPE_DROP_LEN if there is no reason to drop the message, as the next function does. */
static TRP_ALWAYS_INLINE troupe_drop_t keyed_message_decode(trp_dispatcher_t *d, const trp_type_t *type,
                                                            trp_view_t bytes, trp_body_t **ret_body)
{
    *ret_body = trp_flat_body_decode(d->runtime->depot, type, bytes, trp_view_make(nullptr, 0));
    if (*ret_body != nullptr) {
        return TROUPE_DROP_LEN;
    }

    void *object = nullptr;
    if (bytes.size > type->size_max || type->decode(bytes.data, bytes.size, &object) != TROUPE_OK) {
        return TROUPE_DROP_BAD_BODY;
    }

    trp_body_t *body = trp_body_new(d->runtime->depot, 0, false);
    if (body == nullptr || !trp_body_set_object(body, object, trp_type_weigh(type, object, bytes.size))) {
        troupe_body_unref(&body);
        type->free_object(object);
        return TROUPE_DROP_OVERLOAD;
    }

    body->type = type->id;
    body->free_object = type->free_object;
    *ret_body = body;
    return TROUPE_DROP_LEN;
}

static troupe_drop_t keyed_message_keep_headers(trp_dispatcher_t *d, const trp_type_t *type,
                                                const trp_keyed_message_view_t *keyed, trp_body_t **ret_body)
{
    *ret_body = trp_body_with_headers(d->runtime->depot, type->id, keyed->body, trp_message_headers(keyed->message));
    if (*ret_body == nullptr) {
        return TROUPE_DROP_OVERLOAD;
    }

    if (type->decode == nullptr) {
        return TROUPE_DROP_LEN;
    }

    const troupe_err_t err = trp_object_from_bytes(d->runtime, ret_body);
    if (err != TROUPE_OK) {
        return err == TROUPE_EOVERLOAD ? TROUPE_DROP_OVERLOAD : TROUPE_DROP_BAD_BODY;
    }
    return TROUPE_DROP_LEN;
}

/* An object, or a large body, needs a message of its own. */
static TRP_ALWAYS_INLINE trp_message_t *keyed_message_open_anew(trp_local_t *local,
                                                                const trp_keyed_message_view_t *keyed, bool has_headers)
{
    trp_dispatcher_t *d = local->d;
    trp_incoming_t in = {.sender = trp_message_sender(d, keyed->message),
                         .data = keyed->body.data,
                         .size = keyed->body.size,
                         .type = (uint16_t)keyed->trailer.type,
                         .deadline = trp_message_deadline(keyed->message)};

    const trp_type_t *type = trp_types_at(d->types, in.type);
    troupe_drop_t reason = TROUPE_DROP_LEN;
    if (type == nullptr) {
        reason = TROUPE_DROP_UNKNOWN_TYPE;
    } else if (has_headers && in.size >= type->fixed_size && in.size <= type->size_max) {
        reason = keyed_message_keep_headers(d, type, keyed, &in.shared);
    } else if (type->decode != nullptr) {
        reason = keyed_message_decode(d, type, keyed->body, &in.shared);
    } else if (!trp_types_fits(d->types, (troupe_type_t){.id = in.type}, in.size)) {
        reason = in.size > type->size_max ? TROUPE_DROP_OVERSIZE : TROUPE_DROP_BAD_BODY;
    }

    trp_message_t *message = nullptr;
    if (reason == TROUPE_DROP_LEN) {
        message = trp_incoming_block(d, &in, false);
        reason = TROUPE_DROP_OVERLOAD; /* In case there is no message. */
    }
    troupe_body_unref(&in.shared);

    if (message == nullptr) {
        trp_keyed_message_drop(local, keyed, reason);
    } else {
        trp_message_free(&d->pool, keyed->message);
    }
    return message;
}

static TRP_NOINLINE trp_message_t *keyed_message_open_shared(trp_local_t *local, const trp_keyed_message_view_t *keyed)
{
    return keyed_message_open_anew(local, keyed, trp_message_headers(keyed->message).size > 0);
}

/* Only a shared body has headers, so a small object's tell tests none. */
static TRP_NOINLINE trp_message_t *keyed_message_open_slowly(trp_local_t *local, const trp_keyed_message_view_t *keyed)
{
    return keyed_message_open_anew(local, keyed, false);
}

trp_message_t *trp_keyed_message_open(trp_local_t *local, const trp_keyed_message_view_t *keyed)
{
    trp_message_t *message = keyed->message;
    const troupe_type_t type = {.id = (uint16_t)keyed->trailer.type};
    if (TRP_UNLIKELY((message->flags & TRP_MESSAGE_SHARED) != 0)) {
        return keyed_message_open_shared(local, keyed);
    }
    if (TRP_UNLIKELY(!trp_types_fits(local->d->types, type, keyed->body.size))) {
        return keyed_message_open_slowly(local, keyed);
    }

    message->type = type.id;
    message->size = (uint32_t)keyed->body.size;
    return message;
}
