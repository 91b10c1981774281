/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The member table as a sorted array of pointers, in the order that anti-entropy needs. Two hash
 * indexes serve the look-ups by uid and by address, which every step of the core makes. */

#include "cluster/core/members.h"

#include <string.h>

#include <troupe/node.h>

#include "base/array.h"
#include "base/assert.h"
#include "base/attr.h"
#include "base/memory.h"

constexpr int MEMBERS_CAPACITY_MIN = 16;

void trp_members_init(trp_members_t *members, size_t len_max)
{
    TRP_ASSERT(len_max > 0);
    memset(members, 0, sizeof(*members));
    members->len_max = len_max;
}

static void members_free(trp_member_t *member)
{
    trp_identity_unref(&member->identity);
    trp_free(member);
}

void trp_members_fini(trp_members_t *members)
{
    for (size_t i = 0; i < members->len; i++) {
        members_free(members->items[i]);
    }

    trp_free(members->items);
    trp_map_fini(&members->by_uid);
    trp_map_fini(&members->by_address);
    memset(members, 0, sizeof(*members));
}

size_t trp_members_position(const trp_members_t *members, uint64_t uid)
{
    size_t at = 0;
    TRP_ARRAY_SEARCH(at, members->len, members->items[at]->uid < uid);
    return at;
}

static trp_member_t *members_look_up(const trp_map_t *map, uint64_t key)
{
    const uint64_t *value = trp_map_find(map, key);
    if (value == nullptr) {
        return nullptr;
    }
    return (trp_member_t *)(uintptr_t)*value;
}

/* The key must be in the map, or space must be reserved. */
static void members_index(trp_map_t *map, uint64_t key, trp_member_t *member)
{
    troupe_err_t err = trp_map_put(map, key, (uintptr_t)member);
    TRP_ASSERT(err == TROUPE_OK);
}

static uint64_t members_address_key(const char *address)
{
    return trp_hash_bytes(address, strlen(address), 0) | 1; /* A map has no key 0. */
}

trp_member_t *trp_members_find(const trp_members_t *members, uint64_t uid)
{
    return members_look_up(&members->by_uid, uid);
}

trp_member_t *trp_members_find_address(const trp_members_t *members, const char *address, uint64_t except)
{
    trp_member_t *found = nullptr;
    trp_member_t *member = members_look_up(&members->by_address, members_address_key(address));
    for (; member != nullptr; member = member->next_at_address) {
        const bool is_eligible = member->uid != except && member->state < TROUPE_MEMBER_DOWN;
        const bool is_lowest = found == nullptr || member->uid < found->uid;
        if (is_eligible && is_lowest && strcmp(member->identity->address, address) == 0) {
            found = member;
        }
    }

    return found;
}

static void members_unlink_address(trp_members_t *members, const trp_member_t *member)
{
    uint64_t key = members_address_key(member->identity->address);
    trp_member_t *first = members_look_up(&members->by_address, key);
    trp_member_t **link = &first;
    while (*link != member) {
        TRP_ASSERT(*link != nullptr);
        link = &(*link)->next_at_address;
    }

    *link = member->next_at_address;
    if (first == nullptr) {
        (void)trp_map_remove(&members->by_address, key, nullptr);
    } else {
        members_index(&members->by_address, key, first);
    }
}

static troupe_err_t members_reserve(trp_members_t *members)
{
    if (members->len == members->len_max) {
        return TROUPE_EFULL;
    }
    if (trp_map_reserve(&members->by_uid) != TROUPE_OK || trp_map_reserve(&members->by_address) != TROUPE_OK) {
        return TROUPE_ENOMEM;
    }
    return TRP_ARRAY_RESERVE(members->items, members->capacity, members->len + 1, MEMBERS_CAPACITY_MIN);
}

troupe_err_t trp_members_add(trp_members_t *members, trp_identity_t **identity_p, trp_member_t **ret_member)
{
    uint64_t uid = (*identity_p)->uid;
    /* All space is reserved first, so that no later step leaves the table half changed. */
    TROUPE_TRY(members_reserve(members));
    size_t position = trp_members_position(members, uid);
    TRP_ASSERT(position == members->len || members->items[position]->uid != uid);

    trp_member_t *member = trp_calloc(1, sizeof(*member));
    if (member == nullptr) {
        return TROUPE_ENOMEM;
    }

    member->identity = *identity_p;
    *identity_p = nullptr;
    member->uid = uid;
    member->state = TROUPE_MEMBER_JOINING;
    member->incarnation = 1;

    memmove(members->items + position + 1, members->items + position,
            (members->len - position) * sizeof(trp_member_t *));
    members->items[position] = member;
    members->len++;

    uint64_t key = members_address_key(member->identity->address);
    member->next_at_address = members_look_up(&members->by_address, key);
    members_index(&members->by_address, key, member);
    members_index(&members->by_uid, uid, member);

    *ret_member = member;
    return TROUPE_OK;
}

void trp_members_remove(trp_members_t *members, trp_member_t *member)
{
    size_t position = trp_members_position(members, member->uid);
    TRP_ASSERT(position < members->len);
    TRP_ASSERT(members->items[position] == member);

    members->len--;
    memmove(members->items + position, members->items + position + 1,
            (members->len - position) * sizeof(trp_member_t *));

    (void)trp_map_remove(&members->by_uid, member->uid, nullptr);
    members_unlink_address(members, member);
    members_free(member);
}

/* ---- names of states and events -------------------------------------------------------------- */

const char *troupe_member_state_name(troupe_member_state_t state)
{
    static const char *const names[] = {"unknown", "joining", "weakly_up", "up",
                                        "leaving", "exiting", "down",      "removed"};
    size_t index = (size_t)state;
    return index < TRP_ARRAY_LEN(names) ? names[index] : names[0];
}

const char *troupe_member_event_name(troupe_member_event_kind_t kind)
{
    static const char *const names[] = {
        "unknown",        "member_joined",  "member_weakly_up", "member_up",          "member_leaving",
        "member_exited",  "member_down",    "member_removed",   "member_unreachable", "member_reachable",
        "leader_changed", "oldest_changed", "self_removed",
    };
    size_t index = (size_t)kind;
    return index < TRP_ARRAY_LEN(names) ? names[index] : names[0];
}

bool troupe_member_has_role(const troupe_member_t *member, const char *role)
{
    for (size_t i = 0; i < member->roles_len && i < TROUPE_MEMBER_ROLES_MAX; i++) {
        if (strcmp(member->roles[i], role) == 0) {
            return true;
        }
    }
    return false;
}
