/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What senders are parked for: who sends small messages does not wait for somebody's large bodies. */

#ifndef TROUPE_LINK_PEER_PARK_REASON_H
#define TROUPE_LINK_PEER_PARK_REASON_H

typedef enum trp_park {
    TRP_PARK_FRAMES, /* Fewer bytes of frames that the peer has not released. */
    TRP_PARK_BULK,   /* Fewer bytes of large bodies. */
    TRP_PARK_LEN
} trp_park_t;

#endif
