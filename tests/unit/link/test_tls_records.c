/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The link's TLS records: against the vectors of RFC 8448, against libssl, with forged records, and when OpenSSL
 * fails. */

#define OPENSSL_SUPPRESS_DEPRECATED /* For engines. */

#include <malloc.h>

#include <openssl/opensslv.h>
#if OPENSSL_VERSION_MAJOR < 4
#include <openssl/engine.h>
#endif

#include "net/link/keys/tls_records.h"
#include "support/check.h"
#include "support/tls_peer.h"

#define RECORD_OVERHEAD 22u
#define UPDATE_RECORD_SIZE 27u
#define RECORDS_PER_KEY 65536u
#define TEXT_SIZE_MAX (3 * TRP_TLS_TEXT_SIZE_MAX + 1)
/* The bytes of a string literal, without its zero. */
#define BYTES(literal) ((trp_view_t){(const uint8_t *)(literal), sizeof(literal) - 1})

static const uint8_t own_secret[TRP_TLS_SECRET_SIZE] = "the secret that we write with.";
static const uint8_t peer_secret[TRP_TLS_SECRET_SIZE] = "the secret that we read with.";
static const trp_view_t nothing;

static trp_tls_records_t records;
static tls_forger_t forger;
static uint8_t pattern[TEXT_SIZE_MAX];
static uint8_t wire[2 * TEXT_SIZE_MAX];
static uint8_t text[TEXT_SIZE_MAX + 1];

/* ---- OpenSSL's allocator --------------------------------------------------------------------- */

static struct {
    uint64_t fails_in; /* 1: the next allocation fails. 0: none will. */
    size_t used_size;
    trp_view_t watched; /* Bytes that no freed block may hold. */
    uint64_t leaks;     /* Freed blocks that held them. */
} heap;

static void heap_free(void *block, const char *file TRP_UNUSED, int line TRP_UNUSED)
{
    const size_t size = malloc_usable_size(block);
    if (block != NULL && heap.watched.size > 0 && memmem(block, size, heap.watched.data, heap.watched.size) != NULL) {
        heap.leaks++;
    }
    heap.used_size -= size;
    free(block);
}

static void *heap_alloc(size_t size, const char *file TRP_UNUSED, int line TRP_UNUSED)
{
    if (heap.fails_in > 0) {
        heap.fails_in--;
        if (heap.fails_in == 0) {
            return NULL;
        }
    }

    void *block = malloc(size);
    if (block != NULL) {
        explicit_bzero(block, malloc_usable_size(block)); /* It must not inherit the watched bytes. */
        heap.used_size += malloc_usable_size(block);
    }
    return block;
}

static void *heap_realloc(void *block, size_t size, const char *file, int line)
{
    void *moved = heap_alloc(size, file, line);
    if (moved != NULL && block != NULL) {
        const size_t old_size = malloc_usable_size(block);
        memcpy(moved, block, old_size < size ? old_size : size);
        heap_free(block, file, line);
    }
    return moved;
}

/* ---- helpers --------------------------------------------------------------------------------- */

static void open_with(uint16_t suite, const uint8_t *read_secret, const uint8_t *write_secret)
{
    trp_tls_records_fini(&records);
    REQUIRE(trp_tls_records_init(&records, suite, read_secret, write_secret));
    forger = tls_forger_make(suite, read_secret);
}

static size_t write_text(size_t size)
{
    return trp_tls_records_write(&records, wire, nothing, trp_view_make(pattern, size));
}

/* Reads `size` bytes of `wire`, and gathers their data in `text`. Returns its size, or -1 if a record is refused. */
static int64_t read_wire(size_t size)
{
    size_t text_size = 0;
    for (size_t at = 0; at < size;) {
        trp_view_t piece = nothing;
        const size_t record_size = trp_tls_records_read(&records, wire + at, size - at, &piece);
        if (record_size == 0) {
            CHECK_NULL(piece.data);
            return -1;
        }

        memcpy(text + text_size, piece.data, piece.size);
        text_size += piece.size;
        at += record_size;
    }
    return (int64_t)text_size;
}

static int64_t read_forged(trp_view_t inner)
{
    return read_wire(tls_forger_write(&forger, wire, inner));
}

/* No key is left, and neither direction works any more, not even for the record that would have been next. */
static void check_closed(void)
{
    static const uint8_t zeros[sizeof(records)];
    CHECK(!trp_tls_records_is_open(&records));
    CHECK_EQ_BYTES(&records, sizeof(records), zeros, sizeof(zeros));
    CHECK_EQ_I64(read_forged(BYTES("next\27")), -1);
    CHECK_EQ_U64(write_text(1), 0);
}

/* ---- RFC 8448 -------------------------------------------------------------------------------- */

/* From "Example Handshake Traces for TLS 1.3" by Martin Thomson (RFC 8448), section 3: the first traffic secrets, and
 * the records that they protect. The application data is the bytes 0 to 49. */
static const char rfc_client_secret[] = "9e40646ce79a7f9dc05af8889bce6552875afa0b06df0087f792ebb7c17504a5";
static const char rfc_server_secret[] = "a11af9f05531f856ad47116b45a950328204b4f44bfb6b3a4b4f1f3fcb631643";
static const char rfc_client_data[] = "1703030043a23f7054b62c94d0affafe8228ba55cbefacea42f914aa66bcab3f2b9819a8"
                                      "a5b46b395bd54a9a20441e2b62974e1f5a6292a2977014bd1e3deae63aeebb21694915e4";
static const char rfc_server_data[] = "17030300432e937e11ef4ac740e538ad36005fc4a46932fc3225d05f82aa1b36e30efaf9"
                                      "7d90e6dffc602dcb501a59a8fcc49c4bf2e5f0a21c0047c2abf332540dd032e167c2955d";
static const char rfc_client_alert[] = "1703030013c9872760655666b74d7ff1153efd6db6d0b0e3";

static size_t from_hex(const char *hex, uint8_t *out, size_t capacity)
{
    size_t size = 0;
    REQUIRE(OPENSSL_hexstr2buf_ex(out, capacity, &size, hex, '\0') == 1);
    return size;
}

/* Both directions get the same secret, so the records read what they write. */
static void check_rfc_record(const char *secret_hex, uint64_t sequence, const char *record_hex)
{
    uint8_t secret[TRP_TLS_SECRET_SIZE];
    uint8_t expected[72];
    (void)from_hex(secret_hex, secret, sizeof(secret));
    (void)from_hex(record_hex, expected, sizeof(expected));
    open_with(TRP_TLS_AES_128_GCM_SHA256, secret, secret);
    for (uint64_t i = 0; i < sequence; i++) {
        CHECK_EQ_I64(read_wire(write_text(1)), 1);
    }

    CHECK_EQ_BYTES(wire, write_text(50), expected, sizeof(expected));

    memcpy(wire, expected, sizeof(expected));
    CHECK_EQ_I64(read_wire(sizeof(expected)), 50);
    CHECK_EQ_BYTES(text, 50, pattern, 50);
}

static void the_records_are_those_of_rfc_8448(void)
{
    check_rfc_record(rfc_server_secret, 1, rfc_server_data); /* The server has sent a ticket before. */
    check_rfc_record(rfc_client_secret, 0, rfc_client_data);

    /* The client's close_notify follows. It proves the forger, and ends the connection. */
    uint8_t alert[24];
    (void)from_hex(rfc_client_alert, alert, sizeof(alert));
    forger.sequence = 1;
    CHECK_EQ_BYTES(wire, tls_forger_write(&forger, wire, BYTES("\1\0\25")), alert, sizeof(alert));
    CHECK_EQ_I64(read_wire(sizeof(alert)), -1);
    check_closed();
}

/* ---- libssl ---------------------------------------------------------------------------------- */

/* Returns the size of the records. */
static size_t send_to_libssl(const tls_peer_t *peer, size_t head_size, size_t size)
{
    const size_t wire_size = trp_tls_records_write(&records, wire, trp_view_make(pattern, head_size),
                                                   trp_view_make(pattern + head_size, size - head_size));
    REQUIRE(wire_size > 0 && wire_size <= TRP_TLS_RECORDS_SIZE(size));

    size_t text_size = 0;
    tls_peer_give(peer, wire, wire_size);
    REQUIRE(tls_peer_read(peer, text, sizeof(text), &text_size));
    REQUIRE(text_size == size && memcmp(text, pattern, size) == 0);
    return wire_size;
}

static void receive_from_libssl(const tls_peer_t *peer, size_t size)
{
    REQUIRE(SSL_write(peer->ssl, pattern, (int)size) == (int)size);
    REQUIRE(read_wire(tls_peer_take(peer, wire, sizeof(wire))) == (int64_t)size);
    REQUIRE(memcmp(text, pattern, size) == 0);
}

/* Runs the test for each suite, with libssl as the client and as the server. */
static void with_libssl(void (*test)(const tls_peer_t *peer))
{
    for (size_t i = 0; i < 2 * TRP_ARRAY_LEN(tls_suites); i++) {
        tls_peer_t ends[2];
        tls_peer_connect(&ends[0], &ends[1], tls_suites[i / 2]);
        open_with(tls_suites[i / 2], ends[i % 2].write_secret, ends[1 - i % 2].write_secret);

        test(&ends[i % 2]);

        SSL_free(ends[0].ssl);
        SSL_free(ends[1].ssl);
    }
}

static void exchange_all_sizes(const tls_peer_t *peer)
{
    static const size_t sizes[] = {9, 15, 16, 17, 1023, 1024, 1025, 16383, 16384, 16385, 32768, TEXT_SIZE_MAX};
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        (void)send_to_libssl(peer, 0, sizes[i]);
        (void)send_to_libssl(peer, 4, sizes[i]);
        (void)send_to_libssl(peer, 9, sizes[i]);
        receive_from_libssl(peer, sizes[i]);
    }
}

static void exchange_with_padding(const tls_peer_t *peer)
{
    exchange_all_sizes(peer);
    REQUIRE(SSL_set_block_padding(peer->ssl, 4096) == 1);
    exchange_all_sizes(peer);
}

static void libssl_reads_and_writes_the_same_records(void)
{
    with_libssl(exchange_with_padding);
}

static void use_up_a_key(const tls_peer_t *peer)
{
    for (size_t i = 0; i < RECORDS_PER_KEY - 1; i++) {
        REQUIRE_EQ_U64(send_to_libssl(peer, 0, 1), 1 + RECORD_OVERHEAD);
    }

    /* The key changes between the two records of one call. */
    const size_t size = TRP_TLS_TEXT_SIZE_MAX + 1;
    CHECK_EQ_U64(send_to_libssl(peer, 4, size), size + RECORD_OVERHEAD + UPDATE_RECORD_SIZE + RECORD_OVERHEAD);
    CHECK_EQ_U64(records.writer.sequence, 1);
    exchange_all_sizes(peer);
}

static void libssl_follows_the_key_update_after_65536_records(void)
{
    with_libssl(use_up_a_key);
}

static void follow_key_updates(const tls_peer_t *peer)
{
    REQUIRE(SSL_key_update(peer->ssl, SSL_KEY_UPDATE_NOT_REQUESTED) == 1);
    receive_from_libssl(peer, 1);
    CHECK_EQ_U64(records.reader.sequence, 1);
    CHECK_EQ_U64(send_to_libssl(peer, 0, 1), 1 + RECORD_OVERHEAD);

    /* One update answers both requests. */
    for (size_t i = 0; i < 2; i++) {
        REQUIRE(SSL_key_update(peer->ssl, SSL_KEY_UPDATE_REQUESTED) == 1);
        receive_from_libssl(peer, 1);
    }
    CHECK_EQ_U64(send_to_libssl(peer, 0, 1), UPDATE_RECORD_SIZE + 1 + RECORD_OVERHEAD);
    CHECK_EQ_U64(send_to_libssl(peer, 0, 1), 1 + RECORD_OVERHEAD);
    exchange_all_sizes(peer);
}

static void the_key_updates_of_libssl_are_followed_and_answered(void)
{
    with_libssl(follow_key_updates);
}

/* ---- forged records -------------------------------------------------------------------------- */

static void only_data_and_whole_key_updates_are_accepted(void)
{
    const trp_view_t refused[] = {
        BYTES(""),                                        /* No type. */
        BYTES("\0"),                                      /* Only padding. */
        BYTES("\0\0\0\0\0\0"),                            /* More of it. */
        BYTES("\1\24"),                                   /* ChangeCipherSpec. */
        BYTES("text\30"),                                 /* An unknown type. */
        BYTES("\2\24\25"),                                /* The alert bad_record_mac. */
        BYTES("\1\132\25"),                               /* The alert user_canceled. */
        BYTES("\25"),                                     /* An empty alert. */
        BYTES("\26"),                                     /* An empty handshake record. */
        BYTES("\30\0\0\1\26"),                            /* A fragment of a KeyUpdate. */
        BYTES("\30\0\0\1\2\26"),                          /* A KeyUpdate with an unknown request. */
        BYTES("\30\0\0\2\0\0\26"),                        /* A KeyUpdate that is too long. */
        BYTES("\30\0\0\1\0\30\0\0\1\0\26"),               /* Two KeyUpdates in one record. */
        BYTES("\4\0\0\16\0\0\0\1\0\0\0\0\0\0\1T\0\0\26"), /* A NewSessionTicket. */
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(refused); i++) {
        open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
        CHECK_EQ_I64(read_forged(BYTES("\30\0\0\1\0\26\0\0")), 0); /* A KeyUpdate with padding. */
        tls_forger_update(&forger);
        CHECK_EQ_I64(read_forged(BYTES("\0\0\27\0")), 2); /* Zeros before the type are data. */

        CHECK_EQ_I64(read_forged(refused[i]), -1);
        check_closed();
    }
}

static void a_record_is_refused_if_its_text_and_padding_are_too_long(void)
{
    static uint8_t inner[TRP_TLS_TEXT_SIZE_MAX + 2];
    const size_t text_sizes[] = {0, TRP_TLS_TEXT_SIZE_MAX, TRP_TLS_TEXT_SIZE_MAX + 1};
    for (size_t i = 0; i < TRP_ARRAY_LEN(text_sizes); i++) {
        open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
        memset(inner, 0, sizeof(inner));
        inner[text_sizes[i]] = TLS_DATA;
        if (text_sizes[i] <= TRP_TLS_TEXT_SIZE_MAX) {
            CHECK_EQ_I64(read_forged(trp_view_make(inner, sizeof(inner) - 1)), text_sizes[i]);
        }

        CHECK_EQ_I64(read_forged(trp_view_make(inner, sizeof(inner))), -1);
        CHECK_EQ_U64(trp_tls_records_measure(wire), TRP_TLS_HEADER_SIZE); /* A lane need not wait for the rest. */
        check_closed();
    }
}

static void another_outer_type_or_version_is_refused_even_with_a_right_tag(void)
{
    for (size_t i = 0; i < sizeof(forger.outer); i++) {
        open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
        forger.outer[i] ^= 1;
        CHECK_EQ_I64(read_forged(BYTES("text\27")), -1);
        forger.outer[i] ^= 1;
        check_closed();
    }
}

static void at_most_32_empty_records_may_follow_each_other(void)
{
    open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
    for (size_t round = 0; round < 2; round++) {
        CHECK_EQ_I64(read_forged(BYTES("text\27")), 4);
        for (size_t i = 0; i < 32; i++) {
            CHECK_EQ_I64(read_forged(BYTES("\27")), 0);
        }
    }
    CHECK_EQ_I64(read_forged(BYTES("\27")), -1);
    check_closed();
}

static void a_changed_or_cut_record_leaves_no_text_and_ends_the_connection(void)
{
    const trp_view_t inner = BYTES("first second\27");
    const size_t size = TRP_TLS_HEADER_SIZE + inner.size + TLS_TAG_SIZE;
    for (size_t suite = 0; suite < TRP_ARRAY_LEN(tls_suites); suite++) {
        for (size_t bit = 0; bit < 8 * size; bit++) {
            open_with(tls_suites[suite], peer_secret, own_secret);
            (void)tls_forger_write(&forger, wire, inner);
            wire[bit / 8] ^= (uint8_t)(1u << bit % 8);
            CHECK_EQ_I64(read_wire(size), -1);
            CHECK(memmem(wire, size, "first", 5) == NULL && memmem(wire, size, "second", 6) == NULL);
            check_closed();
        }

        for (size_t cut = 1; cut < size; cut++) {
            open_with(tls_suites[suite], peer_secret, own_secret);
            (void)tls_forger_write(&forger, wire, inner);
            CHECK_EQ_I64(read_wire(cut), -1);
            check_closed();
        }
    }
}

static void a_repeated_or_skipped_record_and_an_old_key_are_refused(void)
{
    for (uint64_t sequence = 0; sequence <= 2; sequence += 2) {
        open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
        CHECK_EQ_I64(read_forged(BYTES("text\27")), 4);
        forger.sequence = sequence;
        CHECK_EQ_I64(read_forged(BYTES("text\27")), -1);
    }

    for (uint64_t sequence = 0; sequence <= 1; sequence++) {
        open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
        CHECK_EQ_I64(read_forged(BYTES("\30\0\0\1\0\26")), 0);
        forger.sequence = sequence;
        CHECK_EQ_I64(read_forged(BYTES("text\27")), -1);
    }
}

static void the_sequence_uses_all_64_bits_and_never_wraps(void)
{
    open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
    records.reader.sequence = forger.sequence = UINT64_C(0x0102030405060708);
    CHECK_EQ_I64(read_forged(BYTES("text\27")), 4);

    records.reader.sequence = forger.sequence = UINT64_MAX - 1;
    CHECK_EQ_I64(read_forged(BYTES("text\27")), 4);
    CHECK_EQ_I64(read_forged(BYTES("text\27")), -1);
    check_closed();
}

/* ---- engines --------------------------------------------------------------------------------- */

#if OPENSSL_VERSION_MAJOR < 4 && !defined(OPENSSL_NO_ENGINE)
static const EVP_CIPHER *engine_aes;

/* The engine offers OpenSSL's own ciphers, which then run behind the old interface. */
static int engine_find_cipher(ENGINE *engine TRP_UNUSED, const EVP_CIPHER **ret_cipher, const int **ret_nids, int nid)
{
    static const int nids[] = {NID_aes_128_gcm, NID_chacha20_poly1305};
    if (ret_cipher == NULL) {
        *ret_nids = nids;
        return (int)TRP_ARRAY_LEN(nids);
    }

    *ret_cipher = nid == NID_aes_128_gcm ? engine_aes : EVP_chacha20_poly1305();
    return 1;
}

static ENGINE *engine_open(const EVP_CIPHER *aes)
{
    engine_aes = aes;
    ENGINE *engine = ENGINE_new();
    REQUIRE(engine != NULL && ENGINE_set_ciphers(engine, engine_find_cipher) == 1);
    REQUIRE(ENGINE_set_default_ciphers(engine) == 1);
    return engine;
}

static void engine_close(ENGINE *engine)
{
    trp_tls_records_fini(&records);
    ENGINE_unregister_ciphers(engine);
    (void)ENGINE_free(engine);
}

/* A system's configuration may give the ciphers to an engine, such as that of an accelerator card. */
static void the_ciphers_of_an_engine_write_and_check_tags(void)
{
    ENGINE *engine = engine_open(EVP_aes_128_gcm());
    for (size_t suite = 0; suite < TRP_ARRAY_LEN(tls_suites); suite++) {
        open_with(tls_suites[suite], peer_secret, own_secret);
        CHECK_EQ_I64(read_forged(BYTES("text\27")), 4);

        open_with(tls_suites[suite], peer_secret, own_secret);
        const size_t size = tls_forger_write(&forger, wire, BYTES("text\27"));
        wire[TRP_TLS_HEADER_SIZE] ^= 1;
        CHECK_EQ_I64(read_wire(size), -1);
    }
    with_libssl(follow_key_updates);
    engine_close(engine);
}

static int engine_crypt_whole_blocks(EVP_CIPHER_CTX *context, unsigned char *out, const unsigned char *in, size_t size)
{
    return EVP_CIPHER_meth_get_do_cipher(EVP_aes_128_gcm())(context, out, in, out != NULL ? size / 16 * 16 : size);
}

static void a_cipher_that_holds_bytes_back_lets_no_plain_text_out(void)
{
    const EVP_CIPHER *real = EVP_aes_128_gcm();
    EVP_CIPHER *aes = EVP_CIPHER_meth_new(NID_aes_128_gcm, 1, 16);
    REQUIRE(aes != NULL && EVP_CIPHER_meth_set_do_cipher(aes, engine_crypt_whole_blocks) == 1);
    REQUIRE(EVP_CIPHER_meth_set_iv_length(aes, TRP_TLS_NONCE_SIZE) == 1);
    REQUIRE(EVP_CIPHER_meth_set_flags(aes, EVP_CIPHER_get_flags(real)) == 1);
    REQUIRE(EVP_CIPHER_meth_set_impl_ctx_size(aes, EVP_CIPHER_impl_ctx_size(real)) == 1);
    REQUIRE(EVP_CIPHER_meth_set_init(aes, EVP_CIPHER_meth_get_init(real)) == 1);
    REQUIRE(EVP_CIPHER_meth_set_ctrl(aes, EVP_CIPHER_meth_get_ctrl(real)) == 1);
    ENGINE *engine = engine_open(aes);

    open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
    CHECK_EQ_U64(write_text(20), 0);

    engine_close(engine);
    EVP_CIPHER_meth_free(aes);
}
#endif

/* ---- failures of OpenSSL, and secrets -------------------------------------------------------- */

/* Opens the records, reads a request for a key update, and answers it. Returns whether all of that has worked. */
static bool update_both_keys(uint16_t suite, uint64_t fails_in)
{
    forger = tls_forger_make(suite, peer_secret);
    const size_t size = tls_forger_write(&forger, wire, BYTES("\30\0\0\1\1\26"));
    tls_forger_update(&forger);
    trp_tls_records_fini(&records);

    heap.fails_in = fails_in;
    return trp_tls_records_init(&records, suite, peer_secret, own_secret) && read_wire(size) == 0 && write_text(1) > 0;
}

static void a_failed_allocation_closes_the_connection_or_changes_nothing(void)
{
    for (size_t suite = 0; suite < TRP_ARRAY_LEN(tls_suites); suite++) {
        uint8_t expected[UPDATE_RECORD_SIZE + 1 + RECORD_OVERHEAD];
        REQUIRE(update_both_keys(tls_suites[suite], 0));
        memcpy(expected, wire, sizeof(expected));

        uint64_t closed = 0;
        bool has_failed = true;
        for (uint64_t at = 1; has_failed; at++) {
            const bool is_done = update_both_keys(tls_suites[suite], at);
            has_failed = heap.fails_in == 0;
            heap.fails_in = 0;
            CHECK_EQ_U64(ERR_peek_error(), 0);

            if (is_done) {
                CHECK_EQ_BYTES(wire, sizeof(expected), expected, sizeof(expected));
                CHECK_EQ_I64(read_forged(BYTES("text\27")), 4);
            } else {
                check_closed();
                closed++;
            }
        }
        CHECK_GE_U64(closed, 10); /* There are ten derivations. */
    }
}

static void a_failed_cipher_closes_the_connection_and_keeps_the_errors_of_the_thread(void)
{
    for (int is_writer = 0; is_writer < 2; is_writer++) {
        open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
        ERR_raise(ERR_LIB_USER, 7);
        if (is_writer) {
            REQUIRE(EVP_CIPHER_CTX_reset(records.writer.cipher) == 1);
            CHECK_EQ_U64(write_text(1), 0);
        } else {
            REQUIRE(EVP_CIPHER_CTX_reset(records.reader.cipher) == 1);
            CHECK_EQ_I64(read_forged(BYTES("text\27")), -1);
        }

        check_closed();
        CHECK_EQ_I64(ERR_GET_REASON(ERR_get_error()), 7);
        CHECK_EQ_U64(ERR_get_error(), 0);
    }
}

static void no_freed_block_holds_a_secret_or_a_key(void)
{
    for (size_t suite = 0; suite < TRP_ARRAY_LEN(tls_suites); suite++) {
        const tls_forger_t own = tls_forger_make(tls_suites[suite], own_secret);
        uint8_t secrets[3][TRP_TLS_SECRET_SIZE];
        memcpy(secrets[0], own_secret, sizeof(own_secret));
        tls_forger_expand(&own, "tls13 traffic upd", secrets[1], sizeof(secrets[1]));
        tls_forger_t next = tls_forger_make(tls_suites[suite], secrets[1]);
        tls_forger_expand(&next, "tls13 key", secrets[2], tls_suites[suite] == TRP_TLS_AES_128_GCM_SHA256 ? 16 : 32);

        for (size_t i = 0; i < TRP_ARRAY_LEN(secrets); i++) {
            heap.watched = trp_view_make(secrets[i], 16);
            CHECK(update_both_keys(tls_suites[suite], 0));
            trp_tls_records_fini(&records);
            heap.watched = nothing;
        }
        CHECK_EQ_U64(heap.leaks, 0);
    }
}

/* The link takes its secrets from these lines, and cannot wipe them itself. */
static void libssl_wipes_the_lines_of_its_key_log(void)
{
    tls_peer_t client, server;
    heap.watched = BYTES("_TRAFFIC_SECRET_0 ");
    tls_peer_connect(&client, &server, TRP_TLS_AES_128_GCM_SHA256);
    SSL_free(client.ssl);
    SSL_free(server.ssl);
    heap.watched = nothing;
    CHECK_EQ_U64(heap.leaks, 0);
}

static void a_connection_takes_no_more_memory_than_is_charged(void)
{
    for (size_t suite = 0; suite < TRP_ARRAY_LEN(tls_suites); suite++) {
        REQUIRE(update_both_keys(tls_suites[suite], 0));
        const size_t open_size = heap.used_size;
        trp_tls_records_fini(&records);
        CHECK_GT_U64(open_size, heap.used_size);
        CHECK_LE_U64(open_size - heap.used_size, TRP_TLS_RECORDS_MEMORY_SIZE);
    }
}

static void misuse_is_refused(void)
{
    trp_tls_records_fini(&records);
    CHECK(!trp_tls_records_init(&records, 0x1302, peer_secret, own_secret)); /* That suite has SHA-384. */
    forger = tls_forger_make(TRP_TLS_AES_128_GCM_SHA256, peer_secret);
    check_closed();

    open_with(TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret);
    CHECK_ABORTS((void)trp_tls_records_init(&records, TRP_TLS_AES_128_GCM_SHA256, peer_secret, own_secret));
    CHECK_ABORTS((void)write_text(0));
    CHECK_ABORTS((void)trp_tls_records_write(&records, wire, trp_view_make(pattern, sizeof(pattern)), nothing));
    trp_tls_records_fini(&records);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_records_are_those_of_rfc_8448),
    CHECK_CASE(libssl_reads_and_writes_the_same_records),
    CHECK_CASE(libssl_follows_the_key_update_after_65536_records),
    CHECK_CASE(the_key_updates_of_libssl_are_followed_and_answered),
    CHECK_CASE(only_data_and_whole_key_updates_are_accepted),
    CHECK_CASE(a_record_is_refused_if_its_text_and_padding_are_too_long),
    CHECK_CASE(another_outer_type_or_version_is_refused_even_with_a_right_tag),
    CHECK_CASE(at_most_32_empty_records_may_follow_each_other),
    CHECK_CASE(a_changed_or_cut_record_leaves_no_text_and_ends_the_connection),
    CHECK_CASE(a_repeated_or_skipped_record_and_an_old_key_are_refused),
    CHECK_CASE(the_sequence_uses_all_64_bits_and_never_wraps),
#if OPENSSL_VERSION_MAJOR < 4 && !defined(OPENSSL_NO_ENGINE)
    CHECK_CASE(the_ciphers_of_an_engine_write_and_check_tags),
    CHECK_CASE(a_cipher_that_holds_bytes_back_lets_no_plain_text_out),
#endif
    CHECK_CASE(a_failed_allocation_closes_the_connection_or_changes_nothing),
    CHECK_CASE(a_failed_cipher_closes_the_connection_and_keeps_the_errors_of_the_thread),
    CHECK_CASE(no_freed_block_holds_a_secret_or_a_key),
    CHECK_CASE(libssl_wipes_the_lines_of_its_key_log),
    CHECK_CASE(a_connection_takes_no_more_memory_than_is_charged),
    CHECK_CASE(misuse_is_refused),
};

int main(int argc, char **argv)
{
    if (CRYPTO_set_mem_functions(heap_alloc, heap_realloc, heap_free) != 1) {
        return EXIT_FAILURE;
    }
    for (size_t i = 0; i < sizeof(pattern); i++) {
        pattern[i] = (uint8_t)(i % 251);
    }
    return check_main("link.tls_records", cases, TRP_ARRAY_LEN(cases), argc, argv);
}
