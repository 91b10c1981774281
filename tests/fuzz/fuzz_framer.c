/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Framers: any stream of any framing. Frames lie in the stream, one behind the other, where it is split
 * makes no difference, and what came out can be sent and comes out again. Input: the framing (4
 * bytes), what the pieces' sizes are drawn from (1 byte), the stream. */

/* Must reach: next_length next_varint next_delimited next_custom trp_framer_wrap */

#include <string.h>

#include "base/assert.h"
#include "base/random.h"
#include "gateway/framing/framer.h"

#define INPUT_SIZE_MAX 4096u
#define OPTIONS_SIZE 5u
#define PIECE_SIZE_MAX 8u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

typedef struct cuts {
    trp_view_t bodies[INPUT_SIZE_MAX]; /* Each frame takes a byte of the stream at least. */
    size_t ends[INPUT_SIZE_MAX];
    size_t len;
    trp_framer_result_t result; /* The last. */
} cuts_t;

/* Two bytes of head, the first of which says the size of the body; an odd second one is none, and one
 * above 127 makes the head longer than it may be. */
static troupe_err_t cut(void *context, const void *data, size_t size, troupe_frame_cut_t *ret_cut)
{
    const uint8_t *bytes = data;
    (void)context;
    if (size < 2) {
        return TROUPE_EAGAIN;
    }
    *ret_cut = (troupe_frame_cut_t){2 + (bytes[1] >> 7) * 31u, bytes[0], bytes[1] & 14, 0};
    return (bytes[1] & 1) != 0 ? TROUPE_EPROTOCOL : TROUPE_OK;
}

static bool choose(const uint8_t *data, trp_framer_t *ret_framer)
{
    static const uint32_t length_sizes[] = {1, 2, 4, 8};
    const char *text = NULL;
    troupe_framing_t framing = TROUPE_FRAMING_INIT;
    framing.kind = (troupe_framing_kind_t)(data[0] % (TROUPE_FRAMING_CUSTOM + 1));
    framing.frame_size_max = 1 + data[1];
    framing.length_size = length_sizes[data[2] & 3];
    framing.is_big_endian = (data[2] & 4) != 0;
    framing.length_counts_all = (data[2] & 8) != 0;
    framing.delimiter_size = 1 + (data[3] & 15);
    memset(framing.delimiter, 'a', framing.delimiter_size);
    framing.delimiter[framing.delimiter_size - 1] = (data[3] & 16) != 0 ? 'a' : 'b';
    framing.fixed_size = 1 + data[3] % framing.frame_size_max;
    framing.cut = cut;
    return trp_framer_init(&framing, ret_framer, &text) == TROUPE_OK;
}

static void check_frame(const trp_framer_t *framer, trp_view_t bytes, const trp_framed_t *frame)
{
    TRP_ASSERT(frame->consumed > 0);
    TRP_ASSERT(frame->consumed <= bytes.size);
    TRP_ASSERT(frame->body.size <= framer->frame_size_max);
    TRP_ASSERT(frame->consumed <= frame->body.size + trp_framer_overhead(framer));
    TRP_ASSERT(frame->body.data >= bytes.data);
    TRP_ASSERT(frame->body.data + frame->body.size <= bytes.data + frame->consumed);
}

/* All frames between `begin` and `end`; returns where the next one begins. */
static size_t read_piece(const trp_framer_t *framer, trp_framer_state_t *state, trp_view_t stream,
                         size_t begin, cuts_t *cuts)
{
    size_t needed = cuts->result == TRP_FRAMER_MORE ? state->needed : 0;
    for (;;) {
        trp_framed_t frame;
        trp_view_t bytes = trp_view_make(stream.data + begin, stream.size - begin);
        cuts->result = trp_framer_next(framer, state, bytes, &frame);
        if (cuts->result != TRP_FRAMER_FRAME) {
            TRP_ASSERT(cuts->result != TRP_FRAMER_MORE || state->needed > bytes.size);
            return begin;
        }
        check_frame(framer, bytes, &frame);
        TRP_ASSERT(bytes.size >= needed);
        needed = 0;
        begin += frame.consumed;
        cuts->bodies[cuts->len] = frame.body;
        cuts->ends[cuts->len] = begin;
        cuts->len++;
    }
}

/* Reads the stream as a session does, in pieces; a `seed` of 0 is one piece. */
static void read_all(const trp_framer_t *framer, trp_view_t stream, uint64_t seed, cuts_t *ret_cuts)
{
    trp_framer_state_t state = {0};
    trp_random_t random;
    size_t begin = 0;
    size_t end = 0;
    trp_random_seed(&random, seed);
    ret_cuts->len = 0;
    ret_cuts->result = TRP_FRAMER_MORE;
    while (ret_cuts->result == TRP_FRAMER_MORE && end < stream.size) {
        size_t rest = stream.size - end;
        size_t piece = seed == 0 ? rest : 1 + (size_t)trp_random_below(&random, PIECE_SIZE_MAX);
        end += piece < rest ? piece : rest;
        begin = read_piece(framer, &state, trp_view_make(stream.data, end), begin, ret_cuts);
        TRP_ASSERT(state.needed <= framer->frame_size_max + trp_framer_overhead(framer));
    }
}

/* A body that may be sent is the first frame of what is sent. */
static void send_again(const trp_framer_t *framer, trp_view_t body)
{
    uint8_t out[TRP_FRAMER_HEAD_MAX + 256 + TROUPE_DELIMITER_SIZE_MAX];
    size_t size = 0;
    trp_view_t tail;
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    bool has_head = framer->kind != TROUPE_FRAMING_CUSTOM; /* Ours is only read. */
    if (!has_head || trp_framer_wrap(framer, body, out, &size, &tail) != TROUPE_OK) {
        return;
    }
    memcpy(out + size, body.data, body.size);
    memcpy(out + size + body.size, tail.data, tail.size);
    size += body.size + tail.size;
    trp_framer_result_t result = trp_framer_next(framer, &state, trp_view_make(out, size), &frame);
    TRP_ASSERT(result == TRP_FRAMER_FRAME);
    TRP_ASSERT(frame.consumed == size);
    TRP_ASSERT(trp_view_equal(frame.body, body));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static cuts_t whole;
    static cuts_t pieces;
    trp_framer_t framer;
    if (size < OPTIONS_SIZE || size > INPUT_SIZE_MAX || !choose(data, &framer)) {
        return 0;
    }
    trp_view_t stream = trp_view_make(data + OPTIONS_SIZE, size - OPTIONS_SIZE);
    read_all(&framer, stream, 0, &whole);
    read_all(&framer, stream, 1u + data[4], &pieces);
    if (framer.kind == TROUPE_FRAMING_NONE) {
        return 0; /* Its frames are the pieces. */
    }
    TRP_ASSERT(whole.len == pieces.len);
    TRP_ASSERT(whole.result == pieces.result);
    for (size_t i = 0; i < whole.len; i++) {
        TRP_ASSERT(whole.ends[i] == pieces.ends[i]);
        TRP_ASSERT(whole.bodies[i].data == pieces.bodies[i].data);
        TRP_ASSERT(whole.bodies[i].size == pieces.bodies[i].size);
        send_again(&framer, whole.bodies[i]);
    }
    return 0;
}
