/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Helpers for the engines. Each engine's library has its own copy, and libtroupe has none.
 *
 * Thread rule: the engine's thread. */

#ifndef TROUPE_STORE_ENGINE_H
#define TROUPE_STORE_ENGINE_H

#include <troupe/store.h>

/* The row of troupe_meta. Both fields are 0 if the database has no schema yet. */
typedef struct trp_engine_meta {
    uint64_t id;
    uint64_t version;
} trp_engine_meta_t;

/* Sets the store's problem to the first line of `text`, and returns `err`. */
troupe_err_t trp_engine_fail(troupe_store_t *store, troupe_err_t err, const char *text);

/* Sets the problem for a batch that the fence has refused, and returns EREFUSED. */
troupe_err_t trp_engine_refuse(troupe_store_t *store);

/* Checks a database that was just connected to. `known_id` is the id of the earlier connections, or 0. If the database
 * has no schema yet, `meta` gets a random id for it. EVERSION: the schema is newer than `version_max`; EBODY: this is
 * not the known database; ESYSTEM. */
troupe_err_t trp_engine_check_meta(troupe_store_t *store, trp_engine_meta_t *meta, uint64_t known_id,
                                   uint64_t version_max);

/* The last id of a range, for SQL's signed numbers. It is below `first` if the range is empty. */
static inline uint64_t trp_engine_last_id(uint64_t first, uint64_t len)
{
    if (len > INT64_MAX - first) {
        return INT64_MAX;
    }
    return first + len - 1;
}

#endif
