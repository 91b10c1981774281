/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The protocol room's bounds and tunables in one place. */

#ifndef TROUPE_PROTOCOL_LIMITS_H
#define TROUPE_PROTOCOL_LIMITS_H

/* Defaults of the options: enough for what people write by hand, and so many values fit into the
 * block that a zone keeps. */
#define TRP_PROTOCOL_DEPTH 16u
#define TRP_PROTOCOL_VALUES 1024u
#define TRP_PROTOCOL_KEY_SIZE 2u
#define TRP_PROTOCOL_KEY_MEMBER "type"

/* Messages a second, and in a burst: billionths of a burst fit into 64 bits. */
#define TRP_PROTOCOL_RATE_MAX 1000000u
/* Bytes of the name of the member that holds the key. */
#define TRP_PROTOCOL_MEMBER_SIZE_MAX 64u

/* Sets of counters, and of memory that is kept between messages: one a dispatcher, as long as there
 * are no more of these; then some share. */
#define TRP_PROTOCOL_SHARDS 8u
#define TRP_PROTOCOL_SCRATCHES 64u

/* A table of numbers is indexed by them if it has at most so many places a handler, and some. */
#define TRP_PROTOCOL_SPARSE_MAX 8u
#define TRP_PROTOCOL_DENSE_MIN 1024u

/* What msgpack-c builds a body in; a larger one costs an allocation. */
#define TRP_PROTOCOL_ZONE_SIZE (64u * 1024u)
/* Where messages of contracts lie that a handler gets; larger ones cost allocations, */
#define TRP_PROTOCOL_ROOM_SIZE (16u * 1024u)
/* up to so much: lists of a client may be much larger as structs than they were in its frame. */
#define TRP_PROTOCOL_MEMORY_MAX (16u * 1024u * 1024u)
/* Frames that are put together up to this size lie on the stack; larger ones in memory that is kept
 * up to the second size. */
#define TRP_PROTOCOL_FRAME_SIZE 1024u
#define TRP_PROTOCOL_KEPT_SIZE (64u * 1024u)
/* As much as a framing may allow. */
#define TRP_PROTOCOL_FRAME_SIZE_MAX (256u * 1024u * 1024u)

#define TRP_PROTOCOL_PROBLEM_SIZE 192u

#endif
