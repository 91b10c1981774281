/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bits of publishes. */

#include "net/link/receive/publish_count.h"

void trp_seen_init(trp_seen_t *seen, uint32_t publishes)
{
    seen->len = publishes < TRP_SEEN_LEN_MAX ? publishes : TRP_SEEN_LEN_MAX;
    for (uint32_t i = 0; i * 64u < seen->len; i++) {
        atomic_store_explicit(&seen->words[i], 0, memory_order_relaxed);
    }
}

bool trp_seen_has(const trp_seen_t *seen, uint32_t at)
{
    uint64_t word = atomic_load_explicit(&seen->words[at / 64u], memory_order_relaxed);
    return (word >> (at % 64u) & 1u) != 0;
}

bool trp_seen_has_all(const trp_seen_t *seen)
{
    uint32_t at = 0;
    for (; at + 64u <= seen->len; at += 64u) {
        if (atomic_load_explicit(&seen->words[at / 64u], memory_order_relaxed) != UINT64_MAX) {
            return false;
        }
    }
    while (at < seen->len && trp_seen_has(seen, at)) {
        at++;
    }
    return at >= seen->len;
}

static void publish_count_tell(trp_publish_count_t *tally, uint32_t word)
{
    if (tally->bits != 0) {
        /* Relaxed: read by whoever is last with the frame, after the acquire in received_done. */
        atomic_fetch_or_explicit(&tally->seen->words[word], tally->bits, memory_order_relaxed);
        tally->bits = 0;
    }
}

void trp_publish_count_add(trp_publish_count_t *tally, bool is_seen)
{
    uint32_t at = tally->len++;
    if (at < TRP_SEEN_LEN_MAX) {
        tally->bits |= (uint64_t)is_seen << (at % 64u);
        if (at % 64u == 63u) {
            publish_count_tell(tally, at / 64u);
        }
    }
}

void trp_publish_count_end(trp_publish_count_t *tally)
{
    if (tally->len % 64u != 0 && tally->len < TRP_SEEN_LEN_MAX) {
        publish_count_tell(tally, tally->len / 64u);
    }
}
