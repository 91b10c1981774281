/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The link thread reads the start of each incoming message of one type, except on the bulk lane:
 *
 *     | kind 1 | ... | time left 8 | ...
 *     0              8             16
 *
 * A nonzero time left (in ns) becomes a deadline on this node's clock. Messages of one kind are reported before
 * they reach a dispatcher, so a full mailbox does not delay the report. */

#ifndef TROUPE_LINK_DEADLINE_HOOK_H
#define TROUPE_LINK_DEADLINE_HOOK_H

#include <stdint.h>

#include <troupe/actor.h>

typedef struct trp_deadline_hook {
    uint16_t type; /* 0: no hook. */
    uint8_t early; /* The kind that is reported to `on_early`. */
    /* `end_ns` is the deadline, or 0. Runs on the link thread. */
    void (*on_early)(void *context, troupe_ref_t sender, uint64_t end_ns);
    void *context;
} trp_deadline_hook_t;

#endif
