/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Further ways for a session to send a frame to its client, beside troupe_session_send: from several places,
 * from one place to many clients, and only as long as it is news. Its errors are theirs, too, and so is its
 * account (troupe_frames_sent_t).
 *
 * In the session actor's own callbacks. Since 0.1. */

#ifndef TROUPE_SEND_H
#define TROUPE_SEND_H

#include <troupe/session.h>

TROUPE_BEGIN_DECLS

#define TROUPE_PARTS_MAX 64u

typedef struct troupe_part {
    const void *data;
    size_t size;
} troupe_part_t;

/* Sends a frame whose body lies in several parts; copied. EINVAL also for more than TROUPE_PARTS_MAX. */
TROUPE_API troupe_err_t troupe_session_send_parts(troupe_actor_t *self, const troupe_part_t *parts,
                                                  size_t len);

/* Sends a shared body (troupe_body_create, of any type that allows its size). It isn't copied if it is large: made once, it waits in memory once
 * for however many clients. The caller keeps its reference. EINVAL also when it holds an object. */
TROUPE_API troupe_err_t troupe_session_send_shared(troupe_actor_t *self, troupe_body_t *body);

/* For what is worth something only while it is new: a position, a price, a score. While the client does not
 * take what it is sent, the frame waits aside, and a newer one with the same `key` takes its place and its
 * turn. So who is slow gets fewer frames, each of them the latest, and what waits for it is one frame a key.
 * Frames without a key are never replaced, and keep their place among those with one. Copied. DATAGRAM:
 * while the socket takes nothing. */
TROUPE_API troupe_err_t troupe_session_send_latest(troupe_actor_t *self, uint64_t key,
                                                   const void *body, size_t size);

TROUPE_END_DECLS

#endif
