/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The shape of MessagePack bodies. Thread rule: pure. */

#ifndef TROUPE_PROTOCOL_MSGPACK_BODY_H
#define TROUPE_PROTOCOL_MSGPACK_BODY_H

#include "net/protocol/schema.h"

struct msgpack_object;

bool trp_msgpack_check_shape(const troupe_handler_t *handler, const struct msgpack_object *object,
                             trp_trouble_t *ret_trouble);

#endif
