/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/protocol/message_body.h"

#include <troupe/contract.h>

#include "base/memory.h"
#include "net/protocol/limits.h"

struct trp_message_room {
    troupe_memory_t memory;
    troupe_problem_t problem;
    char data[TRP_PROTOCOL_ROOM_SIZE];
};

static bool message_make_room(trp_message_room_t **room)
{
    if (*room == NULL) {
        *room = trp_alloc(sizeof(**room));
        if (*room == NULL) {
            return false;
        }
        (*room)->memory = (troupe_memory_t)TROUPE_MEMORY_INIT((*room)->data, sizeof((*room)->data),
                                                              TRP_PROTOCOL_MEMORY_MAX);
    }
    return true;
}

troupe_err_t trp_message_decode(const troupe_handler_t *handler, trp_view_t body,
                                trp_message_room_t **room, trp_trouble_t *ret_trouble,
                                const void **ret_message)
{
    void *message = NULL;
    if (!message_make_room(room)) {
        return TROUPE_ENOMEM;
    }
    troupe_memory_t *memory = &(*room)->memory;
    troupe_problem_t *problem = &(*room)->problem;
    troupe_err_t err = troupe_memory_take(memory, handler->layout->size, &message);
    if (err != TROUPE_OK) {
        return TROUPE_ENOMEM; /* The struct itself is as large as the program has it. */
    }
    if (handler->codec == TROUPE_CODEC_JSON) {
        err = troupe_layout_unpack_json(handler->layout, (const char *)body.data, body.size, memory,
                                        message, problem);
    } else {
        err = troupe_layout_unpack(handler->layout, body.data, body.size, memory, message, problem);
    }
    if (err == TROUPE_OK) {
        *ret_message = message;
    } else if (err != TROUPE_ENOMEM) {
        (void)trp_trouble_set(ret_trouble, problem->text, NULL);
        err = TROUPE_EPROTOCOL;
    }
    return err;
}

void trp_message_forget(trp_message_room_t *room)
{
    if (room != NULL) {
        troupe_memory_free(&room->memory);
    }
}
