/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An offer: the bytes in which a node tells its peers all that it serves (docs/wire-rpc.md).
 *
 * Thread rule: pure. */

#ifndef TROUPE_RPC_DISCOVERY_ANNOUNCE_CODEC_H
#define TROUPE_RPC_DISCOVERY_ANNOUNCE_CODEC_H

#include "base/view.h"
#include "rpc/discovery/directory.h"

#define TRP_ANNOUNCEMENT_LEN_MAX 4096u /* Servants of one node that others are told of. */

typedef struct trp_announcement {
    trp_servant_info_t *servants;
    uint32_t len;
    uint8_t flags; /* TRP_ANNOUNCE_KNOWS_QUIET, TRP_ANNOUNCE_STOPS */
} trp_announcement_t;

/* The caller frees the bytes. NULL without memory. */
uint8_t *trp_announcement_write(const trp_announcement_t *offer, size_t *ret_size);

/* Of the node `uid`. The caller frees its `servants`. EPROTOCOL, ENOMEM. */
troupe_err_t trp_announcement_read(trp_view_t data, uint64_t uid, trp_announcement_t *ret_offer);

#endif
