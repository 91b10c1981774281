/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/state/stored.h"

#include "base/memory.h"
#include "base/text.h"

troupe_err_t trp_stored_deliver(troupe_actor_t *self, troupe_receive_fn fn,
                                const troupe_store_row_t *row)
{
    trp_types_t *types = self->dispatcher->types;
    troupe_message_t message = {.size = row->body.size};
    if (trp_types_find(types, row->type.data, row->type.size, &message.type) != TROUPE_OK) {
        return TROUPE_ETYPE;
    }
    const trp_type_t *type = trp_types_at(types, message.type.id);
    if (type->layout == NULL && type->version != row->version) {
        return TROUPE_ETYPE;
    }
    void *body = NULL;
    if (type->decode != NULL) {
        if (type->decode(row->body.data, row->body.size, &body) != TROUPE_OK) {
            return TROUPE_EBODY;
        }
        message.size = 0;
    } else if (!trp_types_fits(types, message.type, message.size)) {
        return TROUPE_EBODY;
    } else if ((body = trp_memdup(row->body.data, row->body.size)) ==
               NULL) { /* A row is not aligned. */
        return TROUPE_ENOMEM;
    }
    message.body = body;
    troupe_err_t err = fn(self, self->state, &message);
    (type->decode != NULL ? type->free_object : trp_free)(body);
    return err;
}

void trp_stored_report(const trp_entity_t *entity, const char *what, uint64_t seq,
                       troupe_err_t error)
{
    char text[TRP_LOG_TEXT_SIZE_MAX / 2];
    trp_dispatcher_t *d = entity->cell->dispatcher;
    trp_local_t *local = trp_local_of(d);
    const troupe_text_t key = trp_entity_key(entity);
    TRP_LOG_LIMITED(local->entities->log, &local->log_limit, d->now, TROUPE_LOG_ENTITY,
                    TROUPE_LOG_ERROR, "entity.failed", "kind=%s key=%s in=%s seq=%llu error=%s",
                    trp_entity_config(entity)->kind->name,
                    trp_text_escape(text, sizeof(text), key.data, key.size), what,
                    (unsigned long long)seq, troupe_err_name(error));
}
