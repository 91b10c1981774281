/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/output/output.h"

#include <string.h>

#include "base/assert.h"
#include "base/number.h"
#include "gateway/limits.h"

constexpr uint32_t PIECE_BLOCK = 8;  /* 16 KiB: one write of a busy session. An idle session has none. */
constexpr uint32_t SHARED_BLOCK = 0; /* 64 bytes: a piece without a buffer. */
/* Output is dropped in units of an eighth of its limit, or of one piece if that is smaller. */
constexpr uint32_t UNIT_BLOCK_MIN = 4; /* 1 KiB */
constexpr uint32_t UNIT_SHARE = 8;

static_assert(sizeof(trp_piece_t) <= 1u << TRP_POOL_BLOCK_MIN_BITS, "a piece without room fits");

/* ---- pieces ---------------------------------------------------------------------------------- */

static trp_piece_t *piece_new(const trp_output_queue_t *output, trp_output_memory_t *memory)
{
    uint32_t block = trp_or(output->unit_block, PIECE_BLOCK);
    trp_piece_t *piece = trp_output_memory_take(memory, block);
    if (piece == nullptr) {
        return nullptr;
    }

    *piece = (trp_piece_t){
        .bytes = piece->data,
        .capacity = (uint32_t)(trp_pool_block_size(block) - offsetof(trp_piece_t, data)),
        .block = (uint8_t)block,
    };
    return piece;
}

/* Copies the view into a piece of exactly that capacity. */
static trp_piece_t *piece_copy(trp_output_memory_t *memory, trp_view_t view)
{
    uint32_t block = trp_pool_class(offsetof(trp_piece_t, data) + view.size);
    trp_piece_t *piece = trp_output_memory_take(memory, block);
    if (piece == nullptr) {
        return nullptr;
    }

    *piece = (trp_piece_t){
        .bytes = piece->data,
        .end = (uint32_t)view.size,
        .capacity = (uint32_t)view.size,
        .block = (uint8_t)block,
    };
    (void)trp_output_copy(piece->data, view);
    return piece;
}

trp_piece_t *trp_output_refer(trp_output_memory_t *memory, trp_body_t *body)
{
    TRP_ASSERT(body->size > 0 && body->size <= UINT32_MAX);

    trp_piece_t *piece = trp_output_memory_take(memory, SHARED_BLOCK);
    if (piece == nullptr) {
        return nullptr;
    }

    if (trp_body_enter_output(body)) {
        trp_output_memory_check(memory);
    }

    *piece = (trp_piece_t){
        .body = trp_body_ref(body),
        .bytes = trp_body_bytes(body),
        .end = (uint32_t)body->size,
        .capacity = (uint32_t)body->size,
        .block = SHARED_BLOCK,
    };
    return piece;
}

void trp_output_release(trp_output_memory_t *memory, trp_piece_t *piece)
{
    if (piece->body != nullptr) {
        trp_body_leave_output(piece->body);
        trp_body_unref(piece->body);
    }
    trp_output_memory_put(memory, piece->block, piece);
}

/* Returns the number of frames that end in them. */
static uint64_t pieces_free(trp_piece_t *piece, trp_output_memory_t *memory)
{
    uint64_t frames = 0;
    while (piece != nullptr) {
        trp_piece_t *next = piece->next;
        frames += piece->frames;
        trp_output_release(memory, piece);
        piece = next;
    }
    return frames;
}

/* ---- appending ------------------------------------------------------------------------------- */

void trp_output_keep_units(trp_output_queue_t *output, size_t size_max)
{
    size_t size = size_max / UNIT_SHARE;
    output->unit_block = UNIT_BLOCK_MIN;
    while (output->unit_block < PIECE_BLOCK && trp_pool_block_size(output->unit_block + 1u) <= size) {
        output->unit_block++;
    }
}

static size_t output_space(const trp_output_queue_t *output)
{
    if (output->last == nullptr) {
        return 0;
    }
    return output->last->capacity - output->last->end;
}

/* The next frame begins a unit. */
static void output_end_unit(trp_output_queue_t *output)
{
    if (output->unit_block != 0 && output->last != nullptr) {
        output->last->capacity = output->last->end;
    }
}

/* Links pieces after `last`, without advancing it. */
static void output_link(trp_output_queue_t *output, trp_piece_t *first)
{
    if (output->last == nullptr) {
        output->first = first;
        output->last = first;
    } else {
        output->last->next = first;
    }
}

/* Ensures space for `size` bytes. New pieces are linked after `last`. */
static bool output_reserve(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size)
{
    size_t space = output_space(output);
    trp_piece_t *first = nullptr;
    trp_piece_t **end = &first;
    while (space < size) {
        trp_piece_t *piece = piece_new(output, memory);
        if (piece == nullptr) {
            (void)pieces_free(first, memory);
            return false;
        }

        piece->is_inner = space > 0;
        space += piece->capacity;
        *end = piece;
        end = &piece->next;
    }

    if (first != nullptr) {
        output_link(output, first);
    }
    return true;
}

static void output_put(trp_output_queue_t *output, trp_view_t view)
{
    while (view.size > 0) {
        if (output_space(output) == 0) {
            output->last = output->last->next;
            TRP_ASSERT(output->last != nullptr);
        }

        trp_piece_t *piece = output->last;
        size_t size = trp_min(view.size, piece->capacity - piece->end);
        memcpy(piece->data + piece->end, view.data, size);

        piece->end += (uint32_t)size;
        output->size += size;
        view.data += size;
        view.size -= size;
    }
}

/* The views together hold `frames` frames. */
static bool output_append(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_view_t *views, size_t len,
                          uint32_t frames)
{
    size_t size = 0;
    for (size_t i = 0; i < len; i++) {
        size += views[i].size;
    }

    if (size == 0) { /* Empty frames count as written at once. */
        output->frames_written += frames;
        return true;
    }

    if (output_space(output) < size) {
        output_end_unit(output);
        if (!output_reserve(output, memory, size)) {
            return false;
        }
    }

    for (size_t i = 0; i < len; i++) {
        output_put(output, views[i]);
    }
    output->last->frames += frames;
    return true;
}

bool trp_output_append_slow(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_parts_t *parts)
{
    const trp_view_t views[] = {parts->head, parts->body, parts->tail};
    return output_append(output, memory, views, TRP_ARRAY_LEN(views), parts->frames);
}

bool trp_output_append_views(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_view_t *views,
                             size_t len)
{
    return output_append(output, memory, views, len, 1);
}

/* Allocates all three pieces first, so that a failure leaves the queue unchanged. */
bool trp_output_append_shared(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_parts_t *parts,
                              trp_body_t *body)
{
    const bool has_head = parts->head.size > 0;
    trp_piece_t *head = nullptr;
    if (has_head) {
        head = piece_copy(memory, parts->head);
    }

    const bool has_tail = parts->tail.size > 0;
    trp_piece_t *tail = nullptr;
    if (has_tail) {
        tail = piece_copy(memory, parts->tail);
    }

    trp_piece_t *shared = trp_output_refer(memory, body);
    if (shared == nullptr || has_head != (head != nullptr) || has_tail != (tail != nullptr)) {
        (void)pieces_free(head, memory);
        (void)pieces_free(tail, memory);
        (void)pieces_free(shared, memory);
        return false;
    }

    shared->is_inner = has_head;
    shared->next = tail;
    if (has_head) {
        head->next = shared;
    }
    if (has_tail) {
        tail->is_inner = true;
    }

    output_link(output, has_head ? head : shared);
    output->last = has_tail ? tail : shared;
    output->last->frames = parts->frames;
    output->size += parts->head.size + shared->end + parts->tail.size;
    return true;
}

void trp_output_join(trp_output_queue_t *output, trp_output_memory_t *memory, trp_piece_t *piece)
{
    const trp_parts_t copy = {.body = trp_view_make(piece->bytes, piece->end), .frames = piece->frames};
    if (piece->end < TRP_GATEWAY_SHARED_SIZE && trp_output_append(output, memory, &copy)) {
        trp_output_release(memory, piece);
        return;
    }

    output_end_unit(output);
    output_link(output, piece);
    output->last = piece;
    output->size += piece->end;
}

/* ---- writing --------------------------------------------------------------------------------- */

size_t trp_output_peek(const trp_output_queue_t *output, struct iovec *ret_pieces, size_t capacity)
{
    size_t len = 0;
    for (trp_piece_t *piece = output->first; piece != nullptr && len < capacity; piece = piece->next) {
        if (piece->end > piece->begin) {
            /* The cast is safe: the bytes are only read. */
            ret_pieces[len] = (struct iovec){
                .iov_base = (void *)(uintptr_t)(piece->bytes + piece->begin),
                .iov_len = piece->end - piece->begin,
            };
            len++;
        }
    }

    return len;
}

void trp_output_consume(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size)
{
    TRP_ASSERT(size <= output->size);

    if (size == output->size) {
        output->frames_written += trp_output_clear(output, memory);
        return;
    }

    output->size -= size;
    while (size > 0) {
        trp_piece_t *piece = output->first;
        size_t here = piece->end - piece->begin;
        if (size < here) {
            piece->begin += (uint32_t)size;
            return;
        }

        size -= here;
        output->first = piece->next;
        output->frames_written += piece->frames;
        trp_output_release(memory, piece);
    }
}

/* ---- frames ---------------------------------------------------------------------------------- */

uint64_t trp_output_frames(const trp_output_queue_t *output)
{
    uint64_t frames = 0;
    for (const trp_piece_t *piece = output->first; piece != nullptr; piece = piece->next) {
        frames += piece->frames;
    }
    return frames;
}

uint64_t trp_output_drop(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size)
{
    trp_piece_t *kept = output->first;
    if (kept == nullptr) {
        return 0;
    }

    /* The first unit stays, because it may be partly written. */
    while (kept->next != nullptr && kept->next->is_inner) {
        kept = kept->next;
    }

    const size_t size_after = trp_sub_or_zero(output->size, size);
    uint64_t frames = 0;
    while (kept->next != nullptr && (output->size > size_after || kept->next->is_inner)) {
        trp_piece_t *piece = kept->next;
        kept->next = piece->next;
        output->size -= piece->end;
        frames += piece->frames;
        trp_output_release(memory, piece);
    }

    if (kept->next == nullptr) {
        output->last = kept;
    }
    return frames;
}

uint64_t trp_output_clear(trp_output_queue_t *output, trp_output_memory_t *memory)
{
    uint64_t frames = pieces_free(output->first, memory);
    output->first = nullptr;
    output->last = nullptr;
    output->size = 0;
    return frames;
}
