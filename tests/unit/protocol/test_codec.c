/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bodies: what is JSON and what isn't, what is MessagePack and what isn't, and that nothing is
 * built of what was not found good. */

#include <cjson/cJSON.h>
#include <msgpack.h>
#include <string.h>

#include <troupe/protocol.h>

#include "base/memory.h"
#include "base/random.h"
#include "protocol/json_body.h"
#include "protocol/msgpack_body.h"
#include "support/check.h"

static const trp_scan_limits_t wide = {TROUPE_BODY_DEPTH_MAX, TROUPE_BODY_VALUES_MAX};

/* A copy that ends where memory of its own ends, for the sanitizer to see what is read behind
 * it. */
static trp_view_t exact(const void *data, size_t size)
{
    uint8_t *copy = trp_alloc(size);
    REQUIRE_NOT_NULL(copy);
    memcpy(copy, data, size);
    return trp_view_make(copy, size);
}

static void drop(trp_view_t view)
{
    trp_free((void *)(uintptr_t)view.data);
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static bool is_json(const void *data, size_t size, const trp_scan_limits_t *limits)
{
    trp_view_t text = exact(data, size);
    trp_trouble_t trouble = {NULL, NULL};
    cJSON *json = NULL;
    troupe_err_t err = trp_json_decode(text, limits, &trouble, &json);
    CHECK_TRUE(err == TROUPE_OK ||
               err == TROUPE_EPROTOCOL); /* ENOMEM: cJSON refused a good text. */
    CHECK_EQ_U64(trouble.text == NULL, err == TROUPE_OK);
    trp_json_free(json);
    drop(text);
    return err == TROUPE_OK;
}

static bool is_json_text(const char *text)
{
    return is_json(text, strlen(text), &wide);
}

static const char *const json_good[] = {
    "null",
    "true",
    "false",
    "0",
    "-0",
    "-0.0e+00",
    "1e9",
    "1E-9",
    "123.456",
    "\"\"",
    "[]",
    "{}",
    " [ 1 , 2 ] ",
    "\t{\"a\":\r\n[{}]}",
    "\"\\\"\\\\\\/\\b\\f\\n\\r\\t\"",
    "\"\\u00e4\"",
    "\"\\ud834\\udd1e\"",
    "\"\\ud834\"",
    "\"\\ud834\\u0041\"",
    "\"\\udd1e\"",
    "\"\xc3\xa4\"",
    "{\"\":0}",
    "{\"a\":1,\"a\":2}",
    "\"\x7f\"",
    "123456789012345678901234567890123456789012345678901234567890123"};

static void json_is_what_the_rfc_says(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(json_good); i++) {
        if (!CHECK_TRUE(is_json_text(json_good[i]))) {
            CHECK_FAIL("refused: %s", json_good[i]);
        }
    }
}

static const char *const json_bad_texts[] = {
    "",
    " ",
    "nul",
    "nulL",
    "True",
    "01",
    "-",
    "+1",
    "1.",
    ".5",
    "1e",
    "1e+",
    "0x10",
    "NaN",
    "Infinity",
    "-Infinity",
    "'a'",
    "\"",
    "\"a",
    "\"\\\"",
    "\"\\x\"",
    "\"\\u12\"",
    "\"\\u12g4\"",
    "\"\\u0000\"",
    "\"\n\"",
    "\"\x01\"",
    "[",
    "[1",
    "[1,",
    "[1,]",
    "[,1]",
    "[1 2]",
    "]",
    "{",
    "{\"a\"",
    "{\"a\":",
    "{\"a\":1",
    "{\"a\":1,",
    "{\"a\":1,}",
    "{a:1}",
    "{1:1}",
    "{\"a\" 1}",
    "{\"a\":}",
    "[1}",
    "{\"a\":1]",
    "1 2",
    "{} x",
    "[] []",
    "null,",
    "// c\n1",
    "/**/1",
    "\xef\xbb\xbf{}",
    "\"\xff\"",
    "\"\xc3\"",
    "\"\xed\xa0\x80\"",
    "\"\xc0\x80\"",
    "\f1",
    "\v1",
    "1\f",
    "@",
    "[1:2]",
    "1234567890123456789012345678901234567890123456789012345678901234"};

static void what_is_not_json_is_refused(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(json_bad_texts); i++) {
        if (!CHECK_FALSE(is_json_text(json_bad_texts[i]))) {
            CHECK_FAIL("taken: %s", json_bad_texts[i]);
        }
    }
    CHECK_FALSE(is_json("1\0", 2, &wide));
    CHECK_FALSE(is_json("\"a\0b\"", 5, &wide));
    CHECK_FALSE(is_json("{\"a\0\":1}", 8, &wide));
}

static size_t nest(char *text, const char *open, const char *inner, const char *close,
                   uint32_t depth)
{
    text[0] = '\0';
    for (uint32_t i = 0; i < depth; i++) {
        text = stpcpy(text, open);
    }
    text = stpcpy(text, inner);
    for (uint32_t i = 0; i < depth; i++) {
        text = stpcpy(text, close);
    }
    return depth * (strlen(open) + strlen(close)) + strlen(inner);
}

static void json_is_bounded_in_depth(void)
{
    static char text[200000];
    for (uint32_t max = 1; max <= TROUPE_BODY_DEPTH_MAX; max++) {
        trp_scan_limits_t limits = {max, 1000};
        CHECK_TRUE(is_json(text, nest(text, "[", "1", "]", max), &limits));
        CHECK_FALSE(is_json(text, nest(text, "[", "1", "]", max + 1), &limits));
        CHECK_FALSE(is_json(text, nest(text, "[", "", "]", max + 1), &limits));
        CHECK_TRUE(is_json(text, nest(text, "{\"a\":", "{}", "}", max - 1), &limits));
        CHECK_FALSE(is_json(text, nest(text, "{\"a\":", "{}", "}", max), &limits));
    }
    CHECK_FALSE(is_json(text, nest(text, "[", "", "]", 90000), &wide));
    memset(text, '[', sizeof(text));
    CHECK_FALSE(is_json(text, sizeof(text), &wide));
}

static void json_is_bounded_in_values(void)
{
    trp_scan_limits_t limits = {4, 5};
    CHECK_TRUE(is_json("[1,2,3,4]", 9, &limits));
    CHECK_FALSE(is_json("[1,2,3,4,5]", 11, &limits));
    CHECK_TRUE(is_json("{\"a\":[1,2],\"b\":3}", 17, &limits));
    CHECK_FALSE(is_json("{\"a\":[1,2],\"b\":[3]}", 19, &limits));
}

static const char sample[] =
    "{\"name\":\"M\\u00fcller \xc3\xa4\",\"age\":42,\"tags\":[true,null,-1.5e3,"
    "{\"x\":[[]]}],\"\":\"\\ud834\\udd1e\"}";

static void every_truncation_of_json_is_refused(void)
{
    CHECK_TRUE(is_json(sample, sizeof(sample) - 1, &wide));
    for (size_t size = 0; size < sizeof(sample) - 1; size++) {
        CHECK_FALSE(is_json(sample, size, &wide));
    }
}

/* Whatever it becomes, what the scan takes cJSON takes, too. */
static void every_flipped_byte_of_json_is_taken_or_refused(void)
{
    char text[sizeof(sample)];
    uint64_t taken = 0;
    for (size_t at = 0; at < sizeof(sample) - 1; at++) {
        for (unsigned flip = 1; flip < 256; flip++) {
            memcpy(text, sample, sizeof(text));
            text[at] = (char)((unsigned char)text[at] ^ flip);
            taken += is_json(text, sizeof(sample) - 1, &wide) ? 1 : 0;
        }
    }
    CHECK_GT_U64(taken, 1000); /* Letters in strings, digits. */
}

static void json_without_memory_is_no_bad_json(void)
{
    cJSON_Hooks hooks = {trp_alloc, trp_free};
    trp_trouble_t trouble;
    cJSON *json = NULL;
    cJSON_InitHooks(&hooks);
    trp_memory_fail_after(2);
    CHECK_ERR(trp_json_decode(trp_view_from_string("[1,2,3]"), &wide, &trouble, &json),
              TROUPE_ENOMEM);
    CHECK_GT_U64(trp_memory_fail_off(), 0);
    cJSON_InitHooks(NULL);
}

/* ---- MessagePack ----------------------------------------------------------------------------- */

static trp_unpack_zone_t *zone;

static bool is_msgpack(const void *data, size_t size, const trp_scan_limits_t *limits)
{
    trp_view_t body = exact(data, size);
    trp_trouble_t trouble = {NULL, NULL};
    const msgpack_object *object = NULL;
    bool is_good = trp_msgpack_decode(&zone, body, limits, &trouble, &object) == TROUPE_OK;
    CHECK_EQ_U64(trouble.text == NULL, is_good);
    drop(body);
    return is_good;
}

/* One of each kind of head, by msgpack-c. */
static size_t pack_sample(uint8_t *out, size_t capacity)
{
    static const char bytes[70000];
    msgpack_sbuffer buffer;
    msgpack_packer packer;
    msgpack_sbuffer_init(&buffer);
    msgpack_packer_init(&packer, &buffer, msgpack_sbuffer_write);
    msgpack_pack_array(&packer, 20);
    msgpack_pack_nil(&packer);
    msgpack_pack_true(&packer);
    msgpack_pack_false(&packer);
    msgpack_pack_float(&packer, 1.5f);
    msgpack_pack_double(&packer, 2.5);
    for (int shift = 0; shift <= 56; shift += 14) {
        msgpack_pack_uint64(&packer, UINT64_C(200) << shift);
    }
    for (int shift = 0; shift <= 42; shift += 14) {
        msgpack_pack_int64(&packer, -(INT64_C(100) << shift));
    }
    msgpack_pack_map(&packer, 2);
    msgpack_pack_str(&packer, 1);
    msgpack_pack_str_body(&packer, "a", 1);
    msgpack_pack_array(&packer, 0);
    msgpack_pack_int(&packer, 7);
    msgpack_pack_map(&packer, 0);
    msgpack_pack_array(&packer, 17);
    for (int i = 0; i < 17; i++) {
        msgpack_pack_int(&packer, -i);
    }
    msgpack_pack_str(&packer, 40);
    msgpack_pack_str_body(&packer, bytes, 40);
    msgpack_pack_bin(&packer, 3);
    msgpack_pack_bin_body(&packer, bytes, 3);
    msgpack_pack_ext(&packer, 4, 5);
    msgpack_pack_ext_body(&packer, bytes, 4);
    msgpack_pack_ext(&packer, 5, -1);
    msgpack_pack_ext_body(&packer, bytes, 5);
    REQUIRE(buffer.size <= capacity);
    size_t size = buffer.size;
    memcpy(out, buffer.data, size);
    msgpack_sbuffer_destroy(&buffer);
    return size;
}

static void what_msgpack_c_packs_is_taken(void)
{
    static uint8_t body[200000];
    CHECK_TRUE(is_msgpack(body, pack_sample(body, sizeof(body)), &wide));
    for (unsigned i = 0; i < 256; i++) {
        uint8_t one[32] = {(uint8_t)i};
        bool is_alone =
            i < 0x81 || i == 0x90 || i == 0xa0 || i == 0xc0 || i == 0xc2 || i == 0xc3 || i >= 0xe0;
        CHECK_EQ_U64(is_msgpack(one, 1, &wide), is_alone);
    }
    trp_unpack_zone_destroy(&zone);
}

static void every_truncation_of_msgpack_is_refused(void)
{
    uint8_t body[512];
    size_t full = pack_sample(body, sizeof(body));
    for (size_t size = 0; size < full; size++) {
        CHECK_FALSE(is_msgpack(body, size, &wide));
    }
    body[full] = 0xc0;
    CHECK_FALSE(is_msgpack(body, full + 1, &wide));
    trp_unpack_zone_destroy(&zone);
}

/* Whatever it becomes, what the scan takes msgpack-c takes, too. */
static void every_flipped_byte_of_msgpack_is_taken_or_refused(void)
{
    uint8_t body[512];
    uint8_t flipped[sizeof(body)];
    size_t size = pack_sample(body, sizeof(body));
    uint64_t taken = 0;
    for (size_t at = 0; at < size; at++) {
        for (unsigned flip = 1; flip < 256; flip++) {
            memcpy(flipped, body, size);
            flipped[at] ^= (uint8_t)flip;
            taken += is_msgpack(flipped, size, &wide) ? 1 : 0;
        }
    }
    CHECK_GT_U64(taken, 1000);
    trp_unpack_zone_destroy(&zone);
}

static void what_a_head_claims_is_not_believed(void)
{
    static const struct {
        uint8_t bytes[8];
        size_t size;
    } claims[] = {
        {{0xdd, 0xff, 0xff, 0xff, 0xff, 0xc0}, 6},
        {{0xdf, 0xff, 0xff, 0xff, 0xff, 0xc0}, 6},
        {{0xdd, 0x00, 0x01, 0x00, 0x00, 0xc0}, 6},
        {{0xdf, 0x80, 0x00, 0x00, 0x00, 0xc0}, 6},
        {{0xdb, 0xff, 0xff, 0xff, 0xff, 'a'}, 6},
        {{0xc6, 0xff, 0xff, 0xff, 0xff, 'a'}, 6},
        {{0xc9, 0xff, 0xff, 0xff, 0xff, 'a'}, 6},
        {{0xdc, 0xff, 0xff}, 3},
        {{0xde, 0x00, 0x02, 0xc0, 0xc0}, 5},
        {{0x93, 0xc0, 0xc0}, 3},
        {{0x82, 0xc0, 0xc0, 0xc0}, 4},
        {{0xa3, 'a', 'b'}, 3},
        {{0xc1}, 1},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(claims); i++) {
        CHECK_FALSE(is_msgpack(claims[i].bytes, claims[i].size, &wide));
    }
    trp_unpack_zone_destroy(&zone);
}

static void msgpack_is_bounded_in_depth_and_values(void)
{
    static uint8_t body[100000];
    trp_scan_limits_t limits = {4, 10};
    for (uint32_t max = 1; max <= TROUPE_BODY_DEPTH_MAX; max++) {
        trp_scan_limits_t deep = {max, 1000};
        memset(body, 0x91, max);
        body[max] = 0xc0;
        CHECK_TRUE(is_msgpack(body, max + 1, &deep));
        body[max - 1] = 0x80; /* An empty one is a level, too. */
        CHECK_TRUE(is_msgpack(body, max, &deep));
        body[max - 1] = 0x91;
        body[max] = 0x90;
        CHECK_FALSE(is_msgpack(body, max + 1, &deep));
    }
    memset(body, 0x91, sizeof(body));
    CHECK_FALSE(is_msgpack(body, sizeof(body), &wide));
    memset(body, 0x00, sizeof(body));
    body[0] = 0x99;
    CHECK_TRUE(is_msgpack(body, 10, &limits));
    body[0] = 0x9a;
    CHECK_FALSE(is_msgpack(body, 11, &limits));
    /* As many as may be allowed: more than the zone's block, with a block of its own. */
    body[0] = 0xdc;
    body[1] = body[2] = 0xff;
    CHECK_TRUE(is_msgpack(body, 3 + 65535, &wide));
    CHECK_TRUE(is_msgpack(body + 3, 1, &wide));
    trp_unpack_zone_destroy(&zone);
}

static void msgpack_of_random_bytes_is_taken_by_both_or_refused(void)
{
    trp_random_t random;
    uint8_t body[24];
    uint64_t rounds = check_count(200000, 5000000);
    trp_random_seed(&random, check_fresh_seed());
    for (uint64_t round = 0; round < rounds; round++) {
        size_t size = 1 + (size_t)trp_random_below(&random, sizeof(body));
        for (size_t i = 0; i < size; i++) {
            /* Mostly heads, few of them long. */
            body[i] = (uint8_t)(trp_random_below(&random, 3) == 0 ? trp_random_below(&random, 8)
                                                                  : trp_random_below(&random, 256));
        }
        (void)is_msgpack(body, size, &wide);
    }
    trp_unpack_zone_destroy(&zone);
}

/* ---- shapes ---------------------------------------------------------------------------------- */

static const troupe_field_t person_fields[] = {
    {"name", TROUPE_KIND_TEXT, false, 8},
    {"age", TROUPE_KIND_INTEGER, true, 0},
    {"tags", TROUPE_KIND_ARRAY | TROUPE_KIND_BOOL, true, 2},
    {"any", 0, true, 0},
};

static const troupe_handler_t person = {.fields = person_fields,
                                        .field_len = TRP_ARRAY_LEN(person_fields)};

/* The field that it fails by; "" for the body itself, NULL for none. */
static const char *json_fails_by(const troupe_handler_t *handler, const char *text)
{
    trp_trouble_t trouble = {NULL, NULL};
    cJSON *json = NULL;
    REQUIRE_OK(trp_json_decode(trp_view_from_string(text), &wide, &trouble, &json));
    bool is_good = trp_json_check_shape(handler, json, &trouble);
    trp_json_free(json);
    CHECK_EQ_U64(trouble.text == NULL, is_good);
    if (is_good) {
        return NULL;
    }
    return trouble.field != NULL ? trouble.field : "";
}

static void json_has_the_shape_of_its_handler(void)
{
    CHECK_NULL(json_fails_by(&person, "{\"name\":\"Ada\",\"age\":36,\"tags\":[1,2],\"more\":{}}"));
    CHECK_NULL(json_fails_by(&person, "{\"name\":\"Ada\",\"age\":null,\"tags\":true}"));
    CHECK_NULL(json_fails_by(&person, "{\"name\":\"12345678\",\"any\":{\"x\":[]}}"));
    CHECK_EQ_STR(json_fails_by(&person, "{}"), "name");
    CHECK_EQ_STR(json_fails_by(&person, "{\"Name\":\"Ada\"}"), "name");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":null}"), "name");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":7}"), "name");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":\"123456789\"}"), "name");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":\"Ada\",\"age\":1.5}"), "age");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":\"Ada\",\"age\":1e17}"), "age");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":\"Ada\",\"age\":1e999}"), "age");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":\"Ada\",\"tags\":[1,2,3]}"), "tags");
    CHECK_EQ_STR(json_fails_by(&person, "{\"name\":\"Ada\",\"tags\":{}}"), "tags");
    CHECK_EQ_STR(json_fails_by(&person, "[]"), "");
    CHECK_EQ_STR(json_fails_by(&person, "null"), "");
}

static void json_has_a_kind(void)
{
    static const struct {
        const char *text;
        uint32_t kind;
    } values[] = {
        {"null", TROUPE_KIND_NIL},     {"true", TROUPE_KIND_BOOL},
        {"false", TROUPE_KIND_BOOL},   {"0", TROUPE_KIND_INTEGER},
        {"-7e2", TROUPE_KIND_INTEGER}, {"9007199254740992", TROUPE_KIND_INTEGER},
        {"0.5", TROUPE_KIND_REAL},     {"1e300", TROUPE_KIND_REAL},
        {"\"\"", TROUPE_KIND_TEXT},    {"[]", TROUPE_KIND_ARRAY},
        {"{}", TROUPE_KIND_MAP},       {"1e999", 0},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(values); i++) {
        for (uint32_t kind = 1; kind <= TROUPE_KIND_EXT; kind *= 2) {
            troupe_handler_t handler = {.kinds = kind};
            bool is_good = json_fails_by(&handler, values[i].text) == NULL;
            CHECK_EQ_U64(is_good, kind == values[i].kind);
        }
    }
}

static const char *msgpack_fails_by(const troupe_handler_t *handler, const void *data, size_t size)
{
    trp_trouble_t trouble = {NULL, NULL};
    const msgpack_object *object = NULL;
    trp_view_t body = trp_view_make(data, size);
    REQUIRE_OK(trp_msgpack_decode(&zone, body, &wide, &trouble, &object));
    bool is_good = trp_msgpack_check_shape(handler, object, &trouble);
    CHECK_EQ_U64(trouble.text == NULL, is_good);
    if (is_good) {
        return NULL;
    }
    return trouble.field != NULL ? trouble.field : "";
}

static void msgpack_has_the_shape_of_its_handler(void)
{
    static const uint8_t good[] = {0x83, 0xa4, 'n', 'a', 'm', 'e', 0xa3, 'A', 'd',
                                   'a',  0xa3, 'a', 'g', 'e', 36,  0x01, 0xc0};
    static const uint8_t old[] = {0x82, 0xa4, 'n', 'a',  'm', 'e', 0xa0, 0xa3,
                                  'a',  'g',  'e', 0xca, 0,   0,   0,    0};
    static const uint8_t none[] = {0x81, 0xc4, 0x04, 'n', 'a', 'm', 'e', 0xa0};
    static const uint8_t bytes[] = {0x81, 0xa4, 'n', 'a', 'm', 'e', 0xc4, 0x00};
    CHECK_NULL(msgpack_fails_by(&person, good, sizeof(good)));
    CHECK_EQ_STR(msgpack_fails_by(&person, old, sizeof(old)), "age");
    CHECK_EQ_STR(msgpack_fails_by(&person, none, sizeof(none)), "name");
    CHECK_EQ_STR(msgpack_fails_by(&person, bytes, sizeof(bytes)), "name");
    CHECK_EQ_STR(msgpack_fails_by(&person, "\x90", 1), "");
    trp_unpack_zone_destroy(&zone);
}

static void msgpack_has_a_kind(void)
{
    static const struct {
        uint8_t bytes[10];
        size_t size;
        uint32_t kind;
    } values[] = {
        {{0xc0}, 1, TROUPE_KIND_NIL},
        {{0xc2}, 1, TROUPE_KIND_BOOL},
        {{0x05}, 1, TROUPE_KIND_INTEGER},
        {{0xff}, 1, TROUPE_KIND_INTEGER},
        {{0xca, 0x3f, 0, 0, 0}, 5, TROUPE_KIND_REAL},
        {{0xcb, 0x3f, 0, 0, 0, 0, 0, 0, 0}, 9, TROUPE_KIND_REAL},
        {{0xca, 0x7f, 0x80, 0, 0}, 5, 0},
        {{0xa0}, 1, TROUPE_KIND_TEXT},
        {{0xc4, 0}, 2, TROUPE_KIND_BYTES},
        {{0x90}, 1, TROUPE_KIND_ARRAY},
        {{0x80}, 1, TROUPE_KIND_MAP},
        {{0xd4, 1, 1}, 3, TROUPE_KIND_EXT},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(values); i++) {
        for (uint32_t kind = 1; kind <= TROUPE_KIND_EXT; kind *= 2) {
            troupe_handler_t handler = {.kinds = kind};
            bool is_good = msgpack_fails_by(&handler, values[i].bytes, values[i].size) == NULL;
            CHECK_EQ_U64(is_good, kind == values[i].kind);
        }
    }
    trp_unpack_zone_destroy(&zone);
}

static const check_case_t cases[] = {
    CHECK_CASE(json_is_what_the_rfc_says),
    CHECK_CASE(what_is_not_json_is_refused),
    CHECK_CASE(json_is_bounded_in_depth),
    CHECK_CASE(json_is_bounded_in_values),
    CHECK_CASE(every_truncation_of_json_is_refused),
    CHECK_CASE(every_flipped_byte_of_json_is_taken_or_refused),
    CHECK_CASE(json_without_memory_is_no_bad_json),
    CHECK_CASE(what_msgpack_c_packs_is_taken),
    CHECK_CASE(every_truncation_of_msgpack_is_refused),
    CHECK_CASE(every_flipped_byte_of_msgpack_is_taken_or_refused),
    CHECK_CASE(what_a_head_claims_is_not_believed),
    CHECK_CASE(msgpack_is_bounded_in_depth_and_values),
    CHECK_CASE(msgpack_of_random_bytes_is_taken_by_both_or_refused),
    CHECK_CASE(json_has_the_shape_of_its_handler),
    CHECK_CASE(json_has_a_kind),
    CHECK_CASE(msgpack_has_the_shape_of_its_handler),
    CHECK_CASE(msgpack_has_a_kind),
};

CHECK_MAIN("protocol.codec", cases)
