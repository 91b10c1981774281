/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The record layer of an open TLS 1.3 connection (RFC 8446, 4.6.3, 5, 7.2 and 7.3). It does no I/O.
 *
 * libssl copies each byte into a buffer of its own and out again, on both sides. So after libssl's handshake, the link
 * takes the traffic secrets and calls OpenSSL's cipher itself, as kernel TLS does.
 *
 *     [ 23 | 3 | 3 | length ][ text | type | zeros ][ tag ]
 *       header, authenticated  encrypted
 *
 * The first failure in either direction wipes all keys, and every later call fails. spec/link.md lists the records that
 * are refused although TLS allows them. No call changes the thread's queue of OpenSSL errors.
 *
 * Thread rule: the holder of the link's thread lock. */

#ifndef TROUPE_LINK_KEYS_TLS_RECORDS_H
#define TROUPE_LINK_KEYS_TLS_RECORDS_H

#include <stddef.h>
#include <stdint.h>

#include "base/view.h"

constexpr uint32_t TRP_TLS_SECRET_SIZE = 32; /* Both cipher suites use SHA-256. */
constexpr uint32_t TRP_TLS_NONCE_SIZE = 12;
constexpr uint32_t TRP_TLS_HEADER_SIZE = 5;
constexpr uint32_t TRP_TLS_TEXT_SIZE_MAX = 16384;
/* The most that `size` bytes grow to: 22 bytes for every record, and 27 for a key update. */
#define TRP_TLS_RECORDS_SIZE(size) ((size) + (size) / 512u + 64u)
/* More than OpenSSL allocates for the two ciphers of a connection. */
constexpr uint32_t TRP_TLS_RECORDS_MEMORY_SIZE = 4096;

#define TRP_TLS_INVALID_RECORD "a TLS record is invalid"

/* The numbers of the cipher suites (RFC 8446, B.4). */
enum { TRP_TLS_AES_128_GCM_SHA256 = 0x1301, TRP_TLS_CHACHA20_POLY1305_SHA256 = 0x1303 };

typedef struct trp_tls_direction {
    struct evp_cipher_ctx_st *cipher; /* It holds the traffic key. */
    uint64_t sequence;                /* The number of the next record under that key. */
    uint8_t secret[TRP_TLS_SECRET_SIZE];
    uint8_t iv[TRP_TLS_NONCE_SIZE];
} trp_tls_direction_t;

/* Zeroed memory is a closed connection. */
typedef struct trp_tls_records {
    trp_tls_direction_t reader, writer;
    uint32_t empty_len;   /* Empty records that were read in a row. */
    uint32_t fork_depth;  /* trp_fork_depth at the opening. A forked child cannot write. */
    bool owes_key_update; /* The peer has requested one. */
} trp_tls_records_t;

/* Opens a closed connection. No record may have been protected with either secret yet. Returns false if the suite is
 * unknown, or if OpenSSL fails. */
bool trp_tls_records_init(trp_tls_records_t *records, uint16_t suite, const uint8_t read_secret[TRP_TLS_SECRET_SIZE],
                          const uint8_t write_secret[TRP_TLS_SECRET_SIZE]);
/* Wipes the keys, and leaves the connection closed. */
void trp_tls_records_fini(trp_tls_records_t *records);

static inline bool trp_tls_records_is_open(const trp_tls_records_t *records)
{
    return records->writer.cipher != nullptr;
}

/* Encrypts `head` and then `text` to `out`, which overlaps neither, and has room for the TRP_TLS_RECORDS_SIZE of their
 * sum. That sum is not 0, and `head` fits into one record. Returns the size of the records. After a failure it returns
 * 0, and nothing in `out` may be sent. */
size_t trp_tls_records_write(trp_tls_records_t *records, uint8_t *out, trp_view_t head, trp_view_t text);

/* Returns how many bytes trp_tls_records_read needs for the record that begins with `header`. If the header is
 * invalid, the header itself is enough. */
size_t trp_tls_records_measure(const uint8_t header[TRP_TLS_HEADER_SIZE]);
/* Decrypts the first record of `bytes` in place, and returns the record's size. `ret_text` points to its application
 * data, which may be empty. Returns 0 if the record is invalid or incomplete, and then leaves none of its text. */
size_t trp_tls_records_read(trp_tls_records_t *records, uint8_t *bytes, size_t size, trp_view_t *ret_text);

#endif
