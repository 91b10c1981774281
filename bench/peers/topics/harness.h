/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the programs of the peer benchmark share. Each is harness.c, which makes, checks and times the messages, and one
 * transport, which moves them. compare.py starts a subscriber and a publisher, and sends them commands.
 *
 *     publisher: source 0, 1 -> transport ... loopback ... transport -> sink 0, 1 :subscriber
 *
 * A source and its sink are a stream, and each stream has a topic. One thread at a time uses a source or a sink. */

#ifndef TROUPE_BENCH_PEERS_HARNESS_H
#define TROUPE_BENCH_PEERS_HARNESS_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "peers/support.h"

#define PEER_STREAMS 2u
#define PEER_PATTERNS 10000u
#define PEER_NAME_SIZE 64
#define PEER_BODY_SIZE_MAX (1u << 20)

/* The start of every message. A longer one ends with the low byte of `sequence`. */
typedef struct peer_head {
    uint64_t sequence;
    uint64_t start_ns; /* When its latency starts to count. 0: it is not timed. */
    uint32_t stream;
    uint32_t size;
    uint64_t work_ns; /* For how long the sink computes on it. */
} peer_head_t;

typedef struct peer_source {
    _Alignas(128) peer_head_t head; /* Of the message in `body`. */
    uint8_t *body;
    uint64_t rate;            /* Messages a second. 0: as fast as the transport takes them. */
    uint64_t untimed_len;     /* With a rate: so many messages at the start are not timed. */
    uint64_t end;             /* The value of `sent` at which the run is over. */
    _Atomic uint64_t sent;    /* In all runs, with those that were refused. */
    _Atomic uint64_t refused; /* By the transport. */
    atomic_bool should_stop;
    atomic_bool is_running;
} peer_source_t;

typedef struct peer_setup {
    bool is_publisher;
    uint16_t ports[PEER_STREAMS]; /* Of 127.0.0.1. Both processes get the same two. */
} peer_setup_t;

/* ---- The harness ---- */

/* Whether the command line has this word. Every transport lists those that it knows. The harness knows `from-call`:
 * latency counts from the call that publishes, not from the moment when the message was due. It also knows
 * `echo`: a run with a rate goes to peer_transport_flood too. */
bool peer_has_flag(const char *flag);

/* With the flag `round-trip`, stream 0 carries requests, and the publisher's own sink takes the replies. */
bool peer_stream_has_requests(uint32_t stream);

const char *peer_stream_topic(uint32_t stream);
/* The pattern of that index, or a name that was never used and matches one pattern. Both return the size. */
size_t peer_pattern(uint32_t index, char ret_name[PEER_NAME_SIZE]);
size_t peer_new_name(uint64_t sequence, char ret_name[PEER_NAME_SIZE]);

/* Writes the next message into `body`. Returns false when the run is over; the source must not be used after that. */
bool peer_source_next(peer_source_t *source);
/* Counts the message in `body`. */
void peer_source_count(peer_source_t *source, bool is_accepted);

/* Checks and counts a message. The second form is for one that is not contiguous. */
void peer_sink_take(const void *body, size_t size);
void peer_sink_take_parts(const peer_head_t *head, size_t size, uint8_t last_byte);

/* ---- The transport ---- */

/* Connects, and subscribes or gets ready to publish on every stream. */
void peer_transport_open(const peer_setup_t *setup);
/* Publishes `body` from a plain thread, and may block. Returns whether the message was accepted. */
bool peer_transport_publish(peer_source_t *source);
/* Returns true if the transport runs this flood in a thread of its own. */
bool peer_transport_flood(peer_source_t *source);

#endif
