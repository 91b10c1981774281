/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/registry/pattern_group.h"

#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "pubsub/subscribe/pattern.h"

troupe_err_t trp_pattern_group_join(trp_intern_t *names, const trp_atom_t *pattern,
                                    const trp_atom_t *group, const trp_atom_t **ret_joined)
{
    uint8_t bytes[TRP_ATOM_SIZE_MAX] = {0};
    size_t size = TRP_PATTERN_GROUP_HEAD_SIZE + pattern->size;
    TRP_ASSERT(trp_pattern_group_fits(pattern->size, group->size));
    trp_store_le16(bytes + 1, pattern->size);
    memcpy(bytes + TRP_PATTERN_GROUP_HEAD_SIZE, pattern->bytes, pattern->size);
    memcpy(bytes + size, group->bytes, group->size);
    return trp_intern_add(names, TRP_SPACE_PATH, trp_view_make(bytes, size + group->size),
                          ret_joined);
}

troupe_err_t trp_pattern_group_split(trp_intern_t *names, const trp_atom_t *joined,
                                     const trp_atom_t **ret_pattern, const trp_atom_t **ret_group)
{
    size_t size = joined->size > TRP_PATTERN_GROUP_HEAD_SIZE ? trp_load_le16(joined->bytes + 1) : 0;
    size_t end = TRP_PATTERN_GROUP_HEAD_SIZE + size;
    if (end >= joined->size) {
        return TROUPE_EINVAL;
    }
    trp_view_t pattern = trp_view_make(joined->bytes + TRP_PATTERN_GROUP_HEAD_SIZE, size);
    troupe_err_t err = trp_pattern_check(pattern);
    if (err == TROUPE_OK) {
        err = trp_intern_add(names, TRP_SPACE_PATTERN, pattern, ret_pattern);
    }
    return err == TROUPE_OK
               ? trp_intern_add(names, TRP_SPACE_GROUP,
                                trp_view_make(joined->bytes + end, joined->size - end), ret_group)
               : err;
}
