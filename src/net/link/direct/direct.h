/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Direct lanes: a second path for a session's DATA frames and chunks, without ZeroMQ's I/O threads.
 *
 *     sender --ASK--------------- control lane --------> receiver
 *            <-OFFER(port, key)-- control lane ---------
 *            --OPEN(uid, key)---- new connection ------>           inside TLS, if the nodes have keys
 *            <-ACCEPT-----------------------------------
 *            --DATA, DATA ...-------------------------->
 *
 * Each stream has its own lane, so that priority publishes pass a flood, and small messages pass large bodies. The
 * control stream's and the bulk lane's open at their first use.
 *
 * Frames use ZeroMQ until the lane opens, and after it fails. At each change the sender repeats its unacknowledged
 * frames on the new path, and the receiver takes the copy that arrives first. The session goes on.
 *
 * Chunks are not numbered, and so use one path at a time. A new lane waits until ZeroMQ's chunks are released. If a
 * lane fails, the sender asks what has arrived, and repeats its unconfirmed bodies unless that is everything:
 *
 *     sender --CLOSE------------- control lane --------> receiver
 *            <-CLOSED(bytes)----- control lane ---------
 *
 * Thread rule: the holder of the link's thread lock, unless a function says otherwise. */

#ifndef TROUPE_LINK_DIRECT_DIRECT_H
#define TROUPE_LINK_DIRECT_DIRECT_H

#include "net/link/state.h"

/* Listens for lanes, if the options say so. Call it after the ROUTER is bound, and before the link thread starts.
 * ECONFIG: TLS is needed but not available; EADDRINUSE; EPERM; ESYSTEM; ENOMEM. */
troupe_err_t trp_direct_open(trp_link_t *link);
/* Call it after all sessions have ended. */
void trp_direct_close(trp_link_t *link);

/* Call it when a session begins, and after each check for silence. Asks for a lane, or gives up a silent one. */
void trp_direct_check(trp_link_t *link, trp_peer_t *peer);
/* Asks for a stream's lane, unless it has one or must wait. */
void trp_direct_ask(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream);
/* Call it while senders wait for credit. Gives up a silent lane before the peer counts as stalled. */
void trp_direct_check_stall(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream);
void trp_direct_end_session(trp_link_t *link, trp_peer_t *peer);
/* Handles a step that comes on the control lane. EPROTOCOL: it was not expected. */
troupe_err_t trp_direct_on_control(trp_link_t *link, trp_peer_t *peer,
                                   const trp_direct_note_t *note);

/* Link thread only. */
void trp_direct_on_event(trp_link_t *link, trp_watch_t *watch);
void trp_direct_free_closed(trp_link_t *link);

/* Whether the ordinary frames for this peer use a direct lane. Any thread. */
static inline bool trp_direct_is_used(const trp_peer_t *peer)
{
    return atomic_load_explicit(&peer->stats.is_direct, memory_order_relaxed);
}

static inline trp_direct_session_t *trp_direct_of(trp_peer_t *peer, trp_lane_t stream)
{
    if (stream == TRP_LANE_BULK) {
        return &peer->session.direct_bulk;
    }
    return stream == TRP_LANE_CONTROL ? &peer->session.direct_control : &peer->session.direct;
}

/* The TCP socket that carries the stream now, whether a direct lane's or ZeroMQ's; or -1. */
int trp_direct_path_fd(trp_peer_t *peer, trp_lane_t stream);
/* Writes the frames that its stream counts as sent to an open lane. A remainder or a failure is left to the link
 * thread. */
void trp_direct_write(trp_link_t *link, trp_direct_lane_t *lane);

/* Goes on writing the last chunk. Returns whether the next may be sent now, on either path. If not, the peer is
 * scheduled again later. */
bool trp_direct_flush_chunks(trp_link_t *link, trp_peer_t *peer);
/* Begins to write a chunk to the open lane. The peer is scheduled again when that is done. */
void trp_direct_send_chunk(trp_link_t *link, trp_peer_t *peer, const trp_chunk_t *chunk,
                           const trp_bulk_out_t *out, uint32_t size);

/* Handles a frame of the peer's current session. It may take the messages, and may end the session. `bytes` is NULL,
 * except on the bulk lane. */
typedef void (*trp_direct_frame_fn)(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream,
                                    zmq_msg_t *frame, zmq_msg_t *bytes);

/* Reads about `budget` bytes and returns the count. A smaller count means that all lanes are empty. Clears
 * `is_router_drained` if the ROUTER has signaled. */
size_t trp_direct_read(trp_link_t *link, size_t budget, trp_direct_frame_fn on_frame);

#endif
