/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One YAML document as a tree, with aliases and merge keys resolved.
 *
 * An alias shares the node of its anchor. The limits count a node once for each use, so a walk over the tree is bounded
 * however the aliases nest. libfyaml's own resolver copies nodes without a limit.
 *
 * Thread rule: works on the caller's arena. */

#ifndef TROUPE_NODE_CONFIG_YAML_TREE_H
#define TROUPE_NODE_CONFIG_YAML_TREE_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/arena.h"

typedef enum trp_yaml_kind {
    TRP_YAML_NULL, /* `null`, `~` or nothing, without quotes. */
    TRP_YAML_SCALAR,
    TRP_YAML_SEQUENCE,
    TRP_YAML_MAPPING,
} trp_yaml_kind_t;

typedef struct trp_yaml_item {
    const struct trp_yaml_node *key; /* NULL in a sequence. */
    const struct trp_yaml_node *value;
    struct trp_yaml_item *next;
} trp_yaml_item_t;

typedef struct trp_yaml_node {
    trp_yaml_kind_t kind;
    uint32_t line;
    bool is_quoted;
    const char *text; /* As written, for a scalar or null; otherwise "". */
    size_t size;
    const char *tag; /* A local tag such as !vault, which another program was meant to resolve; or NULL. */
    trp_yaml_item_t *items;
    uint32_t weight; /* This node and all below it. */
} trp_yaml_node_t;

typedef struct trp_yaml_problem {
    uint32_t line;
    char text[200];
} trp_yaml_problem_t;

/* Whether YAML reads this word, without quotes, as null. */
bool trp_yaml_is_null(const char *word);

/* `*ret_root` is NULL if there is no document. ECONFIG with a problem; ENOMEM. */
troupe_err_t trp_yaml_parse(trp_arena_t *arena, const char *text, size_t size, const trp_yaml_node_t **ret_root,
                            trp_yaml_problem_t *ret_problem);

#endif
