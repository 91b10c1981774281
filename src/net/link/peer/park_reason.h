/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Why a sender is parked. Senders of small messages do not wait for the large bodies of others. */

#ifndef TROUPE_LINK_PEER_PARK_REASON_H
#define TROUPE_LINK_PEER_PARK_REASON_H

typedef enum trp_park {
    TRP_PARK_FRAMES, /* Too many unreleased bytes of frames. */
    TRP_PARK_BULK,   /* Too many bytes of large bodies. */
    TRP_PARK_LEN
} trp_park_t;

#endif
