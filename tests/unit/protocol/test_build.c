/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Making protocols: what is refused and why, what is found afterwards, and what is left without
 * memory. */

#include <stdio.h>

#include "pipe.h"

static void fails_to_add(const troupe_handler_t *handler, const char *text)
{
    pipe_open();
    CHECK_ERR(troupe_protocol_add(pipe_now.protocol, handler), TROUPE_EINVAL);
    if (strstr(troupe_protocol_problem(pipe_now.protocol), text) == NULL) {
        CHECK_FAIL("\"%s\" does not say \"%s\"", troupe_protocol_problem(pipe_now.protocol), text);
    }
    /* The first error stays. */
    troupe_handler_t good = pipe_handler(1, "good", TROUPE_CODEC_JSON);
    CHECK_ERR(troupe_protocol_add(pipe_now.protocol, &good), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_use_metrics(pipe_now.protocol), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EINVAL);
    CHECK_TRUE(strstr(troupe_protocol_problem(pipe_now.protocol), text) != NULL);
    pipe_close();
}

static void a_handler_that_is_wrong_is_refused_with_a_reason(void)
{
    static const troupe_field_t nameless[] = {{NULL, 0, false, 0}};
    troupe_handler_t handler = pipe_handler(7, "seven", TROUPE_CODEC_RAW);
    pipe_prepare(TROUPE_KEY_NUMBER);
    handler.handle = NULL;
    fails_to_add(&handler, "handler 7 \"seven\": it has no function");
    handler = pipe_handler(256, NULL, TROUPE_CODEC_RAW);
    fails_to_add(&handler, "larger than keys can say");
    handler = pipe_handler(7, NULL, (troupe_codec_t)9);
    fails_to_add(&handler, "no such codec");
    handler = pipe_handler(7, NULL, TROUPE_CODEC_RAW);
    handler.body_size_min = 5;
    handler.body_size_max = 4;
    fails_to_add(&handler, "smallest body");
    handler = pipe_handler(7, NULL, TROUPE_CODEC_RAW);
    handler.kinds = TROUPE_KIND_MAP;
    fails_to_add(&handler, "no kinds");
    handler = pipe_handler(7, NULL, TROUPE_CODEC_JSON);
    handler.field_len = 1;
    fails_to_add(&handler, "fields and their number");
    handler.fields = nameless;
    fails_to_add(&handler, "no name");
    handler = pipe_handler(7, NULL, TROUPE_CODEC_JSON);
    handler.middleware_len = 1;
    fails_to_add(&handler, "middleware and their number");
}

static void a_name_that_can_not_be_a_key_is_refused(void)
{
    char longest[TROUPE_KEY_NAME_SIZE_MAX + 2];
    memset(longest, 'a', sizeof(longest));
    longest[sizeof(longest) - 1] = '\0';
    troupe_handler_t handler = pipe_handler(0, longest, TROUPE_CODEC_JSON);
    pipe_prepare(TROUPE_KEY_NUMBER);
    fails_to_add(&handler, "name is too long");
    pipe_prepare(TROUPE_KEY_NAME);
    fails_to_add(&handler, "1 to 255");
    handler.name = "";
    fails_to_add(&handler, "1 to 255");
    handler.name = NULL;
    fails_to_add(&handler, "1 to 255");
    pipe_prepare(TROUPE_KEY_MEMBER);
    handler.name = "a\"b";
    fails_to_add(&handler, "quotes");
    handler.name = "a\xff";
    fails_to_add(&handler, "UTF-8");
    handler = pipe_handler(0, "a", TROUPE_CODEC_MSGPACK);
    fails_to_add(&handler, "bodies are JSON");
}

static void options_that_are_wrong_are_refused(void)
{
    static const char *const members[] = {"", "a b", "a\"b", "a\\b", "\n"};
    troupe_protocol_t *protocol = NULL;
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    CHECK_ERR(troupe_protocol_create(NULL, &protocol), TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_create(&options, NULL), TROUPE_EINVAL);
#define CHECK_REFUSED(change)                                                                      \
    do {                                                                                           \
        options = (troupe_protocol_options_t)TROUPE_PROTOCOL_OPTIONS_INIT;                         \
        change;                                                                                    \
        CHECK_ERR(troupe_protocol_create(&options, &protocol), TROUPE_EINVAL);                     \
    } while (0)
    CHECK_REFUSED(options.size = 8);
    CHECK_REFUSED(options.key_kind = (troupe_key_kind_t)4);
    CHECK_REFUSED(options.key_size = 3);
    CHECK_REFUSED(options.depth_max = TROUPE_BODY_DEPTH_MAX + 1);
    CHECK_REFUSED(options.values_max = TROUPE_BODY_VALUES_MAX + 1);
    CHECK_REFUSED(options.on_unknown = TROUPE_POLICY_ANSWER);
    CHECK_REFUSED(options.on_failed = TROUPE_POLICY_CALL);
    CHECK_REFUSED(options.on_malformed = (troupe_policy_t)77);
    CHECK_REFUSED(options.has_error_key = true; options.error_key = troupe_key_number(65536));
    CHECK_REFUSED(options.key_kind = TROUPE_KEY_NAME; options.has_error_key = true);
    for (size_t i = 0; i < TRP_ARRAY_LEN(members); i++) {
        CHECK_REFUSED(options.key_member = members[i]);
    }
    CHECK_NULL(protocol);
}

static void two_handlers_of_one_key_are_refused(void)
{
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    troupe_handler_t handler = pipe_handler(3, "a", TROUPE_CODEC_RAW);
    pipe_add(&handler);
    handler.name = "b";
    pipe_add(&handler);
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EEXIST);
    CHECK_EQ_STR(troupe_protocol_problem(pipe_now.protocol), "two handlers have the number 3");
    pipe_close();
    pipe_prepare(TROUPE_KEY_NAME);
    pipe_open();
    pipe_add(&handler);
    handler.number = 4;
    pipe_add(&handler);
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EEXIST);
    CHECK_EQ_STR(troupe_protocol_problem(pipe_now.protocol), "two handlers have the name \"b\"");
    pipe_close();
    /* Also where names are no keys. */
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    pipe_add(&handler);
    handler.number = 5;
    pipe_add(&handler);
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EEXIST);
    pipe_close();
}

static void a_protocol_without_handlers_is_refused(void)
{
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EINVAL);
    CHECK_EQ_STR(troupe_protocol_problem(pipe_now.protocol), "there are no handlers");
    pipe_close();
}

static void a_built_protocol_can_not_be_changed(void)
{
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    troupe_handler_t handler = pipe_handler(3, "a", TROUPE_CODEC_RAW);
    troupe_middleware_t middleware = pipe_middleware("aA", false);
    pipe_add(&handler);
    pipe_build();
    handler.number = 4;
    CHECK_ERR(troupe_protocol_add(pipe_now.protocol, &handler), TROUPE_EBUSY);
    CHECK_ERR(troupe_protocol_use(pipe_now.protocol, &middleware), TROUPE_EBUSY);
    CHECK_ERR(troupe_protocol_use_rate(pipe_now.protocol, 1, 1), TROUPE_EBUSY);
    CHECK_ERR(troupe_protocol_use_states(pipe_now.protocol, 1), TROUPE_EBUSY);
    CHECK_ERR(troupe_protocol_use_log(pipe_now.protocol, NULL, NULL, TROUPE_LOG_INFO),
              TROUPE_EBUSY);
    CHECK_ERR(troupe_protocol_use_metrics(pipe_now.protocol), TROUPE_EBUSY);
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EBUSY);
    CHECK_EQ_STR(troupe_protocol_problem(pipe_now.protocol), "");
    CHECK_EQ_U64(pipe_run("\x03", 1), TROUPE_OUTCOME_HANDLED);
    pipe_close();
}

static void what_is_not_built_can_not_be_used(void)
{
    troupe_protocol_info_t info = {.size = sizeof(info)};
    troupe_handler_info_t handler_info = {.size = sizeof(handler_info)};
    troupe_protocol_session_t session = {0};
    troupe_message_t message = {troupe_ref_none(), "a", 1, TROUPE_TYPE_BYTES, true};
    troupe_actor_t *self = (troupe_actor_t *)&session; /* Never looked at. */
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    CHECK_ERR(troupe_protocol_get(pipe_now.protocol, &info), TROUPE_EINVAL);
    CHECK_ERR(troupe_handler_get(pipe_now.protocol, troupe_key_number(1), &handler_info),
              TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_dispatch(pipe_now.protocol, self, &session, NULL, &message),
              TROUPE_EINVAL);
    CHECK_ERR(troupe_protocol_send(self, pipe_now.protocol, troupe_key_number(1), "a", 1),
              TROUPE_EINVAL);
    CHECK_EQ_STR(troupe_protocol_problem(NULL), "");
    troupe_protocol_destroy(NULL);
    pipe_close();
    troupe_protocol_destroy(&pipe_now.protocol);
}

static void infos_of_another_size_are_refused(void)
{
    troupe_protocol_info_t info = {.size = sizeof(info) - 1};
    troupe_handler_info_t handler_info = {.size = sizeof(handler_info) + 1};
    troupe_handler_t handler = pipe_handler(3, "three", TROUPE_CODEC_RAW);
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    pipe_add(&handler);
    pipe_build();
    CHECK_ERR(troupe_protocol_get(pipe_now.protocol, &info), TROUPE_EINVAL);
    CHECK_ERR(troupe_handler_get(pipe_now.protocol, troupe_key_number(3), &handler_info),
              TROUPE_EINVAL);
    handler_info.size = sizeof(handler_info);
    CHECK_OK(troupe_handler_get(pipe_now.protocol, troupe_key_number(3), &handler_info));
    CHECK_EQ_U64(handler_info.size, sizeof(handler_info));
    pipe_close();
}

static void builtin_middleware_is_checked(void)
{
    static const uint32_t rates[][2] = {{0, 1}, {1, 0}, {1000001, 1}, {1, 1000001}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(rates); i++) {
        pipe_prepare(TROUPE_KEY_NUMBER);
        pipe_open();
        CHECK_ERR(troupe_protocol_use_rate(pipe_now.protocol, rates[i][0], rates[i][1]),
                  TROUPE_EINVAL);
        pipe_close();
    }
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    CHECK_ERR(troupe_protocol_use_states(pipe_now.protocol, 0), TROUPE_EINVAL);
    CHECK_OK(troupe_protocol_use_rate(pipe_now.protocol, 1, 4));
    troupe_handler_t handler = pipe_handler(3, "a", TROUPE_CODEC_RAW);
    handler.cost = 5;
    pipe_add(&handler);
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EINVAL);
    CHECK_TRUE(strstr(troupe_protocol_problem(pipe_now.protocol), "costs more") != NULL);
    pipe_close();
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    CHECK_OK(troupe_protocol_use_metrics(pipe_now.protocol));
    CHECK_ERR(troupe_protocol_use_metrics(pipe_now.protocol), TROUPE_EINVAL);
    pipe_close();
}

static void there_is_a_bound_of_middleware(void)
{
    troupe_middleware_t own[2] = {pipe_middleware("aA", false), pipe_middleware("bB", false)};
    troupe_handler_t handler = pipe_handler(3, "a", TROUPE_CODEC_RAW);
    handler.middleware = own;
    handler.middleware_len = 2;
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    pipe_add(&handler);
    for (uint32_t i = 0; i < TROUPE_MIDDLEWARE_MAX - 1; i++) {
        pipe_use("cC", false);
    }
    CHECK_ERR(troupe_protocol_build(pipe_now.protocol), TROUPE_EFULL);
    pipe_close();
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_open();
    for (uint32_t i = 0; i < TROUPE_MIDDLEWARE_MAX; i++) {
        pipe_use("cC", false);
    }
    CHECK_ERR(troupe_protocol_use(pipe_now.protocol, own), TROUPE_EFULL);
    pipe_close();
}

static void as_many_handlers_as_may_be_are_found(void)
{
    static char names[TROUPE_HANDLERS_MAX + 1][16];
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_now.options.key_size = 4;
    pipe_open();
    troupe_handler_t handler = pipe_handler(0, NULL, TROUPE_CODEC_RAW);
    for (uint32_t i = 0; i < TROUPE_HANDLERS_MAX; i++) {
        (void)snprintf(names[i], sizeof(names[i]), "n%u", i);
        handler.number = i * 100003u;
        handler.name = names[i];
        pipe_add(&handler);
    }
    pipe_build();
    for (uint32_t i = 0; i < TROUPE_HANDLERS_MAX; i++) {
        uint8_t frame[4];
        troupe_handler_info_t info = {.size = sizeof(info)};
        trp_store_le32(frame, i * 100003u);
        CHECK_EQ_U64(pipe_run(frame, sizeof(frame)), TROUPE_OUTCOME_HANDLED);
        CHECK_OK(troupe_handler_get(pipe_now.protocol, troupe_key_number(i * 100003u), &info));
        CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_HANDLED], 1);
    }
    CHECK_EQ_U64(pipe_info().counts[TROUPE_OUTCOME_HANDLED], TROUPE_HANDLERS_MAX);
    pipe_close();
    pipe_prepare(TROUPE_KEY_NUMBER);
    pipe_now.options.key_size = 4;
    pipe_open();
    for (uint32_t i = 0; i < TROUPE_HANDLERS_MAX; i++) {
        handler.number = i;
        handler.name = NULL;
        pipe_add(&handler);
    }
    handler.number = TROUPE_HANDLERS_MAX;
    CHECK_ERR(troupe_protocol_add(pipe_now.protocol, &handler), TROUPE_EFULL);
    pipe_close();
}

static troupe_err_t build_once(void *user)
{
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    troupe_protocol_t *protocol = NULL;
    troupe_handler_t handler = pipe_handler(0, NULL, TROUPE_CODEC_RAW);
    options.key_kind = *(const troupe_key_kind_t *)user;
    troupe_err_t err = troupe_protocol_create(&options, &protocol);
    for (uint32_t i = 0; i < 40 && err == TROUPE_OK; i++) {
        static char names[40][8];
        (void)snprintf(names[i], sizeof(names[i]), "n%u", i);
        handler.number = i * 1000;
        handler.name = names[i];
        err = troupe_protocol_add(protocol, &handler);
    }
    if (err == TROUPE_OK) {
        err = troupe_protocol_build(protocol);
    }
    troupe_protocol_destroy(&protocol);
    return err;
}

static void building_without_memory_leaves_nothing(void)
{
    troupe_key_kind_t kinds[] = {TROUPE_KEY_NUMBER, TROUPE_KEY_NAME};
    CHECK_ALLOCATIONS(build_once, &kinds[0]);
    CHECK_ALLOCATIONS(build_once, &kinds[1]);
}

static void outcomes_have_names(void)
{
    CHECK_EQ_STR(troupe_outcome_name(TROUPE_OUTCOME_HANDLED), "handled");
    CHECK_EQ_STR(troupe_outcome_name(TROUPE_OUTCOME_FAILED), "failed");
    CHECK_EQ_STR(troupe_outcome_name(TROUPE_OUTCOME_LEN), "?");
}

static const check_case_t cases[] = {
    CHECK_CASE(a_handler_that_is_wrong_is_refused_with_a_reason),
    CHECK_CASE(a_name_that_can_not_be_a_key_is_refused),
    CHECK_CASE(options_that_are_wrong_are_refused),
    CHECK_CASE(two_handlers_of_one_key_are_refused),
    CHECK_CASE(a_protocol_without_handlers_is_refused),
    CHECK_CASE(a_built_protocol_can_not_be_changed),
    CHECK_CASE(what_is_not_built_can_not_be_used),
    CHECK_CASE(infos_of_another_size_are_refused),
    CHECK_CASE(builtin_middleware_is_checked),
    CHECK_CASE(there_is_a_bound_of_middleware),
    CHECK_CASE(as_many_handlers_as_may_be_are_found),
    CHECK_CASE(building_without_memory_leaves_nothing),
    CHECK_CASE(outcomes_have_names),
};

CHECK_MAIN("protocol.build", cases)
