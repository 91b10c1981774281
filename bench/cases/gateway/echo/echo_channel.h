/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection of the benchmark's client and of the bare twin: plain, or encrypted by OpenSSL with nothing
 * in between, in the same way that the gateway reads and writes. */

#ifndef TROUPE_BENCH_ECHO_CHANNEL_H
#define TROUPE_BENCH_ECHO_CHANNEL_H

#include <stddef.h>
#include <sys/types.h>

#include <openssl/ssl.h>

typedef struct bench_echo_channel {
    int fd;   /* -1: none. */
    SSL *ssl; /* NULL: plain. */
} bench_echo_channel_t;

/* A certificate that signs itself, in files of its own; the paths are empty when that is impossible. */
typedef struct bench_echo_papers {
    char folder[64];
    char certificate_file[96];
    char key_file[96];
} bench_echo_papers_t;

bool bench_echo_papers_make(bench_echo_papers_t *ret_papers);
/* Removes the files. */
void bench_echo_papers_drop(const bench_echo_papers_t *papers);

/* What encrypted connections are made of; NULL when the papers can't be read. */
SSL_CTX *bench_echo_server_context(const bench_echo_papers_t *papers);
SSL_CTX *bench_echo_client_context(void);

/* Takes a connection over. A client's waits no more from now on; a server's was accepted so, and shakes hands
 * while it reads. On failure it is still to be closed. */
bool bench_echo_channel_begin(bench_echo_channel_t *channel, int fd, SSL_CTX *context,
                              bool is_server);
/* A client's shakes hands as far as it can now. False with EAGAIN: when there is something to read it goes
 * on; with any other error it has failed. */
bool bench_echo_channel_greet(bench_echo_channel_t *channel);
/* A client's, with its handshake. Closed on failure. */
bool bench_echo_channel_open(bench_echo_channel_t *channel, int fd, SSL_CTX *context);
void bench_echo_channel_close(bench_echo_channel_t *channel);

/* Like read(2) that does not wait; ret_has_more: it holds bytes that the kernel does not tell of. */
ssize_t bench_echo_channel_read(bench_echo_channel_t *channel, void *to, size_t capacity,
                                bool *ret_has_more);
/* Bytes that were written; 0: it has to wait; -1: the other side has gone. */
ssize_t bench_echo_channel_write_some(bench_echo_channel_t *channel, const void *data, size_t size);
/* All of it. */
bool bench_echo_channel_write(bench_echo_channel_t *channel, const void *data, size_t size);

#endif
