/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A socket as OpenSSL sees it. OpenSSL's own writes with write(2), and a client that is gone would raise
 * SIGPIPE in a program that never asked for it. Thread rule: any; one at a time. */

#ifndef TROUPE_GATEWAY_TLS_TLS_BIO_H
#define TROUPE_GATEWAY_TLS_TLS_BIO_H

#include <openssl/bio.h>

/* NULL: no memory. The descriptor stays the caller's. */
BIO *trp_tls_socket_new(int fd);

#endif
