/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/groups.h"

#include <string.h>

/* The index of the group; `len` when there is none of that name. */
static uint32_t group_find(const trp_groups_t *groups, const char *name)
{
    uint32_t at = 0;
    while (at < groups->len && strcmp(groups->items[at].name, name) != 0) {
        at++;
    }
    return at;
}

troupe_err_t trp_groups_choose(trp_groups_t *groups, const troupe_spawn_options_t *options,
                               uint32_t *ret_index)
{
    uint32_t place = options == NULL ? TROUPE_PLACE_DEFAULT : options->place;
    if (place == TROUPE_PLACE_SAME) {
        *ret_index = groups->own;
        return TROUPE_OK;
    }
    bool is_named = options != NULL && options->group != NULL;
    uint32_t at = is_named ? group_find(groups, options->group) : 0;
    if (at == groups->len) {
        return TROUPE_ENOENT;
    }
    const trp_group_t *group = &groups->items[at];
    uint32_t wanted = place - TROUPE_PLACE(0);
    if (place == TROUPE_PLACE_DEFAULT) {
        /* In turn, whatever other groups get meanwhile. Each dispatcher begins with another one, so that many
         * spawners with one child each spread them, too. */
        wanted = (groups->own + groups->next[at]++) % group->len;
    }
    if (wanted >= group->len) {
        return TROUPE_ENOENT;
    }
    *ret_index = group->first + wanted;
    return TROUPE_OK;
}
