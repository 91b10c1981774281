/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Allocates memory for client input that the hub must keep. It counts towards the node's ceiling, like the message
 * that it came in. Thread rule: any. */

#ifndef TROUPE_HUB_MEMORY_ACCOUNT_H
#define TROUPE_HUB_MEMORY_ACCOUNT_H

#include "hub/state.h"

/* NULL: at the ceiling, or without memory. */
static inline void *trp_hub_charge(const troupe_hub_t *hub, size_t size)
{
    void *block = trp_alloc(size);
    if (block != nullptr && !trp_depot_charge(hub->runtime->depot, size, false)) {
        trp_free(block);
        return nullptr;
    }
    return block;
}

static inline void trp_hub_discharge(const troupe_hub_t *hub, void *block, size_t size)
{
    trp_free(block);
    trp_depot_discharge(hub->runtime->depot, size);
}

#endif
