/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Protects and checks TLS 1.3 records with OpenSSL's ciphers. Numbers in parentheses are sections of RFC 8446. */

#include "net/link/keys/tls_records.h"

#include <string.h>

#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/copy.h"
#include "base/number.h"
#include "base/thread.h"

constexpr uint32_t TLS_RECORDS_VERSION = 0x0303;
constexpr size_t TLS_RECORDS_TAG_SIZE = 16;
constexpr size_t TLS_RECORDS_KEY_SIZE_MAX = 32;
/* The encrypted bytes hold at least the type. Padding does not raise their limit (5.4). */
constexpr uint32_t TLS_RECORDS_LENGTH_MIN = 1u + TLS_RECORDS_TAG_SIZE;
constexpr uint32_t TLS_RECORDS_LENGTH_MAX = TRP_TLS_TEXT_SIZE_MAX + TLS_RECORDS_LENGTH_MIN;
/* AES-GCM may protect only about 2^24 records with one key (5.5). */
constexpr uint32_t TLS_RECORDS_PER_KEY = 1u << 16;
/* So many empty records may follow each other. libssl has the same limit. */
constexpr uint32_t TLS_RECORDS_EMPTY_MAX = 32;
/* Up to this size, a copy costs less than two more calls of the cipher. */
constexpr size_t TLS_RECORDS_COPY_SIZE_MAX = 1024;

enum { TLS_RECORDS_HANDSHAKE = 22, TLS_RECORDS_DATA = 23 };

/* The two KeyUpdate messages (4.6.3). The second requests an update in return. */
static const uint8_t tls_records_update[] = {24, 0, 0, 1, 0};
static const uint8_t tls_records_update_request[] = {24, 0, 0, 1, 1};

/* ---- keys ------------------------------------------------------------------------------------ */

/* HKDF-Expand-Label with an empty context (7.1). */
static bool tls_records_expand(uint8_t secret[TRP_TLS_SECRET_SIZE], const char *label, uint8_t *out, size_t size)
{
    int mode = EVP_KDF_HKDF_MODE_EXPAND_ONLY;
    char digest[] = "SHA256";
    char prefix[] = "tls13 ";
    const OSSL_PARAM parameters[] = {
        OSSL_PARAM_int(OSSL_KDF_PARAM_MODE, &mode),
        OSSL_PARAM_utf8_string(OSSL_KDF_PARAM_DIGEST, digest, strlen(digest)),
        OSSL_PARAM_octet_string(OSSL_KDF_PARAM_KEY, secret, TRP_TLS_SECRET_SIZE),
        OSSL_PARAM_octet_string(OSSL_KDF_PARAM_PREFIX, prefix, strlen(prefix)),
        OSSL_PARAM_octet_string(OSSL_KDF_PARAM_LABEL, (void *)(uintptr_t)label, strlen(label)),
        OSSL_PARAM_END,
    };

    EVP_KDF *kdf = EVP_KDF_fetch(nullptr, OSSL_KDF_NAME_TLS1_3_KDF, nullptr);
    if (kdf == nullptr) {
        return false;
    }

    EVP_KDF_CTX *context = EVP_KDF_CTX_new(kdf);
    const bool is_derived = context != nullptr && EVP_KDF_derive(context, out, size, parameters) == 1;

    EVP_KDF_CTX_free(context); /* This wipes its copy of the secret. */
    EVP_KDF_free(kdf);
    return is_derived;
}

/* Replaces the secret, and derives its key and IV (7.3). Only a new key restarts the sequence (5.3). */
static bool tls_records_set_secret(trp_tls_direction_t *direction, const uint8_t secret[TRP_TLS_SECRET_SIZE])
{
    uint8_t key[TLS_RECORDS_KEY_SIZE_MAX];
    const int key_size = EVP_CIPHER_CTX_get_key_length(direction->cipher);
    if (key_size <= 0 || (size_t)key_size > sizeof(key)) {
        return false;
    }

    memcpy(direction->secret, secret, sizeof(direction->secret));
    const bool is_set = tls_records_expand(direction->secret, "key", key, (size_t)key_size) &&
                        tls_records_expand(direction->secret, "iv", direction->iv, sizeof(direction->iv)) &&
                        EVP_CipherInit_ex2(direction->cipher, nullptr, key, nullptr, -1, nullptr) == 1;
    explicit_bzero(key, sizeof(key));

    if (is_set) {
        direction->sequence = 0;
    }
    return is_set;
}

/* Moves on to the next traffic secret (7.2). */
static bool tls_records_next_secret(trp_tls_direction_t *direction)
{
    uint8_t next[TRP_TLS_SECRET_SIZE];
    const bool is_set = tls_records_expand(direction->secret, "traffic upd", next, sizeof(next)) &&
                        tls_records_set_secret(direction, next);
    explicit_bzero(next, sizeof(next));
    return is_set;
}

static bool tls_records_init_direction(trp_tls_direction_t *direction, const EVP_CIPHER *cipher,
                                       const uint8_t secret[TRP_TLS_SECRET_SIZE], bool encrypts)
{
    direction->cipher = EVP_CIPHER_CTX_new();
    return direction->cipher != nullptr &&
           EVP_CipherInit_ex2(direction->cipher, cipher, nullptr, nullptr, encrypts, nullptr) == 1 &&
           tls_records_set_secret(direction, secret);
}

static EVP_CIPHER *tls_records_fetch_cipher(uint16_t suite)
{
    switch (suite) {
    case TRP_TLS_AES_128_GCM_SHA256:
        return EVP_CIPHER_fetch(nullptr, "AES-128-GCM", nullptr);
    case TRP_TLS_CHACHA20_POLY1305_SHA256:
        return EVP_CIPHER_fetch(nullptr, "ChaCha20-Poly1305", nullptr);
    default:
        return nullptr;
    }
}

bool trp_tls_records_init(trp_tls_records_t *records, uint16_t suite, const uint8_t read_secret[TRP_TLS_SECRET_SIZE],
                          const uint8_t write_secret[TRP_TLS_SECRET_SIZE])
{
    TRP_ASSERT(!trp_tls_records_is_open(records));
    records->fork_depth = trp_fork_depth;

    (void)ERR_set_mark(); /* The thread may be a program's, which has errors of its own. */
    EVP_CIPHER *cipher = tls_records_fetch_cipher(suite);
    const bool is_open = cipher != nullptr &&
                         tls_records_init_direction(&records->reader, cipher, read_secret, false) &&
                         tls_records_init_direction(&records->writer, cipher, write_secret, true);
    EVP_CIPHER_free(cipher);
    (void)ERR_pop_to_mark();

    if (!is_open) {
        trp_tls_records_fini(records);
    }
    return is_open;
}

void trp_tls_records_fini(trp_tls_records_t *records)
{
    EVP_CIPHER_CTX_free(records->reader.cipher); /* This wipes its key. */
    EVP_CIPHER_CTX_free(records->writer.cipher);
    explicit_bzero(records, sizeof(*records));
}

/* ---- the cipher ------------------------------------------------------------------------------ */

/* Encrypts or decrypts. Without `out`, it only authenticates. */
static bool tls_records_crypt(const trp_tls_direction_t *direction, uint8_t *out, const uint8_t *in, size_t size)
{
    int done = 0;
    if (size > 0 && EVP_CipherUpdate(direction->cipher, out, &done, in, (int)size) != 1) {
        return false;
    }

    /* OpenSSL's own ciphers hold no bytes back. If another did, a record would keep some of its plain text. */
    return out == nullptr || (size_t)done == size;
}

/* Begins a record with the next nonce (5.3), and with its header as the additional data (5.2). */
static bool tls_records_begin(trp_tls_direction_t *direction, const uint8_t *header)
{
    if (direction->sequence == UINT64_MAX) {
        return false; /* The sequence must not wrap, even if a peer never updates its key. */
    }

    uint8_t nonce[TRP_TLS_NONCE_SIZE];
    uint8_t *counter = nonce + sizeof(nonce) - sizeof(direction->sequence);
    memcpy(nonce, direction->iv, sizeof(nonce));
    trp_store_be64(counter, trp_load_be64(counter) ^ direction->sequence);
    direction->sequence++;

    const bool is_set = EVP_CipherInit_ex2(direction->cipher, nullptr, nullptr, nonce, -1, nullptr) == 1;
    explicit_bzero(nonce, sizeof(nonce)); /* It reveals the IV. */
    return is_set && tls_records_crypt(direction, nullptr, header, TRP_TLS_HEADER_SIZE);
}

/* Gets or sets the tag. OpenSSL's newer calls with parameters do not reach the cipher of an engine. They would drop the
 * expected tag silently, and such a cipher may then accept any record. */
static bool tls_records_pass_tag(const trp_tls_direction_t *direction, int command, uint8_t *tag)
{
    return EVP_CIPHER_CTX_ctrl(direction->cipher, command, TLS_RECORDS_TAG_SIZE, tag) > 0;
}

/* Computes the tag. A reader's cipher also compares it with the expected one. */
static bool tls_records_end(const trp_tls_direction_t *direction)
{
    uint8_t none[EVP_MAX_BLOCK_LENGTH];
    int done = 0;
    return EVP_CipherFinal_ex(direction->cipher, none, &done) == 1;
}

/* ---- writing --------------------------------------------------------------------------------- */

/* Encrypts `head`, `text` and `type`, in that order. */
static bool tls_records_encrypt(const trp_tls_direction_t *writer, uint8_t *out, trp_view_t head, trp_view_t text,
                                uint8_t type)
{
    const size_t size = head.size + text.size;
    if (size > TLS_RECORDS_COPY_SIZE_MAX) {
        return tls_records_crypt(writer, out, head.data, head.size) &&
               tls_records_crypt(writer, out + head.size, text.data, text.size) &&
               tls_records_crypt(writer, out + size, &type, sizeof(type));
    }

    trp_copy(out, head.data, head.size);
    trp_copy(out + head.size, text.data, text.size);
    out[size] = type;
    return tls_records_crypt(writer, out, out, size + sizeof(type));
}

/* Writes one record without padding (5.2), and returns its size. Returns 0 if OpenSSL fails. */
static size_t tls_records_write_one(trp_tls_direction_t *writer, uint8_t *out, trp_view_t head, trp_view_t text,
                                    uint8_t type)
{
    const size_t length = head.size + text.size + sizeof(type) + TLS_RECORDS_TAG_SIZE;
    const size_t size = TRP_TLS_HEADER_SIZE + length;
    out[0] = TLS_RECORDS_DATA;
    trp_store_be16(out + 1, TLS_RECORDS_VERSION);
    trp_store_be16(out + 3, (uint16_t)length);

    if (!tls_records_begin(writer, out) || !tls_records_encrypt(writer, out + TRP_TLS_HEADER_SIZE, head, text, type)) {
        return 0;
    }

    uint8_t *tag = out + size - TLS_RECORDS_TAG_SIZE;
    if (!tls_records_end(writer) || !tls_records_pass_tag(writer, EVP_CTRL_AEAD_GET_TAG, tag)) {
        return 0;
    }
    return size;
}

/* Writes one record of data, and before it a KeyUpdate if one is due. Returns their size, or 0 if OpenSSL fails. */
static size_t tls_records_write_data(trp_tls_records_t *records, uint8_t *out, trp_view_t head, trp_view_t text)
{
    trp_tls_direction_t *writer = &records->writer;
    size_t update_size = 0;

    /* The KeyUpdate is the last record under the old key. One answers any number of requests (4.6.3). */
    if (writer->sequence >= TLS_RECORDS_PER_KEY || records->owes_key_update) {
        const trp_view_t update = trp_view_make(tls_records_update, sizeof(tls_records_update));
        update_size = tls_records_write_one(writer, out, update, trp_view_make(nullptr, 0), TLS_RECORDS_HANDSHAKE);
        if (update_size == 0 || !tls_records_next_secret(writer)) {
            return 0;
        }
        records->owes_key_update = false;
    }

    const size_t data_size = tls_records_write_one(writer, out + update_size, head, text, TLS_RECORDS_DATA);
    if (data_size == 0) {
        return 0;
    }
    return update_size + data_size;
}

static size_t tls_records_write_all(trp_tls_records_t *records, uint8_t *out, trp_view_t head, trp_view_t text)
{
    size_t total = 0;
    while (head.size + text.size > 0) {
        trp_view_t piece = trp_view_make(nullptr, 0);
        (void)trp_view_take_view(&text, trp_min(text.size, TRP_TLS_TEXT_SIZE_MAX - head.size), &piece);

        const size_t size = tls_records_write_data(records, out + total, head, piece);
        if (size == 0) {
            return 0;
        }

        total += size;
        head.size = 0;
    }

    return total;
}

size_t trp_tls_records_write(trp_tls_records_t *records, uint8_t *out, trp_view_t head, trp_view_t text)
{
    TRP_ASSERT(head.size + text.size > 0 && head.size <= TRP_TLS_TEXT_SIZE_MAX);

    /* A handler that forks may return in the child, whose thread would then write with the parent's next nonces. */
    if (!trp_tls_records_is_open(records) || records->fork_depth != trp_fork_depth) {
        trp_tls_records_fini(records);
        return 0;
    }

    (void)ERR_set_mark();
    const size_t size = tls_records_write_all(records, out, head, text);
    (void)ERR_pop_to_mark();

    /* After a failure, the cipher's key and nonce are unknown. So they must never be used again. */
    if (size == 0) {
        trp_tls_records_fini(records);
    }
    return size;
}

/* ---- reading --------------------------------------------------------------------------------- */

size_t trp_tls_records_measure(const uint8_t header[TRP_TLS_HEADER_SIZE])
{
    /* After the handshake, every record is encrypted, and so has the outer type of data (5.2). */
    const bool is_encrypted = header[0] == TLS_RECORDS_DATA && trp_load_be16(header + 1) == TLS_RECORDS_VERSION;
    const size_t length = trp_load_be16(header + 3);
    if (!is_encrypted || length < TLS_RECORDS_LENGTH_MIN || length > TLS_RECORDS_LENGTH_MAX) {
        return TRP_TLS_HEADER_SIZE;
    }
    return TRP_TLS_HEADER_SIZE + length;
}

/* Decrypts a record of a valid size in place, and checks its tag. */
static bool tls_records_decrypt(trp_tls_direction_t *reader, uint8_t *record, size_t size)
{
    uint8_t *inner = record + TRP_TLS_HEADER_SIZE;
    const size_t inner_size = size - TRP_TLS_HEADER_SIZE - TLS_RECORDS_TAG_SIZE;
    if (!tls_records_begin(reader, record) || !tls_records_crypt(reader, inner, inner, inner_size)) {
        return false;
    }
    return tls_records_pass_tag(reader, EVP_CTRL_AEAD_SET_TAG, inner + inner_size) && tls_records_end(reader);
}

/* The only handshake message that may come is a KeyUpdate, alone in its record. It must end the record, because the
 * key changes behind it (5.1). */
static bool tls_records_take_update(trp_tls_records_t *records, trp_view_t text)
{
    if (trp_view_equal(text, trp_view_make(tls_records_update_request, sizeof(tls_records_update_request)))) {
        records->owes_key_update = true;
    } else if (!trp_view_equal(text, trp_view_make(tls_records_update, sizeof(tls_records_update)))) {
        return false;
    }
    return tls_records_next_secret(&records->reader);
}

/* Acts on a record whose tag was right. Returns false if the record ends the connection. */
static bool tls_records_take(trp_tls_records_t *records, const uint8_t *record, size_t size, trp_view_t *ret_text)
{
    /* The type is the last byte that is not zero. A record of only zeros gets the invalid type 0 (5.4). */
    const uint8_t *inner = record + TRP_TLS_HEADER_SIZE;
    size_t text_size = size - TRP_TLS_HEADER_SIZE - TLS_RECORDS_LENGTH_MIN;
    while (text_size > 0 && inner[text_size] == 0) {
        text_size--;
    }

    const uint8_t type = inner[text_size];

    if (text_size == 0) {
        records->empty_len++;
    } else {
        records->empty_len = 0;
    }

    if (type == TLS_RECORDS_DATA && records->empty_len <= TLS_RECORDS_EMPTY_MAX) {
        *ret_text = trp_view_make(inner, text_size);
        return true;
    }
    if (type == TLS_RECORDS_HANDSHAKE && tls_records_take_update(records, trp_view_make(inner, text_size))) {
        *ret_text = trp_view_make(inner, 0);
        return true;
    }

    /* Any alert ends the connection (6), and so does an unknown type (5). */
    return false;
}

size_t trp_tls_records_read(trp_tls_records_t *records, uint8_t *bytes, size_t size, trp_view_t *ret_text)
{
    size_t record_size = 0;
    if (size >= TRP_TLS_HEADER_SIZE) {
        record_size = trp_tls_records_measure(bytes);
    }
    if (!trp_tls_records_is_open(records) || record_size <= TRP_TLS_HEADER_SIZE || record_size > size) {
        trp_tls_records_fini(records);
        return 0;
    }

    (void)ERR_set_mark();
    const bool is_taken = tls_records_decrypt(&records->reader, bytes, record_size) &&
                          tls_records_take(records, bytes, record_size, ret_text);
    (void)ERR_pop_to_mark();

    /* The cipher writes the text before it checks the tag, so the text of a forged record must be erased. */
    if (!is_taken) {
        explicit_bzero(bytes, record_size);
        trp_tls_records_fini(records);
        return 0;
    }

    return record_size;
}
