/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scout.h"

#define SCOUT_WIDTH 12u /* Mailboxes: about the misses that a core can have under way. */
#define SCOUT_DEPTH 16u /* Messages of each. */

uint32_t trp_scout_mail(const troupe_actor_t *first)
{
    const trp_message_t *lanes[SCOUT_WIDTH];
    uint32_t len = 0;
    for (const troupe_actor_t *cell = first; cell != NULL && len < SCOUT_WIDTH;
         cell = cell->run_next) {
        trp_prefetch_some(cell->head);
        lanes[len++] = cell->head;
    }
    for (uint32_t depth = 1; depth < SCOUT_DEPTH; depth++) {
        for (uint32_t i = 0; i < len; i++) {
            lanes[i] = lanes[i] != NULL ? lanes[i]->next : NULL;
            trp_prefetch_some(lanes[i]);
        }
    }
    return len;
}
