/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A group on a pattern, as the registry carries it. Release 0.1 refuses a whole delta with such an element, so it
 * travels as a path that no actor can have and nobody can send to:
 *
 *     | 0 | size of the pattern u16 | pattern | group |
 *
 * Thread rule: any thread. */

#ifndef TROUPE_PUBSUB_REGISTRY_PATTERN_GROUP_H
#define TROUPE_PUBSUB_REGISTRY_PATTERN_GROUP_H

#include "pubsub/directory/intern.h"

#define TRP_PATTERN_GROUP_HEAD_SIZE 3u

static inline bool trp_pattern_group_fits(size_t pattern_size, size_t group_size)
{
    return pattern_size <= TRP_ATOM_SIZE_MAX && group_size <= TRP_ATOM_SIZE_MAX &&
           TRP_PATTERN_GROUP_HEAD_SIZE + pattern_size + group_size <= TRP_ATOM_SIZE_MAX;
}

static inline bool trp_pattern_group_is(const trp_atom_t *name)
{
    return name->space == TRP_SPACE_PATH && name->bytes[0] == 0;
}

/* The two fit. Errors of trp_intern_add. */
troupe_err_t trp_pattern_group_join(trp_intern_t *names, const trp_atom_t *pattern,
                                    const trp_atom_t *group, const trp_atom_t **ret_joined);
/* The caller drops the references that were set, also after an error. EINVAL: malformed; errors of trp_intern_add. */
troupe_err_t trp_pattern_group_split(trp_intern_t *names, const trp_atom_t *joined,
                                     const trp_atom_t **ret_pattern, const trp_atom_t **ret_group);

#endif
