/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writing MessagePack, and reading it in bounded memory. */

#include <string.h>

#include "base/memory.h"
#include "base/pack.h"
#include "base/random.h"
#include "base/unpack.h"
#include "support/check.h"

static bool skip(trp_view_t *view)
{
    return trp_unpack_scan(view, TRP_UNPACK_DEPTH_MAX, UINT32_MAX) == NULL;
}

/* A reader of the array in the bytes. */
static trp_unpack_t open_array(trp_unpack_zone_t **zone, trp_view_t bytes)
{
    trp_unpack_t outer;
    REQUIRE_OK(trp_unpack_open(zone, &bytes, &outer));
    CHECK_EQ_U64(bytes.size, 0);
    return trp_unpack_array(&outer);
}

static void values_of_every_width_come_back(void)
{
    static const uint64_t numbers[] = {0,         1, 127, 128, 255, 256, 65535, 65536, UINT32_MAX, UINT64_C(1) << 32,
                                       UINT64_MAX};
    static const size_t sizes[] = {0, 1, 31, 32, 255, 256, 65535, 65536};
    static char text[65536];
    trp_unpack_zone_t *zone = NULL;
    trp_buf_t buf;
    trp_buf_init(&buf, 1u << 20);
    trp_pack_t pack = {.out = &buf};
    memset(text, 'x', sizeof(text));
    trp_pack_array(&pack, TRP_ARRAY_LEN(numbers) + 2 * TRP_ARRAY_LEN(sizes) + 1);
    trp_pack_u64s(&pack, numbers, TRP_ARRAY_LEN(numbers));
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        trp_pack_text(&pack, trp_view_make(text, sizes[i]));
        trp_pack_bytes(&pack, trp_view_make(text, sizes[i]));
    }
    trp_pack_map(&pack, 1);
    trp_pack_nil(&pack);
    trp_pack_bool(&pack, true);
    REQUIRE_OK(pack.err);
    trp_unpack_t reader = open_array(&zone, trp_buf_view(&buf));
    CHECK(!trp_unpack_nil(&reader));
    for (size_t i = 0; i < TRP_ARRAY_LEN(numbers); i++) {
        CHECK_EQ_U64(trp_unpack_u64(&reader), numbers[i]);
    }
    for (size_t i = 0; i < 2 * TRP_ARRAY_LEN(sizes); i++) {
        trp_view_t read = trp_unpack_string(&reader, i % 2 == 0 ? TRP_UNPACK_TEXT : TRP_UNPACK_BYTES, sizes[i / 2]);
        CHECK_EQ_BYTES(read.data, read.size, text, sizes[i / 2]);
    }
    trp_unpack_t map = trp_unpack_map(&reader);
    CHECK(trp_unpack_nil(&map));
    CHECK(trp_unpack_bool(&map));
    CHECK(!map.is_bad && !reader.is_bad && !trp_unpack_has_more(&reader));
    CHECK_EQ_U64(trp_unpack_u64(&reader), 0);
    CHECK(reader.is_bad);
    trp_unpack_zone_destroy(&zone);
    trp_buf_fini(&buf);
}

static void a_writer_keeps_its_first_error(void)
{
    uint8_t bytes[4];
    trp_buf_t buf = trp_buf_fixed(bytes, sizeof(bytes));
    trp_pack_t pack = {.out = &buf};
    trp_pack_u64(&pack, 1);
    trp_pack_u64(&pack, UINT64_MAX);
    trp_pack_u64(&pack, 1);
    CHECK_ERR(pack.err, TROUPE_ETOOBIG);
    CHECK_EQ_U64(buf.size, 1);
}

static void a_value_of_another_type_or_size_makes_the_reader_bad(void)
{
    /* [2^32, -1, "ab", 7] */
    static const uint8_t bytes[] = {0x94, 0xcf, 0, 0, 0, 1, 0, 0, 0, 0, 0xff, 0xa2, 'a', 'b', 7};
    trp_unpack_zone_t *zone = NULL;
    trp_unpack_t readers[7];
    readers[0] = open_array(&zone, trp_view_make(bytes, sizeof(bytes)));
    for (size_t i = 1; i < TRP_ARRAY_LEN(readers); i++) {
        readers[i] = readers[0];
        readers[i].at = i == 1 ? 1 : 2;
    }
    CHECK_EQ_U64(trp_unpack_u32(&readers[0]), 0);
    CHECK_EQ_U64(trp_unpack_u64(&readers[1]), 0);
    CHECK_EQ_U64(trp_unpack_string(&readers[2], TRP_UNPACK_BYTES, 2).size, 0);
    CHECK_EQ_U64(trp_unpack_string(&readers[3], TRP_UNPACK_TEXT, 1).size, 0);
    CHECK(!trp_unpack_bool(&readers[4]));
    CHECK(trp_unpack_array(&readers[5]).is_bad);
    CHECK(trp_unpack_map(&readers[6]).is_bad);
    for (size_t i = 0; i < TRP_ARRAY_LEN(readers); i++) {
        readers[i].at = 3;
        CHECK_EQ_U64(trp_unpack_u64(&readers[i]), 0);
        CHECK(readers[i].is_bad);
    }
    trp_unpack_zone_destroy(&zone);
}

static void an_array_longer_than_its_bytes_takes_no_memory(void)
{
    static const uint8_t huge[] = {0xdd, 0xff, 0xff, 0xff, 0xff, 0x01};
    trp_view_t view = trp_view_make(huge, sizeof(huge));
    trp_unpack_zone_t *zone = NULL;
    trp_unpack_t reader;
    CHECK_ERR(trp_unpack_open(&zone, &view, &reader), TROUPE_EPROTOCOL);
    CHECK(zone == NULL);
}

static void a_lack_of_memory_is_reported(void)
{
    trp_view_t view = trp_view_make("\x91\x01", 2);
    trp_unpack_zone_t *zone = NULL;
    trp_unpack_t reader;
    trp_memory_fail_after(0);
    CHECK_ERR(trp_unpack_open(&zone, &view, &reader), TROUPE_ENOMEM);
    CHECK_EQ_U64(trp_memory_fail_off(), 1);
    trp_unpack_zone_destroy(&zone);
}

static void every_kind_of_value_is_skipped(void)
{
    static const struct {
        const char *bytes;
        size_t size;
    } values[] = {
        {"\x05", 1},
        {"\xe0", 1},
        {"\xc0", 1},
        {"\xc2", 1},
        {"\xc3", 1},
        {"\xcc\x01", 2},
        {"\xcd\x01\x02", 3},
        {"\xcf\x01\x02\x03\x04\x05\x06\x07\x08", 9},
        {"\xd0\x01", 2},
        {"\xd3\x01\x02\x03\x04\x05\x06\x07\x08", 9},
        {"\xca\x01\x02\x03\x04", 5},
        {"\xcb\x01\x02\x03\x04\x05\x06\x07\x08", 9},
        {"\xa3"
         "abc",
         4},
        {"\xd9\x01x", 3},
        {"\xc4\x02zz", 4},
        {"\xc7\x01\x05q", 4},
        {"\xd4\x05q", 3},
        {"\xd8\x05"
         "0123456789abcdef",
         18},
        {"\x92\x01\x91\x02", 4},
        {"\x81\x01\x93\x01\x02\x03", 6},
        {"\xdc\x00\x02\x01\x02", 5},
        {"\xde\x00\x01\x01\x02", 5},
        {"\x90", 1},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(values); i++) {
        trp_view_t view = trp_view_make(values[i].bytes, values[i].size);
        if (!CHECK(skip(&view)) || !CHECK_EQ_U64(view.size, 0)) {
            CHECK_FAIL("value %zu", i);
        }
        for (size_t cut = 0; cut < values[i].size; cut++) {
            view = trp_view_make(values[i].bytes, cut);
            CHECK(!skip(&view));
        }
    }
    trp_view_t unused = trp_view_make("\xc1", 1);
    CHECK(!skip(&unused));
}

static void deep_nesting_is_refused(void)
{
    uint8_t bytes[64];
    memset(bytes, 0x91, sizeof(bytes));
    bytes[sizeof(bytes) - 1] = 0;
    trp_view_t view = trp_view_make(bytes, sizeof(bytes));
    CHECK(!skip(&view));
    view = trp_view_make(bytes + sizeof(bytes) - 5, 5);
    CHECK(skip(&view));
}

static void random_bytes_do_no_harm(void)
{
    trp_random_t random;
    uint8_t bytes[64];
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t i = 0; i < check_count(100000, 5000000); i++) {
        size_t size = trp_random_below(&random, sizeof(bytes));
        for (size_t b = 0; b < size; b++) {
            bytes[b] = (uint8_t)trp_random_next(&random);
        }
        trp_view_t view = trp_view_make(bytes, size);
        while (skip(&view)) {
        }
        CHECK_LE_U64(view.size, size);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(values_of_every_width_come_back),
    CHECK_CASE(a_writer_keeps_its_first_error),
    CHECK_CASE(a_value_of_another_type_or_size_makes_the_reader_bad),
    CHECK_CASE(an_array_longer_than_its_bytes_takes_no_memory),
    CHECK_CASE(a_lack_of_memory_is_reported),
    CHECK_CASE(every_kind_of_value_is_skipped),
    CHECK_CASE(deep_nesting_is_refused),
    CHECK_CASE(random_bytes_do_no_harm),
};

CHECK_MAIN("base.pack", cases)
