/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The definitions of SSL_* take the place of those in OpenSSL. */

#include "fuzz/link/null_tls.h"

#include <string.h>

#include <openssl/ssl.h>

#include "base/assert.h"
#include "base/buf.h"
#include "base/bytes.h"
#include "base/number.h"

/* A ClientHello. On a connection that is open already, it is an empty frame, which the link skips. */
static const uint8_t null_hello[4] = {0};

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,readability-identifier-naming) */

int SSL_do_handshake(SSL *ssl)
{
    uint8_t hello[sizeof(null_hello)];
    if (SSL_is_server(ssl)) {
        return BIO_read(SSL_get_rbio(ssl), hello, sizeof(hello)) == sizeof(hello);
    }
    return BIO_write(SSL_get_wbio(ssl), null_hello, sizeof(null_hello)) == sizeof(null_hello);
}

int SSL_session_reused(const SSL *ssl TRP_UNUSED)
{
    return 1;
}

int SSL_key_update(SSL *ssl TRP_UNUSED, int type TRP_UNUSED)
{
    return 1;
}

int SSL_write_ex(SSL *ssl, const void *data, size_t size, size_t *ret_size)
{
    return BIO_write_ex(SSL_get_wbio(ssl), data, size, ret_size);
}

/* A large part is unsealed in place, so the bytes pass through a buffer, as they do in OpenSSL. */
int SSL_read_ex(SSL *ssl, void *out, size_t size, size_t *ret_size)
{
    uint8_t record[SSL3_RT_MAX_PLAIN_LENGTH];
    if (BIO_read_ex(SSL_get_rbio(ssl), record, trp_min(size, sizeof(record)), ret_size) != 1) {
        return 0;
    }
    memcpy(out, record, *ret_size);
    return 1;
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name,readability-identifier-naming) */

static void null_tls_on_send(mock_socket_t *socket, trp_view_t bytes, bool has_more TRP_UNUSED)
{
    if (!socket->has_keys || socket->is_router || socket->has_greeted) {
        return;
    }
    socket->has_greeted = bytes.size > 0; /* An empty message asks for the key. */
    mock_deliver(socket, trp_view_from_string(socket->has_greeted ? "" : MOCK_KEY), false, -1);
}

void null_tls_start(void)
{
    mock_watch_sends(null_tls_on_send);
}

void null_tls_deliver_id(mock_socket_t *router, trp_view_t routing_id, int source_fd)
{
    if (router->has_keys) {
        mock_deliver(router, routing_id, true, source_fd);
        mock_deliver(router, trp_view_make(null_hello, sizeof(null_hello)), false, source_fd);
    }
    mock_deliver(router, routing_id, true, source_fd);
}

void null_tls_deliver(mock_socket_t *socket, trp_view_t bytes, bool has_more, int source_fd)
{
    uint8_t head[4];
    trp_buf_t part;
    trp_buf_init(&part, sizeof(head) + bytes.size);
    trp_store_le32(head, 2 * (uint32_t)bytes.size + (has_more ? 1 : 0));
    TRP_ASSERT(trp_buf_append(&part, head, socket->has_keys ? sizeof(head) : 0) == TROUPE_OK);
    TRP_ASSERT(trp_buf_append(&part, bytes.data, bytes.size) == TROUPE_OK);
    mock_deliver(socket, trp_buf_view(&part), has_more, source_fd);
    trp_buf_fini(&part);
}
