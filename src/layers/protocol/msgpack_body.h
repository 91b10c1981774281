/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* MessagePack bodies by msgpack-c. Thread rule: pure, on the caller's values. */

#ifndef TROUPE_PROTOCOL_MSGPACK_BODY_H
#define TROUPE_PROTOCOL_MSGPACK_BODY_H

#include "protocol/schema.h"

#include "base/unpack.h"

/* The object refers to `body`, and lives until the zone is used again. EPROTOCOL: the trouble says
 * why; ENOMEM. */
troupe_err_t trp_msgpack_decode(trp_unpack_zone_t **zone_p, trp_view_t body, const trp_scan_limits_t *limits,
                                trp_trouble_t *ret_trouble, const struct msgpack_object **ret_object);

bool trp_msgpack_check_shape(const troupe_handler_t *handler, const struct msgpack_object *object,
                             trp_trouble_t *ret_trouble);

#endif
