/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/state/stored.h"

#include "actor/api/send.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"
#include "contract/unknown.h"

trp_entity_extra_t *trp_entity_extra(trp_entity_t *entity)
{
    if (entity->extra != nullptr) {
        return entity->extra;
    }

    trp_entity_extra_t *extra = trp_calloc(1, sizeof(*extra));
    if (extra == nullptr) {
        return nullptr;
    }

    extra->entity = entity;
    trp_buf_init(&extra->saved, TRP_TRANSACTION_SIZE_MAX);
    trp_buf_init(&extra->unknown, TRP_TRANSACTION_SIZE_MAX);
    trp_buf_init(&extra->unknown_events, TRP_TRANSACTION_SIZE_MAX);
    entity->extra = extra;
    return extra;
}

troupe_err_t trp_stored_decode(trp_types_t *types, const troupe_store_row_t *row, troupe_message_t *ret_message)
{
    troupe_message_t message = {.size = row->body.size};
    if (trp_types_find(types, row->type.data, row->type.size, &message.type) != TROUPE_OK) {
        return TROUPE_ETYPE;
    }

    const trp_type_t *type = trp_types_at(types, message.type.id);
    if (type->layout == nullptr && type->version != row->version) {
        return TROUPE_ETYPE;
    }

    void *body = nullptr;
    if (type->decode != nullptr) {
        if (type->decode(row->body.data, row->body.size, &body) != TROUPE_OK) {
            return TROUPE_EBODY;
        }
        message.size = 0;
    } else if (!trp_types_fits(types, message.type, message.size)) {
        return TROUPE_EBODY;
    } else {
        body = trp_memdup(row->body.data, row->body.size); /* A row is not aligned. */
        if (body == nullptr) {
            return TROUPE_ENOMEM;
        }
    }

    message.body = body;
    *ret_message = message;
    return TROUPE_OK;
}

void trp_stored_free(trp_types_t *types, const troupe_message_t *message)
{
    const trp_type_t *type = trp_types_at(types, message->type.id);
    void *body = (void *)(uintptr_t)message->body;
    if (type->decode != nullptr) {
        type->free_object(body);
    } else {
        trp_free(body);
    }
}

troupe_err_t trp_stored_deliver(troupe_actor_t *self, troupe_receive_fn fn, const troupe_store_row_t *row)
{
    troupe_message_t message;
    TROUPE_TRY(trp_stored_decode(self->dispatcher->types, row, &message));
    const troupe_err_t err = fn(self, self->state, &message);
    trp_stored_free(self->dispatcher->types, &message);
    return err;
}

troupe_err_t trp_stored_note_unknown(trp_entity_t *entity, const troupe_store_row_t *row, bool is_state)
{
    trp_types_t *types = entity->cell->dispatcher->types;
    troupe_type_t id;
    if (trp_types_find(types, row->type.data, row->type.size, &id) != TROUPE_OK) {
        return TROUPE_OK;
    }

    const troupe_layout_t *layout = trp_types_at(types, id.id)->layout;
    if (layout == nullptr) {
        return TROUPE_OK;
    }

    const trp_view_t body = trp_view_make(row->body.data, row->body.size);
    const trp_unknown_t unknown = trp_unknown_find(layout, body);
    if (unknown == TRP_UNKNOWN_NONE) {
        return TROUPE_OK;
    }

    trp_entity_extra_t *extra = trp_entity_extra(entity);
    if (extra == nullptr) {
        return TROUPE_ENOMEM;
    }

    if (unknown == TRP_UNKNOWN_CHOICE) {
        extra->would_erase = true;
    }
    if (is_state) {
        trp_buf_clear(&extra->unknown);
        extra->unknown_type = trp_types_first_id(types, id.id);
        return trp_buf_append(&extra->unknown, body.data, body.size);
    }

    const troupe_err_t err = trp_unknown_add_element(&extra->unknown_events, layout, body);
    if (err == TROUPE_ETOOBIG) {
        extra->would_erase = true;
        return TROUPE_OK;
    }
    return err;
}

/* The state that is being saved becomes the one that the next save inherits from. */
static troupe_err_t stored_replace_unknown(trp_entity_extra_t *extra, const troupe_layout_t *layout, trp_view_t state)
{
    const size_t size = extra->unknown.size;
    trp_buf_clear(&extra->unknown);
    if (trp_unknown_find(layout, state) != TRP_UNKNOWN_NONE &&
        trp_buf_append(&extra->unknown, state.data, state.size) != TROUPE_OK) {
        extra->unknown.size = size;
        return TROUPE_ENOMEM;
    }

    trp_buf_clear(&extra->unknown_events);
    trp_buf_trim(&extra->unknown_events, 0);
    return TROUPE_OK;
}

/* A removed message counts too: the program may have moved or changed it, and a save does not show that. */
static void stored_report_dropped(const trp_entity_t *entity, const troupe_layout_t *layout, trp_view_t state)
{
    const size_t stored =
        trp_unknown_count(layout, trp_buf_view(&entity->extra->unknown), trp_buf_view(&entity->extra->unknown_events));
    const size_t kept = trp_unknown_count(layout, state, trp_view_make("", 0));
    if (kept < stored) {
        atomic_fetch_add(&trp_entity_config(entity)->kind->fields_dropped, stored - kept);
        trp_stored_log(entity, TROUPE_LOG_ERROR, "entity.fields_dropped",
                       "the save drops fields of a newer contract, because their message was removed, "
                       "moved, or changed without an id");
    }
}

troupe_err_t trp_stored_keep_unknown(const trp_entity_t *entity, troupe_type_t type, troupe_store_row_t *row)
{
    trp_entity_extra_t *extra = entity->extra;
    if (extra == nullptr || extra->unknown.size + extra->unknown_events.size == 0) {
        return TROUPE_OK;
    }

    trp_buf_t *out = &trp_local_of(entity->cell->dispatcher)->entry;
    const troupe_layout_t *layout = trp_types_at(entity->cell->dispatcher->types, type.id)->layout;
    const uint16_t id = trp_types_first_id(entity->cell->dispatcher->types, type.id);
    troupe_err_t err = TROUPE_EVERSION;
    trp_buf_clear(out);

    const bool is_same_type = extra->unknown.size == 0 || extra->unknown_type == id;
    if (layout != nullptr && !extra->would_erase && is_same_type) {
        err = trp_unknown_merge(layout, trp_view_make(row->body.data, row->body.size), trp_buf_view(&extra->unknown),
                                trp_buf_view(&extra->unknown_events), out);
    }

    if (err == TROUPE_EVERSION) {
        trp_stored_log(entity, TROUPE_LOG_ERROR, "entity.save_refused",
                       "the save would erase what a newer contract has stored; upgrade this program, or "
                       "reserve the numbers that it has removed");
    }

    TROUPE_TRY(err);
    if (out->size > trp_or(layout->size_max, TROUPE_ENTITY_BODY_SIZE_MAX)) {
        return TROUPE_ETOOBIG;
    }

    row->body = (troupe_text_t){.data = (const char *)out->data, .size = out->size};
    extra->unknown_type = id;
    stored_report_dropped(entity, layout, trp_buf_view(out));
    return stored_replace_unknown(extra, layout, trp_buf_view(out));
}

void trp_stored_log(const trp_entity_t *entity, troupe_log_level_t level, const char *event, const char *text)
{
    char escaped[TRP_LOG_TEXT_SIZE_MAX / 2];
    trp_dispatcher_t *d = entity->cell->dispatcher;
    trp_local_t *local = trp_local_of(d);
    const troupe_text_t key = trp_entity_key(entity);
    TRP_LOG_LIMITED(local->entities->log, &local->notice_limit, d->now, TROUPE_LOG_ENTITY, level, event,
                    "kind=%s key=%s text=%s", trp_entity_config(entity)->kind->name,
                    trp_text_escape(escaped, sizeof(escaped), key.data, key.size), text);
}

void trp_stored_report(const trp_entity_t *entity, const char *what, uint64_t seq, troupe_err_t error)
{
    char text[TRP_LOG_TEXT_SIZE_MAX / 2];
    trp_dispatcher_t *d = entity->cell->dispatcher;
    trp_local_t *local = trp_local_of(d);
    const troupe_text_t key = trp_entity_key(entity);
    TRP_LOG_LIMITED(local->entities->log, &local->log_limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR,
                    "entity.failed", "kind=%s key=%s in=%s seq=%llu error=%s", trp_entity_config(entity)->kind->name,
                    trp_text_escape(text, sizeof(text), key.data, key.size), what, (unsigned long long)seq,
                    troupe_err_name(error));
}

void trp_stored_report_handler(const trp_entity_t *entity, troupe_err_t error, const char *text)
{
    char escaped[2][TRP_LOG_TEXT_SIZE_MAX / 2];
    trp_dispatcher_t *d = entity->cell->dispatcher;
    trp_local_t *local = trp_local_of(d);
    const troupe_text_t key = trp_entity_key(entity);

    if (text == nullptr) {
        text = troupe_err_text(error);
    }

    TRP_LOG_LIMITED(local->entities->log, &local->handler_limit, d->now, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN,
                    "entity.handler_failed", "kind=%s key=%s error=%s text=%s", trp_entity_config(entity)->kind->name,
                    trp_text_escape(escaped[0], sizeof(escaped[0]), key.data, key.size), troupe_err_name(error),
                    trp_text_escape(escaped[1], sizeof(escaped[1]), text, strlen(text)));
}
