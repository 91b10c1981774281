/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hub's pure parts: JSON, envelopes, MessagePack, casts, routes. */

#include "hub/codec/broadcast_message.h"
#include "hub/codec/json.h"
#include "hub/codec/transcode.h"
#include "hub/connection/routes.h"
#include "support/check.h"

#define T troupe_text_from
#define CHECK_TEXT(text, string) CHECK_EQ_BYTES((text).data, (text).size, string, strlen(string))

static void json_is_what_its_rfc_says(void)
{
    static const char *const good[] = {
        "0", "[-0,10,1.5e+3]", " {} ", "[[],{\"a\":null}]", "\"\\u00e9\\ud83d\\ude00\"", "[1 ,2 ]"};
    static const char *const bad[] = {"",         " ",       "[01]", "[1,]",        "[,]",
                                      "[1.]",     "{\"a\"}", "1 2",  "[1",          "\"\\x\"",
                                      "\"\xff\"", "tru",     "\"a",  "1},\"id\":{2"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(good); i++) {
        check_true(CHECK_HERE, trp_hub_json_check(T(good[i])), good[i]);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        check_true(CHECK_HERE, !trp_hub_json_check(T(bad[i])), bad[i]);
    }
}

/* Strings are read by words. */
static void any_byte_is_seen_at_any_place_of_a_string(void)
{
    for (size_t place = 1; place < 20; place++) {
        for (int byte = 0; byte < 0x80; byte++) {
            char text[] = "\"xxxxxxxxxxxxxxxxxxxx\"";
            text[place] = (char)byte;
            CHECK_EQ_U64(trp_hub_json_check((troupe_text_t){text, sizeof(text) - 1}),
                         byte >= ' ' && byte != '"' && byte != '\\');
        }
    }
}

static void an_envelope_is_read_however_it_is_written(void)
{
    trp_hub_envelope_t envelope;
    char room[TRP_HUB_QUOTED_SIZE];
    CHECK(trp_hub_envelope_parse(
        T(" { \"data\" : [1, {\"id\":2}] ,\"x\":1,\"\\u0069d\":\"7\",\"action\":\"a\\u003ab\"}\n"),
        &envelope));
    CHECK_TEXT(envelope.id, "\"7\"");
    CHECK_TEXT(envelope.data, "[1, {\"id\":2}]");
    CHECK_TEXT(trp_hub_json_name(envelope.action, room), "a:b");
    CHECK_FALSE(trp_hub_envelope_parse(T("{\"id\":\"7\",}"), &envelope));
    CHECK(trp_hub_envelope_has_id(&envelope));
    static const char *const no_ids[] = {"{}", "{\"id\":7}", "{\"id\":\"\"}",
                                         "{\"id\":\"\\u0040\"}", "{\"id\":\"@auth\"}"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(no_ids); i++) {
        CHECK(trp_hub_envelope_parse(T(no_ids[i]), &envelope));
        CHECK_FALSE(trp_hub_envelope_has_id(&envelope));
    }
}

static const char all_values[] = "{\"a\":[0,-1,18446744073709551615,-9223372036854775808,0.1,true,"
                                 "false,null],\"\\\"\\\\\\u0001\":{},\"\":\"\xc3\xa9\"}";

static void values_come_back_from_msgpack_or_find_no_room(void)
{
    troupe_err_t err = TROUPE_ETOOBIG;
    for (size_t limit = 1; err == TROUPE_ETOOBIG; limit++) {
        TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = {.limit = limit};
        TRP_CLEANUP(trp_buf_fini) trp_buf_t json = {.limit = limit > 100 ? limit - 100 : 1};
        err = trp_hub_msgpack_from_json(T(all_values), &packed);
        err = err == TROUPE_OK ? trp_hub_json_from_msgpack(trp_buf_view(&packed), &json) : err;
        if (err == TROUPE_OK) {
            CHECK_TEXT(json, all_values);
        }
    }
    CHECK_OK(err);
}

static void what_is_cut_off_is_not_translated(void)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = {.limit = 1000};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t out = {.limit = 100000};
    REQUIRE_OK(trp_hub_msgpack_from_json(T(all_values), &packed));
    for (size_t size = 0; size < strlen(all_values); size++) {
        CHECK_ERR(trp_hub_msgpack_from_json((troupe_text_t){all_values, size}, &out), TROUPE_EBODY);
    }
    for (size_t size = 0; size < packed.size; size++) {
        CHECK_ERR(trp_hub_json_from_msgpack(trp_view_make(packed.data, size), &out), TROUPE_EBODY);
    }
}

static void msgpack_has_the_values_of_json(void)
{
    static const char *const bad[] = {"\x81\x01\x01", "\xca\x7f\xc1\x01\x01", "\xd4\x01\x01",
                                      "\xa1\xff", "\x01\x01"};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t out = {.limit = 1000};
    char deep[TRP_HUB_DEPTH_MAX + 3];
    CHECK_OK(trp_hub_json_from_msgpack(trp_view_from_string("\xc4\x04wxyz"), &out));
    CHECK_TEXT(out, "\"d3h5eg==\"");
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        CHECK_ERR(trp_hub_json_from_msgpack(trp_view_from_string(bad[i]), &out), TROUPE_EBODY);
    }
    memset(deep, 0x91, sizeof(deep));
    deep[sizeof(deep) - 1] = 1;
    CHECK_ERR(trp_hub_json_from_msgpack(trp_view_make(deep, sizeof(deep)), &out), TROUPE_EBODY);
    CHECK_OK(trp_hub_json_from_msgpack(trp_view_make(deep + 1, sizeof(deep) - 1), &out));
}

static void a_cast_comes_back_whole_or_not_at_all(void)
{
    const troupe_text_t groups[] = {TROUPE_TEXT("a"), TROUPE_TEXT("bc")};
    const trp_hub_broadcast_t cast = {{TROUPE_HUB_GROUPS, {NULL, 0}, groups, 2, T("me"), T("us")},
                                 T("act"),
                                 T("[1]"),
                                 {{1, 2}, 3}};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = {.limit = 1000};
    trp_hub_names_t names;
    trp_hub_broadcast_t back;
    REQUIRE_OK(trp_hub_broadcast_pack(&cast, &packed));
    for (size_t size = 0; size < packed.size; size++) {
        CHECK_EQ_U64(trp_hub_broadcast_unpack(trp_view_make(packed.data, size), &names, &back),
                     size == packed.size - cast.data.size);
    }
    REQUIRE(trp_hub_broadcast_unpack(trp_buf_view(&packed), &names, &back));
    CHECK_TEXT(back.to.groups[1], "bc");
    CHECK_TEXT(back.to.except_session, "us");
    CHECK_TEXT(back.data, "[1]");
    CHECK_EQ_U64(back.receipt_to.token, 3);
}

static troupe_err_t routes_build(void *user)
{
    static const troupe_hub_action_t actions[] = {
        {.name = "a"}, {.name = "b"}, {.name = "c"}, {.name = "d"}};
    static const troupe_hub_handler_t handler = {.name = "h"};
    TRP_CLEANUP(trp_hub_routes_fini) trp_hub_routes_t routes;
    (void)user;
    troupe_err_t err = trp_hub_routes_init(&routes, TRP_ARRAY_LEN(actions));
    for (size_t i = 0; err == TROUPE_OK && i < TRP_ARRAY_LEN(actions); i++) {
        err = trp_hub_routes_add(&routes, &handler, &actions[i], NULL);
    }
    if (err == TROUPE_OK) {
        CHECK_EQ_PTR(trp_hub_routes_find(&routes, T("h:c"))->action, &actions[2]);
        CHECK_NULL(trp_hub_routes_find(&routes, T("h:")));
    }
    return err;
}

static void routes_are_found_and_bear_a_lack_of_memory(void)
{
    CHECK_ALLOCATIONS(routes_build, NULL);
}

static const check_case_t cases[] = {
    CHECK_CASE(json_is_what_its_rfc_says),
    CHECK_CASE(any_byte_is_seen_at_any_place_of_a_string),
    CHECK_CASE(an_envelope_is_read_however_it_is_written),
    CHECK_CASE(values_come_back_from_msgpack_or_find_no_room),
    CHECK_CASE(what_is_cut_off_is_not_translated),
    CHECK_CASE(msgpack_has_the_values_of_json),
    CHECK_CASE(a_cast_comes_back_whole_or_not_at_all),
    CHECK_CASE(routes_are_found_and_bear_a_lack_of_memory),
};

CHECK_MAIN("hub.values", cases)
