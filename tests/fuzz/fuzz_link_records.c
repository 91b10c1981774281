/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Compares the link's TLS records with libssl's. After a real handshake, the link's records get the secrets of one end,
 * their *twin*. A forger writes for the other end, so the input can give any record a right tag.
 *
 * - Both read the same records. They must accept the same ones, with the same data. The link may refuse more only where
 *   spec/link.md says so.
 * - The other end reads all that the link writes. libssl tries each nonce only once, so the link has used none twice.
 * - A refused record gives no text, and nothing is read or written after it.
 *
 *     input:  setup | step ...        setup: bit 0 chooses the suite, and bit 1 the end
 *     step:   kind | a | b | c | size | bytes */

/* Must reach: tls_records_write_data tls_records_encrypt tls_records_decrypt tls_records_take tls_records_take_update
 * tls_records_next_secret trp_tls_records_measure */

#include <stdlib.h>

#include "base/number.h"
#include "support/tls_peer.h"

#define RECORD_OVERHEAD 22u
#define UPDATE_RECORD_SIZE 27u
#define STEPS_MAX 64u
#define STEP_HEAD_SIZE 5u
#define UNIT_SIZE 128u /* With a step's bytes, multiples of it reach every size around the limit of a record. */
#define BUFFER_SIZE ((size_t)80 * 1024)

enum {
    STEP_RECORD, /* A record of type `a`. Its text is the bytes and `b` units. Its padding is `c` units. */
    STEP_INNER,  /* A record whose text, type and padding are the bytes. It comes `a` % 64 + 1 times. */
    STEP_CHANGE, /* A record of data whose byte `a` is XORed with `b`, and whose last `c` bytes are missing. */
    STEP_OUTER,  /* From now on, headers begin with `a`, `b` and `c`, and the tags fit them. */
    STEP_SKIP,   /* The forger's sequence moves by `a` - 128. If `b` is odd, it changes its key without a word. */
    STEP_RAW,    /* The bytes arrive as they are. */
    STEP_WRITE,  /* The link writes a head of `a` bytes, and a text of `b` + `c` units and the bytes. */
    STEP_KIND_LEN,
};

typedef struct step {
    uint8_t kind, a, b, c;
    trp_view_t bytes;
} step_t;

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static trp_tls_records_t records;
static const tls_peer_t *twin, *other;
static bool awaits_update; /* The forger has requested a key update, and the link has not written since. */
static tls_forger_t forger;
static uint8_t plain[BUFFER_SIZE], wire[BUFFER_SIZE], of_libssl[BUFFER_SIZE];

/* Puts the step's bytes, and then more up to `size`, into `plain`. */
static void fill_plain(const step_t *step, size_t size)
{
    memset(plain, 'x', size);
    memcpy(plain, step->bytes.data, step->bytes.size);
}

/* Gives the first `size` bytes of `wire` to both readers. `may_differ`: libssl may accept what the link refuses.
 * Returns whether the link has accepted them. */
static bool read_both(size_t size, bool may_differ)
{
    const bool was_open = trp_tls_records_is_open(&records);
    uint8_t *record = malloc(trp_max(size, 1)); /* The sanitizer sees any access beyond the record. */
    TRP_ASSERT(record != NULL);
    memcpy(record, wire, size);
    trp_view_t text = trp_view_make(NULL, 0);
    const size_t read_size = trp_tls_records_read(&records, record, size, &text);

    size_t twin_size = 0;
    tls_peer_give(twin, wire, size);
    const bool twin_accepts = was_open && tls_peer_read(twin, of_libssl, sizeof(of_libssl), &twin_size);

    if (read_size > 0) {
        TRP_ASSERT(was_open && twin_accepts && read_size == size);
        TRP_ASSERT(trp_view_equal(text, trp_view_make(of_libssl, twin_size)));
    } else {
        TRP_ASSERT(!twin_accepts || may_differ);
        TRP_ASSERT(text.data == NULL && !trp_tls_records_is_open(&records));
        for (size_t i = 0; i < size; i++) {
            TRP_ASSERT(record[i] == wire[i] || record[i] == 0); /* No decrypted byte is left. */
        }
    }
    free(record);
    return read_size > 0;
}

/* libssl need not fail yet, because it may wait for more bytes. */
static void read_damaged(size_t size)
{
    TRP_ASSERT(!read_both(size, true));
}

/* Forges a record from the first `size` bytes of `plain`, and gives it to both readers. */
static void read_forged(size_t size)
{
    size_t end = size;
    while (end > 0 && plain[end - 1] == 0) {
        end--;
    }
    const uint8_t type = end > 0 ? plain[end - 1] : 0;
    const bool is_update = type == TLS_HANDSHAKE && end == 6 && memcmp(plain, "\30\0\0\1", 4) == 0 && plain[4] <= 1;

    /* libssl takes tickets, fragments of messages and the alert user_canceled. It also takes more padding than RFC 8446
     * allows, and OpenSSL 3.0 takes some records of another outer type. */
    const bool may_differ = (type == TLS_HANDSHAKE && !is_update) || type == TLS_ALERT ||
                            size > TRP_TLS_TEXT_SIZE_MAX + 1 || forger.outer[0] != TLS_DATA;
    (void)read_both(tls_forger_write(&forger, wire, trp_view_make(plain, size)), may_differ);

    if (is_update) {
        tls_forger_update(&forger);
        awaits_update = awaits_update || plain[4] == 1;
    }
}

static void read_record(const step_t *step)
{
    const size_t text_size = step->bytes.size + (size_t)step->b * UNIT_SIZE;
    const size_t padding_size = (size_t)(step->c % 132) * UNIT_SIZE; /* The length must fit into the header. */
    fill_plain(step, text_size);
    plain[text_size] = step->a;
    memset(plain + text_size + 1, 0, padding_size);
    read_forged(text_size + 1 + padding_size);
}

static void read_changed(const step_t *step)
{
    fill_plain(step, step->bytes.size);
    plain[step->bytes.size] = TLS_DATA;
    if (step->b == 0 && step->c == 0) {
        read_forged(step->bytes.size + 1);
        return;
    }

    const size_t size = tls_forger_write(&forger, wire, trp_view_make(plain, step->bytes.size + 1));
    wire[step->a % size] ^= step->b;
    read_damaged(size - trp_min(size, step->c));
}

static void write_to_other(const step_t *step)
{
    const size_t text_size = ((size_t)step->b + step->c) * UNIT_SIZE + step->bytes.size;
    const size_t size = step->a + text_size;
    if (size == 0) {
        return;
    }
    fill_plain(step, size);

    const bool was_open = trp_tls_records_is_open(&records);
    uint8_t *out = malloc(TRP_TLS_RECORDS_SIZE(size));
    TRP_ASSERT(out != NULL);
    const size_t out_size =
        trp_tls_records_write(&records, out, trp_view_make(plain, step->a), trp_view_make(plain + step->a, text_size));

    tls_peer_give(other, out, out_size);
    free(out);
    if (!was_open) {
        TRP_ASSERT(out_size == 0);
        return;
    }

    size_t read_size = 0;
    TRP_ASSERT(tls_peer_read(other, of_libssl, sizeof(of_libssl), &read_size));
    TRP_ASSERT(trp_view_equal(trp_view_make(plain, size), trp_view_make(of_libssl, read_size)));

    const size_t records_len = (size + TRP_TLS_TEXT_SIZE_MAX - 1) / TRP_TLS_TEXT_SIZE_MAX;
    TRP_ASSERT(out_size == size + records_len * RECORD_OVERHEAD + (awaits_update ? UPDATE_RECORD_SIZE : 0));
    awaits_update = false;
}

static void take_step(const step_t *step)
{
    switch (step->kind % STEP_KIND_LEN) {
    case STEP_RECORD:
        read_record(step);
        break;
    case STEP_INNER:
        fill_plain(step, step->bytes.size);
        for (size_t i = 0; i <= step->a % 64u; i++) {
            read_forged(step->bytes.size);
        }
        break;
    case STEP_CHANGE:
        read_changed(step);
        break;
    case STEP_OUTER:
        memcpy(forger.outer, (const uint8_t[]){step->a, step->b, step->c}, sizeof(forger.outer));
        break;
    case STEP_SKIP:
        forger.sequence += (uint64_t)step->a - 128;
        if (step->b % 2 == 1) {
            tls_forger_update(&forger);
        }
        break;
    case STEP_RAW:
        memcpy(wire, step->bytes.data, step->bytes.size);
        read_damaged(step->bytes.size);
        break;
    default:
        write_to_other(step);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_view_t input = trp_view_make(data, size);
    uint8_t setup = 0;
    if (trp_view_take_u8(&input, &setup) != TROUPE_OK) {
        return 0;
    }

    static tls_peer_t ends[2];
    const uint16_t suite = tls_suites[setup % 2];
    const size_t own = setup / 2 % 2;
    tls_peer_connect(&ends[0], &ends[1], suite);
    twin = &ends[own];
    other = &ends[1 - own];
    awaits_update = false;
    forger = tls_forger_make(suite, other->write_secret);
    TRP_ASSERT(trp_tls_records_init(&records, suite, forger.secret, twin->write_secret));

    const uint8_t *head = NULL;
    for (size_t i = 0; i < STEPS_MAX && trp_view_take(&input, STEP_HEAD_SIZE, &head) == TROUPE_OK; i++) {
        step_t step = {.kind = head[0], .a = head[1], .b = head[2], .c = head[3]};
        TRP_ASSERT(trp_view_take_view(&input, trp_min(head[4], input.size), &step.bytes) == TROUPE_OK);
        take_step(&step);
    }

    trp_tls_records_fini(&records);
    SSL_free(ends[0].ssl);
    SSL_free(ends[1].ssl);
    return 0;
}
