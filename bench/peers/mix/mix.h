/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A load of many publishers, topics and subscribers. Each program is mix.c, which makes, checks and counts the
 * messages, and one transport, which moves them.
 *
 *     publishing process: sources -> transport ... loopback ... transport -> sinks :subscribing process 0
 *                                                           ... transport -> sinks :subscribing process 1
 *
 * In the programs troupe-mix-*, every sink subscribes to every topic. The programs troupe-peer-* are built with
 * MIX_HAS_STREAMS, and count calls of malloc. They have two *streams*, each with one source, topic and sink. Stream 0
 * is measured, and stream 1 is idle or loads the system beside it.
 *
 * One thread at a time uses a source or a sink. */

#ifndef TROUPE_BENCH_PEERS_MIX_H
#define TROUPE_BENCH_PEERS_MIX_H

#include <stddef.h>
#include <stdint.h>

#include "peers/support.h"

#ifndef MIX_HAS_STREAMS
#define MIX_HAS_STREAMS 0
#endif

#define MIX_STREAMS 2u
#define MIX_PATTERNS 10000u
#define MIX_TURNS 16u /* The topics of `many_topics`. */
/* A longer message of a stream ends with the low byte of its sequence. */
#define MIX_SMALL_SIZE 32u
#define MIX_PROCESSES_MAX 8u
#define MIX_CLIENTS_MAX 128u /* Sources or sinks in one process. */
#define MIX_TOPICS_MAX 9999u
#define MIX_BODY_SIZE_MAX (4u << 20)
#define MIX_NAME_SIZE sizeof("market.zone0.item0000")
#define MIX_ADDRESS_SIZE 256
#define MIX_GROUP "workers"

#define MIX_TRACE_NAME "traceparent"
#define MIX_TRACE_VALUE "00-5c1e0a7d93b24f68a0d1c2e3f4051627-7a3b9c0d1e2f4a5b-01"
#define MIX_TENANT_NAME "tenant"
#define MIX_TENANT_VALUE "acme-inc"
/* A system without headers carries these bytes, and does not parse them. */
#define MIX_HEADERS MIX_TRACE_NAME MIX_TRACE_VALUE MIX_TENANT_NAME MIX_TENANT_VALUE

/* The command line sets each field as NAME=NUMBER. */
typedef struct mix_options {
    uint32_t ports[MIX_PROCESSES_MAX]; /* `port0`, `port1` and so on, of 127.0.0.1. */
    uint32_t time_ms;                  /* The measured time. */
    uint32_t warm_up_ms;               /* The time before it. 0: a third of `time_ms`. */
    uint32_t size;                     /* 0: from 50 to 2,000 bytes, with a uniform logarithm. */
    uint32_t topics;                   /* Their popularity follows Zipf's law. */
    uint32_t headers;                  /* 1: each message has two headers. */
    uint32_t groups;                   /* 1: a message of every tenth topic goes to only one sink. */
    uint32_t publishers;
    uint32_t processes; /* Those with sinks. 0: the sinks are in Troupe's publishing node. */
    uint32_t work_ns;   /* A sink's time for each message. */
    uint32_t requests;  /* If not 0, a thread keeps so many in flight. Sink 0 takes the replies. */
    uint32_t backlog;   /* If not 0, threads pause while more deliveries are outstanding. */
    uint32_t rate;      /* If not 0, a thread publishes so many a second, and they are timed. */
    uint32_t read_all;  /* 1: a sink compares every byte of a body, and not only the head. */
    uint32_t shared;    /* 1: Zenoh uses shared memory, and Troupe keeps its default. 0: both use TCP. */
    uint32_t keys;      /* 1: encrypt. Zenoh and NATS use the working directory's ca.pem, cert.pem and key.pem. */
    /* For streams. `size`, `rate` and `work_ns` describe stream 0. */
    uint32_t count;      /* If not 0, stream 0 sends so many after the warm-up, and the run ends. */
    uint32_t from_due;   /* 1: latency counts from when a message was due, not from the call. */
    uint32_t round_trip; /* 1: stream 0 carries requests, and its source waits for each reply. */
    uint32_t patterns;   /* 1: each message has a new name, which matches one of MIX_PATTERNS. */
    uint32_t other_size; /* If not 0, stream 1 sends too. */
    uint32_t other_rate;
    uint32_t other_work_ns;
    uint32_t at_once;     /* 1: NATS sends each message at once, instead of collecting for 1 ms. */
    uint32_t short_queue; /* 1: ZeroMQ's high-water mark is 32, not 1,000. */
    uint32_t low_latency; /* 1: Zenoh is in its low-latency mode, and a request and its reply are two publishes. */
    /* Only Troupe knows the rest. */
    uint32_t direct;      /* 1: `link.direct`. */
    uint32_t subscribers; /* In each process. */
    uint32_t actors;      /* 1: sources and sinks are actors instead of threads. */
    uint32_t burst;       /* An actor's publishes in one receive. */
    uint32_t dispatchers;
    /* For Troupe's streams. */
    uint32_t relay_out;   /* 1: a flood comes from a plain thread, through the publishing actor. */
    uint32_t relay_in;    /* 1: the subscriber forwards to an actor on the other dispatcher. */
    uint32_t priority;    /* 1: stream 0 is a priority topic. */
    uint32_t echo;        /* 1: the subscribing actor tells each message back, which starts the next. */
    uint32_t many_topics; /* 1: the messages go to MIX_TURNS topics in turn. */
} mix_options_t;

/* The start of every message. With `read_all`, it is also the start of every further 4 KiB. */
typedef struct mix_head {
    uint64_t sequence; /* Rises with each message of a source. */
    uint64_t sent_ns;  /* 0 unless the message is timed. */
    uint32_t size;
    uint16_t topic;
    uint8_t source;
    bool is_probe;
} mix_head_t;

/* ---- The harness ---- */

extern mix_options_t mix_options;

void mix_topic_name(uint32_t topic, char separator, char ret_name[MIX_NAME_SIZE]);
bool mix_topic_has_group(uint32_t topic);
/* In a system without groups, the processes divide the groups' topics among themselves. */
bool mix_topic_is_for(uint32_t topic, uint32_t process);
bool mix_stream_has_requests(uint32_t stream);
/* The pattern of that index, or a name that was never used and matches one pattern. Both return the size. */
size_t mix_pattern(uint32_t index, char ret_name[MIX_ADDRESS_SIZE]);
size_t mix_new_name(uint64_t sequence, char ret_name[MIX_ADDRESS_SIZE]);

bool mix_source_is_paced(uint32_t source);
/* Counts a message of a stream that the system has not accepted. */
void mix_source_refuse(uint32_t source);
/* Returns the source's next message, which must be sent, or NULL when the run is over. */
const mix_head_t *mix_source_next(uint32_t source);
/* Checks and counts a message for a sink of this process. A stream ignores `sink`. */
void mix_sink_take(uint32_t sink, const void *body, size_t size);
/* The steps of mix_sink_take, for a body in fragments. The first is only for a long message of a stream, and the second
 * only for `read_all`. */
void mix_sink_check_end(const mix_head_t *head, uint8_t last_byte);
void mix_sink_read(const mix_head_t *head, size_t offset, const void *fragment, size_t size);
void mix_sink_count(uint32_t sink, const mix_head_t *head, size_t size);

/* ---- The transport ---- */

/* Starts the sinks, or the thread that answers requests. */
void mix_transport_subscribe(uint32_t process);
/* Prepares the publishing process. */
void mix_transport_connect(void);
/* Publishes from a plain thread, and may block. */
void mix_transport_publish(const mix_head_t *message);
/* Returns true if the transport runs the source itself, as an actor or to make requests. */
bool mix_transport_start(uint32_t source);
/* Removes the files that the killed processes have left. */
void mix_transport_clean_up(void);

#endif
