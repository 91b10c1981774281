/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bodies by msgpack-c. */

#include "net/protocol/msgpack_zone.h"

#include <msgpack.h>

#include "base/memory.h"
#include "net/protocol/limits.h"

struct trp_zone {
    msgpack_zone zone;
    msgpack_object object;
};

trp_zone_t *trp_zone_create(void)
{
    trp_zone_t *zone = trp_calloc(1, sizeof(*zone));
    if (zone != NULL && !msgpack_zone_init(&zone->zone, TRP_PROTOCOL_ZONE_SIZE)) {
        trp_free(zone);
        return NULL;
    }
    return zone;
}

void trp_zone_destroy(trp_zone_t **zone)
{
    if (*zone != NULL) {
        msgpack_zone_destroy(&(*zone)->zone);
        trp_free(*zone);
        *zone = NULL;
    }
}

/* The old entry is the only one that takes a zone of the caller's: msgpack_unpack_next allocates
 * one for each body. */
troupe_err_t trp_zone_decode(trp_zone_t *zone, trp_view_t body,
                             const struct msgpack_object **ret_object)
{
    size_t end = 0;
    msgpack_zone_clear(&zone->zone);
    msgpack_unpack_return result =
        msgpack_unpack((const char *)body.data, body.size, &end, &zone->zone, &zone->object);
    if (result == MSGPACK_UNPACK_NOMEM_ERROR) {
        return TROUPE_ENOMEM;
    }
    if (result != MSGPACK_UNPACK_SUCCESS) {
        /* The scan is to know this before; but what a peer sent is never our own fault. */
        return TROUPE_EPROTOCOL;
    }
    *ret_object = &zone->object;
    return TROUPE_OK;
}
