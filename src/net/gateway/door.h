/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A door: a listener's actor on one dispatcher. It accepts connections there, whose sessions are its
 * children. Thread rule: its dispatcher. */

#ifndef TROUPE_GATEWAY_DOOR_H
#define TROUPE_GATEWAY_DOOR_H

#include "actor/memory/cell.h"
#include "net/gateway/front.h"
#include "net/gateway/gateway.h"
#include "net/gateway/listener.h"

typedef struct trp_door_args {
    trp_gateway_t *gateway;
    /* Its id: when the door begins it may have ended, or have had no memory to begin. */
    uint64_t listener;
    uint32_t index; /* Among the doors. */
} trp_door_args_t;

/* Lets the listener know the door that has begun. One that begins while the listener drains closes at once: the
 * listener's own step was taken on this dispatcher before. */
static inline void trp_door_announce(trp_gateway_listener_t *listener, uint32_t index, uint64_t id,
                                     trp_entrance_t *entrance)
{
    atomic_store_explicit(&listener->doors[index], id, memory_order_release);
    if (trp_source_is_draining(&listener->source)) {
        entrance->close(entrance);
    }
}

extern const troupe_behavior_t trp_door_behavior;
/* Of datagrams; see datagram.h. */
extern const troupe_behavior_t trp_datagram_door_behavior;

#endif
