/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A *sweep* pages through a topic's cells in one shard, and deletes those that a rule calls obsolete. Such cells do no
 * harm meanwhile. So a corrupt page only ends the sweep, and the next sweep tries it again.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_SWEEP_H
#define TROUPE_DURABLE_OWNER_SWEEP_H

#include "durable/owner/state.h"

typedef enum trp_durable_sweep_verdict : uint8_t {
    TRP_DURABLE_SWEEP_KEEP,
    TRP_DURABLE_SWEEP_DELETE,
    TRP_DURABLE_SWEEP_END, /* This cell and all later ones stay. */
} trp_durable_sweep_verdict_t;

typedef struct trp_durable_sweep_rule {
    /* The cell may have changed since its page was read. */
    troupe_err_t (*judge)(trp_durable_topic_t *topic, const troupe_store_row_t *cell,
                          trp_durable_sweep_verdict_t *ret_verdict);
    /* `is_whole` is false after a corrupt page. */
    troupe_err_t (*end)(trp_durable_topic_t *topic, bool is_whole);
    /* If not 0, names that begin with the same so many bytes form a group. The sweep leaves a group after a page that
     * deletes nothing. */
    size_t group_size;
} trp_durable_sweep_rule_t;

static inline bool trp_durable_sweep_is_running(const trp_durable_sweep_t *sweep)
{
    return sweep->rule != nullptr;
}

/* Begins at the first cell whose name is not below `from`. The shard 0 is the topic's own. Does nothing if the sweep is
 * running. */
troupe_err_t trp_durable_sweep_begin(trp_durable_topic_t *topic, trp_durable_sweep_t *sweep,
                                     const trp_durable_sweep_rule_t *rule, uint64_t shard, trp_view_t from);

#endif
