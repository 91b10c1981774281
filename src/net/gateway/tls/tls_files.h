/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Files of certificates and keys, and what is wrong with them. Thread rule: any. */

#ifndef TROUPE_GATEWAY_TLS_TLS_FILES_H
#define TROUPE_GATEWAY_TLS_TLS_FILES_H

#include <stdint.h>

#include <openssl/ssl.h>

#include "net/gateway/tls/tls_config.h"

#define TRP_TLS_TEXT_SIZE 1024 /* Room for what is wrong, with the file and OpenSSL's words. */

/* Says what is wrong with what is in a file, in OpenSSL's words: EINVAL. */
troupe_err_t trp_tls_complain(char ret_text[TRP_TLS_TEXT_SIZE], const char *what, const char *path);
/* Whether a file can be read. */
troupe_err_t trp_tls_check_file(char ret_text[TRP_TLS_TEXT_SIZE], const char *path);
/* A number for how files are, to which this one is added: another one when any has changed, came or went. No path
 * ("") adds nothing. */
uint64_t trp_tls_stamp_add(uint64_t stamp, const char *path);

/* ENOENT, EPERM (a file can't be read), EINVAL (what is in it is wrong); `ret_text` says what and where. */
troupe_err_t trp_tls_load_identity(SSL_CTX *ssl, const trp_tls_config_identity_t *identity,
                                   char ret_text[TRP_TLS_TEXT_SIZE]);
troupe_err_t trp_tls_load_authorities(SSL_CTX *ssl, const char *ca_file,
                                      char ret_text[TRP_TLS_TEXT_SIZE]);

#endif
