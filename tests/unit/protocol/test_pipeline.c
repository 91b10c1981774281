/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The path of a frame: keys, states, bodies, middleware, handlers, counters. */

#include <cjson/cJSON.h>
#include <msgpack.h>

#include "pipe.h"

/* ---- keys ------------------------------------------------------------------------------------ */

static void a_number_is_read_in_any_size_and_order(void)
{
    static const struct {
        uint32_t size;
        bool is_big_endian;
        uint32_t number;
        uint8_t frame[4];
    } keys[] = {
        {1, false, 0xfe, {0xfe}},
        {2, false, 0x1234, {0x34, 0x12}},
        {2, true, 0x1234, {0x12, 0x34}},
        {4, false, 0x12345678, {0x78, 0x56, 0x34, 0x12}},
        {4, true, 0x12345678, {0x12, 0x34, 0x56, 0x78}},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(keys); i++) {
        pipe_prepare(TROUPE_KEY_NUMBER);
        pipe_now.options.key_size = keys[i].size;
        pipe_now.options.is_big_endian = keys[i].is_big_endian;
        pipe_open();
        troupe_handler_t handler = pipe_handler(keys[i].number, NULL, TROUPE_CODEC_RAW);
        pipe_add(&handler);
        pipe_build();
        CHECK_EQ_U64(pipe_run(keys[i].frame, keys[i].size), TROUPE_OUTCOME_HANDLED);
        CHECK_EQ_STR(pipe_now.trace, "H");
        for (uint32_t size = 0; size < keys[i].size; size++) {
            CHECK_EQ_U64(pipe_run(keys[i].frame, size), TROUPE_OUTCOME_MALFORMED);
        }
        for (uint32_t bit = 0; bit < 8 * keys[i].size; bit++) {
            uint8_t frame[4];
            memcpy(frame, keys[i].frame, sizeof(frame));
            frame[bit / 8] ^= (uint8_t)(1u << bit % 8);
            CHECK_EQ_U64(pipe_run(frame, keys[i].size), TROUPE_OUTCOME_UNKNOWN);
        }
        pipe_close();
    }
}

static void a_name_is_found_as_a_whole(void)
{
    pipe_prepare(TROUPE_KEY_NAME);
    pipe_open();
    troupe_handler_t handler = pipe_handler(0, "login", TROUPE_CODEC_RAW);
    pipe_add(&handler);
    pipe_build();
    CHECK_EQ_U64(pipe_run_text("\x05login"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("\x05login and more"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("\x04login"), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_U64(pipe_run_text("\x06logins"), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_U64(pipe_run_text("\x05Login"), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_U64(pipe_run("\0", 1), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_U64(pipe_run("", 0), TROUPE_OUTCOME_MALFORMED);
    for (size_t size = 1; size < 6; size++) {
        CHECK_EQ_U64(pipe_run("\x05login", size), TROUPE_OUTCOME_MALFORMED);
    }
    pipe_close();
}

static void a_key_may_be_a_member(void)
{
    pipe_prepare(TROUPE_KEY_MEMBER);
    pipe_open();
    troupe_handler_t handler = pipe_handler(0, "login", TROUPE_CODEC_JSON);
    pipe_add(&handler);
    pipe_build();
    CHECK_EQ_U64(pipe_run_text("{\"type\":\"login\"}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("{\"a\":1,\"type\":\"log\\u0069n\"}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("{\"type\":\"logout\"}"), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_U64(pipe_run_text("{\"type\":7}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("{\"Type\":\"login\"}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("[\"type\",\"login\"]"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("{\"type\":\"login\"} x"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text(""), TROUPE_OUTCOME_MALFORMED);
    pipe_close();
}

static void a_key_may_be_a_member_with_a_number(void)
{
    pipe_prepare(TROUPE_KEY_MEMBER_NUMBER);
    pipe_now.options.key_member = "op";
    pipe_open();
    troupe_handler_t handler = pipe_handler(UINT32_MAX, NULL, TROUPE_CODEC_JSON);
    pipe_add(&handler);
    handler.number = 0;
    pipe_add(&handler);
    pipe_build();
    CHECK_EQ_U64(pipe_run_text("{\"op\":4294967295}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":0}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":-0.0}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":1}"), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_U64(pipe_run_text("{\"op\":4294967296}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":-1}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":0.5}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":1e999}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("{\"op\":\"0\"}"), TROUPE_OUTCOME_MALFORMED);
    pipe_close();
}

/* ---- bodies ---------------------------------------------------------------------------------- */

static troupe_err_t look_at_json(troupe_incoming_t *in)
{
    CHECK_EQ_BYTES(in->key, in->key_size, "\x01", 1);
    CHECK_EQ_BYTES(in->body, in->size, "{\"n\":7}", 7);
    CHECK_NULL(in->msgpack);
    CHECK_EQ_I64(cJSON_GetObjectItem(in->json, "n")->valueint, 7);
    CHECK_EQ_STR(in->handler->context, "of the program");
    return TROUPE_OK;
}

static troupe_err_t look_at_msgpack(troupe_incoming_t *in)
{
    CHECK_EQ_BYTES(in->key, in->key_size, "\x02", 1);
    CHECK_NULL(in->json);
    REQUIRE_NOT_NULL(in->msgpack);
    CHECK_EQ_U64(in->msgpack->type, MSGPACK_OBJECT_ARRAY);
    CHECK_EQ_U64(in->msgpack->via.array.ptr[1].via.u64, 9);
    return TROUPE_OK;
}

static troupe_err_t look_at_bytes(troupe_incoming_t *in)
{
    CHECK_EQ_BYTES(in->body, in->size, "abc", 3);
    CHECK_NULL(in->json);
    CHECK_NULL(in->msgpack);
    return TROUPE_OK;
}

static bool refuse_x(const troupe_incoming_t *in)
{
    return memchr(in->body, 'x', in->size) == NULL;
}

static void open_codecs(void)
{
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    troupe_handler_t handler = pipe_handler(1, "json", TROUPE_CODEC_JSON);
    handler.handle = look_at_json;
    handler.context = (void *)(uintptr_t) "of the program";
    pipe_add(&handler);
    handler = pipe_handler(2, "msgpack", TROUPE_CODEC_MSGPACK);
    handler.handle = look_at_msgpack;
    pipe_add(&handler);
    handler = pipe_handler(3, "raw", TROUPE_CODEC_RAW);
    handler.handle = look_at_bytes;
    handler.body_size_min = 3;
    handler.body_size_max = 3;
    handler.check = refuse_x;
    pipe_add(&handler);
    pipe_build();
}

static void a_handler_sees_its_body_decoded(void)
{
    open_codecs();
    CHECK_EQ_U64(pipe_run_text("\x01{\"n\":7}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("\x02\x92\xc0\x09"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_text("\x03"
                               "abc"),
                 TROUPE_OUTCOME_HANDLED);
    pipe_close();
}

static void a_malformed_body_reaches_no_handler(void)
{
    open_codecs();
    CHECK_EQ_U64(pipe_run_text("\x01"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x01{\"n\":7"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x01{\"n\":7}}"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x02"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x02\x92\xc0"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x02\x92\xc0\x09\x09"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x03ua"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x03uvaw"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("\x03uxw"), TROUPE_OUTCOME_MALFORMED);
    CHECK_ERR(pipe_now.error, TROUPE_EPROTOCOL);
    pipe_close();
}

static void nothing_is_allocated_for_msgpack_and_bytes(void)
{
    open_codecs();
    CHECK_EQ_U64(pipe_run_text("\x02\x92\xc0\x09"), TROUPE_OUTCOME_HANDLED);
    uint64_t before = trp_memory_allocs();
    for (int i = 0; i < 100; i++) {
        CHECK_EQ_U64(pipe_run_text("\x02\x92\xc0\x09"), TROUPE_OUTCOME_HANDLED);
        CHECK_EQ_U64(pipe_run_text("\x03"
                                   "abc"),
                     TROUPE_OUTCOME_HANDLED);
    }
    CHECK_EQ_U64(trp_memory_allocs(), before + 200); /* The test's own copies. */
    pipe_close();
}

static void a_body_that_there_is_no_memory_for_has_failed(void)
{
    open_codecs();
    troupe_message_t message = {troupe_ref_none(), "\x02\x92\xc0\x09", 4, TROUPE_TYPE_BYTES, true};
    for (uint64_t allocs = 0; allocs < 2; allocs++) {
        trp_memory_fail_after(allocs);
        CHECK_OK(
            trp_pipeline_run(pipe_now.protocol, &pipe_now.site, &pipe_now.session, NULL, &message));
        CHECK_EQ_U64(trp_memory_fail_off(), 1);
        CHECK_EQ_U64(pipe_now.outcome, TROUPE_OUTCOME_FAILED);
        CHECK_ERR(pipe_now.error, TROUPE_ENOMEM);
    }
    CHECK_EQ_U64(pipe_run_text("\x02\x92\xc0\x09"), TROUPE_OUTCOME_HANDLED);
    pipe_close();
}

/* ---- states ---------------------------------------------------------------------------------- */

#define STATE_USER 2u
#define STATE_ADMIN 4u

static void open_states(void)
{
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    REQUIRE_OK(troupe_protocol_use_states(pipe_now.protocol, STATE_USER | STATE_ADMIN));
    troupe_handler_t handler = pipe_handler('l', "login", TROUPE_CODEC_JSON);
    handler.states = TROUPE_STATE_NEW;
    pipe_add(&handler);
    handler = pipe_handler('s', "say", TROUPE_CODEC_RAW);
    pipe_add(&handler);
    handler = pipe_handler('k', "kick", TROUPE_CODEC_RAW);
    handler.states = STATE_ADMIN;
    pipe_add(&handler);
    handler = pipe_handler('p', "ping", TROUPE_CODEC_RAW);
    handler.states = UINT32_MAX;
    pipe_add(&handler);
    pipe_build();
}

static void a_handler_is_called_in_its_states_only(void)
{
    static const struct {
        uint32_t state;
        const char *allowed;
    } states[] = {
        {0, "lp"},
        {TROUPE_STATE_NEW, "lp"},
        {STATE_USER, "sp"},
        {STATE_ADMIN, "skp"},
        {STATE_USER | STATE_ADMIN, "skp"},
        {8, "p"},
    };
    open_states();
    for (size_t i = 0; i < TRP_ARRAY_LEN(states); i++) {
        pipe_now.session.state = states[i].state;
        for (const char *key = "lskp"; *key != '\0'; key++) {
            char frame[] = {*key, '0'};
            bool is_allowed = strchr(states[i].allowed, *key) != NULL;
            CHECK_EQ_U64(pipe_run(frame, 2),
                         is_allowed ? TROUPE_OUTCOME_HANDLED : TROUPE_OUTCOME_FORBIDDEN);
            CHECK_EQ_STR(pipe_now.trace, is_allowed ? "H" : "");
        }
    }
    pipe_close();
}

/* Nobody who is not logged in makes the server read JSON. */
static void what_is_forbidden_is_not_decoded(void)
{
    open_states();
    pipe_now.session.state = STATE_USER;
    CHECK_EQ_U64(pipe_run_text("l{{{"), TROUPE_OUTCOME_FORBIDDEN);
    pipe_now.session.state = 0;
    CHECK_EQ_U64(pipe_run_text("l{{{"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_U64(pipe_run_text("?"), TROUPE_OUTCOME_UNKNOWN);
    pipe_close();
}

static troupe_err_t log_in(troupe_incoming_t *in)
{
    in->session->state = STATE_USER;
    return TROUPE_OK;
}

static void sessions_have_states_of_their_own(void)
{
    troupe_protocol_session_t first = {0};
    troupe_protocol_session_t second = {0};
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    troupe_handler_t handler = pipe_handler('l', "login", TROUPE_CODEC_RAW);
    handler.states = TROUPE_STATE_NEW;
    handler.handle = log_in;
    pipe_add(&handler);
    handler = pipe_handler('s', "say", TROUPE_CODEC_RAW);
    handler.states = STATE_USER;
    pipe_add(&handler);
    pipe_build();
    CHECK_EQ_U64(pipe_run_as(&first, "s", 1), TROUPE_OUTCOME_FORBIDDEN);
    CHECK_EQ_U64(pipe_run_as(&first, "l", 1), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_as(&first, "s", 1), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_as(&first, "l", 1), TROUPE_OUTCOME_FORBIDDEN);
    CHECK_EQ_U64(pipe_run_as(&second, "s", 1), TROUPE_OUTCOME_FORBIDDEN);
    CHECK_EQ_U64(first.counts[TROUPE_OUTCOME_HANDLED], 2);
    CHECK_EQ_U64(second.counts[TROUPE_OUTCOME_HANDLED], 0);
    CHECK_EQ_U64(pipe_info().counts[TROUPE_OUTCOME_FORBIDDEN], 3);
    pipe_close();
}

/* ---- middleware ------------------------------------------------------------------------------ */

/* Early a, later b and c, the handler's own d (early) and e; J judges between b and c. */
static troupe_middleware_t own_middleware[2];

static void open_chain(bool is_judge_early)
{
    troupe_middleware_t judge = TROUPE_MIDDLEWARE_INIT;
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    judge.begin = pipe_judge;
    judge.is_early = is_judge_early;
    pipe_use("bB", false);
    pipe_use("aA", true);
    REQUIRE_OK(troupe_protocol_use(pipe_now.protocol, &judge));
    pipe_use("cC", false);
    own_middleware[0] = pipe_middleware("dD", true);
    own_middleware[1] = pipe_middleware("eE", false);
    troupe_handler_t handler = pipe_handler('1', NULL, TROUPE_CODEC_JSON);
    handler.middleware = own_middleware;
    handler.middleware_len = 2;
    pipe_add(&handler);
    handler = pipe_handler('2', NULL, TROUPE_CODEC_RAW);
    pipe_add(&handler);
    pipe_build();
    pipe_now.verdict = TROUPE_VERDICT_PASS;
}

static void middleware_runs_in_order_and_ends_in_the_opposite_one(void)
{
    open_chain(false);
    CHECK_EQ_U64(pipe_run_text("1{}"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_STR(pipe_now.trace, "adbJceHECBDA");
    CHECK_EQ_U64(pipe_run_text("2"), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_STR(pipe_now.trace, "abJcHCBA");
    pipe_close();
}

static void early_middleware_sees_what_later_one_does_not(void)
{
    open_chain(false);
    CHECK_EQ_U64(pipe_run_text("1{"), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_STR(pipe_now.trace, "adDA");
    CHECK_EQ_U64(pipe_run_text("3"), TROUPE_OUTCOME_UNKNOWN);
    CHECK_EQ_STR(pipe_now.trace, "aA");
    CHECK_EQ_U64(pipe_run_text(""), TROUPE_OUTCOME_MALFORMED);
    CHECK_EQ_STR(pipe_now.trace, "aA");
    pipe_close();
}

static void a_middleware_may_stop_answer_or_refuse(void)
{
    static const struct {
        troupe_verdict_t verdict;
        troupe_outcome_t outcome;
    } verdicts[] = {
        {TROUPE_VERDICT_STOP, TROUPE_OUTCOME_STOPPED},
        {TROUPE_VERDICT_ANSWERED, TROUPE_OUTCOME_ANSWERED},
        {TROUPE_VERDICT_FORBIDDEN, TROUPE_OUTCOME_FORBIDDEN},
        {TROUPE_VERDICT_LIMITED, TROUPE_OUTCOME_LIMITED},
        {(troupe_verdict_t)0, TROUPE_OUTCOME_STOPPED},
        {(troupe_verdict_t)99, TROUPE_OUTCOME_STOPPED},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(verdicts); i++) {
        open_chain(false);
        pipe_now.verdict = verdicts[i].verdict;
        CHECK_EQ_U64(pipe_run_text("1{}"), verdicts[i].outcome);
        CHECK_EQ_STR(pipe_now.trace, "adbJBDA"); /* Those that let it pass are told. */
        pipe_close();
        open_chain(true);
        pipe_now.verdict = verdicts[i].verdict;
        CHECK_EQ_U64(pipe_run_text("1{"), verdicts[i].outcome);
        CHECK_EQ_STR(pipe_now.trace, "aJA");
        CHECK_EQ_U64(pipe_run_text("9"), verdicts[i].outcome);
        CHECK_EQ_STR(pipe_now.trace, "aJA");
        pipe_close();
    }
}

static void a_handler_that_fails_is_told_to_its_middleware(void)
{
    open_chain(false);
    pipe_now.result = TROUPE_EBUSY;
    CHECK_EQ_U64(pipe_run_text("2"), TROUPE_OUTCOME_FAILED);
    CHECK_EQ_STR(pipe_now.trace, "abJcHCBA");
    CHECK_ERR(pipe_now.error, TROUPE_EBUSY);
    pipe_close();
}

/* ---- policies -------------------------------------------------------------------------------- */

static troupe_err_t run_raw(const char *frame)
{
    troupe_message_t message = {troupe_ref_none(), frame, strlen(frame), TROUPE_TYPE_BYTES, true};
    return trp_pipeline_run(pipe_now.protocol, &pipe_now.site, &pipe_now.session, NULL, &message);
}

static void open_policy(troupe_policy_t policy)
{
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_now.options.on_unknown = policy;
    pipe_now.options.on_malformed = policy;
    pipe_now.options.on_forbidden = policy;
    pipe_now.options.on_limited = policy;
    pipe_now.options.on_failed = policy;
    pipe_open();
    REQUIRE_OK(troupe_protocol_use_rate(pipe_now.protocol, 1, 4));
    troupe_handler_t handler = pipe_handler('1', NULL, TROUPE_CODEC_JSON);
    pipe_add(&handler);
    handler = pipe_handler('2', NULL, TROUPE_CODEC_JSON);
    handler.states = 2;
    pipe_add(&handler);
    pipe_build();
    pipe_now.result = TROUPE_EBUSY;
}

static void a_refusal_may_be_an_error_of_the_actor(void)
{
    open_policy(TROUPE_POLICY_FAIL);
    CHECK_ERR(run_raw("1{}"), TROUPE_EBUSY);
    CHECK_ERR(run_raw("1{"), TROUPE_EPROTOCOL);
    CHECK_ERR(run_raw("2{}"), TROUPE_EPERM);
    CHECK_ERR(run_raw("3"), TROUPE_EPROTOCOL);
    CHECK_ERR(run_raw("1{}"), TROUPE_EFULL);
    pipe_close();
}

static void a_refusal_may_be_only_counted(void)
{
    open_policy(TROUPE_POLICY_IGNORE);
    CHECK_OK(run_raw("1{}"));
    CHECK_OK(run_raw("1{"));
    CHECK_OK(run_raw("2{}"));
    CHECK_OK(run_raw("3"));
    CHECK_OK(run_raw("1{}"));
    troupe_protocol_info_t info = pipe_info();
    for (unsigned i = TROUPE_OUTCOME_UNKNOWN; i < TROUPE_OUTCOME_LEN; i++) {
        CHECK_EQ_U64(info.counts[i], 1);
    }
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_HANDLED], 0);
    pipe_close();
}

/* ---- rate ------------------------------------------------------------------------------------ */

static void a_session_is_limited_and_others_are_not(void)
{
    troupe_protocol_session_t first = {0};
    troupe_protocol_session_t second = {0};
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    REQUIRE_OK(troupe_protocol_use_rate(pipe_now.protocol, 10, 5));
    troupe_handler_t handler = pipe_handler('1', NULL, TROUPE_CODEC_RAW);
    pipe_add(&handler);
    handler = pipe_handler('3', NULL, TROUPE_CODEC_RAW);
    handler.cost = 3;
    pipe_add(&handler);
    pipe_build();
    pipe_now.site.now_ns = 1000;
    CHECK_EQ_U64(pipe_run_as(&first, "3", 1), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_as(&first, "3", 1), TROUPE_OUTCOME_LIMITED);
    CHECK_EQ_U64(pipe_run_as(&first, "1", 1), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_as(&first, "?", 1), TROUPE_OUTCOME_UNKNOWN); /* It costs, too. */
    CHECK_EQ_U64(pipe_run_as(&first, "?", 1), TROUPE_OUTCOME_LIMITED);
    CHECK_EQ_U64(pipe_run_as(&second, "3", 1), TROUPE_OUTCOME_HANDLED);
    pipe_now.site.now_ns += TRP_NS_PER_S / 10;
    CHECK_EQ_U64(pipe_run_as(&first, "1", 1), TROUPE_OUTCOME_HANDLED);
    CHECK_EQ_U64(pipe_run_as(&first, "1", 1), TROUPE_OUTCOME_LIMITED);
    pipe_close();
}

/* ---- counters, metrics, log ------------------------------------------------------------------ */

static void counters_are_by_handler_and_in_all(void)
{
    troupe_handler_info_t info = {.size = sizeof(info)};
    open_chain(false);
    for (uint32_t i = 0; i < 20; i++) {
        pipe_now.site.dispatcher = i;
        pipe_now.result = i % 4 == 0 ? TROUPE_EFAILED : TROUPE_OK;
        (void)pipe_run_text(i % 2 == 0 ? "1{}" : "2");
    }
    (void)pipe_run_text("1x");
    (void)pipe_run_text("9");
    CHECK_OK(troupe_handler_get(pipe_now.protocol, troupe_key_number('1'), &info));
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_HANDLED], 5);
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_FAILED], 5);
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_MALFORMED], 1);
    CHECK_EQ_U64(info.timed, 0);
    CHECK_OK(troupe_handler_get(pipe_now.protocol, troupe_key_number('2'), &info));
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_HANDLED], 10);
    CHECK_ERR(troupe_handler_get(pipe_now.protocol, troupe_key_number('9'), &info), TROUPE_ENOENT);
    troupe_protocol_info_t all = pipe_info();
    CHECK_EQ_U64(all.counts[TROUPE_OUTCOME_HANDLED], 15);
    CHECK_EQ_U64(all.counts[TROUPE_OUTCOME_UNKNOWN], 1);
    CHECK_EQ_BYTES(all.counts, sizeof(all.counts), pipe_now.session.counts,
                   sizeof(pipe_now.session.counts));
    pipe_close();
}

static void metrics_time_frames(void)
{
    troupe_handler_info_t info = {.size = sizeof(info)};
    pipe_prepare(TROUPE_KEY_NAME);
    pipe_open();
    REQUIRE_OK(troupe_protocol_use_metrics(pipe_now.protocol));
    troupe_handler_t handler = pipe_handler(0, "a", TROUPE_CODEC_JSON);
    pipe_add(&handler);
    pipe_build();
    (void)pipe_run_text("\1a1");
    (void)pipe_run_text("\1a1");
    (void)pipe_run_text("\1ax");
    (void)pipe_run_text("\1b");
    CHECK_OK(troupe_handler_get(pipe_now.protocol, troupe_key_name("a"), &info));
    CHECK_EQ_U64(info.timed, 3);
    CHECK_LE_U64(info.ns_max, info.ns_total);
    CHECK_LE_U64(info.ns_total, 3 * info.ns_max);
    CHECK_ERR(troupe_handler_get(pipe_now.protocol, troupe_key_number(0), &info), TROUPE_EINVAL);
    pipe_close();
}

typedef struct logged {
    uint32_t warnings;
    uint32_t debugs;
    char text[512];
} logged_t;

static void log_sink(const troupe_log_record_t *record, void *user)
{
    logged_t *logged = user;
    logged->warnings += record->level == TROUPE_LOG_WARN ? 1 : 0;
    logged->debugs += record->level == TROUPE_LOG_DEBUG ? 1 : 0;
    (void)troupe_log_format_text(record, logged->text, sizeof(logged->text));
}

static void open_log(logged_t *logged, troupe_log_level_t level)
{
    static const troupe_field_t fields[] = {{"who", TROUPE_KIND_TEXT, false, 0}};
    pipe_prepare(TROUPE_KEY_NUMBER);
    memset(logged, 0, sizeof(*logged));
    pipe_now.site.now_ns = TRP_NS_PER_S;
    pipe_open();
    REQUIRE_OK(troupe_protocol_use_log(pipe_now.protocol, log_sink, logged, level));
    troupe_handler_t handler = pipe_handler('1', "a b", TROUPE_CODEC_JSON);
    handler.fields = fields;
    handler.field_len = 1;
    pipe_add(&handler);
    pipe_build();
}

static void refusals_are_logged_once_a_second(void)
{
    logged_t logged;
    open_log(&logged, TROUPE_LOG_INFO);
    (void)pipe_run_text("1{\"who\":7}");
    CHECK_EQ_U64(logged.warnings, 1);
    CHECK_TRUE(strstr(logged.text, "protocol.refused outcome=malformed name=\"a b\"") != NULL);
    CHECK_TRUE(strstr(logged.text, "field=who") != NULL);
    for (int i = 0; i < 10; i++) {
        (void)pipe_run_text("?");
    }
    (void)pipe_run_text("1{\"who\":\"me\"}");
    CHECK_EQ_U64(logged.warnings, 1);
    CHECK_EQ_U64(logged.debugs, 0);
    pipe_now.site.now_ns += 2 * TRP_NS_PER_S;
    (void)pipe_run_text("?");
    CHECK_EQ_U64(logged.warnings, 2);
    CHECK_TRUE(strstr(logged.text, "suppressed=10") != NULL);
    CHECK_TRUE(strstr(logged.text, "outcome=unknown") != NULL);
    pipe_close();
    open_log(&logged, TROUPE_LOG_DEBUG);
    (void)pipe_run_text("1{\"who\":\"me\"}");
    CHECK_EQ_U64(logged.debugs, 1);
    pipe_close();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_number_is_read_in_any_size_and_order),
    CHECK_CASE(a_name_is_found_as_a_whole),
    CHECK_CASE(a_key_may_be_a_member),
    CHECK_CASE(a_key_may_be_a_member_with_a_number),
    CHECK_CASE(a_handler_sees_its_body_decoded),
    CHECK_CASE(a_malformed_body_reaches_no_handler),
    CHECK_CASE(nothing_is_allocated_for_msgpack_and_bytes),
    CHECK_CASE(a_body_that_there_is_no_memory_for_has_failed),
    CHECK_CASE(a_handler_is_called_in_its_states_only),
    CHECK_CASE(what_is_forbidden_is_not_decoded),
    CHECK_CASE(sessions_have_states_of_their_own),
    CHECK_CASE(middleware_runs_in_order_and_ends_in_the_opposite_one),
    CHECK_CASE(early_middleware_sees_what_later_one_does_not),
    CHECK_CASE(a_middleware_may_stop_answer_or_refuse),
    CHECK_CASE(a_handler_that_fails_is_told_to_its_middleware),
    CHECK_CASE(a_refusal_may_be_an_error_of_the_actor),
    CHECK_CASE(a_refusal_may_be_only_counted),
    CHECK_CASE(a_session_is_limited_and_others_are_not),
    CHECK_CASE(counters_are_by_handler_and_in_all),
    CHECK_CASE(metrics_time_frames),
    CHECK_CASE(refusals_are_logged_once_a_second),
};

CHECK_MAIN("protocol.pipeline", cases)
