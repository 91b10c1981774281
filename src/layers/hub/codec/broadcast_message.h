/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A broadcast as it travels between dispatchers and nodes.
 *
 *     u8 has_receipt | [receipt_to 24] | target | name action | data, to the end
 *     target:  u8 kind | name except_connection | name except_session | u16 len | len names,
 *              which are the id or the groups
 *     name:    u8 size | bytes
 *
 * Numbers are little-endian. Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_BROADCAST_MESSAGE_H
#define TROUPE_HUB_CODEC_BROADCAST_MESSAGE_H

#include <troupe/hub.h>

#include "hub/codec/json.h"

/* Where shard actors report their deliveries: see broadcast/receipt.h. */
typedef struct trp_hub_receipt_to {
    troupe_ref_t collector; /* None: the broadcast is not confirmed. */
    uint64_t token;
} trp_hub_receipt_to_t;

/* All texts are borrowed. */
typedef struct trp_hub_broadcast {
    troupe_hub_target_t to;
    troupe_text_t action;
    troupe_text_t data; /* Checked JSON, or empty. */
    trp_hub_receipt_to_t receipt_to;
} trp_hub_broadcast_t;

/* An order is a broadcast for the hubs themselves: see hub/sessions.h. */
#define TRP_HUB_ORDER_TARGET "@sessions"

static inline bool trp_hub_is_order(const trp_hub_broadcast_t *broadcast)
{
    return broadcast->action.data[0] == '@' && broadcast->to.kind == TROUPE_HUB_CONNECTION &&
           troupe_text_equal(broadcast->to.id, TRP_HUB_TEXT(TRP_HUB_ORDER_TARGET));
}

/* Storage for the groups of an unpacked target. */
typedef struct trp_hub_names {
    troupe_text_t items[TROUPE_HUB_GROUPS_MAX];
} trp_hub_names_t;

/* The largest size of a packed broadcast, without its data. */
constexpr size_t TRP_HUB_BROADCAST_OVERHEAD = (size_t)(TROUPE_HUB_GROUPS_MAX + 4) * (TROUPE_HUB_NAME_SIZE_MAX + 1);

/* Whether all names are valid, and there are at most TROUPE_HUB_GROUPS_MAX. */
bool trp_hub_groups_check(const troupe_text_t *groups, size_t len);
bool trp_hub_target_check(const troupe_hub_target_t *target);
#define TRP_HUB_RULE_TARGET                                                                                            \
    "the target needs a known kind, and only the names of that kind, each 1 to 255 bytes of UTF-8"

/* These replace the contents of `out`. The input must be valid. ETOOBIG, ENOMEM. */
troupe_err_t trp_hub_target_pack(const troupe_hub_target_t *target, trp_buf_t *out);
troupe_err_t trp_hub_broadcast_pack(const trp_hub_broadcast_t *broadcast, trp_buf_t *out);

/* These validate their input. False: it is malformed. */
bool trp_hub_target_unpack(trp_view_t bytes, trp_hub_names_t *names, troupe_hub_target_t *ret_target);
bool trp_hub_broadcast_unpack(trp_view_t bytes, trp_hub_names_t *names, trp_hub_broadcast_t *ret_broadcast);

#endif
