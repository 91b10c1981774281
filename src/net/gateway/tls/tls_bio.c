/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/tls/tls_bio.h"

#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <sys/socket.h>

static pthread_once_t bio_once = PTHREAD_ONCE_INIT;
static BIO_METHOD *bio_method;

static int bio_fd(BIO *bio)
{
    return (int)(intptr_t)BIO_get_data(bio);
}

/* What OpenSSL asks to know after a call that gave nothing. */
static void bio_note(BIO *bio, ssize_t result, int retry)
{
    BIO_clear_retry_flags(bio);
    if (result < 0 && (errno == EAGAIN || errno == EINTR || errno == ENOBUFS)) {
        BIO_set_flags(bio, retry | BIO_FLAGS_SHOULD_RETRY);
    }
}

static int bio_read(BIO *bio, char *data, size_t size, size_t *ret_size)
{
    ssize_t got = recv(bio_fd(bio), data, size, MSG_DONTWAIT);
    bio_note(bio, got, BIO_FLAGS_READ);
    if (got == 0) {
        BIO_set_flags(bio, BIO_FLAGS_IN_EOF);
    }
    *ret_size = got > 0 ? (size_t)got : 0;
    return got > 0 ? 1 : (int)got;
}

static int bio_write(BIO *bio, const char *data, size_t size, size_t *ret_size)
{
    ssize_t sent = send(bio_fd(bio), data, size, MSG_NOSIGNAL | MSG_DONTWAIT);
    bio_note(bio, sent, BIO_FLAGS_WRITE);
    *ret_size = sent > 0 ? (size_t)sent : 0;
    return sent > 0 ? 1 : 0;
}

static long bio_control(BIO *bio, int command, long number, void *pointer)
{
    (void)number;
    (void)pointer;
    switch (command) {
    case BIO_CTRL_FLUSH:
        return 1;
    case BIO_CTRL_EOF:
        return BIO_test_flags(bio, BIO_FLAGS_IN_EOF) != 0;
    default:
        return 0;
    }
}

static void bio_make_method(void)
{
    BIO_METHOD *method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "troupe socket");
    if (method != NULL && BIO_meth_set_read_ex(method, bio_read) == 1 &&
        BIO_meth_set_write_ex(method, bio_write) == 1 &&
        BIO_meth_set_ctrl(method, bio_control) == 1) {
        bio_method = method;
    } else {
        BIO_meth_free(method);
    }
}

BIO *trp_tls_socket_new(int fd)
{
    (void)pthread_once(&bio_once, bio_make_method);
    BIO *bio = bio_method != NULL ? BIO_new(bio_method) : NULL;
    if (bio != NULL) {
        BIO_set_data(bio, (void *)(intptr_t)fd);
        BIO_set_init(bio, 1);
    }
    return bio;
}
