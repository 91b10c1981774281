/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Options: the table in memory, and how text becomes a value of an option.
 *
 * Thread rule: pure functions over the caller's memory. */

#ifndef TROUPE_NODE_CONFIG_OPTION_H
#define TROUPE_NODE_CONFIG_OPTION_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/main.h>
#include <troupe/node.h>

#include "base/arena.h"

constexpr int TRP_OPTION_KEY_SIZE_MAX = 64;  /* Bytes of a key with its zero; longer ones are unknown. */
constexpr int TRP_OPTION_PROBLEM_SIZE = 256; /* Bytes of "what is wrong; what to do". */

/* The values of all options. The fields outside `node` are for troupe_main. */
typedef struct trp_option_values {
    troupe_node_options_t node;
    uint32_t stop_timeout_ms;
    uint32_t join_timeout_ms;
    bool rejoin; /* These two are names of one option, which becomes `node.no_rejoin`. */
    bool reconnect;
    bool shared_memory; /* It becomes `node.link_no_shared_memory`. */
    bool exit_when_refused;
    troupe_string_list_t serve;   /* For troupe_config_serve. */
    troupe_string_list_t permits; /* The same. */
    uint32_t log_format;
    const char *log_file;
    const char *store_url_file; /* The configuration reads it into node.store_url. */
} trp_option_values_t;

typedef enum trp_option_kind {
    TRP_OPTION_TEXT,
    TRP_OPTION_SECRET,
    TRP_OPTION_PATH,
    TRP_OPTION_ADDRESS,
    TRP_OPTION_BOOL,
    TRP_OPTION_U32,
    TRP_OPTION_SIZE,
    TRP_OPTION_ENUM,
    TRP_OPTION_LIST,
    TRP_OPTION_ADDRESSES,
    TRP_OPTION_MAP,
} trp_option_kind_t;

typedef struct trp_option {
    troupe_config_option_t about;
    trp_option_kind_t kind;
    size_t offset;  /* The field's offset in trp_option_values_t. */
    void *variable; /* A program's setting has this in place of a field. */
} trp_option_t;

size_t trp_option_len(void);
const trp_option_t *trp_option_at(size_t index);

/* The option of that key, or NULL. */
const trp_option_t *trp_option_find(const char *key);
size_t trp_option_index(const trp_option_t *option);

/* True when some option's key begins with `key` and a dot. */
bool trp_option_is_section(const char *key);

/* The key that `key` most likely meant, in whole or by its last part; NULL when none is near. */
const char *trp_option_suggest(const char *key);

/* Copies an unknown key, flag or command for a message. Ends it with "..." where a value may have stuck to it. */
const char *trp_option_show_key(char *out, size_t capacity, const char *key);

/* Whether the key, or the name in "name=value", is that of a secret's file. */
bool trp_option_is_secret_file(const char *key);

/* True for lists and maps. */
bool trp_option_is_list(const trp_option_t *option);

/* Sets the option from `len` elements (one, unless it is a list). ECONFIG: `ret_problem` says why, in
 * words for people; ENOMEM. The value is unchanged on error. */
troupe_err_t trp_option_assign(const trp_option_t *option, trp_option_values_t *values, trp_arena_t *arena,
                               const char *const *items, size_t len, char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* Writes the value as text, elements separated by commas. ETOOBIG. */
troupe_err_t trp_option_show(const trp_option_t *option, const trp_option_values_t *values, char *ret_text,
                             size_t capacity);

/* Copies the option from `from` to `to`, with the default of the table where it is unset, by the same
 * rules as trp_option_assign. `to` begins zeroed. */
troupe_err_t trp_option_adopt(const trp_option_t *option, const trp_option_values_t *from, trp_option_values_t *to,
                              trp_arena_t *arena, char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

/* Whether the option is unset, or shows as the text of its default. */
bool trp_option_is_default(const trp_option_t *option, const trp_option_values_t *values);

/* Writes "key: text" to `out` and returns `err`. */
troupe_err_t trp_option_problem(char *out, troupe_err_t err, const char *key, const char *text);

/* A number with an optional unit: 65536, 64KiB, "64 MiB", 1GiB. EINVAL. */
troupe_err_t trp_option_parse_size(const char *text, uint64_t *ret_size);

/* Returns the value of a map's element "name=value", and copies the name, cut off to fit. */
const char *trp_option_split(const char *pair, char *ret_name, size_t capacity);

/* Keeps the first line of a secret file in the arena. With `is_alone`, no other line may follow. If the line is missing
 * or `is_good` refuses it, the problem is `rule`. ECONFIG with a problem that names the file; ENOMEM. */
typedef struct trp_option_secret {
    bool (*is_good)(const char *line);
    bool is_alone;
    const char *rule;
} trp_option_secret_t;
troupe_err_t trp_option_read_secret(const trp_option_secret_t *kind, const char *path, trp_arena_t *arena,
                                    const char **ret_line, char ret_problem[TRP_OPTION_PROBLEM_SIZE]);

#endif
