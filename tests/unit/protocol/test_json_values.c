/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON values keep their meaning on the way through a cJSON tree. */

#include <cjson/cJSON.h>

#include "protocol/json_body.h"
#include "protocol/json_print.h"
#include "support/check.h"

static void check_echo(const char *text, const char *expected)
{
    const trp_scan_limits_t limits = {.depth_max = 8, .values_max = 100};
    trp_trouble_t trouble;
    cJSON *json = NULL;
    trp_buf_t out;
    trp_buf_init(&out, 1024);
    REQUIRE_OK(trp_json_decode(trp_view_from_string(text), &limits, &trouble, &json));
    CHECK_OK(trp_json_print(json, &out));
    CHECK_OK(trp_buf_append_u8(&out, 0));
    CHECK_EQ_STR((const char *)out.data, expected != NULL ? expected : text);
    trp_buf_fini(&out);
    trp_json_free(json);
}

static void numbers_keep_their_value(void)
{
    check_echo("[0,-7,0.1,5000000000000001,9007199254740991,0.30000000000000004,1e+300]", NULL);
    check_echo("[1e15,1e999]", "[1000000000000000,null]");
}

static void other_values_are_printed_as_they_came(void)
{
    check_echo("{\"a\\n\":[true,false,null,{},[]],\"b\":\"\\\"\\u001f\303\244\"}", NULL);
}

static void a_lone_surrogate_is_replaced(void)
{
    check_echo("\"\\ud83d\"", "\"\357\277\275\"");
    check_echo("\"\\ude00\\ud83d\\ud83d\\ude00\\\\ud83d\"", "\"\357\277\275\357\277\275\360\237\230\200\\\\ud83d\"");
}

static const check_case_t cases[] = {
    CHECK_CASE(numbers_keep_their_value),
    CHECK_CASE(other_values_are_printed_as_they_came),
    CHECK_CASE(a_lone_surrogate_is_replaced),
};

CHECK_MAIN("protocol.json_values", cases)
