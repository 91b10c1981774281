/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/top_keys.h"

#include <stdlib.h>

static trp_top_key_t *top_place(trp_top_keys_t *top, uint64_t key)
{
    trp_top_key_t *lightest = &top->items[0];
    for (uint32_t i = 0; i < top->len; i++) {
        trp_top_key_t *item = &top->items[i];
        if (item->key == key) {
            return item;
        }
        if (item->weight + item->inherited < lightest->weight + lightest->inherited) {
            lightest = item;
        }
    }

    trp_top_key_t *place = lightest;
    if (top->len < TRP_TOP_KEYS_LEN) {
        place = &top->items[top->len];
        top->len++;
    }

    *place = (trp_top_key_t){.key = key, .inherited = place->weight + place->inherited};
    return place;
}

const trp_top_key_t *trp_top_keys_add(trp_top_keys_t *top, uint64_t key, uint64_t weight)
{
    trp_top_key_t *item = top_place(top, key);
    item->weight += weight;
    item->additions++;
    top->total += weight;
    return item;
}

static int top_compare(const void *a, const void *b)
{
    const uint64_t left = ((const trp_top_key_t *)a)->weight;
    const uint64_t right = ((const trp_top_key_t *)b)->weight;
    return (left < right) - (left > right);
}

void trp_top_keys_sort(trp_top_keys_t *top)
{
    qsort(top->items, top->len, sizeof(top->items[0]), top_compare);
}
