/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The clients of one node of the chat. Each that talks says something when it has heard what it said before,
 * or, alone, at a pace; all listen. */

#ifndef TROUPE_BENCH_CHAT_GUESTS_H
#define TROUPE_BENCH_CHAT_GUESTS_H

#include <stdint.h>

#include "cases/gateway/fanout/fanout_client.h"
#include "harness/histogram.h"

/* What is said. */
typedef struct bench_chat_words {
    uint64_t stamp_ns;
    uint64_t number; /* Of this talker. */
    uint32_t node;
    uint32_t talker;
    uint64_t spare;
} bench_chat_words_t;

typedef struct bench_chat_guests {
    bench_fanout_client_t clients;
    uint32_t node;
    uint32_t talkers; /* The first of them. */
    uint64_t rounds;  /* That each says in a run. */
    uint64_t due;     /* Deliveries to them all. */
    uint64_t pace_ns; /* Between two words of the one talker; 0: as soon as possible. */
    uint64_t next_ns; /* When it says the next one; 0: it listens. */
    uint64_t next;    /* Its number. */
    bench_histogram_t latency;
    bool is_heard; /* The run went to its end. */
} bench_chat_guests_t;

/* A thread's main: a run. */
void *bench_chat_talk(void *guests);

#endif
