/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Definitions of message types, and whether a peer's version of one is understood here. A type that is a message of a
 * contract crosses with its description, as nobody can tell by two hashes whether the versions go together.
 *
 *     version 8 | name | 0 | description     the last two of a contract's message only
 *
 * Thread rule: any thread. */

#ifndef TROUPE_LINK_WIRE_TYPE_VERSION_H
#define TROUPE_LINK_WIRE_TYPE_VERSION_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/view.h"

typedef struct trp_type trp_type_t;
typedef struct troupe_layout troupe_layout_t;

#define TRP_VERSION_REASON_SIZE 400u

typedef struct trp_definition {
    uint64_t version;
    trp_view_t name;
    trp_view_t description; /* Empty: there is none. */
} trp_definition_t;

/* Parts the body of a TYPE envelope; borrowed. EPROTOCOL: it is none, or over a limit. */
troupe_err_t trp_definition_get(trp_view_t body, trp_definition_t *ret_definition);

/* Writes at most TRP_LINK_DESCRIPTION_SIZE_MAX bytes. ETOOBIG: there is more to say, so that only the same version is
 * understood; ENOMEM. */
troupe_err_t trp_version_describe(const troupe_layout_t *layout, uint8_t *out, size_t *ret_size);

/* Whether bodies of the peer's type can be taken for the node's own of that name. EVERSION: `reason` says why not; ENOMEM:
 * that can't be told now. */
troupe_err_t trp_version_check(const trp_type_t *own, const trp_definition_t *theirs,
                               char reason[TRP_VERSION_REASON_SIZE]);

#endif
