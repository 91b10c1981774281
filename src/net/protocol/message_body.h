/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bodies that are messages of a contract: read by their layout, from MessagePack or JSON, without
 * the trees that other bodies become. Thread rule: a room belongs to who has its scratch. */

#ifndef TROUPE_PROTOCOL_MESSAGE_BODY_H
#define TROUPE_PROTOCOL_MESSAGE_BODY_H

#include <troupe/error.h>

#include "base/view.h"
#include "net/protocol/schema.h"
#include "net/protocol/scratch.h"

/* Reads the handler's message. The room is made if there is none; what is read lies in it and in the
 * body until trp_message_forget, and so does the trouble's text. EPROTOCOL: the trouble says why;
 * ENOMEM. */
troupe_err_t trp_message_decode(const troupe_handler_t *handler, trp_view_t body,
                                trp_message_room_t **room, trp_trouble_t *ret_trouble,
                                const void **ret_message);
/* Frees what was allocated beyond the room. NULL is allowed. */
void trp_message_forget(trp_message_room_t *room);

#endif
