/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/keys/seal.h"

#include <string.h>

#include "actor/api/memory.h"
#include "actor/api/message.h"
#include "base/bytes.h"
#include "base/copy.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/tsan.h"

#define SEAL_IDENTITY "troupe link 1"
#define SEAL_HEAD_SIZE 4u
/* A part of up to this size shares a record with its head, and is unsealed into a new message. */
#define SEAL_SMALL_SIZE 8192u
#define SEAL_NO_MEMORY "there is no memory for TLS"

struct trp_seal {
    trp_psk_tls_t *tls;
    trp_depot_t *depot;
    trp_view_t input;    /* The unread bytes of the current call. */
    trp_buf_t *output;   /* NULL, unless the current call may write. */
    const char *problem; /* NULL if there is none, or if it is the problem of `tls`. */
    uint8_t psk[TRP_LINK_PSK_SIZE];
};

/* ---- buffers --------------------------------------------------------------------------------- */

/* The memory behind a part that this file has made. */
typedef struct seal_buffer {
    trp_body_t *body; /* The block of the pool that holds this struct; NULL: it is on the heap. */
    zmq_msg_t origin; /* For a part that was unsealed in place, the sealed one. Otherwise empty. */
    uint8_t data[];
} seal_buffer_t;

/* Takes a buffer from the node's pool, where it counts against `limits.memory`. A node at that limit gets below it only
 * by sending, so it then uses the heap. Credit bounds those bytes. */
static seal_buffer_t *seal_buffer_take(const trp_seal_t *seal, size_t data_size)
{
    size_t size = sizeof(seal_buffer_t) + data_size;
    if (size > TRP_POOL_BLOCK_MAX) {
        /* The pool reuses a large block only for about the same size. */
        size = (size / TRP_POOL_BLOCK_MAX + 1) * TRP_POOL_BLOCK_MAX;
    }
    trp_body_t *body = seal->depot != NULL ? trp_body_new(seal->depot, size, true) : NULL;
    seal_buffer_t *buffer = body != NULL ? (void *)body->data : trp_alloc(size);
    if (buffer != NULL) {
        buffer->body = body;
        (void)zmq_msg_init(&buffer->origin);
    }
    return buffer;
}

static void seal_buffer_release(void *data TRP_UNUSED, void *hint)
{
    seal_buffer_t *buffer = hint;
    TRP_TSAN_TAKE(buffer);
    (void)zmq_msg_close(&buffer->origin);
    if (buffer->body != NULL) {
        trp_body_unref(buffer->body);
    } else {
        trp_free(buffer);
    }
}

/* ---- the connection -------------------------------------------------------------------------- */

static size_t seal_on_read(void *owner, void *out, size_t size)
{
    trp_seal_t *seal = owner;
    const size_t count = trp_min(size, seal->input.size);
    if (count > 0) {
        memcpy(out, seal->input.data, count);
        seal->input = trp_view_make(seal->input.data + count, seal->input.size - count);
    }
    return count;
}

static bool seal_on_write(void *owner, const void *data, size_t size)
{
    const trp_seal_t *seal = owner;
    return seal->output != NULL && trp_buf_append(seal->output, data, size) == TROUPE_OK;
}

static bool seal_find_key(void *owner, const char *identity, uint8_t ret_key[TRP_LINK_PSK_SIZE])
{
    const trp_seal_t *seal = owner;
    if (strcmp(identity, SEAL_IDENTITY) != 0) {
        return false;
    }
    memcpy(ret_key, seal->psk, sizeof(seal->psk));
    return true;
}

trp_seal_t *trp_seal_create(trp_psk_tls_context_t *context, trp_depot_t *depot, const uint8_t psk[TRP_LINK_PSK_SIZE],
                            bool is_server)
{
    static const trp_psk_tls_hooks_t hooks = {
        .read = seal_on_read, .write = seal_on_write, .find_key = seal_find_key, .is_mostly_idle = true};
    trp_seal_t *seal = trp_calloc(1, sizeof(*seal));
    if (seal == NULL) {
        return NULL;
    }
    seal->depot = depot;
    memcpy(seal->psk, psk, sizeof(seal->psk));
    seal->tls = trp_psk_tls_create(context, &hooks, seal, is_server ? NULL : SEAL_IDENTITY);
    if (seal->tls == NULL) {
        trp_seal_destroy(&seal);
    }
    return seal;
}

void trp_seal_destroy(trp_seal_t **seal_p)
{
    if (*seal_p != NULL) {
        trp_psk_tls_destroy(&(*seal_p)->tls);
        explicit_bzero((*seal_p)->psk, sizeof((*seal_p)->psk));
        trp_free_p((void *)seal_p);
    }
}

bool trp_seal_is_open(const trp_seal_t *seal)
{
    return seal != NULL && seal->problem == NULL && trp_psk_tls_is_open(seal->tls);
}

const char *trp_seal_problem(const trp_seal_t *seal)
{
    const char *problem = trp_psk_tls_problem(seal->tls);
    return problem != NULL ? problem : seal->problem;
}

/* Returns false. */
static bool seal_fail(trp_seal_t *seal, const char *problem)
{
    if (seal->problem == NULL) {
        seal->problem = problem;
    }
    return false;
}

bool trp_seal_handshake(trp_seal_t *seal, trp_view_t input, trp_buf_t *out)
{
    seal->input = input;
    seal->output = out;
    const size_t size_before = out->size;
    const bool is_open = trp_psk_tls_handshake(seal->tls);
    seal->output = NULL;
    /* Each step is one whole message, so it completes the handshake or has an answer. */
    if (seal->input.size > 0 || (!is_open && out->size == size_before)) {
        return seal_fail(seal, "the TLS handshake has failed");
    }
    return trp_seal_problem(seal) == NULL;
}

/* ---- sealing --------------------------------------------------------------------------------- */

static bool seal_write(trp_seal_t *seal, trp_view_t text, bool has_more)
{
    uint8_t first[SEAL_HEAD_SIZE + SEAL_SMALL_SIZE];
    trp_store_le32(first, 2 * (uint32_t)text.size + (has_more ? 1 : 0));
    if (text.size > SEAL_SMALL_SIZE) {
        return trp_psk_tls_write(seal->tls, first, SEAL_HEAD_SIZE) &&
               trp_psk_tls_write(seal->tls, text.data, text.size);
    }
    trp_copy(first + SEAL_HEAD_SIZE, text.data, text.size);
    return trp_psk_tls_write(seal->tls, first, SEAL_HEAD_SIZE + text.size);
}

bool trp_seal_part(trp_seal_t *seal, zmq_msg_t *part, bool has_more)
{
    if (!trp_seal_is_open(seal)) {
        return false;
    }
    const trp_view_t text = trp_view_make(zmq_msg_data(part), zmq_msg_size(part));
    seal_buffer_t *buffer = seal_buffer_take(seal, TRP_SEALED_SIZE(text.size));
    if (buffer == NULL) {
        return seal_fail(seal, SEAL_NO_MEMORY);
    }
    trp_buf_t records = trp_buf_fixed(buffer->data, TRP_SEALED_SIZE(text.size));
    seal->output = &records;
    const bool is_written = seal_write(seal, text, has_more);
    seal->output = NULL;
    zmq_msg_t sealed;
    if (!is_written || zmq_msg_init_data(&sealed, records.data, records.size, seal_buffer_release, buffer) != 0) {
        seal_buffer_release(NULL, buffer);
        return seal_fail(seal, SEAL_NO_MEMORY);
    }
    TRP_TSAN_GIVE(buffer);
    (void)zmq_msg_move(part, &sealed);
    return true;
}

/* ---- unsealing ------------------------------------------------------------------------------- */

static bool seal_read(trp_seal_t *seal, uint8_t *out, size_t size)
{
    for (size_t done = 0; done < size;) {
        const size_t count = trp_psk_tls_read(seal->tls, out + done, size - done);
        if (count == 0) {
            return false;
        }
        done += count;
    }
    return true;
}

/* Makes the message for `size` plain bytes. A large one takes over the memory of the sealed part, which is still cached.
 * That is safe, because OpenSSL has copied a whole record before it returns any of its text. */
static bool seal_init_plain(const trp_seal_t *seal, zmq_msg_t *plain, zmq_msg_t *part, size_t size)
{
    if (size <= SEAL_SMALL_SIZE) {
        return zmq_msg_init_size(plain, size) == 0;
    }
    seal_buffer_t *buffer = seal_buffer_take(seal, 0);
    if (buffer == NULL) {
        return false;
    }
    if (zmq_msg_init_data(plain, zmq_msg_data(part), size, seal_buffer_release, buffer) != 0) {
        seal_buffer_release(NULL, buffer);
        return false;
    }
    (void)zmq_msg_move(&buffer->origin, part);
    TRP_TSAN_GIVE(buffer);
    return true;
}

bool trp_unseal_part(trp_seal_t *seal, zmq_msg_t *part, bool has_more)
{
    static const char misfit[] = "a message does not match its TLS records";
    if (!trp_seal_is_open(seal)) {
        return false;
    }
    uint8_t head[SEAL_HEAD_SIZE];
    seal->input = trp_view_make(zmq_msg_data(part), zmq_msg_size(part));
    if (!seal_read(seal, head, sizeof(head))) {
        return seal_fail(seal, misfit);
    }
    const size_t size = trp_load_le32(head) / 2;
    const bool announces_more = trp_load_le32(head) % 2 == 1;
    if (announces_more != has_more || size >= zmq_msg_size(part)) {
        return seal_fail(seal, misfit);
    }
    zmq_msg_t plain;
    if (!seal_init_plain(seal, &plain, part, size)) {
        return seal_fail(seal, SEAL_NO_MEMORY);
    }
    const bool is_whole =
        seal_read(seal, zmq_msg_data(&plain), size) && seal->input.size == 0 && !trp_psk_tls_has_unread(seal->tls);
    (void)zmq_msg_move(part, &plain);
    return is_whole || seal_fail(seal, misfit);
}
