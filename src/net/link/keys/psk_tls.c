/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The link's use of libssl. */

#include "net/link/keys/psk_tls.h"

#include <stdlib.h>
#include <string.h>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "base/memory.h"
#include "base/shared_library.h"
#include "base/text.h"

/* OpenSSL's callbacks for plain keys imply SHA-256. */
#define TLS_CIPHERS_WITHOUT_AES "TLS_CHACHA20_POLY1305_SHA256"
#define TLS_CIPHERS "TLS_AES_128_GCM_SHA256:" TLS_CIPHERS_WITHOUT_AES
/* AES-GCM may protect only about 2^24 records with one key (RFC 8446, 5.5), and OpenSSL does not change keys by itself. */
#define TLS_RECORDS_PER_KEY (1u << 16)

struct trp_psk_tls_context {
    SSL_CTX *ssl;
    BIO_METHOD *method;
};

struct trp_psk_tls {
    SSL *ssl;
    const trp_psk_tls_hooks_t *hooks;
    void *owner;
    const char *problem;
    size_t records;   /* Written with the present traffic key. */
    bool is_open;     /* Not after a problem. */
    bool needs_input; /* The current call has run out of bytes. */
    char identity[TRP_PSK_TLS_IDENTITY_SIZE];
};

/* ---- OpenSSL's callbacks --------------------------------------------------------------------- */

static int tls_on_read(BIO *bio, char *out, size_t size, size_t *ret_size)
{
    trp_psk_tls_t *tls = BIO_get_data(bio);
    *ret_size = tls->hooks->read(tls->owner, out, size);
    tls->needs_input = *ret_size == 0;
    BIO_clear_retry_flags(bio);
    if (tls->needs_input) {
        BIO_set_retry_read(bio);
    }
    return !tls->needs_input;
}

static int tls_on_write(BIO *bio, const char *data, size_t size, size_t *ret_size)
{
    const trp_psk_tls_t *tls = BIO_get_data(bio);
    *ret_size = size;
    return tls->hooks->write(tls->owner, data, size);
}

static long tls_on_control(BIO *bio TRP_UNUSED, int command, long number TRP_UNUSED, void *pointer TRP_UNUSED)
{
    return command == BIO_CTRL_FLUSH;
}

static unsigned tls_on_server_key(SSL *ssl, const char *identity, unsigned char *ret_key, unsigned key_size)
{
    const trp_psk_tls_t *tls = SSL_get_app_data(ssl);
    const bool is_found = key_size >= TRP_LINK_PSK_SIZE && tls->hooks->find_key(tls->owner, identity, ret_key);
    return is_found ? TRP_LINK_PSK_SIZE : 0;
}

static unsigned tls_on_client_key(SSL *ssl, const char *hint TRP_UNUSED, char *ret_identity, unsigned identity_size,
                                  unsigned char *ret_key, unsigned key_size)
{
    const trp_psk_tls_t *tls = SSL_get_app_data(ssl);
    (void)trp_text_copy(ret_identity, identity_size, tls->identity);
    return tls_on_server_key(ssl, tls->identity, ret_key, key_size);
}

/* ---- the process's exit ---------------------------------------------------------------------- */

/* OpenSSL 3 frees its state at exit, when a node may still use TLS. Only its first caller can prevent that, so the
 * library does when it is loaded. `main` must still be able to give OpenSSL an allocator of its own:
 *
 * - Once OpenSSL's default allocator has run, CRYPTO_set_mem_functions fails. So a stand-in allocates the first blocks.
 * - If the program calls OPENSSL_cleanup, these few blocks must not reach its function for freeing. */
#if OPENSSL_VERSION_MAJOR < 4
#define TLS_EARLY_BLOCKS_MAX 32u

static struct {
    void *blocks[TLS_EARLY_BLOCKS_MAX];
    size_t len;
    CRYPTO_free_fn program_free;
} tls_early;

static void *tls_early_alloc(size_t size, const char *file TRP_UNUSED, int line TRP_UNUSED)
{
    void *block = trp_alloc_foreign(size);
    tls_early.blocks[tls_early.len++ % TLS_EARLY_BLOCKS_MAX] = block;
    return block;
}

static void tls_free_unless_early(void *block, const char *file, int line)
{
    for (size_t i = 0; i < TLS_EARLY_BLOCKS_MAX; i++) {
        if (tls_early.blocks[i] == block) {
            return;
        }
    }
    tls_early.program_free(block, file, line);
}

static void tls_on_cleanup(void)
{
    CRYPTO_get_mem_functions(NULL, NULL, &tls_early.program_free);
    if (tls_early.program_free != CRYPTO_free) {
        (void)CRYPTO_set_mem_functions(NULL, NULL, tls_free_unless_early);
    }
}

static TRP_AT_LOAD void tls_disable_openssl_cleanup(void)
{
    CRYPTO_malloc_fn before = NULL;
    CRYPTO_get_mem_functions(&before, NULL, NULL);
    const bool has_stand_in = before == CRYPTO_malloc && CRYPTO_set_mem_functions(tls_early_alloc, NULL, NULL) == 1;
    (void)OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
    if (has_stand_in) {
        /* OpenSSL cannot forget a handler, so a plugin that contains the static library must stay loaded. */
        trp_shared_library_pin(&tls_early);
        (void)OPENSSL_atexit(tls_on_cleanup);
        (void)CRYPTO_set_mem_functions(before, NULL, NULL);
    }
}
#endif

/* ---- the context ----------------------------------------------------------------------------- */

/* Whether OpenSSL has found no AES instructions on this processor. Its own AES-GCM is then slower than ChaCha20. */
static bool tls_lacks_aes(void)
{
    /* The bits for AES and for carry-less multiplication. Other architectures count as fast. */
    static const struct {
        char name[sizeof("ia32cap=")];
        uint64_t bits;
    } needs[] = {{"ia32cap=", UINT64_C(1) << 57 | UINT64_C(1) << 33}, {"armcap=", 1u << 2 | 1u << 5}};
    const char *settings = OPENSSL_info(OPENSSL_INFO_CPU_SETTINGS);
    for (size_t i = 0; settings != NULL && i < TRP_ARRAY_LEN(needs); i++) {
        const char *at = strstr(settings, needs[i].name);
        if (at != NULL) {
            return (~strtoull(at + strlen(needs[i].name), NULL, 16) & needs[i].bits) != 0;
        }
    }
    return false;
}

/* The system's configuration has been applied to a new context, so this also sets values that are OpenSSL's defaults. */
static bool tls_configure(SSL_CTX *ssl)
{
    char groups[] = "X25519"; /* The macro casts const away. */
    (void)SSL_CTX_clear_options(ssl, SSL_OP_ALLOW_NO_DHE_KEX | SSL_OP_ENABLE_MIDDLEBOX_COMPAT);
    (void)SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_psk_client_callback(ssl, tls_on_client_key);
    SSL_CTX_set_psk_server_callback(ssl, tls_on_server_key);
    return SSL_CTX_set_min_proto_version(ssl, TLS1_3_VERSION) == 1 &&
           SSL_CTX_set_max_proto_version(ssl, TLS1_3_VERSION) == 1 &&
           SSL_CTX_set_ciphersuites(ssl, tls_lacks_aes() ? TLS_CIPHERS_WITHOUT_AES : TLS_CIPHERS) == 1 &&
           SSL_CTX_set1_groups_list(ssl, groups) == 1 && SSL_CTX_set_num_tickets(ssl, 0) == 1 &&
           SSL_CTX_set_block_padding(ssl, 0) == 1;
}

static size_t tls_trial_read(void *owner TRP_UNUSED, void *out TRP_UNUSED, size_t size TRP_UNUSED)
{
    return 0;
}

static bool tls_trial_write(void *owner TRP_UNUSED, const void *data TRP_UNUSED, size_t size TRP_UNUSED)
{
    return true;
}

static bool tls_trial_find_key(void *owner TRP_UNUSED, const char *identity TRP_UNUSED,
                               uint8_t ret_key[TRP_LINK_PSK_SIZE])
{
    memset(ret_key, 0, TRP_LINK_PSK_SIZE);
    return true;
}

/* A system's policy may forbid TLS 1.3 or X25519. OpenSSL says so only when it writes a ClientHello. */
static bool tls_is_permitted(trp_psk_tls_context_t *context)
{
    static const trp_psk_tls_hooks_t hooks = {
        .read = tls_trial_read, .write = tls_trial_write, .find_key = tls_trial_find_key};
    trp_psk_tls_t *tls = trp_psk_tls_create(context, &hooks, NULL, "trial");
    const bool is_permitted = tls != NULL && (trp_psk_tls_handshake(tls) || tls->needs_input);
    trp_psk_tls_destroy(&tls);
    return is_permitted;
}

trp_psk_tls_context_t *trp_psk_tls_context_create(void)
{
    trp_psk_tls_context_t *context = trp_alloc(sizeof(*context));
    if (context == NULL) {
        return NULL;
    }
    (void)ERR_set_mark();
    context->ssl = SSL_CTX_new(TLS_method());
    context->method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "troupe link");
    if (context->ssl == NULL || context->method == NULL || !tls_configure(context->ssl) ||
        BIO_meth_set_read_ex(context->method, tls_on_read) != 1 ||
        BIO_meth_set_write_ex(context->method, tls_on_write) != 1 ||
        BIO_meth_set_ctrl(context->method, tls_on_control) != 1) {
        trp_psk_tls_context_destroy(&context);
    }
    (void)ERR_pop_to_mark();
    if (context != NULL && !tls_is_permitted(context)) {
        trp_psk_tls_context_destroy(&context);
    }
    return context;
}

void trp_psk_tls_context_destroy(trp_psk_tls_context_t **context_p)
{
    if (*context_p != NULL) {
        SSL_CTX_free((*context_p)->ssl);
        BIO_meth_free((*context_p)->method);
        trp_free_p((void *)context_p);
    }
}

/* ---- connections ----------------------------------------------------------------------------- */

trp_psk_tls_t *trp_psk_tls_create(trp_psk_tls_context_t *context, const trp_psk_tls_hooks_t *hooks, void *owner,
                                  const char *identity)
{
    trp_psk_tls_t *tls = trp_alloc(sizeof(*tls));
    if (tls == NULL) {
        return NULL;
    }
    (void)ERR_set_mark();
    *tls = (trp_psk_tls_t){.ssl = SSL_new(context->ssl), .hooks = hooks, .owner = owner};
    BIO *bio = BIO_new(context->method);
    const bool is_made = tls->ssl != NULL && bio != NULL && SSL_set_app_data(tls->ssl, tls) == 1;
    (void)ERR_pop_to_mark();
    if (!is_made) {
        BIO_free(bio);
        trp_psk_tls_destroy(&tls);
        return NULL;
    }
    BIO_set_data(bio, tls);
    BIO_set_init(bio, 1);
    SSL_set_bio(tls->ssl, bio, bio);
    if (hooks->is_mostly_idle) {
        (void)SSL_set_mode(tls->ssl, SSL_MODE_RELEASE_BUFFERS);
    }
    if (identity == NULL) {
        SSL_set_verify(tls->ssl, SSL_VERIFY_NONE, NULL);
        SSL_set_accept_state(tls->ssl);
    } else {
        (void)trp_text_copy(tls->identity, sizeof(tls->identity), identity);
        SSL_set_verify(tls->ssl, SSL_VERIFY_PEER, NULL); /* It trusts no certificate. */
        SSL_set_connect_state(tls->ssl);
    }
    return tls;
}

void trp_psk_tls_destroy(trp_psk_tls_t **tls_p)
{
    if (*tls_p != NULL) {
        SSL_free((*tls_p)->ssl);
        trp_free_p((void *)tls_p);
    }
}

bool trp_psk_tls_is_open(const trp_psk_tls_t *tls)
{
    return tls->is_open;
}

const char *trp_psk_tls_problem(const trp_psk_tls_t *tls)
{
    return tls->problem;
}

/* Returns the code of the thread's first error, for tls_end_call. */
static unsigned long tls_begin_call(trp_psk_tls_t *tls)
{
    tls->needs_input = false;
    return ERR_peek_error();
}

/* A program's thread may read or write a link, so SSL_get_error would mistake an old error of that thread for ours.
 * OpenSSL also empties the thread's error queue in a handshake, and when it changes keys. OpenSSL 3.0 cannot copy a
 * queue, so this puts back the code of its first error, which is the one that programs test. */
static void tls_end_call(trp_psk_tls_t *tls, unsigned long error, bool is_done, const char *problem)
{
    if (!is_done && !tls->needs_input) {
        ERR_clear_error();
        tls->problem = problem;
        tls->is_open = false;
    }
    if (error != 0 && ERR_peek_error() == 0) {
        ERR_raise(ERR_GET_LIB(error), ERR_GET_REASON(error));
    }
}

bool trp_psk_tls_handshake(trp_psk_tls_t *tls)
{
    if (tls->is_open || tls->problem != NULL) {
        return tls->is_open;
    }
    const unsigned long error = tls_begin_call(tls);
    /* A handshake is also complete if the peer has ignored the key, and a certificate was used instead. */
    tls->is_open = SSL_do_handshake(tls->ssl) == 1 && SSL_session_reused(tls->ssl) == 1;
    const bool has_certificate = SSL_get_verify_result(tls->ssl) != X509_V_OK;
    tls_end_call(tls, error, tls->is_open,
                 has_certificate ? "another TLS server answers at the address" : "the TLS handshake has failed");
    return tls->is_open;
}

size_t trp_psk_tls_read(trp_psk_tls_t *tls, void *out, size_t size)
{
    if (!tls->is_open) {
        return 0;
    }
    size_t count = 0;
    const unsigned long error = tls_begin_call(tls);
    const bool is_read = SSL_read_ex(tls->ssl, out, size, &count) == 1;
    tls_end_call(tls, error, is_read, "a TLS record is invalid");
    return is_read ? count : 0;
}

bool trp_psk_tls_has_unread(const trp_psk_tls_t *tls)
{
    return SSL_has_pending(tls->ssl) == 1;
}

/* Schedules a new traffic key if the present one is used up. */
static bool tls_count_records(trp_psk_tls_t *tls, size_t size)
{
    tls->records += 1 + size / SSL3_RT_MAX_PLAIN_LENGTH;
    if (tls->records < TLS_RECORDS_PER_KEY) {
        return true;
    }
    tls->records = 0;
    return SSL_key_update(tls->ssl, SSL_KEY_UPDATE_NOT_REQUESTED) == 1;
}

bool trp_psk_tls_write(trp_psk_tls_t *tls, const void *data, size_t size)
{
    if (!tls->is_open) {
        return false;
    }
    size_t count = 0;
    const unsigned long error = tls_begin_call(tls);
    const bool is_written = tls_count_records(tls, size) && SSL_write_ex(tls->ssl, data, size, &count) == 1;
    tls_end_call(tls, error, is_written, "TLS can't encrypt");
    return is_written;
}
