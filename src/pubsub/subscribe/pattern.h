/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Patterns over topic names, in a trie of tokens:
 *
 *     orders.*.created        orders -> * -> created  (value)
 *     orders.>                orders -> >             (value)
 *
 * '.' separates tokens; `*` is any one token; `>`, as the last, is one token or more. A token that
 * merely contains '*' or '>' is malformed. Matching visits each trie node at most once, and goes no
 * deeper than the deepest pattern may be.
 *
 * Thread rule: a trie belongs to its owner, which locks. */

#ifndef TROUPE_PUBSUB_SUBSCRIBE_PATTERN_H
#define TROUPE_PUBSUB_SUBSCRIBE_PATTERN_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/hash_table.h"
#include "base/view.h"

constexpr uint32_t TRP_PATTERN_DEPTH_MAX = 32;
#define TRP_PATTERN_RULE "a pattern has 1 to 32 words between dots; * and > stand alone as a word, and > is the last"
constexpr uint32_t TRP_PATTERN_NODES_MAX = 1u << 20; /* Tokens of all patterns together. */

typedef struct trp_trie_node trp_trie_node_t;

typedef struct trp_trie {
    trp_trie_node_t *root;
    trp_hash_table_t children; /* {parent's number, token} -> node */
    uint64_t seed;
    uint64_t next_number;
    size_t len; /* Patterns. */
} trp_trie_t;

typedef void (*trp_trie_visit_fn)(void *context, void *value);

/* Takes the first token off; false when nothing is left. An empty name part is a token. `*is_done` begins as false. */
bool trp_pattern_next(trp_view_t *rest, bool *is_done, trp_view_t *ret_token);

/* TROUPE_OK when the bytes are a well-formed pattern, else TROUPE_EINVAL. */
troupe_err_t trp_pattern_check(trp_view_t pattern);

/* Whether the name is a well-formed pattern with * or >. */
bool trp_pattern_has_wildcard(trp_view_t name);

/* Whether a well-formed pattern matches a name. */
bool trp_pattern_matches(trp_view_t pattern, trp_view_t name);

/* Hashes each token but wildcards with its position, and the number of tokens. A name has all keys of each pattern that
 * matches it. Returns the number of keys. */
constexpr uint32_t TRP_PATTERN_KEYS_MAX = TRP_PATTERN_DEPTH_MAX + 1;
uint32_t trp_pattern_keys(trp_view_t name, bool is_pattern, uint64_t seed, uint64_t ret_keys[TRP_PATTERN_KEYS_MAX]);

troupe_err_t trp_trie_init(trp_trie_t *trie, uint64_t seed);
void trp_trie_fini(trp_trie_t *trie);

/* Enters a well-formed pattern with a value that is not NULL.
 * TROUPE_EEXIST, TROUPE_EFULL, TROUPE_ENOMEM; the trie is then as before. */
troupe_err_t trp_trie_add(trp_trie_t *trie, trp_view_t pattern, void *value);

/* The value of that very pattern, or NULL. */
void *trp_trie_find(const trp_trie_t *trie, trp_view_t pattern);

/* Takes a pattern out; returns its value, NULL when it was not there. */
void *trp_trie_remove(trp_trie_t *trie, trp_view_t pattern);

/* Calls `visit` with the value of each pattern. */
void trp_trie_visit(const trp_trie_t *trie, trp_trie_visit_fn visit, void *context);

/* Calls `visit` once with the value of each pattern that matches. */
void trp_trie_match(const trp_trie_t *trie, trp_view_t name, trp_trie_visit_fn visit, void *context);

#endif
