/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The writer's records about the database itself.
 *
 * The *cluster's name* goes with the first data. A node of another cluster is refused.
 *
 * A writer's *checkpoint* is a cell with its id and a recent turn. Unlike the writer's row, it outlives a takeover. So
 * a writer that has lost its row can tell a takeover from a restore: after a restore, its last checkpoint is missing.
 *
 * Thread rule: the writer's thread. */

#ifndef TROUPE_ENTITY_FENCE_RECORDS_H
#define TROUPE_ENTITY_FENCE_RECORDS_H

#include "entity/fence/state.h"

typedef enum trp_records_verdict {
    TRP_RECORDS_GOOD,
    TRP_RECORDS_OTHER_CLUSTER, /* The store's problem names it. */
    TRP_RECORDS_ROLLBACK,
} trp_records_verdict_t;

/* Reads the records. The store's errors. */
troupe_err_t trp_records_check(trp_writer_t *writer, trp_records_verdict_t *ret_verdict);

/* Whether the database has that writer's last checkpoint. Rarely, a later writer has reused the cell. The store's
 * errors. */
troupe_err_t trp_records_find_checkpoint(trp_writer_t *writer, const trp_last_write_t *write, bool *ret_is_found);

/* Adds the records that are due to the batch that is being formed. ENOMEM. */
troupe_err_t trp_records_add(trp_writer_t *writer);

/* The open batch is confirmed. */
void trp_records_confirm(trp_writer_records_t *records, const trp_commit_batch_t *batch);

#endif
