/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A broadcast as it crosses a backplane: the JSON envelope of spec/backplane.md.
 *
 *     {"origin":"9f3c2a7be01d4c55","target":3,"targetId":"room:7","action":"chat:said","data":1}
 *     '----------- head -----------'
 *
 * The origin comes first, so that a hub recognizes its own echo without parsing it. Thread rule: pure. */

#ifndef TROUPE_HUB_BACKPLANE_BRIDGE_ENVELOPE_H
#define TROUPE_HUB_BACKPLANE_BRIDGE_ENVELOPE_H

#include "hub/codec/broadcast_message.h"

#define TRP_BRIDGE_HEAD_SIZE (sizeof("{\"origin\":\"0123456789abcdef\",") - 1)

typedef struct trp_bridge_head {
    char text[TRP_BRIDGE_HEAD_SIZE + 1];
} trp_bridge_head_t;

/* Storage for the unescaped names of an envelope. */
typedef struct trp_bridge_names {
    trp_hub_names_t groups;
    char *end; /* The end of the used part of `buffer`. */
    char buffer[TRP_HUB_BROADCAST_OVERHEAD];
} trp_bridge_names_t;

trp_bridge_head_t trp_bridge_head_of(uint64_t origin);
bool trp_bridge_envelope_has_head(troupe_text_t envelope, const trp_bridge_head_t *head);

/* Replaces `out` with the envelope of a valid broadcast. `is_numbered`: the broadcast goes into a history. ETOOBIG,
 * ENOMEM. */
troupe_err_t trp_bridge_envelope_write(const trp_bridge_head_t *head, const trp_hub_broadcast_t *broadcast,
                                       bool is_numbered, trp_buf_t *out);

/* Parses untrusted bytes. Returns an error text, or NULL with a valid broadcast that points into `envelope` and
 * `names`. */
const char *trp_bridge_envelope_read(troupe_text_t envelope, trp_bridge_names_t *names,
                                     trp_hub_broadcast_t *ret_broadcast);

#endif
