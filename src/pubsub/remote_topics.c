/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/remote_topics.h"

#include <stdatomic.h>

#include "base/hash.h"
#include "base/memory.h"
#include "pubsub/subscribe/pattern.h"

constexpr uint32_t REMOTE_TOPICS_WORDS = 8192; /* 64 KiB */

struct trp_remote_topics {
    const trp_intern_t *names;
    /* Relaxed: a dispatcher asks only about a topic whose change the mediator has sent it afterwards. */
    _Atomic uint64_t words[REMOTE_TOPICS_WORDS];
};

/* ---- the filter ------------------------------------------------------------------------------ */

static uint32_t remote_topics_word(uint64_t key)
{
    return (uint32_t)(trp_hash_u64(key) >> 32) % REMOTE_TOPICS_WORDS;
}

/* Each key has three bits in one word. */
static uint64_t remote_topics_bits(uint64_t key)
{
    const uint64_t hash = trp_hash_u64(key);
    uint64_t bits = 0;
    for (uint32_t i = 0; i < 3; i++) {
        bits |= UINT64_C(1) << (hash >> (6 * i) & 63);
    }
    return bits;
}

static void remote_topics_put(trp_remote_topics_t *topics, uint64_t key)
{
    atomic_fetch_or_explicit(&topics->words[remote_topics_word(key)], remote_topics_bits(key), memory_order_relaxed);
}

static bool remote_topics_find(const trp_remote_topics_t *topics, uint64_t key)
{
    const uint64_t bits = remote_topics_bits(key);
    const uint64_t word = atomic_load_explicit(&topics->words[remote_topics_word(key)], memory_order_relaxed);
    return (word & bits) == bits;
}

/* ---- keys ------------------------------------------------------------------------------------ */

static uint64_t remote_topics_name_key(const trp_remote_topics_t *topics, trp_space_t space, trp_view_t name,
                                       bool is_group)
{
    return trp_intern_hash(topics->names, space, name) + is_group;
}

/* The key of a pattern's beginning without any token. */
static uint64_t remote_topics_root_key(const trp_remote_topics_t *topics, bool is_group)
{
    return remote_topics_name_key(topics, TRP_SPACE_PATTERN, trp_view_from_string(""), is_group);
}

static uint64_t remote_topics_child_key(uint64_t parent, trp_view_t token)
{
    return trp_hash_bytes(token.data, token.size, parent);
}

static uint64_t remote_topics_end_key(uint64_t last)
{
    return last + 1;
}

/* Whether a pattern that begins with `parent` has further tokens that match `rest`. It calls itself once for each token, up
 * to TRP_PATTERN_DEPTH_MAX. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static bool remote_topics_match(const trp_remote_topics_t *topics, uint64_t parent, trp_view_t rest, uint32_t depth)
{
    trp_view_t tokens[2] = {trp_view_from_string("*")};
    bool is_last = false;
    (void)trp_pattern_next(&rest, &is_last, &tokens[1]);

    const bool is_star = trp_view_equal(tokens[0], tokens[1]);
    const size_t tokens_len = is_star ? 1 : 2;
    bool is_found = remote_topics_find(topics, remote_topics_child_key(parent, trp_view_from_string(">")));
    for (size_t i = 0; i < tokens_len && !is_found; i++) {
        const uint64_t key = remote_topics_child_key(parent, tokens[i]);
        if (!remote_topics_find(topics, key)) {
            continue;
        }

        if (is_last) {
            is_found = remote_topics_find(topics, remote_topics_end_key(key));
        } else if (depth < TRP_PATTERN_DEPTH_MAX) {
            is_found = remote_topics_match(topics, key, rest, depth + 1);
        }
    }

    return is_found;
}

/* ---- the set --------------------------------------------------------------------------------- */

trp_remote_topics_t *trp_remote_topics_create(const trp_intern_t *names)
{
    trp_remote_topics_t *topics = trp_calloc(1, sizeof(*topics));
    if (topics != nullptr) {
        topics->names = names;
    }
    return topics;
}

void trp_remote_topics_clear(trp_remote_topics_t *topics)
{
    for (uint32_t i = 0; i < REMOTE_TOPICS_WORDS; i++) {
        atomic_store_explicit(&topics->words[i], 0, memory_order_relaxed);
    }
}

void trp_remote_topics_add(trp_remote_topics_t *topics, const trp_atom_t *name, bool is_group)
{
    trp_view_t rest = trp_view_make(name->bytes, name->size);
    if (name->space != TRP_SPACE_PATTERN) {
        const trp_space_t space = name->space == TRP_SPACE_PATH ? TRP_SPACE_PATH : TRP_SPACE_TOPIC;
        remote_topics_put(topics, remote_topics_name_key(topics, space, rest, is_group));
        return;
    }

    uint64_t key = remote_topics_root_key(topics, is_group);
    bool is_done = false;
    for (trp_view_t token; trp_pattern_next(&rest, &is_done, &token);) {
        key = remote_topics_child_key(key, token);
        remote_topics_put(topics, key);
    }

    remote_topics_put(topics, remote_topics_end_key(key));
}

bool trp_remote_topics_has(const trp_remote_topics_t *topics, const trp_atom_t *name, bool is_group)
{
    const trp_view_t bytes = trp_view_make(name->bytes, name->size);
    const trp_space_t space = (trp_space_t)name->space;
    if (remote_topics_find(topics, remote_topics_name_key(topics, space, bytes, is_group))) {
        return true;
    }
    return space == TRP_SPACE_TOPIC && remote_topics_match(topics, remote_topics_root_key(topics, is_group), bytes, 1);
}
