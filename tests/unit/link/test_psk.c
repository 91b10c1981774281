/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests the TLS of direct lanes on a thread that uses OpenSSL itself. */

#include <string.h>
#include <sys/socket.h>

#include <openssl/err.h>

#include "base/attr.h"
#include "net/link/direct/psk.h"
#include "support/check.h"

static const uint8_t key[TRP_LINK_DIRECT_KEY_SIZE] = {1};
static trp_tcp_t ends[2];

static bool find_key(void *user TRP_UNUSED, uint64_t uid TRP_UNUSED,
                     uint8_t ret_key[TRP_LINK_DIRECT_KEY_SIZE])
{
    memcpy(ret_key, key, sizeof(key));
    return true;
}

static void move_bytes(void)
{
    for (size_t i = 0; i < 2; i++) {
        (void)trp_tcp_flush(&ends[i]);
        ends[i].received_end = UINT64_MAX;
    }
}

static void a_key_update_keeps_the_threads_own_error(void)
{
    static trp_tcp_buffers_t buffers[2];
    trp_psk_context_t *context = trp_psk_context_create(1, find_key, NULL);
    trp_psk_t *tls[2];
    int fds[2];
    REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds) == 0);
    for (size_t i = 0; i < 2; i++) {
        trp_tcp_init(&ends[i], fds[i], &buffers[i]);
        tls[i] = trp_psk_create(context, &ends[i], i == 0 ? key : NULL);
    }
    for (size_t i = 0; i < 4; i++) {
        CHECK(trp_psk_handshake(tls[i % 2]) == (i >= 2));
        move_bytes();
    }
    ERR_raise(ERR_LIB_USER, 7);
    for (size_t i = 0; i < 5000; i++) {
        char byte = 0;
        trp_psk_write(tls[0], "x", 1);
        move_bytes();
        REQUIRE(trp_psk_read(tls[1], &byte, 1) == 1);
    }
    CHECK_EQ_I64(ERR_GET_REASON(ERR_get_error()), 7);
    for (size_t i = 0; i < 2; i++) {
        trp_psk_destroy(&tls[i]);
        trp_tcp_fini(&ends[i]);
    }
    trp_psk_context_destroy(&context);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_key_update_keeps_the_threads_own_error),
};

CHECK_MAIN("link.psk", cases)
