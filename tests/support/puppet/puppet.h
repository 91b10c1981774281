/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A puppet: an actor that does what orders say and keeps count of what it gets. */

#ifndef TROUPE_TESTS_PUPPET_H
#define TROUPE_TESTS_PUPPET_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/troupe.h>

#define PUPPET_SENDERS_MAX 256u
#define PUPPET_BODY_MIN 16u /* Stream and number. */

typedef enum puppet_op {
    PUPPET_SUBSCRIBE,
    PUPPET_UNSUBSCRIBE,
    PUPPET_SUBSCRIBE_PATTERN,
    PUPPET_UNSUBSCRIBE_PATTERN,
    PUPPET_PUT,
    PUPPET_REMOVE,
    PUPPET_PUBLISH,
    PUPPET_PUBLISH_TO_GROUPS,
    PUPPET_CONFIRM,
    PUPPET_TELL,
    PUPPET_SEND,
    PUPPET_SEND_ALL,
    PUPPET_ASK,
    PUPPET_WATCH,
    PUPPET_UNWATCH,
    PUPPET_WATCH_OFTEN,
    PUPPET_KILL,
    PUPPET_HOLD,
    PUPPET_BLOCK,
    PUPPET_STOP,
    PUPPET_LISTEN,
} puppet_op_t;

/* What to do. Read before the answer, never after it. */
typedef struct puppet_order {
    puppet_op_t op;
    troupe_topic_t topic;
    const void *bytes; /* Group, pattern or path. */
    size_t bytes_size;
    troupe_ref_t to;
    uint64_t count;
    uint64_t size; /* Of each body. */
    uint64_t tag;
    uint32_t timeout_ms;
    bool is_cluster;
    bool is_local;
    bool is_dropping; /* Slow nodes miss what is published, and don't park the publisher. */
} puppet_order_t;

/* What a puppet has got from one sender. */
typedef struct puppet_stream {
    uint64_t sender; /* The stream's number; 0: free. */
    uint64_t next;
} puppet_stream_t;

/* Read by any thread. */
typedef struct puppet_counts {
    _Atomic uint64_t received;
    _Atomic uint64_t gaps;    /* Numbers that were skipped. */
    _Atomic uint64_t repeats; /* Numbers that came again, or too late. */
    _Atomic uint64_t early;   /* Messages before the first acknowledgement of a subscription. */
    _Atomic uint64_t late;    /* Messages after the acknowledgement of the last one's end. */
    _Atomic uint64_t acks;
    _Atomic uint64_t terminated;
    _Atomic uint64_t answered; /* Asks that it has answered. */
    _Atomic uint64_t sent;
} puppet_counts_t;

/* One for each puppet; owned by the program, outlives the actor. */
typedef struct puppet {
    char name[64];
    troupe_ref_t ref;
    troupe_type_t order;
    troupe_type_t number;
    bool is_silent;          /* Does not answer asks. */
    _Atomic bool is_blocked; /* Its dispatcher waits in it until this is false. */
    puppet_counts_t counts;
    /* The actor's own from here on. */
    puppet_stream_t streams[PUPPET_SENDERS_MAX];
    uint64_t subscriptions;
    bool had_ack;
    bool is_counting; /* Early and late make sense: nobody tells it anything beside. */
    uint64_t stream;  /* Of what it sends. */
    uint64_t next;
    puppet_order_t long_order; /* The one that is carried out in parts. */
    unsigned char *body;
} puppet_t;

extern const troupe_behavior_t puppet_behavior;

/* Prints one line: a JSON object with these fields. Any thread. */
void puppet_say(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Answer the command of that id with the node's counters. Not on a dispatcher. */
void puppet_say_stats(const char *id, troupe_node_t *node);
void puppet_say_pubsub(const char *id, troupe_node_t *node);

#endif
