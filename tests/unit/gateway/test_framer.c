/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Framers: every kind, every split, every limit. Whatever is looked at ends where memory ends, so that
 * no byte behind it can be read. */

#include <string.h>
#include <sys/mman.h>

#include "base/random.h"
#include "gateway/framing/framer.h"
#include "support/check.h"

#define STREAM_SIZE_MAX 65536u
#define BODIES_MAX 64u
#define FRAMINGS_MAX 24

typedef struct stream {
    uint8_t bytes[STREAM_SIZE_MAX];
    size_t size;
    trp_view_t bodies[BODIES_MAX]; /* Within the bytes. */
    size_t len;
} stream_t;

/* One who reads a stream in pieces, as a session does. */
typedef struct reading {
    const trp_framer_t *framer;
    trp_framer_state_t state;
    size_t begin;  /* Of the next frame. */
    size_t found;  /* Frames. */
    size_t needed; /* What the framer has said of the next one. */
} reading_t;

static trp_framer_t framer_of(const troupe_framing_t *framing)
{
    trp_framer_t framer;
    const char *text = NULL;
    REQUIRE_OK(trp_framer_init(framing, &framer, &text));
    return framer;
}

static troupe_framing_t framing_of(troupe_framing_kind_t kind)
{
    troupe_framing_t framing = TROUPE_FRAMING_INIT;
    framing.kind = kind;
    framing.length_size = 4;
    framing.delimiter_size = 3;
    memcpy(framing.delimiter, "aab", 3);
    framing.fixed_size = 7;
    return framing;
}

/* ---- looking --------------------------------------------------------------------------------- */

/* The first address that can't be read; as much as a stream has lies before it. */
static uint8_t *edge(void)
{
    static uint8_t *end;
    if (end == NULL) {
        size_t page = (size_t)sysconf(_SC_PAGESIZE);
        uint8_t *all = mmap(NULL, STREAM_SIZE_MAX + page, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        REQUIRE(all != MAP_FAILED);
        REQUIRE(mprotect(all + STREAM_SIZE_MAX, page, PROT_NONE) == 0);
        end = all + STREAM_SIZE_MAX;
    }
    return end;
}

static trp_framer_result_t look(const trp_framer_t *framer, trp_framer_state_t *state,
                                trp_view_t bytes, trp_framed_t *ret_frame)
{
    uint8_t *at = edge() - bytes.size;
    if (bytes.size > 0) {
        memcpy(at, bytes.data, bytes.size);
    }
    trp_framer_result_t result =
        trp_framer_next(framer, state, trp_view_make(at, bytes.size), ret_frame);
    if (result == TRP_FRAMER_FRAME) {
        CHECK_GT_U64(ret_frame->consumed, 0);
        CHECK_LE_U64(ret_frame->consumed, bytes.size);
        CHECK_TRUE(ret_frame->body.data >= at);
        CHECK_LE_U64(ret_frame->body.size, framer->frame_size_max);
        CHECK_LE_U64((size_t)(ret_frame->body.data - at) + ret_frame->body.size,
                     ret_frame->consumed);
    }
    return result;
}

static trp_framer_result_t first_of(const troupe_framing_t *framing, const void *data, size_t size)
{
    trp_framer_t framer = framer_of(framing);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    return look(&framer, &state, trp_view_make(data, size), &frame);
}

/* All frames up to `end`. */
static bool reading_goes_on(reading_t *reading, const stream_t *stream, size_t end)
{
    const trp_framer_t *framer = reading->framer;
    for (;;) {
        trp_framed_t frame;
        trp_view_t bytes = trp_view_make(stream->bytes + reading->begin, end - reading->begin);
        trp_framer_result_t result = look(framer, &reading->state, bytes, &frame);
        if (result == TRP_FRAMER_MORE) {
            size_t max = framer->frame_size_max + trp_framer_overhead(framer);
            reading->needed = reading->state.needed;
            return CHECK_GT_U64(reading->needed, bytes.size) && CHECK_LE_U64(reading->needed, max);
        }
        if (!CHECK_EQ_I64(result, TRP_FRAMER_FRAME) || !CHECK_GE_U64(bytes.size, reading->needed) ||
            !CHECK_LT_U64(reading->found, stream->len) ||
            !CHECK_EQ_BYTES(frame.body.data, frame.body.size, stream->bodies[reading->found].data,
                            stream->bodies[reading->found].size)) {
            return false;
        }
        reading->begin += frame.consumed;
        reading->needed = 0;
        reading->found++;
    }
}

/* Whether the stream, in pieces that end at `ends`, gives its bodies. */
static bool stream_is_cut_right(const stream_t *stream, const trp_framer_t *framer,
                                const size_t *ends, size_t ends_len)
{
    reading_t reading = {.framer = framer};
    bool is_right = true;
    for (size_t i = 0; i < ends_len && is_right; i++) {
        is_right = reading_goes_on(&reading, stream, ends[i]);
    }
    is_right = is_right && CHECK_EQ_U64(reading.found, stream->len) &&
               CHECK_EQ_U64(reading.begin, stream->size);
    if (!is_right) {
        CHECK_FAIL("kind %d, length of %u bytes, pieces to %zu and %zu", (int)framer->kind,
                   framer->length_size, ends[0], ends_len > 1 ? ends[1] : 0);
    }
    return is_right;
}

/* ---- streams --------------------------------------------------------------------------------- */

static void stream_put(stream_t *stream, const void *data, size_t size)
{
    REQUIRE(stream->size + size <= sizeof(stream->bytes));
    if (size > 0) {
        memcpy(stream->bytes + stream->size, data, size);
    }
    stream->size += size;
}

static troupe_err_t stream_add(stream_t *stream, const trp_framer_t *framer, trp_view_t body)
{
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    size_t head_size = 0;
    trp_view_t tail;
    troupe_err_t err = trp_framer_wrap(framer, body, head, &head_size, &tail);
    if (err == TROUPE_OK) {
        CHECK_LE_U64(head_size + tail.size, trp_framer_overhead(framer));
        stream_put(stream, head, head_size);
        stream->bodies[stream->len] = trp_view_make(stream->bytes + stream->size, body.size);
        stream->len++;
        stream_put(stream, body.data, body.size);
        stream_put(stream, tail.data, tail.size);
    }
    return err;
}

static void stream_add_text(stream_t *stream, const trp_framer_t *framer, const char *text)
{
    CHECK_OK(stream_add(stream, framer, trp_view_from_string(text)));
}

static void stream_clear(stream_t *stream)
{
    stream->size = 0;
    stream->len = 0;
}

/* Head: one byte, 100 more than the size of the body. */
static troupe_err_t custom_cut(void *context, const void *data, size_t size,
                               troupe_frame_cut_t *ret_cut)
{
    const uint8_t *bytes = data;
    (void)context;
    (void)size;
    if (bytes[0] < 100) {
        return TROUPE_EPROTOCOL;
    }
    *ret_cut = (troupe_frame_cut_t){1, bytes[0] - 100u, 0, 0};
    return TROUPE_OK;
}

static troupe_err_t custom_head(void *context, size_t body_size, void *out, size_t *ret_size)
{
    (void)context;
    if (body_size > 155) {
        return TROUPE_ETOOBIG;
    }
    *(uint8_t *)out = (uint8_t)(100 + body_size);
    *ret_size = 1;
    return TROUPE_OK;
}

/* All that keep the bounds of bodies. */
static size_t all_framings(troupe_framing_t *framings)
{
    static const uint32_t sizes[] = {1, 2, 4, 8};
    size_t len = 0;
    for (size_t i = 0; i < 4; i++) {
        for (unsigned variant = 0; variant < 4; variant++) {
            framings[len] = framing_of(TROUPE_FRAMING_LENGTH);
            framings[len].length_size = sizes[i];
            framings[len].is_big_endian = (variant & 1) != 0;
            framings[len].length_counts_all = (variant & 2) != 0;
            len++;
        }
    }
    framings[len++] = framing_of(TROUPE_FRAMING_VARINT);
    framings[len++] = framing_of(TROUPE_FRAMING_DELIMITER);
    framings[len++] = framing_of(TROUPE_FRAMING_LINE);
    framings[len++] = framing_of(TROUPE_FRAMING_FIXED);
    framings[len] = framing_of(TROUPE_FRAMING_CUSTOM);
    framings[len].cut = custom_cut;
    framings[len].head = custom_head;
    return len + 1;
}

/* ---- all kinds ------------------------------------------------------------------------------- */

static void a_stream_may_be_split_at_every_byte(void)
{
    static stream_t stream;
    troupe_framing_t framings[FRAMINGS_MAX];
    size_t len = all_framings(framings);
    for (size_t i = 0; i < len; i++) {
        trp_framer_t framer = framer_of(&framings[i]);
        bool is_fixed = framings[i].kind == TROUPE_FRAMING_FIXED;
        stream_clear(&stream);
        stream_add_text(&stream, &framer, is_fixed ? "1234567" : "");
        stream_add_text(&stream, &framer, is_fixed ? "abcdefg" : "a");
        stream_add_text(&stream, &framer, is_fixed ? "\n\n\n\r\n\n\n" : "some words");
        stream_add_text(&stream, &framer, is_fixed ? "       " : "aa ab ba");
        for (size_t first = 0; first <= stream.size; first++) {
            for (size_t second = first; second <= stream.size; second++) {
                const size_t ends[] = {first, second, stream.size};
                REQUIRE(stream_is_cut_right(&stream, &framer, ends, 3));
            }
        }
    }
}

static void many_frames_may_come_at_once_or_one_byte_at_a_time(void)
{
    static stream_t stream;
    static size_t ends[STREAM_SIZE_MAX];
    troupe_framing_t framings[FRAMINGS_MAX];
    size_t len = all_framings(framings);
    for (size_t i = 0; i < len; i++) {
        trp_framer_t framer = framer_of(&framings[i]);
        bool may_be_empty = framer.kind != TROUPE_FRAMING_FIXED;
        stream_clear(&stream);
        for (size_t k = 0; k < BODIES_MAX; k++) {
            stream_add_text(&stream, &framer, may_be_empty && k % 3 == 0 ? "" : "seven77");
        }
        CHECK_TRUE(stream_is_cut_right(&stream, &framer, &stream.size, 1));
        for (size_t k = 0; k < stream.size; k++) {
            ends[k] = k + 1;
        }
        CHECK_TRUE(stream_is_cut_right(&stream, &framer, ends, stream.size));
    }
}

/* One of all, with a limit and a delimiter of its own. */
static trp_framer_t random_framer(trp_random_t *random)
{
    troupe_framing_t framings[FRAMINGS_MAX];
    size_t len = all_framings(framings);
    troupe_framing_t *framing = &framings[trp_random_below(random, len)];
    framing->frame_size_max = 7 + (size_t)trp_random_below(random, 200);
    framing->delimiter_size = 1 + (uint32_t)trp_random_below(random, TROUPE_DELIMITER_SIZE_MAX);
    for (uint32_t i = 0; i < framing->delimiter_size; i++) {
        framing->delimiter[i] = (uint8_t) "aaab"[trp_random_below(random, 4)];
    }
    return framer_of(framing);
}

static size_t random_body(trp_random_t *random, const trp_framer_t *framer, uint8_t *ret_body)
{
    size_t size = framer->kind == TROUPE_FRAMING_FIXED ? framer->fixed_size
                                                       : (size_t)trp_random_below(random, 150);
    for (size_t i = 0; i < size; i++) {
        /* Few letters, so that delimiters and parts of them come often. */
        ret_body[i] = (uint8_t) "aaab\r\n!"[trp_random_below(random, 7)];
    }
    return size;
}

static void any_bodies_in_any_pieces_come_out_as_they_went_in(void)
{
    static stream_t stream;
    trp_random_t random;
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t round = 0; round < check_count(10000, 500000); round++) {
        trp_framer_t framer = random_framer(&random);
        size_t ends[9];
        size_t end = 0;
        stream_clear(&stream);
        for (size_t i = 0; i < 8; i++) {
            uint8_t body[256];
            size_t size = random_body(&random, &framer, body);
            (void)!stream_add(&stream, &framer, trp_view_make(body, size));
        }
        for (size_t i = 0; i < 8; i++) {
            end += (size_t)trp_random_below(&random, stream.size - end + 1);
            ends[i] = end;
        }
        ends[8] = stream.size;
        REQUIRE(stream_is_cut_right(&stream, &framer, ends, 9));
    }
}

static void without_framing_a_read_is_a_frame_up_to_the_limit(void)
{
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_NONE);
    framing.frame_size_max = 4;
    trp_framer_t framer = framer_of(&framing);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    CHECK_EQ_I64(look(&framer, &state, trp_view_make("", 0), &frame), TRP_FRAMER_MORE);
    CHECK_EQ_I64(look(&framer, &state, trp_view_make("abc", 3), &frame), TRP_FRAMER_FRAME);
    CHECK_EQ_BYTES(frame.body.data, frame.body.size, "abc", 3);
    CHECK_EQ_I64(look(&framer, &state, trp_view_make("abcdef", 6), &frame), TRP_FRAMER_FRAME);
    CHECK_EQ_BYTES(frame.body.data, frame.body.size, "abcd", 4);
    CHECK_EQ_U64(frame.consumed, 4);
}

/* ---- limits ---------------------------------------------------------------------------------- */

/* What the framer says of a length alone, with nothing behind it. */
static trp_framer_result_t first_length(const troupe_framing_t *framing, uint64_t value,
                                        uint32_t *ret_needed)
{
    uint8_t bytes[8];
    uint32_t size = framing->length_size;
    for (uint32_t i = 0; i < size; i++) {
        bytes[framing->is_big_endian ? size - 1 - i : i] = (uint8_t)(value >> (8 * i));
    }
    trp_framer_t framer = framer_of(framing);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    trp_framer_result_t result = look(&framer, &state, trp_view_make(bytes, size), &frame);
    *ret_needed = state.needed;
    return result;
}

static void a_length_is_compared_before_anything_is_taken(void)
{
    troupe_framing_t framings[FRAMINGS_MAX];
    (void)all_framings(framings);
    for (size_t i = 0; i < 16; i++) {
        uint32_t size = framings[i].length_size;
        uint64_t counted = framings[i].length_counts_all ? size : 0;
        uint64_t largest = UINT64_MAX >> (64 - 8 * size);
        uint32_t needed = 0;
        framings[i].frame_size_max = 200;
        CHECK_EQ_I64(first_length(&framings[i], counted, &needed), TRP_FRAMER_FRAME);
        CHECK_EQ_I64(first_length(&framings[i], counted + 200, &needed), TRP_FRAMER_MORE);
        CHECK_EQ_U64(needed, 200 + size);
        CHECK_EQ_I64(first_length(&framings[i], counted + 201, &needed), TRP_FRAMER_TOO_LARGE);
        CHECK_EQ_I64(first_length(&framings[i], largest, &needed), TRP_FRAMER_TOO_LARGE);
        if (counted > 0) {
            CHECK_EQ_I64(first_length(&framings[i], counted - 1, &needed), TRP_FRAMER_BAD);
            CHECK_EQ_I64(first_length(&framings[i], 0, &needed), TRP_FRAMER_BAD);
        }
        framings[i].frame_size_max = TROUPE_FRAME_SIZE_MAX;
        CHECK_EQ_I64(first_length(&framings[i], largest, &needed),
                     size > 2 ? TRP_FRAMER_TOO_LARGE : TRP_FRAMER_MORE);
    }
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_LENGTH);
    framing.length_size = 8;
    uint32_t needed = 0;
    CHECK_EQ_I64(first_length(&framing, UINT32_MAX, &needed), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_length(&framing, (uint64_t)1 << 32, &needed), TRP_FRAMER_TOO_LARGE);
}

/* What is there as a whole is not excused, and the order of a length's bytes is that of the options. */
static void a_frame_that_is_there_is_compared_with_the_limit(void)
{
    static const uint8_t little[300] = {0x01, 0x01}; /* 257 */
    static const uint8_t big[300] = {0x00, 0x01};    /* 65,536; from the wrong end 256 */
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_LENGTH);
    for (uint32_t size = 2; size <= 4; size += 2) {
        framing.length_size = size;
        framing.frame_size_max = 257;
        CHECK_EQ_I64(first_of(&framing, little, sizeof(little)), TRP_FRAMER_FRAME);
        framing.frame_size_max = 256;
        CHECK_EQ_I64(first_of(&framing, little, sizeof(little)), TRP_FRAMER_TOO_LARGE);
    }
    framing.is_big_endian = true;
    framing.frame_size_max = 65536;
    CHECK_EQ_I64(first_of(&framing, big, sizeof(big)), TRP_FRAMER_MORE);
}

static void a_varint_has_one_form_and_an_end(void)
{
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_VARINT); /* 2^20 */
    CHECK_EQ_I64(first_of(&framing, "\x00", 1), TRP_FRAMER_FRAME);
    CHECK_EQ_I64(first_of(&framing, "\x80", 1), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, "\x80\x00", 2), TRP_FRAMER_BAD);
    CHECK_EQ_I64(first_of(&framing, "\x81\x80\x00", 3), TRP_FRAMER_BAD);
    CHECK_EQ_I64(first_of(&framing, "\x80\x80\x40", 3), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, "\x81\x80\x40", 3), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "\x80\x80\x80", 3), TRP_FRAMER_TOO_LARGE); /* 2^21 at least. */
    framing.frame_size_max = TROUPE_FRAME_SIZE_MAX;
    CHECK_EQ_I64(first_of(&framing, "\x80\x80\x80\x80", 4), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, "\x80\x80\x80\x80\x01", 5), TRP_FRAMER_MORE); /* The limit. */
    CHECK_EQ_I64(first_of(&framing, "\x80\x80\x80\x80\x00", 5), TRP_FRAMER_BAD);
    CHECK_EQ_I64(first_of(&framing, "\xff\xff\xff\xff\x0f", 5), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 10),
                 TRP_FRAMER_TOO_LARGE);
}

static void a_line_that_does_not_end_is_too_large(void)
{
    static const char text[] = "0123456789\r\n";
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_LINE);
    framing.frame_size_max = 10;
    CHECK_EQ_I64(first_of(&framing, text, 10), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, text, 11), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, text, 12), TRP_FRAMER_FRAME);
    framing.frame_size_max = 9;
    CHECK_EQ_I64(first_of(&framing, text, 9), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, text, 10), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, text, 12), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "012345678\rx", 11), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "0123456789\n", 11), TRP_FRAMER_TOO_LARGE);
}

static void a_delimiter_that_does_not_come_is_too_large(void)
{
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_DELIMITER);
    framing.frame_size_max = 4;
    CHECK_EQ_I64(first_of(&framing, "xxxx", 4), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, "xxxxx", 5), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "xxxxa", 5), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_of(&framing, "xxxxax", 6), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "aaaaaa", 6), TRP_FRAMER_MORE); /* "aaaa" may be a body. */
    CHECK_EQ_I64(first_of(&framing, "aaaaaab", 7), TRP_FRAMER_FRAME);
    CHECK_EQ_I64(first_of(&framing, "aaaaaaa", 7), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_of(&framing, "aaaaaaab", 8), TRP_FRAMER_TOO_LARGE);
}

static void a_delimiter_is_found_behind_its_own_beginning(void)
{
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_DELIMITER);
    trp_framer_t framer = framer_of(&framing);
    for (size_t split = 0; split < 4; split++) {
        trp_framer_state_t state = {0};
        trp_framed_t frame;
        CHECK_EQ_I64(look(&framer, &state, trp_view_make("aaab", split), &frame), TRP_FRAMER_MORE);
        CHECK_EQ_U64(state.needed, split < 3 ? 3 : 4);
        CHECK_EQ_I64(look(&framer, &state, trp_view_make("aaab", 4), &frame), TRP_FRAMER_FRAME);
        CHECK_EQ_BYTES(frame.body.data, frame.body.size, "a", 1);
        CHECK_EQ_U64(frame.consumed, 4);
    }
}

static void nothing_is_searched_twice(void)
{
    static uint8_t bytes[50000];
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_DELIMITER);
    trp_framer_t framer = framer_of(&framing);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    uint64_t searched = 0; /* Bytes, by all looks together. */
    memset(bytes, 'x', sizeof(bytes));
    for (size_t size = 1; size <= sizeof(bytes); size++) {
        searched += size - state.searched;
        trp_view_t view = trp_view_make(bytes, size);
        REQUIRE(trp_framer_next(&framer, &state, view, &frame) == TRP_FRAMER_MORE);
        REQUIRE_EQ_U64(state.searched, size < 2 ? 0 : size - 2);
    }
    CHECK_LE_U64(searched, 3 * sizeof(bytes));
    framing.frame_size_max = 100; /* Nothing is searched above the limit, however much is there. */
    trp_framer_t small = framer_of(&framing);
    trp_framer_state_t begun = {0};
    CHECK_EQ_I64(look(&small, &begun, trp_view_make(bytes, sizeof(bytes)), &frame),
                 TRP_FRAMER_TOO_LARGE);
    CHECK_LE_U64(begun.searched, 103);
    CHECK_ABORTS((void)trp_framer_next(&framer, &state, trp_view_make(bytes, 9), &frame));
}

/* ---- custom ---------------------------------------------------------------------------------- */

/* What the program's functions are to say, and how often they were asked. */
typedef struct wanted {
    troupe_err_t err;
    troupe_frame_cut_t cut;
    size_t head_size;
    uint32_t calls;
} wanted_t;

static troupe_err_t wanted_cut(void *context, const void *data, size_t size,
                               troupe_frame_cut_t *ret_cut)
{
    wanted_t *wanted = context;
    (void)data;
    (void)size;
    wanted->calls++;
    *ret_cut = wanted->cut;
    return wanted->err;
}

static troupe_err_t wanted_head(void *context, size_t body_size, void *out, size_t *ret_size)
{
    wanted_t *wanted = context;
    (void)body_size;
    memset(out, 'h', TRP_FRAMER_HEAD_MAX);
    *ret_size = wanted->head_size;
    return wanted->err;
}

static trp_framer_t framer_wanted(wanted_t *wanted)
{
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_CUSTOM);
    framing.cut = wanted_cut;
    framing.head = wanted_head;
    framing.context = wanted;
    framing.frame_size_max = 20;
    return framer_of(&framing);
}

static trp_framer_result_t first_wanted(troupe_err_t err, size_t head, size_t body, size_t tail)
{
    static const char text[84]; /* The limit, the longest head and the longest tail. */
    wanted_t wanted = {.err = err, .cut = {head, body, tail, 0}};
    trp_framer_t framer = framer_wanted(&wanted);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    return look(&framer, &state, trp_view_make(text, err == TROUPE_OK ? 52 : sizeof(text)), &frame);
}

static void a_framing_of_the_program_that_errs_does_no_harm(void)
{
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 1, 20, 31), TRP_FRAMER_FRAME);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 2, 20, 31), TRP_FRAMER_MORE);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 1, 0, 0), TRP_FRAMER_FRAME);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 0, 0, 0), TRP_FRAMER_FAULT);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 33, 0, 0), TRP_FRAMER_FAULT);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 0, 0, 33), TRP_FRAMER_FAULT);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, SIZE_MAX, 1, 0), TRP_FRAMER_FAULT);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 0, 1, SIZE_MAX), TRP_FRAMER_FAULT);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 0, 21, 0), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_wanted(TROUPE_OK, 0, SIZE_MAX, 0), TRP_FRAMER_TOO_LARGE);
    CHECK_EQ_I64(first_wanted(TROUPE_EPROTOCOL, 0, 0, 0), TRP_FRAMER_BAD);
    CHECK_EQ_I64(first_wanted(TROUPE_EAGAIN, 0, 0, 0), TRP_FRAMER_TOO_LARGE);
}

static void the_program_is_asked_again_when_the_frame_that_it_found_is_there(void)
{
    static const uint8_t bytes[30];
    wanted_t wanted = {.cut = {5, 20, 5, 0}};
    trp_framer_t framer = framer_wanted(&wanted);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    for (size_t frames = 1; frames <= 2; frames++) {
        for (size_t size = 0; size < sizeof(bytes); size++) {
            CHECK_EQ_I64(look(&framer, &state, trp_view_make(bytes, size), &frame),
                         TRP_FRAMER_MORE);
        }
        CHECK_EQ_I64(look(&framer, &state, trp_view_make(bytes, 30), &frame), TRP_FRAMER_FRAME);
        CHECK_EQ_U64(wanted.calls, 2 * frames);
    }
}

/* Frames end with a semicolon. `context` counts the bytes that were searched. */
static troupe_err_t semicolon_cut(void *context, const void *data, size_t size,
                                  troupe_frame_cut_t *cut)
{
    const uint8_t *bytes = data;
    const uint8_t *end = memchr(bytes + cut->searched, ';', size - cut->searched);
    *(size_t *)context += (end == NULL ? size : (size_t)(end - bytes)) - cut->searched;
    cut->searched = size;
    if (end == NULL) {
        return TROUPE_EAGAIN;
    }
    cut->body_size = (size_t)(end - bytes);
    cut->tail_size = 1;
    return TROUPE_OK;
}

static void the_program_goes_on_searching_where_it_has_left_off(void)
{
    static const uint8_t text[] = "a frame;another;";
    size_t searched = 0;
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_CUSTOM);
    framing.cut = semicolon_cut;
    framing.context = &searched;
    trp_framer_t framer = framer_of(&framing);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    for (size_t size = 1; size < 8; size++) {
        CHECK_EQ_I64(look(&framer, &state, trp_view_make(text, size), &frame), TRP_FRAMER_MORE);
    }
    REQUIRE(look(&framer, &state, trp_view_make(text, 8), &frame) == TRP_FRAMER_FRAME);
    CHECK_EQ_U64(frame.body.size, 7);
    CHECK_EQ_U64(searched, 7); /* Each byte once. */
    for (size_t size = 1; size < 8; size++) {
        CHECK_EQ_I64(look(&framer, &state, trp_view_make(text + 8, size), &frame), TRP_FRAMER_MORE);
    }
    REQUIRE(look(&framer, &state, trp_view_make(text + 8, 8), &frame) == TRP_FRAMER_FRAME);
    CHECK_EQ_U64(frame.body.size, 7);
    CHECK_EQ_U64(searched, 14);
}

static void who_has_searched_more_than_there_is_errs(void)
{
    static const uint8_t bytes[5];
    wanted_t wanted = {.err = TROUPE_EAGAIN, .cut = {.searched = 6}};
    trp_framer_t framer = framer_wanted(&wanted);
    trp_framer_state_t state = {0};
    trp_framed_t frame;
    CHECK_EQ_I64(look(&framer, &state, trp_view_make(bytes, 5), &frame), TRP_FRAMER_FAULT);
}

/* ---- sending --------------------------------------------------------------------------------- */

static troupe_err_t wrap(const troupe_framing_t *framing, const char *body, size_t size)
{
    static const uint8_t untouched[] = "untouched";
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    trp_framer_t framer = framer_of(framing);
    size_t head_size = 99;
    trp_view_t tail = trp_view_make(untouched, 9);
    troupe_err_t err = trp_framer_wrap(&framer, trp_view_make(body, size), head, &head_size, &tail);
    if (err != TROUPE_OK) {
        CHECK_EQ_U64(head_size, 99);
        CHECK_EQ_PTR(tail.data, untouched);
    }
    return err;
}

static void a_body_that_would_not_come_out_again_is_refused(void)
{
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_DELIMITER);
    CHECK_ERR(wrap(&framing, "xaab", 4), TROUPE_EINVAL);
    CHECK_OK(wrap(&framing, "aa", 2)); /* "aaaab" has its first "aab" behind it. */
    memcpy(framing.delimiter, "aaa", 3);
    CHECK_ERR(wrap(&framing, "a", 1), TROUPE_EINVAL); /* "aaaa" begins with one. */
    CHECK_OK(wrap(&framing, "ab", 2));
    framing = framing_of(TROUPE_FRAMING_LINE);
    CHECK_ERR(wrap(&framing, "a\nb", 3), TROUPE_EINVAL);
    CHECK_ERR(wrap(&framing, "a\r", 2), TROUPE_EINVAL);
    CHECK_OK(wrap(&framing, "a\rb", 3));
    CHECK_OK(wrap(&framing, NULL, 0));
    framing = framing_of(TROUPE_FRAMING_FIXED);
    CHECK_ERR(wrap(&framing, "123456", 6), TROUPE_EINVAL);
    CHECK_OK(wrap(&framing, "1234567", 7));
}

static void a_body_that_its_length_can_not_say_is_refused(void)
{
    static const char large[65537];
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_LENGTH);
    for (uint32_t size = 1; size <= 2; size++) {
        size_t most = size == 1 ? 255 : 65535;
        framing.length_size = size;
        framing.length_counts_all = false;
        CHECK_OK(wrap(&framing, large, most));
        CHECK_ERR(wrap(&framing, large, most + 1), TROUPE_ETOOBIG);
        framing.length_counts_all = true;
        CHECK_OK(wrap(&framing, large, most - size));
        CHECK_ERR(wrap(&framing, large, most - size + 1), TROUPE_ETOOBIG);
    }
    for (int kind = TROUPE_FRAMING_NONE; kind <= TROUPE_FRAMING_LINE; kind++) {
        framing = framing_of((troupe_framing_kind_t)kind);
        framing.frame_size_max = 299;
        CHECK_OK(wrap(&framing, large, 299));
        CHECK_ERR(wrap(&framing, large, 300), TROUPE_ETOOBIG);
        CHECK_ERR(wrap(&framing, large, (size_t)UINT32_MAX + 2), TROUPE_ETOOBIG);
    }
}

static void head_and_tail_are_those_of_the_kind(void)
{
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    size_t size = 0;
    troupe_framing_t framing = framing_of(TROUPE_FRAMING_LENGTH);
    framing.is_big_endian = true;
    framing.length_counts_all = true;
    trp_framer_t framer = framer_of(&framing);
    CHECK_OK(trp_framer_head(&framer, 0x1234, head, &size));
    CHECK_EQ_BYTES(head, size, "\x00\x00\x12\x38", 4);
    CHECK_EQ_U64(trp_framer_tail(&framer).size, 0);
    framing = framing_of(TROUPE_FRAMING_VARINT);
    framer = framer_of(&framing);
    CHECK_OK(trp_framer_head(&framer, 300, head, &size));
    CHECK_EQ_BYTES(head, size, "\xac\x02", 2);
    CHECK_EQ_U64(trp_framer_overhead(&framer), 3); /* 2^20 */
    framing = framing_of(TROUPE_FRAMING_LINE);
    framer = framer_of(&framing);
    CHECK_OK(trp_framer_head(&framer, 300, head, &size));
    CHECK_EQ_U64(size, 0);
    CHECK_EQ_BYTES(trp_framer_tail(&framer).data, trp_framer_tail(&framer).size, "\n", 1);
    CHECK_EQ_U64(trp_framer_overhead(&framer), 2);
    wanted_t wanted = {.head_size = TRP_FRAMER_HEAD_MAX};
    framer = framer_wanted(&wanted);
    CHECK_OK(trp_framer_head(&framer, 1, head, &size));
    CHECK_EQ_U64(size, TRP_FRAMER_HEAD_MAX);
    wanted.head_size++;
    CHECK_ERR(trp_framer_head(&framer, 1, head, &size), TROUPE_EINVAL);
    wanted.err = TROUPE_EFAILED;
    CHECK_ERR(trp_framer_head(&framer, 1, head, &size), TROUPE_EFAILED);
}

/* ---- options --------------------------------------------------------------------------------- */

static const struct {
    troupe_framing_t framing;
    const char *text;
} refused[] = {
    {{.size = 1}, "framing.size is wrong; zero the struct first"},
    {{.size = sizeof(troupe_framing_t) + 8},
     "framing.size is wrong; zero the struct first"},
    {{.size = sizeof(troupe_framing_t), .frame_size_max = (size_t)TROUPE_FRAME_SIZE_MAX + 1},
     "framing.frame_size_max is more than 256 MiB"},
    {{.size = sizeof(troupe_framing_t), .kind = (troupe_framing_kind_t)77},
     "framing.kind is not one of troupe_framing_kind_t"},
    {{.size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_LENGTH},
     "framing.length_size is not 1, 2, 4 or 8"},
    {{.size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_LENGTH, .length_size = 3},
     "framing.length_size is not 1, 2, 4 or 8"},
    {{.size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_DELIMITER},
     "framing.delimiter_size is not 1 to 16"},
    {{.size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_DELIMITER, .delimiter_size = 17},
     "framing.delimiter_size is not 1 to 16"},
    {{.size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_FIXED}, "framing.fixed_size is 0"},
    {{.size = sizeof(troupe_framing_t),
      .kind = TROUPE_FRAMING_FIXED,
      .fixed_size = 11,
      .frame_size_max = 10},
     "framing.fixed_size is more than framing.frame_size_max"},
    {{.size = sizeof(troupe_framing_t), .kind = TROUPE_FRAMING_CUSTOM}, "framing.cut is missing"},
};

static void options_that_make_no_sense_are_refused_by_name(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(refused); i++) {
        trp_framer_t framer = {.length_size = 99};
        const char *text = "";
        CHECK_ERR(trp_framer_init(&refused[i].framing, &framer, &text), TROUPE_EINVAL);
        CHECK_STR(text, refused[i].text);
        CHECK_EQ_U64(framer.length_size, 99);
    }
}

static void zero_means_the_default(void)
{
    troupe_framing_t framing = TROUPE_FRAMING_INIT;
    trp_framer_t framer = framer_of(&framing);
    CHECK_EQ_I64(framer.kind, TROUPE_FRAMING_NONE);
    CHECK_EQ_U64(framer.frame_size_max, TROUPE_FRAME_SIZE_DEFAULT);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stream_may_be_split_at_every_byte),
    CHECK_CASE(many_frames_may_come_at_once_or_one_byte_at_a_time),
    CHECK_CASE(any_bodies_in_any_pieces_come_out_as_they_went_in),
    CHECK_CASE(without_framing_a_read_is_a_frame_up_to_the_limit),
    CHECK_CASE(a_length_is_compared_before_anything_is_taken),
    CHECK_CASE(a_frame_that_is_there_is_compared_with_the_limit),
    CHECK_CASE(a_varint_has_one_form_and_an_end),
    CHECK_CASE(a_line_that_does_not_end_is_too_large),
    CHECK_CASE(a_delimiter_that_does_not_come_is_too_large),
    CHECK_CASE(a_delimiter_is_found_behind_its_own_beginning),
    CHECK_CASE(nothing_is_searched_twice),
    CHECK_CASE(a_framing_of_the_program_that_errs_does_no_harm),
    CHECK_CASE(the_program_is_asked_again_when_the_frame_that_it_found_is_there),
    CHECK_CASE(the_program_goes_on_searching_where_it_has_left_off),
    CHECK_CASE(who_has_searched_more_than_there_is_errs),
    CHECK_CASE(a_body_that_would_not_come_out_again_is_refused),
    CHECK_CASE(a_body_that_its_length_can_not_say_is_refused),
    CHECK_CASE(head_and_tail_are_those_of_the_kind),
    CHECK_CASE(options_that_make_no_sense_are_refused_by_name),
    CHECK_CASE(zero_means_the_default),
};

CHECK_MAIN("gateway.framer", cases)
