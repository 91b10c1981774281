/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A linear search is enough: it runs only for uids that are not in the member table, which is rare. */

#include "cluster/gossip/tombstones.h"

#include <string.h>

#include "base/array.h"
#include "base/assert.h"
#include "base/memory.h"

constexpr int TOMBSTONES_CAPACITY_MIN = 16;

void trp_tombstones_fini(trp_tombstones_t *tombstones)
{
    for (size_t i = 0; i < tombstones->len; i++) {
        trp_identity_unref(&tombstones->items[i].identity);
    }
    trp_free(tombstones->items);
    memset(tombstones, 0, sizeof(*tombstones));
}

const trp_tombstone_t *trp_tombstones_find(const trp_tombstones_t *tombstones, uint64_t uid)
{
    for (size_t i = tombstones->len; i > 0; i--) {
        if (tombstones->items[i - 1].uid == uid) {
            return &tombstones->items[i - 1];
        }
    }
    return nullptr;
}

static void tombstones_drop_first(trp_tombstones_t *tombstones, size_t len)
{
    TRP_ASSERT(len <= tombstones->len);

    for (size_t i = 0; i < len; i++) {
        trp_identity_unref(&tombstones->items[i].identity);
    }
    tombstones->len -= len;
    memmove(tombstones->items, tombstones->items + len, tombstones->len * sizeof(*tombstones->items));
}

static troupe_err_t tombstones_reserve(trp_tombstones_t *tombstones)
{
    if (tombstones->len == TRP_TOMBSTONES_MAX) {
        tombstones_drop_first(tombstones, 1);
    }
    return TRP_ARRAY_RESERVE(tombstones->items, tombstones->capacity, tombstones->len + 1, TOMBSTONES_CAPACITY_MIN);
}

troupe_err_t trp_tombstones_add(trp_tombstones_t *tombstones, uint64_t uid, trp_identity_t *identity, uint64_t until)
{
    TRP_ASSERT(uid != 0);

    if (trp_tombstones_find(tombstones, uid) != nullptr) {
        return TROUPE_OK;
    }

    TROUPE_TRY(tombstones_reserve(tombstones));

    trp_tombstone_t *tombstone = &tombstones->items[tombstones->len];
    tombstones->len++;
    tombstone->uid = uid;
    tombstone->until = until;
    tombstone->identity = nullptr;
    if (identity != nullptr) {
        tombstone->identity = trp_identity_ref(identity);
    }
    return TROUPE_OK;
}

void trp_tombstones_expire(trp_tombstones_t *tombstones, uint64_t now)
{
    size_t len = 0;
    while (len < tombstones->len && tombstones->items[len].until <= now) {
        len++;
    }
    if (len > 0) {
        tombstones_drop_first(tombstones, len);
    }
}
