/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hop is a session that carries records for or from third nodes. Each of its lanes has a queue of RELAY frames.
 *
 *     guest A ==hop==> server ==hop==> guest B
 *
 * A record travels on the lane that its content would use between A and B, so relayed data is never ahead of a probe.
 * A hop loses records only when its session ends. Its frames count as message memory until ZeroMQ has sent them.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_HOP_H
#define TROUPE_LINK_RELAY_HOP_H

#include "net/link/relay/way.h"
#include "net/link/wire/relay_record.h"

typedef struct trp_hop_frame {
    trp_list_link_t link;
    trp_peer_t *hop; /* Reference. */
    uint32_t size, capacity;
    bool is_data;
    bool is_charged;
    uint8_t data[];
} trp_hop_frame_t;

/* The peer with that uid if it has a session and knows RELAY frames, or NULL. The session keeps the peer alive. */
trp_peer_t *trp_hop_find(trp_link_t *link, uint64_t uid);

/* Queues a record. Without memory for it, the hop's session ends in this round. */
void trp_hop_put(trp_link_t *link, trp_peer_t *hop, const trp_relay_record_t *record);
/* The same for the hop with that uid. False: there is none. */
bool trp_hop_send(trp_link_t *link, uint64_t via, const trp_relay_record_t *record);

/* Whether the record fits into the hop's fair share of the memory for relaying. */
bool trp_hop_has_space(const trp_link_t *link, trp_peer_t *hop, const trp_relay_record_t *record);

/* Takes the lane's next frame, and counts it as sent. NULL: there is none. */
trp_hop_frame_t *trp_hop_take_frame(trp_peer_t *hop, trp_lane_t lane);
/* `hint` is the frame. ZeroMQ calls this on any thread. */
void trp_hop_frame_free(void *data, void *hint);

/* Acknowledges the RELAY frames of the data lanes, so that the peer notices a silent lane. */
void trp_hop_ack(trp_link_t *link, trp_peer_t *hop);

/* Call with the check of the session's own lanes, whose frames may take a direct lane instead. Returns whether the
 * session must end, because RELAY frames stay unacknowledged. */
bool trp_hop_is_silent(const trp_link_t *link, trp_peer_t *hop);

void trp_hop_begin_session(trp_link_t *link, trp_peer_t *peer);
/* Drops what is queued. */
void trp_hop_end_session(trp_link_t *link, trp_peer_t *hop);

#endif
