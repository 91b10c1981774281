/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A store in memory: the simulator's database. Its calls take no time, and it serves any number of writers.
 *
 * Thread rule: one thread at a time. A callback must not let the store change. */

#ifndef TROUPE_TESTKIT_STORE_MEMORY_STORE_H
#define TROUPE_TESTKIT_STORE_MEMORY_STORE_H

#include <troupe/store.h>

/* Creates an empty database with that id. ENOMEM. */
troupe_err_t trp_memory_store_create(uint64_t id, troupe_store_t **ret_store);

/* Replaces the rows of `to` with those of `from`. ENOMEM: some are missing. */
troupe_err_t trp_memory_store_copy(troupe_store_t *to, const troupe_store_t *from);

/* Undoes the last `open`, `commit` or `end` that changed something. A second call does nothing. */
void trp_memory_store_roll_back(troupe_store_t *store);

#endif
