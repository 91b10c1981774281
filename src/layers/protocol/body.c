/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decodes the bodies of the three codecs, and the messages of contracts. */

#include "protocol/body.h"

#include <troupe/contract.h>

#include "base/memory.h"
#include "protocol/json_body.h"
#include "protocol/limits.h"
#include "protocol/msgpack_body.h"

/* ---- messages of contracts: read by their layout, without a tree ----------------------------- */

struct trp_message_room {
    troupe_memory_t memory;
    troupe_problem_t problem;
    char data[TRP_PROTOCOL_ROOM_SIZE];
};

static bool body_make_room(trp_message_room_t **room)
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

/* Decodes the handler's message into the scratch arena, which is created on first use. The message and an error's
 * text stay valid until body_forget_message. EPROTOCOL: `trouble` has the reason; ENOMEM. */
static troupe_err_t body_read_message(const troupe_handler_t *handler, trp_view_t body,
                                      trp_message_room_t **room, trp_trouble_t *ret_trouble,
                                      const void **ret_message)
{
    void *message = NULL;
    if (!body_make_room(room)) {
        return TROUPE_ENOMEM;
    }
    troupe_memory_t *memory = &(*room)->memory;
    troupe_problem_t *problem = &(*room)->problem;
    troupe_err_t err = troupe_memory_take(memory, handler->layout->size, &message);
    if (err != TROUPE_OK) {
        /* The program chooses the struct's size, so the client is not at fault. */
        return TROUPE_ENOMEM;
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

/* Frees the memory that did not fit into the arena's first block. NULL is allowed. */
static void body_forget_message(trp_message_room_t *room)
{
    if (room != NULL) {
        troupe_memory_free(&room->memory);
    }
}

/* ---- by codec -------------------------------------------------------------------------------- */

/* If the key is a JSON member, finding the handler has parsed the body already. */
static troupe_err_t body_decode_json(trp_run_t *run, trp_view_t body)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    if (run->json == NULL) {
        TROUPE_TRY(trp_json_decode(body, &protocol->limits, &run->trouble, &run->json));
        run->in.json = run->json;
    }
    return trp_json_check_shape(&run->row->handler, run->json, &run->trouble) ? TROUPE_OK
                                                                              : TROUPE_EPROTOCOL;
}

static troupe_err_t body_take_scratch(trp_run_t *run)
{
    if (run->scratch == NULL) {
        run->scratch = trp_scratch_take(&run->in.protocol->scratches, run->site.dispatcher);
    }
    return run->scratch != NULL ? TROUPE_OK : TROUPE_ENOMEM;
}

static troupe_err_t body_decode_msgpack(trp_run_t *run, trp_view_t body)
{
    TROUPE_TRY(body_take_scratch(run));
    TROUPE_TRY(trp_msgpack_decode(&run->scratch->zone, body, &run->in.protocol->limits,
                                  &run->trouble, &run->in.msgpack));
    return trp_msgpack_check_shape(&run->row->handler, run->in.msgpack, &run->trouble)
               ? TROUPE_OK
               : TROUPE_EPROTOCOL;
}

static troupe_err_t body_decode_message(trp_run_t *run, trp_view_t body)
{
    TROUPE_TRY(body_take_scratch(run));
    return body_read_message(&run->row->handler, body, &run->scratch->room, &run->trouble,
                             &run->in.decoded);
}

static troupe_err_t body_decode(trp_run_t *run)
{
    trp_view_t body = trp_view_make(run->in.body, run->in.size);
    if (run->row->handler.layout != NULL) {
        return body_decode_message(run, body);
    }
    switch (run->row->handler.codec) {
    case TROUPE_CODEC_JSON:
        return body_decode_json(run, body);
    case TROUPE_CODEC_MSGPACK:
        return body_decode_msgpack(run, body);
    case TROUPE_CODEC_RAW:
        break;
    }
    return TROUPE_OK;
}

troupe_err_t trp_body_decode(trp_run_t *run)
{
    const troupe_handler_t *handler = &run->row->handler;
    if (run->in.size < handler->body_size_min ||
        (handler->body_size_max != 0 && run->in.size > handler->body_size_max)) {
        (void)trp_trouble_set(&run->trouble, "a body of this size is not allowed", NULL);
        return TROUPE_EPROTOCOL;
    }
    troupe_err_t err = body_decode(run);
    if (err == TROUPE_OK && handler->check != NULL && !handler->check(&run->in)) {
        (void)trp_trouble_set(&run->trouble, "the body was refused", NULL);
        err = TROUPE_EPROTOCOL;
    }
    return err;
}

void trp_body_release(trp_run_t *run)
{
    if (run->json != NULL) {
        trp_json_free(run->json);
    }
    if (run->scratch != NULL) {
        body_forget_message(run->scratch->room);
        trp_scratch_give(&run->in.protocol->scratches, run->site.dispatcher, &run->scratch);
    }
}
