/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/flow/receiver/topic_sets.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/memory.h"
#include "base/number.h"

/*     | space u8 | audience u8 | size u16 | name | */
constexpr size_t SET_NAME_HEAD_SIZE = 4;

typedef struct set_entry {
    uint64_t key;
    uint32_t at; /* In `names`. */
    uint16_t size;
    uint16_t set;
} set_entry_t;

/* The first walk only computes the ids and the sizes. The second has `entries`, and fills them. */
typedef struct sets_walk {
    trp_topic_sets_t sets;
    size_t len_max;
} sets_walk_t;

/* ---- the snapshot ---------------------------------------------------------------------------- */

/* The plain subscriptions always have set 0. */
static uint16_t sets_place(trp_topic_sets_t *sets, uint32_t members)
{
    uint16_t index = 0;
    while (index < trp_min(sets->len, TRP_TOPIC_SETS_MAX - 1) && sets->items[index].members != members) {
        index++;
    }

    if (index == sets->len) {
        sets->items[sets->len++].members = members;
    }
    return index;
}

static bool sets_visit(void *context, const trp_paced_subscription_t *subscription)
{
    sets_walk_t *walk = context;
    trp_topic_sets_t *sets = &walk->sets;
    const trp_destination_t *by = &subscription->by;
    if (by->space == TRP_FLOW_PATH || by->name.size > TRP_NOTICE_TEXT_SIZE_MAX - SET_NAME_HEAD_SIZE) {
        return true;
    }

    const set_entry_t entry = {.key = trp_subscription_key(by),
                               .at = (uint32_t)sets->names.size,
                               .size = (uint16_t)(SET_NAME_HEAD_SIZE + by->name.size),
                               .set = sets_place(sets, subscription->members)};

    if (sets->entries == nullptr) {
        const trp_view_t group = subscription->group;
        trp_topic_set_t *set = &sets->items[entry.set];
        if (group.size > 0) {
            set->id += trp_hash_bytes(group.data, group.size, entry.key);
        } else {
            set->id += entry.key;
        }

        set->size += entry.size;
        set->len++;
        sets->entries_len++;
        return sets->entries_len <= walk->len_max;
    }

    uint8_t head[SET_NAME_HEAD_SIZE] = {(uint8_t)by->space, (uint8_t)by->to};
    trp_store_le16(head + 2, (uint16_t)by->name.size);
    sets->entries[sets->entries_len++] = entry;
    return trp_buf_append(&sets->names, head, sizeof(head)) == TROUPE_OK &&
           trp_buf_append(&sets->names, by->name.data, by->name.size) == TROUPE_OK &&
           trp_map_put(&sets->by_key, entry.key, entry.set) == TROUPE_OK;
}

static void sets_fini(trp_topic_sets_t *sets)
{
    trp_map_fini(&sets->by_key);
    trp_buf_fini(&sets->names);
    trp_free(sets->entries);
}

void trp_topic_sets_free(trp_topic_sets_t **sets_p)
{
    if (*sets_p != nullptr) {
        sets_fini(*sets_p);
        trp_free(*sets_p);
        *sets_p = nullptr;
    }
}

bool trp_topic_sets_update(trp_dispatcher_t *d, trp_topic_sets_t **sets_p, uint64_t receiver, size_t len_max)
{
    const trp_topic_hooks_t *topics = &d->runtime->topics;
    sets_walk_t walk = {.sets.len = 1, .len_max = len_max};
    trp_topic_sets_t *sets = &walk.sets;
    if (topics->walk == nullptr || !topics->walk(d, receiver, sets_visit, &walk)) {
        return false;
    }

    for (trp_topic_set_t *set = sets->items; set < sets->items + sets->len; set++) {
        set->id -= set->id % TRP_TOPIC_SET_PAGE_LEN;
        set->id += trp_min(set->size / TRP_NOTICE_TEXT_SIZE_MAX, TRP_TOPIC_SET_PAGE_LEN - 1);
    }

    if (*sets_p == nullptr && sets->entries_len == 0) {
        return false;
    }
    if (*sets_p != nullptr && memcmp(sets->items, (*sets_p)->items, sizeof(sets->items)) == 0) {
        return false;
    }

    trp_buf_init(&sets->names, UINT32_MAX);
    sets->entries = trp_calloc(sets->entries_len + 1, sizeof(set_entry_t));
    sets->entries_len = 0;

    trp_topic_sets_t *made = nullptr;
    if (sets->entries != nullptr && topics->walk(d, receiver, sets_visit, &walk)) {
        made = trp_alloc(sizeof(*made));
    }
    if (made == nullptr) {
        sets_fini(sets);
        return false;
    }

    *made = *sets;
    trp_topic_sets_free(sets_p);
    *sets_p = made;
    return true;
}

const trp_topic_set_t *trp_topic_sets_find(const trp_topic_sets_t *sets, const trp_arrival_t *arrival)
{
    if (arrival->by.space != TRP_FLOW_TOPIC) {
        return nullptr;
    }

    const trp_destination_t by = trp_arrival_subscription(arrival);
    const uint64_t *index = trp_map_find(&sets->by_key, trp_subscription_key(&by));
    return index != nullptr ? &sets->items[*index] : nullptr;
}

/* ---- fetching -------------------------------------------------------------------------------- */

static int sets_compare(const void *left, const void *right)
{
    const set_entry_t *a = left;
    const set_entry_t *b = right;
    if (a->set != b->set) {
        return a->set - b->set;
    }
    return (a->key > b->key) - (a->key < b->key);
}

/* The names go in the order of their keys, so that another receiver can continue. */
uint32_t trp_topic_sets_write(trp_topic_sets_t *sets, trp_notice_t *notice, trp_buf_t *text)
{
    const set_entry_t *entries = sets->entries;
    uint32_t index = 0;
    for (; index < sets->len && sets->items[index].id != notice->subject; index++) {
        entries += sets->items[index].len;
    }

    notice->members = index < sets->len ? sets->items[index].len : 0;
    if (!sets->is_sorted) {
        qsort(sets->entries, sets->entries_len, sizeof(set_entry_t), sets_compare);
        sets->is_sorted = true;
    }

    uint32_t at = notice->credits;
    while (at < notice->members &&
           trp_buf_append(text, sets->names.data + entries[at].at, entries[at].size) == TROUPE_OK) {
        at++;
    }

    return at - notice->credits;
}

bool trp_topic_set_next(trp_view_t *text, trp_destination_t *ret_by)
{
    const uint8_t *head = nullptr;
    if (trp_view_take(text, SET_NAME_HEAD_SIZE, &head) != TROUPE_OK) {
        return false;
    }
    if ((head[0] != TRP_FLOW_TOPIC && head[0] != TRP_FLOW_PATTERN) || head[1] > TROUPE_TO_SUBSCRIBERS) {
        return false;
    }

    *ret_by = (trp_destination_t){.space = head[0], .to = head[1]};
    return trp_view_take_view(text, trp_load_le16(head + 2), &ret_by->name) == TROUPE_OK;
}
