/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/tls/tls_files.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <openssl/err.h>

#include "base/hash.h"
#include "base/text.h"

/* ---- what is wrong --------------------------------------------------------------------------- */

troupe_err_t trp_tls_complain(char ret_text[TRP_TLS_TEXT_SIZE], const char *what, const char *path)
{
    unsigned long error = ERR_get_error();
    const char *reason = ERR_reason_error_string(error);
    (void)trp_text_format(ret_text, TRP_TLS_TEXT_SIZE, "%s: %s: %s", path, what,
                          reason != NULL ? reason : "it does not fit");
    ERR_clear_error();
    return TROUPE_EINVAL;
}

/* OpenSSL's words for a file that isn't there are no help. */
troupe_err_t trp_tls_check_file(char ret_text[TRP_TLS_TEXT_SIZE], const char *path)
{
    if (access(path, R_OK) == 0) {
        return TROUPE_OK;
    }
    int error = errno;
    (void)trp_text_format(ret_text, TRP_TLS_TEXT_SIZE, "%s: %s", path, trp_text_of_errno(error));
    return error == ENOENT || error == ENOTDIR ? TROUPE_ENOENT : TROUPE_EPERM;
}

/* ---- changes --------------------------------------------------------------------------------- */

uint64_t trp_tls_stamp_add(uint64_t stamp, const char *path)
{
    struct {
        struct timespec changed;
        off_t size;
        ino_t inode;
    } facts;
    struct stat file;
    if (path[0] == '\0') {
        return stamp;
    }
    memset(&facts, 0, sizeof(facts));
    if (stat(path, &file) == 0) {
        facts.changed = file.st_mtim;
        facts.size = file.st_size;
        facts.inode = file.st_ino;
    }
    return trp_hash_bytes(&facts, sizeof(facts), stamp);
}

/* ---- reading --------------------------------------------------------------------------------- */

/* An encrypted key is refused; OpenSSL would ask at the terminal. */
static int files_no_password(char *buffer, int size, int is_writing, void *context)
{
    (void)buffer;
    (void)size;
    (void)is_writing;
    (void)context;
    return 0;
}

troupe_err_t trp_tls_load_identity(SSL_CTX *ssl, const trp_tls_config_identity_t *identity,
                                   char ret_text[TRP_TLS_TEXT_SIZE])
{
    troupe_err_t err = trp_tls_check_file(ret_text, identity->certificate_file);
    if (err == TROUPE_OK) {
        err = trp_tls_check_file(ret_text, identity->key_file);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    SSL_CTX_set_default_passwd_cb(ssl, files_no_password);
    if (SSL_CTX_use_certificate_chain_file(ssl, identity->certificate_file) != 1) {
        return trp_tls_complain(ret_text, "no certificate can be read", identity->certificate_file);
    }
    if (SSL_CTX_use_PrivateKey_file(ssl, identity->key_file, SSL_FILETYPE_PEM) != 1) {
        return trp_tls_complain(ret_text, "no key of the certificate, unencrypted, can be read",
                                identity->key_file);
    }
    return TROUPE_OK;
}

troupe_err_t trp_tls_load_authorities(SSL_CTX *ssl, const char *ca_file,
                                      char ret_text[TRP_TLS_TEXT_SIZE])
{
    troupe_err_t err = trp_tls_check_file(ret_text, ca_file);
    if (err == TROUPE_OK && SSL_CTX_load_verify_file(ssl, ca_file) != 1) {
        err = trp_tls_complain(ret_text, "no authority can be read", ca_file);
    }
    return err;
}
