/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counts the calls that use a hub, so that its node is not freed under them. */

#include "base/tsan.h"
#include "hub/state.h"

troupe_hub_t *trp_hub_enter(const troupe_hub_t *hub)
{
    troupe_hub_t *entered = (troupe_hub_t *)(uintptr_t)hub;
    uint32_t users = atomic_load(&entered->users);
    while (users != 0 && !atomic_compare_exchange_weak(&entered->users, &users, users + 1)) {
        /* A failed exchange has loaded the current value, so try again. */
    }
    return users != 0 ? entered : nullptr;
}

void trp_hub_leave(troupe_hub_t *const *hub_p)
{
    troupe_hub_t *hub = *hub_p;
    if (hub != nullptr && trp_refs_drop(&hub->users)) {
        troupe_port_close(&hub->port);
    }
}
