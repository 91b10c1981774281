/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON's tokens and escapes. */

#include "base/json.h"

#include "support/check.h"

static trp_json_reader_t reader_of(const char *text)
{
    return (trp_json_reader_t){text, text + strlen(text)};
}

static void each_style_writes_its_escapes(void)
{
    static const struct {
        unsigned style;
        const char *text;
    } styles[] = {
        {0, "\"/\\u0022\\u005c\\u000a\\u001f\x7f\xc3\xa4\""},
        {TRP_JSON_ESCAPE_DEL, "\"/\\u0022\\u005c\\u000a\\u001f\\u007f\xc3\xa4\""},
        {TRP_JSON_SHORT_QUOTES, "\"/\\\"\\\\\\u000a\\u001f\x7f\xc3\xa4\""},
        {TRP_JSON_SHORT_QUOTES | TRP_JSON_SHORT_CONTROLS, "\"/\\\"\\\\\\n\\u001f\x7f\xc3\xa4\""},
    };
    const trp_view_t plain = trp_view_from_string("/\"\\\n\x1f\x7f\xc3\xa4");
    for (size_t i = 0; i < TRP_ARRAY_LEN(styles); i++) {
        uint8_t out[64];
        const size_t size = strlen(styles[i].text);
        trp_buf_t buf = trp_buf_fixed(out, size - 1);
        CHECK_ERR(trp_json_append_quoted(&buf, plain, styles[i].style), TROUPE_ETOOBIG);
        CHECK_EQ_U64(buf.size, 0);
        buf = trp_buf_fixed(out, size);
        CHECK_OK(trp_json_append_quoted(&buf, plain, styles[i].style));
        CHECK_EQ_BYTES(buf.data, buf.size, styles[i].text, size);
    }
}

static void every_byte_comes_back_in_every_style(void)
{
    char plain[256];
    char quoted[sizeof(plain) * TRP_JSON_ESCAPE_SIZE_MAX + 2];
    char again[sizeof(quoted)];
    for (size_t i = 0; i < sizeof(plain); i++) {
        plain[i] = (char)i;
    }
    for (unsigned style = 0; style < 2 * TRP_JSON_ESCAPE_DEL; style++) {
        size_t size = trp_json_quote(quoted, trp_view_make(plain, sizeof(plain)), style);
        trp_json_reader_t json = {quoted, quoted + size};
        trp_json_string_t string;
        REQUIRE(trp_json_take_string(&json, &string));
        size = trp_json_unescape(&string, again);
        CHECK_EQ_BYTES(again, size, plain, sizeof(plain));
    }
}

static void a_malformed_string_stops_the_reader_at_its_fault(void)
{
    static const char *const texts[] = {"\"ab", "\"ab\n\"", "\"ab\\x\"", "\"ab\\u12"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        trp_json_reader_t json = reader_of(texts[i]);
        trp_json_string_t string;
        CHECK_FALSE(trp_json_take_string(&json, &string));
        CHECK_EQ_PTR(json.at, texts[i] + 3);
    }
}

static void numbers_follow_the_grammar(void)
{
    static const char *const good[] = {"0", "-0", "12", "1.5", "1e5", "-1.25E-7", "0e+0"};
    static const char *const bad[] = {"", "-", "01", "+1", "1.", ".5", "1e", "1e+-1", "- 1", "1 "};
    char digits[TRP_JSON_NUMBER_SIZE_MAX + 1];
    for (size_t i = 0; i < TRP_ARRAY_LEN(good); i++) {
        CHECK_TRUE(trp_json_is_number(good[i], strlen(good[i])));
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        CHECK_FALSE(trp_json_is_number(bad[i], strlen(bad[i])));
    }
    memset(digits, '1', sizeof(digits));
    CHECK_TRUE(trp_json_is_number(digits, sizeof(digits) - 1));
    CHECK_FALSE(trp_json_is_number(digits, sizeof(digits)));
}

static void a_value_is_skipped_within_its_depth(void)
{
    static const char text[] = " {\"a\": [1, -2.5, null, true], \"b\": \"]\"} x";
    trp_json_reader_t json = reader_of(text);
    CHECK_TRUE(trp_json_skip(&json, 2));
    CHECK_TRUE(trp_json_take(&json, 'x'));
    json = reader_of(text);
    CHECK_FALSE(trp_json_skip(&json, 1));
}

static const check_case_t cases[] = {
    CHECK_CASE(each_style_writes_its_escapes),
    CHECK_CASE(every_byte_comes_back_in_every_style),
    CHECK_CASE(a_malformed_string_stops_the_reader_at_its_fault),
    CHECK_CASE(numbers_follow_the_grammar),
    CHECK_CASE(a_value_is_skipped_within_its_depth),
};

CHECK_MAIN("base.json", cases)
