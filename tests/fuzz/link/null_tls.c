/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The definitions of SSL_* and EVP_* take the place of those in OpenSSL. */

#include "fuzz/link/null_tls.h"

#include <string.h>

#include <openssl/evp.h>
#include <openssl/ssl.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/number.h"
#include "net/link/keys/tls_records.h"

#define NULL_TLS_DATA 23u
#define NULL_TLS_TAG_SIZE 16u
#define NULL_TLS_SECRET "0000000000000000000000000000000000000000000000000000000000000000"

/* The hello of either end. On an open connection, it is a record with an empty frame, which the link skips. */
static const uint8_t null_hello[26] = {NULL_TLS_DATA, 3, 3, 0, 21, [9] = NULL_TLS_DATA};

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,readability-identifier-naming) */

int SSL_do_handshake(SSL *ssl)
{
    const SSL_CTX_keylog_cb_func on_secret = SSL_CTX_get_keylog_callback(SSL_get_SSL_CTX(ssl));
    on_secret(ssl, "CLIENT_TRAFFIC_SECRET_0 00 " NULL_TLS_SECRET);
    on_secret(ssl, "SERVER_TRAFFIC_SECRET_0 00 " NULL_TLS_SECRET);

    uint8_t hello[sizeof(null_hello)];
    const bool has_hello = BIO_read(SSL_get_rbio(ssl), hello, sizeof(hello)) == sizeof(hello);
    if (!has_hello && !SSL_is_server(ssl)) {
        (void)BIO_write(SSL_get_wbio(ssl), null_hello, sizeof(null_hello));
    }
    return has_hello;
}

int SSL_session_reused(const SSL *ssl TRP_UNUSED)
{
    return 1;
}

uint16_t SSL_CIPHER_get_protocol_id(const SSL_CIPHER *cipher TRP_UNUSED)
{
    return TRP_TLS_AES_128_GCM_SHA256;
}

int EVP_CipherUpdate(EVP_CIPHER_CTX *context TRP_UNUSED, unsigned char *out, int *ret_size, const unsigned char *in,
                     int size)
{
    if (out != NULL) {
        memmove(out, in, (size_t)size);
    }
    *ret_size = size;
    return 1;
}

/* Every tag is right. */
int EVP_CipherFinal_ex(EVP_CIPHER_CTX *context TRP_UNUSED, unsigned char *out TRP_UNUSED, int *ret_size)
{
    *ret_size = 0;
    return 1;
}

/* The link only gets and sets the tag. */
int EVP_CIPHER_CTX_ctrl(EVP_CIPHER_CTX *context TRP_UNUSED, int command, int size, void *tag)
{
    if (command == EVP_CTRL_AEAD_GET_TAG) {
        memset(tag, 0, (size_t)size);
    }
    return 1;
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name,readability-identifier-naming) */

static void null_tls_on_send(mock_socket_t *socket, trp_view_t bytes, bool has_more TRP_UNUSED)
{
    if (!socket->has_keys || socket->is_router || socket->has_greeted) {
        return;
    }

    socket->has_greeted = bytes.size > 0; /* An empty message asks for the key. */
    const trp_view_t hello = trp_view_make(null_hello, sizeof(null_hello));
    mock_deliver(socket, socket->has_greeted ? hello : trp_view_from_string(MOCK_KEY), false, -1);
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

void null_tls_append_records(trp_buf_t *out, trp_view_t text)
{
    static const uint8_t end[1 + NULL_TLS_TAG_SIZE] = {NULL_TLS_DATA};
    while (text.size > 0) {
        trp_view_t piece;
        TRP_ASSERT(trp_view_take_view(&text, trp_min(text.size, TRP_TLS_TEXT_SIZE_MAX), &piece) == TROUPE_OK);
        uint8_t header[TRP_TLS_HEADER_SIZE] = {NULL_TLS_DATA, 3, 3};
        trp_store_be16(header + 3, (uint16_t)(piece.size + sizeof(end)));

        TRP_ASSERT(trp_buf_append(out, header, sizeof(header)) == TROUPE_OK);
        TRP_ASSERT(trp_buf_append(out, piece.data, piece.size) == TROUPE_OK);
        TRP_ASSERT(trp_buf_append(out, end, sizeof(end)) == TROUPE_OK);
    }
}

void null_tls_deliver(mock_socket_t *socket, trp_view_t bytes, bool has_more, int source_fd)
{
    if (!socket->has_keys) {
        mock_deliver(socket, bytes, has_more, source_fd);
        return;
    }

    uint8_t head[4];
    trp_store_le32(head, 2 * (uint32_t)bytes.size + (has_more ? 1 : 0));
    trp_buf_t part;
    trp_buf_init(&part, SIZE_MAX);
    null_tls_append_records(&part, trp_view_make(head, sizeof(head)));
    null_tls_append_records(&part, bytes);

    mock_deliver(socket, trp_buf_view(&part), has_more, source_fd);
    trp_buf_fini(&part);
}
