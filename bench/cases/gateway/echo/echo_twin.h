/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bare twin of an echo server: epoll, the same reads, the same framing and one write a read, without
 * actors, and nothing that such a server can do without. It says how much of the time is the kernel's and the
 * work's own. */

#ifndef TROUPE_BENCH_ECHO_TWIN_H
#define TROUPE_BENCH_ECHO_TWIN_H

#include <stdint.h>

#include "echo_channel.h"
#include "echo_wire.h"

/* Twice what a read can be has room for any answers. */
#define BENCH_TWIN_OUT_SIZE (2u * (4096u + BENCH_ECHO_READ_SIZE))

/* What a read causes: it leaves in one write. */
typedef struct bench_twin_out {
    const uint8_t *data; /* `bytes`, unless the work has it elsewhere. */
    uint32_t size;
    uint8_t bytes[BENCH_TWIN_OUT_SIZE];
} bench_twin_out_t;

/* Answers the messages at the front of the bytes; returns how many bytes that were. */
typedef uint32_t (*bench_twin_work_fn)(const uint8_t *data, uint32_t size, bench_twin_out_t *out);

/* Each frame is decoded, and encoded anew behind the ones before. */
uint32_t bench_twin_echo_frames(const uint8_t *data, uint32_t size, bench_twin_out_t *out);
/* All of it is one message, and leaves from where it was read to. */
uint32_t bench_twin_echo_chunk(const uint8_t *data, uint32_t size, bench_twin_out_t *out);

/* Listens at a free port of this machine with so many threads, which stay until the process ends; with a
 * context, encrypted. */
bool bench_echo_twin_start(uint32_t threads, bench_twin_work_fn work, SSL_CTX *context,
                           uint16_t *ret_port);

/* A socket that listens at that port of this machine, beside others, and whose connections send at once; 0 is
 * replaced by the one that it got. -1: it can't be. */
int bench_echo_twin_listen(uint16_t *port);
/* The next connection that waits there, which does not wait for anything itself; -1: none does. */
int bench_echo_twin_accept(int listen_fd);

#endif
