/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/config/paths.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "base/file_path.h"
#include "base/text.h"

typedef struct paths_resolver {
    const troupe_node_options_t *node;
    trp_arena_t *arena;
    const char *folder;
} paths_resolver_t;

/* The path begins after `prefix_size` bytes of the text. ENOMEM. */
static troupe_err_t paths_resolve_one(const paths_resolver_t *paths, const char **text, size_t prefix_size)
{
    if (*text == nullptr || prefix_size > TROUPE_CONFIG_TEXT_SIZE_MAX) {
        return TROUPE_OK;
    }

    const troupe_node_options_t *node = paths->node;
    char resolved[TROUPE_CONFIG_TEXT_SIZE_MAX + PATH_MAX];
    memcpy(resolved, *text, prefix_size);
    if (text == &node->peers_file || text == &node->seeds_file) { /* These may appear later. */
        trp_file_path_absolute(resolved, sizeof(resolved), paths->folder, *text);
    } else {
        (void)trp_file_path_existing(resolved + prefix_size, sizeof(resolved) - prefix_size, paths->folder,
                                     *text + prefix_size);
    }

    *text = trp_arena_keep(paths->arena, resolved, strlen(resolved));
    return *text != nullptr ? TROUPE_OK : TROUPE_ENOMEM;
}

/* The settings of services include files, as in "bank.teller.ca_file=ca.pem". */
static troupe_err_t paths_resolve_services(const paths_resolver_t *paths)
{
    const troupe_string_list_t *pairs = &paths->node->service_addresses;
    const char **items = (const char **)(uintptr_t)pairs->items; /* The arena's copy. */
    for (size_t i = 0; i < pairs->len; i++) {
        if (trp_text_matches(items[i], "^[^=]*[.](ca|certificate|key|crl|token)_file=")) {
            TROUPE_TRY(paths_resolve_one(paths, &items[i], strcspn(items[i], "=") + 1));
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_paths_resolve(trp_option_values_t *values, trp_arena_t *arena, const char *inherited,
                               const char **ret_folder)
{
    char working[PATH_MAX];
    const char *folder = inherited;
    if (folder == nullptr) {
        folder = getcwd(working, sizeof(working));
    }
    if (folder == nullptr) {
        return TROUPE_OK;
    }

    *ret_folder = trp_arena_keep(arena, folder, strlen(folder));
    if (*ret_folder == nullptr) {
        return TROUPE_ENOMEM;
    }

    troupe_node_options_t *node = &values->node;
    const paths_resolver_t paths = {.node = node, .arena = arena, .folder = *ret_folder};
    TROUPE_TRY(paths_resolve_services(&paths));
    TROUPE_TRY(paths_resolve_one(&paths, &node->store_url_file, 0));

    /* A first incarnation creates its SQLite file and its admin socket in the working directory of its start. */
    if (inherited != nullptr) {
        TROUPE_TRY(paths_resolve_one(&paths, &node->store_url, 0));
    }

    for (size_t i = 0; i < trp_option_len(); i++) {
        const trp_option_t *option = trp_option_at(i);
        void *field = (char *)values + option->offset;
        if (option->kind == TRP_OPTION_PATH && field != (void *)&node->admin_socket) {
            TROUPE_TRY(paths_resolve_one(&paths, field, 0));
        }
    }
    return TROUPE_OK;
}

void trp_paths_follow(trp_arena_t *arena, const char **folder)
{
    char working[PATH_MAX];
    if (getcwd(working, sizeof(working)) != nullptr && (*folder == nullptr || strcmp(*folder, working) != 0)) {
        *folder = trp_arena_keep(arena, working, strlen(working));
    }
}
