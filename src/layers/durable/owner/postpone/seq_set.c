/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/postpone/seq_set.h"

#include "base/number.h"

constexpr uint32_t SEQ_SET_WORD_LEN = 64;

static uint64_t seq_set_key(uint64_t seq)
{
    return seq / SEQ_SET_WORD_LEN + 1;
}

static uint64_t seq_set_bit(uint64_t seq)
{
    return UINT64_C(1) << seq % SEQ_SET_WORD_LEN;
}

static uint64_t seq_set_lowest_of(uint64_t key, uint64_t word)
{
    return (key - 1) * SEQ_SET_WORD_LEN + (uint64_t)__builtin_ctzll(word);
}

/* The next number is usually near. After as many misses as there are words, a look at all words is cheaper. */
static uint64_t seq_set_find_next(const trp_seq_set_t *set)
{
    const uint64_t first = seq_set_key(set->lowest);
    for (uint64_t key = first; key <= first + set->words.len; key++) {
        const uint64_t *word = trp_map_find(&set->words, key);
        if (word != nullptr) {
            return seq_set_lowest_of(key, *word);
        }
    }

    uint64_t lowest = UINT64_MAX;
    TRP_MAP_FOREACH (entry, &set->words) {
        lowest = trp_min(lowest, seq_set_lowest_of(entry->key, entry->value));
    }
    return lowest;
}

void trp_seq_set_fini(trp_seq_set_t *set)
{
    trp_map_fini(&set->words);
    *set = (trp_seq_set_t){0};
}

bool trp_seq_set_has(const trp_seq_set_t *set, uint64_t seq)
{
    const uint64_t *word = trp_map_find(&set->words, seq_set_key(seq));
    return word != nullptr && (*word & seq_set_bit(seq)) != 0;
}

troupe_err_t trp_seq_set_add(trp_seq_set_t *set, uint64_t seq)
{
    const uint64_t *found = trp_map_find(&set->words, seq_set_key(seq));
    const uint64_t word = found != nullptr ? *found : 0;
    TROUPE_TRY(trp_map_put(&set->words, seq_set_key(seq), word | seq_set_bit(seq)));

    set->lowest = trp_min(trp_seq_set_lowest(set), seq);
    if ((word & seq_set_bit(seq)) == 0) {
        set->len++;
    }
    return TROUPE_OK;
}

bool trp_seq_set_remove(trp_seq_set_t *set, uint64_t seq)
{
    uint64_t *word = trp_map_find(&set->words, seq_set_key(seq));
    if (word == nullptr || (*word & seq_set_bit(seq)) == 0) {
        return false;
    }

    *word &= ~seq_set_bit(seq);
    if (*word == 0) {
        (void)trp_map_remove(&set->words, seq_set_key(seq), nullptr);
    }

    set->len--;
    if (set->len == 0) {
        trp_seq_set_fini(set);
    } else if (seq == set->lowest) {
        set->lowest = seq_set_find_next(set);
    }
    return true;
}

uint64_t trp_seq_set_remove_up_to(trp_seq_set_t *set, uint64_t seq)
{
    const uint64_t len_before = set->len;
    while (set->len > 0 && set->lowest <= seq) {
        (void)trp_seq_set_remove(set, set->lowest);
    }
    return len_before - set->len;
}
