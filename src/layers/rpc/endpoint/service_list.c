/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/service_list.h"

#include <string.h>

#include "actor/api/actor.h"
#include "base/buf.h"
#include "rpc/endpoint/exposed.h"
#include "rpc/internal.h"

#define LIST_SIZE_MAX 60000u

typedef struct list_writer {
    const trp_exposed_t *exposed; /* May be NULL. */
    trp_buf_t rows;
    troupe_err_t error;
} list_writer_t;

static troupe_err_t list_add(trp_buf_t *rows, const troupe_service_info_t *info, size_t name_size)
{
    uint8_t head[TRP_OFFER_SIZE];
    trp_store_le64(head, info->hash);
    head[8] = (uint8_t)info->instances;
    head[9] = (uint8_t)name_size;
    TROUPE_TRY(trp_buf_append(rows, head, sizeof(head)));
    return trp_buf_append(rows, info->name, name_size);
}

/* Several servants of one version are one row. */
static bool list_has(const trp_buf_t *rows, const troupe_service_info_t *info, size_t name_size)
{
    for (size_t at = 0; at < rows->size; at += TRP_OFFER_SIZE + rows->data[at + 9]) {
        if (trp_load_le64(rows->data + at) == info->hash && rows->data[at + 9] == name_size &&
            memcmp(rows->data + at + TRP_OFFER_SIZE, info->name, name_size) == 0) {
            return true;
        }
    }
    return false;
}

static void list_visit(void *context, const troupe_service_info_t *info)
{
    list_writer_t *writer = context;
    size_t size = strlen(info->name);
    if (writer->exposed != NULL &&
        trp_exposed_find(writer->exposed, trp_view_make(info->name, size)) == NULL) {
        return;
    }
    if (writer->error == TROUPE_OK && info->is_reachable && !list_has(&writer->rows, info, size)) {
        writer->error = list_add(&writer->rows, info, size);
    }
}

troupe_err_t trp_service_list_send(troupe_actor_t *self, void *state,
                                   const trp_endpoint_client_t *client, uint64_t id)
{
    list_writer_t writer = {.exposed = client->exposed};
    trp_forward_answer_t answer = {.headers = {NULL, 0}};
    trp_buf_init(&writer.rows, LIST_SIZE_MAX);
    trp_service_directory_visit(&trp_rpc_shard_of(self->dispatcher)->rpc->directory, list_visit,
                                &writer);
    const trp_answer_t head = {.status = (uint16_t)writer.error, .id = id};
    trp_answer_put(answer.head, &head);
    if (writer.error == TROUPE_OK) {
        answer.rest = trp_buf_view(&writer.rows);
    }
    troupe_err_t err = client->on_answer(self, state, &answer);
    trp_buf_fini(&writer.rows);
    return err;
}
