/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages of one type, of which the link thread reads the beginning as they come in:
 *
 *     | kind 1 | ... | time left 8 | ...
 *     0              8             16
 *
 * The time in ns that is left, unless it is 0, becomes a point of this node's clock; and those of one kind are told of
 * before any dispatcher has them, however long the mail is that they then stand behind. Not those of the bulk lane. */

#ifndef TROUPE_LINK_DEADLINE_HOOK_H
#define TROUPE_LINK_DEADLINE_HOOK_H

#include <stdint.h>

#include <troupe/ref.h>

typedef struct trp_deadline_hook {
    uint16_t type; /* 0: there is none. */
    uint8_t early; /* The kind that is told of. */
    /* `end_ns` is the end of the time that is left; 0: it has none. On the link thread. */
    void (*on_early)(void *context, troupe_ref_t sender, uint64_t end_ns);
    void *context;
} trp_deadline_hook_t;

#endif
