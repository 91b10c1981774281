/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The map of numbers. */

#include "base/map.h"

void trp_map_init(trp_map_t *map)
{
    *map = (trp_map_t){};
}

void trp_map_fini(trp_map_t *map)
{
    trp_hash_table_fini(map);
}

troupe_err_t trp_map_reserve(trp_map_t *map)
{
    return trp_hash_table_reserve(map, &trp_map_kind, map->len + 1, nullptr);
}

troupe_err_t trp_map_put(trp_map_t *map, uint64_t key, uint64_t value)
{
    TRP_ASSERT(key != 0);

    const uint64_t hash = trp_hash_u64(key);
    trp_map_entry_t *entry = trp_hash_table_find(map, &trp_map_kind, hash, trp_map_matches, &key);
    if (entry == nullptr) {
        TROUPE_TRY(trp_map_reserve(map));
        entry = trp_hash_table_add(map, &trp_map_kind, hash);
    }

    *entry = (trp_map_entry_t){.key = key, .value = value};
    return TROUPE_OK;
}

bool trp_map_remove(trp_map_t *map, uint64_t key, uint64_t *ret_value)
{
    trp_map_entry_t *entry = trp_hash_table_find(map, &trp_map_kind, trp_hash_u64(key), trp_map_matches, &key);
    if (entry == nullptr) {
        return false;
    }

    if (ret_value != nullptr) {
        *ret_value = entry->value;
    }

    trp_hash_table_remove(map, &trp_map_kind, entry, nullptr);
    return true;
}
