/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/output/conflation.h"

#include "base/assert.h"
#include "base/hash.h"
#include "base/memory.h"

/* ---- keys ------------------------------------------------------------------------------------ */

static uint64_t conflation_hash(const trp_conflation_t *conflation, uint64_t key)
{
    return trp_hash_bytes(&key, sizeof(key), conflation->seed);
}

static bool piece_is_of(const void *piece, const void *key)
{
    return ((const trp_piece_t *)piece)->key == *(const uint64_t *)key;
}

static trp_piece_t *conflation_find(const trp_conflation_t *conflation, uint64_t key)
{
    if (conflation == nullptr) {
        return nullptr;
    }
    return trp_peer_table_find(&conflation->keys, conflation_hash(conflation, key), piece_is_of, &key);
}

size_t trp_conflation_size(const trp_conflation_t *conflation, uint64_t key)
{
    const trp_piece_t *piece = conflation_find(conflation, key);
    return piece == nullptr ? 0 : piece->end;
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t conflation_reserve(trp_conflation_t **conflation, trp_random_t *random)
{
    if (*conflation == nullptr) {
        *conflation = trp_calloc(1, sizeof(**conflation));
        if (*conflation == nullptr) {
            return TROUPE_ENOMEM;
        }
        (*conflation)->seed = trp_random_next(random);
    }

    return trp_peer_table_reserve(&(*conflation)->keys);
}

static void conflation_free_if_empty(trp_conflation_t **conflation)
{
    if (*conflation != nullptr && (*conflation)->first == nullptr) {
        trp_hash_table_fini(&(*conflation)->keys);
        trp_free(*conflation);
        *conflation = nullptr;
    }
}

/* ---- frames ---------------------------------------------------------------------------------- */

/* Uses a separate body, which fits any frame size and can be swapped without relinking the piece. */
static trp_piece_t *frame_copy(trp_output_memory_t *memory, const trp_parts_t *parts)
{
    size_t size = trp_parts_size(parts);
    trp_body_t *body = trp_body_new(memory->pool->depot, size, false);
    if (body == nullptr) {
        return nullptr;
    }

    uint8_t *to = trp_output_copy(body->data, parts->head);
    to = trp_output_copy(to, parts->body);
    (void)trp_output_copy(to, parts->tail);

    trp_piece_t *piece = trp_output_refer(memory, body);
    trp_body_unref(body);
    return piece;
}

static void conflation_replace(trp_conflation_t *conflation, trp_piece_t *old, trp_piece_t *piece)
{
    trp_body_t *body = old->body;
    conflation->size = conflation->size - old->end + piece->end;
    old->body = piece->body;
    old->bytes = piece->bytes;
    old->end = piece->end;
    old->capacity = piece->capacity;
    piece->body = body;
}

static void conflation_append(trp_conflation_t *conflation, trp_piece_t *piece)
{
    if (conflation->last == nullptr) {
        conflation->first = piece;
    } else {
        conflation->last->next = piece;
    }

    conflation->last = piece;
    conflation->size += piece->end;
    trp_peer_table_add(&conflation->keys, conflation_hash(conflation, piece->key), piece);
}

trp_piece_t *trp_conflation_take(trp_conflation_t **conflation)
{
    trp_conflation_t *own = *conflation;
    trp_piece_t *piece = own->first;
    own->first = piece->next;
    if (own->first == nullptr) {
        own->last = nullptr;
    }

    piece->next = nullptr;
    own->size -= piece->end;
    trp_peer_table_remove(&own->keys, conflation_hash(own, piece->key), piece);
    conflation_free_if_empty(conflation);
    return piece;
}

troupe_err_t trp_conflation_put(trp_conflation_t **conflation, trp_output_memory_t *memory, trp_random_t *random,
                                uint64_t key, const trp_parts_t *parts)
{
    trp_piece_t *old = conflation_find(*conflation, key);
    trp_piece_t *piece = nullptr;
    if (old != nullptr || conflation_reserve(conflation, random) == TROUPE_OK) {
        piece = frame_copy(memory, parts);
    }

    if (piece == nullptr) {
        conflation_free_if_empty(conflation);
        return TROUPE_EOVERLOAD;
    }

    if (old != nullptr) {
        conflation_replace(*conflation, old, piece);
        trp_output_release(memory, piece);
        return TROUPE_OK;
    }

    piece->key = key;
    piece->frames = 1;
    conflation_append(*conflation, piece);
    return TROUPE_OK;
}

void trp_conflation_join(trp_conflation_t **conflation, trp_output_queue_t *output, trp_output_memory_t *memory,
                         size_t size)
{
    while (*conflation != nullptr && output->size < size) {
        trp_output_join(output, memory, trp_conflation_take(conflation));
    }
}

uint64_t trp_conflation_clear(trp_conflation_t **conflation, trp_output_memory_t *memory)
{
    uint64_t frames = 0;
    while (*conflation != nullptr && (*conflation)->first != nullptr) {
        trp_piece_t *piece = (*conflation)->first;
        (*conflation)->first = piece->next;
        trp_output_release(memory, piece);
        frames++;
    }

    conflation_free_if_empty(conflation);
    return frames;
}
