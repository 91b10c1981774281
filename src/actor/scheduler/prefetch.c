/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/prefetch.h"

#define PREFETCH_WIDTH 12u /* Mailboxes: about the misses that a core can have under way. */
#define PREFETCH_DEPTH 16u /* Messages of each. */

uint32_t trp_prefetch_mail(const troupe_actor_t *first)
{
    const trp_message_t *lanes[PREFETCH_WIDTH];
    uint32_t len = 0;
    for (const troupe_actor_t *cell = first; cell != NULL && len < PREFETCH_WIDTH;
         cell = cell->run_next) {
        trp_prefetch_some(cell->head);
        lanes[len++] = cell->head;
    }
    for (uint32_t depth = 1; depth < PREFETCH_DEPTH; depth++) {
        for (uint32_t i = 0; i < len; i++) {
            lanes[i] = lanes[i] != NULL ? lanes[i]->next : NULL;
            trp_prefetch_some(lanes[i]);
        }
    }
    return len;
}
