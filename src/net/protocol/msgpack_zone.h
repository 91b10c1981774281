/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The memory in which msgpack-c builds a body: one block that is kept. Thread rule: its owner's. */

#ifndef TROUPE_PROTOCOL_MSGPACK_ZONE_H
#define TROUPE_PROTOCOL_MSGPACK_ZONE_H

#include <stdint.h>

#include <troupe/error.h>

#include "base/view.h"

struct msgpack_object;
typedef struct trp_zone trp_zone_t;

/* NULL: no memory. */
trp_zone_t *trp_zone_create(void);
void trp_zone_destroy(trp_zone_t **zone);

/* Builds a body that trp_msgpack_scan has found good, over what was there before. It refers to
 * `body`, and lives until the next one. ENOMEM; EPROTOCOL. */
troupe_err_t trp_zone_decode(trp_zone_t *zone, trp_view_t body,
                             const struct msgpack_object **ret_object);

#endif
