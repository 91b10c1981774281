/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Protocols: any frames, for every kind of key and codec. Each frame has one outcome; only what was
 * found good reaches a handler, who looks at all of it; the libraries take whatever the scans have
 * taken; what was handled can be sent and is handled again; every error frame is well-formed.
 * Input: the kind of key (1 byte), then frames, each behind its size (1 byte). */

/* Must reach: pipeline_handle pipeline_refuse trp_json_scan trp_frame_put trp_frame_put_error trp_msgpack_decode
 * trp_msgpack_check_shape trp_layout_read_request */

#include <cjson/cJSON.h>
#include <msgpack.h>
#include <string.h>

#include <troupe/contract.h>

#include "base/assert.h"
#include "contract/description.h"
#include "protocol/frame.h"
#include "protocol/json_body.h"
#include "protocol/pipeline.h"

#define KINDS 7u
#define STATE_USER 2u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct {
    uint64_t handled;
    uint64_t passed;
    uint64_t ended;
    uint64_t sum; /* So that nothing that is looked at is left out. */
} seen;

/* ---- handlers -------------------------------------------------------------------------------- */

/* No deeper than the limits allow. */
static void look_at_json(const cJSON *json)
{
    for (const cJSON *item = json; item != NULL; item = item->next) {
        seen.sum += item->string != NULL ? strlen(item->string) : 0;
        seen.sum += cJSON_IsString(item) ? strlen(item->valuestring) : 0;
        look_at_json(item->child);
    }
}

static void look_at_bytes(const void *data, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        seen.sum += ((const uint8_t *)data)[i];
    }
}

static void look_at_msgpack(const msgpack_object *object)
{
    switch (object->type) {
    case MSGPACK_OBJECT_STR:
        look_at_bytes(object->via.str.ptr, object->via.str.size);
        break;
    case MSGPACK_OBJECT_BIN:
        look_at_bytes(object->via.bin.ptr, object->via.bin.size);
        break;
    case MSGPACK_OBJECT_EXT:
        look_at_bytes(object->via.ext.ptr, object->via.ext.size);
        break;
    case MSGPACK_OBJECT_ARRAY:
        for (uint32_t i = 0; i < object->via.array.size; i++) {
            look_at_msgpack(&object->via.array.ptr[i]);
        }
        break;
    case MSGPACK_OBJECT_MAP:
        for (uint32_t i = 0; i < object->via.map.size; i++) {
            look_at_msgpack(&object->via.map.ptr[i].key);
            look_at_msgpack(&object->via.map.ptr[i].val);
        }
        break;
    default:
        break;
    }
}

static troupe_err_t handle(troupe_incoming_t *in)
{
    TRP_ASSERT((in->json != NULL) == (in->handler->codec == TROUPE_CODEC_JSON));
    TRP_ASSERT((in->msgpack != NULL) == (in->handler->codec == TROUPE_CODEC_MSGPACK));
    TRP_ASSERT(in->size >= in->handler->body_size_min);
    TRP_ASSERT(in->handler->states == 0 || in->session->state == STATE_USER);
    look_at_bytes(in->body, in->size);
    look_at_json(in->json);
    if (in->msgpack != NULL) {
        look_at_msgpack(in->msgpack);
    }
    seen.handled += 1;
    return TROUPE_OK;
}

/* A message of a contract, which lies in the frame and in the room for it. */
static troupe_err_t look_at_message(troupe_incoming_t *in)
{
    char line[256];
    TRP_ASSERT(in->decoded != NULL);
    (void)troupe_layout_print(in->handler->layout, in->decoded, line, sizeof(line));
    look_at_bytes(line, strlen(line));
    seen.handled += 1;
    return TROUPE_OK;
}

static troupe_err_t log_in(troupe_incoming_t *in)
{
    TRP_ASSERT(cJSON_IsString(cJSON_GetObjectItemCaseSensitive(in->json, "name")));
    in->session->state = STATE_USER;
    return handle(in);
}

static troupe_verdict_t pass(troupe_incoming_t *in, void *context, uint64_t *memo)
{
    (void)in;
    (void)context;
    seen.passed += 1;
    *memo = seen.passed;
    return TROUPE_VERDICT_PASS;
}

static void passed(troupe_incoming_t *in, void *context, uint64_t memo, troupe_outcome_t outcome)
{
    (void)in;
    (void)context;
    TRP_ASSERT(memo > 0);
    TRP_ASSERT(outcome < TROUPE_OUTCOME_LEN);
    seen.ended += 1;
}

static const troupe_field_t name_field[] = {{"name", TROUPE_KIND_TEXT, false, 16},
                                            {"age", TROUPE_KIND_INTEGER, true, 0}};

/* Which of these a protocol has depends on its kind of key. */
static const troupe_handler_t handlers[] = {
    {.size = sizeof(troupe_handler_t),
     .number = 1,
     .name = "login",
     .codec = TROUPE_CODEC_JSON,
     .fields = name_field,
     .field_len = TRP_ARRAY_LEN(name_field),
     .handle = log_in},
    {.size = sizeof(troupe_handler_t),
     .number = 2,
     .name = "any",
     .codec = TROUPE_CODEC_JSON,
     .handle = handle},
    {.size = sizeof(troupe_handler_t),
     .number = 3,
     .name = "say",
     .codec = TROUPE_CODEC_JSON,
     .states = STATE_USER,
     .handle = handle},
    {.size = sizeof(troupe_handler_t),
     .number = 4,
     .name = "pack",
     .codec = TROUPE_CODEC_MSGPACK,
     .handle = handle},
    {.size = sizeof(troupe_handler_t),
     .number = 5,
     .name = "person",
     .codec = TROUPE_CODEC_MSGPACK,
     .fields = name_field,
     .field_len = TRP_ARRAY_LEN(name_field),
     .handle = handle},
    {.size = sizeof(troupe_handler_t),
     .number = 6,
     .name = "describe",
     .codec = TROUPE_CODEC_JSON,
     .handle = look_at_message,
     .layout = &trp_description_message},
    {.size = sizeof(troupe_handler_t),
     .number = 7,
     .name = "described",
     .codec = TROUPE_CODEC_MSGPACK,
     .handle = look_at_message,
     .layout = &trp_description_message},
    {.size = sizeof(troupe_handler_t),
     .number = 112,
     .name = "raw",
     .body_size_min = 2,
     .handle = handle},
};

/* ---- protocols ------------------------------------------------------------------------------- */

/* Four ways to say a number, names, and two kinds of members. */
static troupe_protocol_options_t choose(unsigned kind)
{
    static const uint32_t sizes[] = {1, 2, 2, 4, 2, 2, 2};
    static const troupe_key_kind_t kinds[] = {
        TROUPE_KEY_NUMBER, TROUPE_KEY_NUMBER, TROUPE_KEY_NUMBER,       TROUPE_KEY_NUMBER,
        TROUPE_KEY_NAME,   TROUPE_KEY_MEMBER, TROUPE_KEY_MEMBER_NUMBER};
    troupe_protocol_options_t options = TROUPE_PROTOCOL_OPTIONS_INIT;
    options.key_kind = kinds[kind];
    options.key_size = sizes[kind];
    options.is_big_endian = kind >= 2;
    options.depth_max = 6;
    options.values_max = 40;
    options.has_error_key = true;
    options.error_key = (troupe_key_t){2, "any"};
    options.on_unknown = TROUPE_POLICY_IGNORE;
    options.on_malformed = TROUPE_POLICY_IGNORE;
    options.on_forbidden = TROUPE_POLICY_IGNORE;
    options.on_limited = TROUPE_POLICY_IGNORE;
    return options;
}

/* Made once; an error here is the fuzzer's own. */
static const troupe_protocol_t *protocol_of(unsigned kind)
{
    static troupe_protocol_t *protocols[KINDS];
    troupe_protocol_options_t options = choose(kind);
    troupe_middleware_t middleware = TROUPE_MIDDLEWARE_INIT;
    if (protocols[kind] != NULL) {
        return protocols[kind];
    }
    middleware.begin = pass;
    middleware.end = passed;
    TRP_ASSERT(troupe_protocol_create(&options, &protocols[kind]) == TROUPE_OK);
    TRP_ASSERT(troupe_protocol_use(protocols[kind], &middleware) == TROUPE_OK);
    middleware.is_early = true;
    TRP_ASSERT(troupe_protocol_use(protocols[kind], &middleware) == TROUPE_OK);
    for (size_t i = 0; i < TRP_ARRAY_LEN(handlers); i++) {
        if (handlers[i].codec == TROUPE_CODEC_JSON || options.key_kind <= TROUPE_KEY_NAME) {
            TRP_ASSERT(troupe_protocol_add(protocols[kind], &handlers[i]) == TROUPE_OK);
        }
    }
    TRP_ASSERT(troupe_protocol_build(protocols[kind]) == TROUPE_OK);
    return protocols[kind];
}

/* ---- frames ---------------------------------------------------------------------------------- */

static troupe_outcome_t run(const troupe_protocol_t *protocol, troupe_protocol_session_t *session,
                            trp_view_t frame)
{
    static const trp_run_site_t site = {NULL, 3, 1000};
    troupe_protocol_session_t before = *session;
    uint64_t handled = seen.handled;
    troupe_message_t message = {troupe_ref_none(), frame.data, frame.size, TROUPE_TYPE_BYTES, true};
    TRP_ASSERT(trp_pipeline_run(protocol, &site, session, NULL, &message) == TROUPE_OK);
    TRP_ASSERT(seen.passed == seen.ended);
    troupe_outcome_t outcome = TROUPE_OUTCOME_LEN;
    for (unsigned i = 0; i < TROUPE_OUTCOME_LEN; i++) {
        TRP_ASSERT(session->counts[i] - before.counts[i] <= 1);
        if (session->counts[i] != before.counts[i]) {
            TRP_ASSERT(outcome == TROUPE_OUTCOME_LEN);
            outcome = (troupe_outcome_t)i;
        }
    }
    TRP_ASSERT(outcome != TROUPE_OUTCOME_LEN);
    TRP_ASSERT(outcome != TROUPE_OUTCOME_FAILED); /* cJSON or msgpack-c refused what was scanned. */
    TRP_ASSERT((outcome == TROUPE_OUTCOME_HANDLED) == (seen.handled == handled + 1));
    return outcome;
}

/* A body that a handler of the same codec would take, sent behind each key. Of JSON any object
 * is. */
static void send_again(const troupe_protocol_t *protocol, trp_view_t body)
{
    trp_scan_limits_t limits = {6, 39}; /* The key's member comes in addition. */
    trp_trouble_t trouble;
    trp_buf_t out;
    troupe_protocol_session_t session = {0};
    if (!trp_json_scan(body, &limits, &trouble)) {
        return;
    }
    trp_buf_init(&out, 4096);
    troupe_err_t err = trp_frame_put(protocol, (troupe_key_t){2, "any"}, body, &out);
    if (err == TROUPE_OK) {
        TRP_ASSERT(run(protocol, &session, trp_buf_view(&out)) == TROUPE_OUTCOME_HANDLED);
    }
    trp_buf_fini(&out);
}

/* The error's key is the handler of any JSON: where keys are members it takes error frames. */
static void refuse(const troupe_protocol_t *protocol, trp_view_t about)
{
    trp_buf_t out;
    troupe_protocol_session_t session = {0};
    if (protocol->options.key_kind != TROUPE_KEY_MEMBER || about.size > TROUPE_KEY_NAME_SIZE_MAX) {
        return;
    }
    for (size_t i = 0; i < about.size; i++) {
        if (about.data[i] >= 0x80 || about.data[i] == 0) {
            return; /* No text that came through a scan. */
        }
    }
    trp_buf_init(&out, 8192);
    TRP_ASSERT(trp_frame_put_error(protocol, 300, about, trp_view_from_string("why"), &out) ==
               TROUPE_OK);
    TRP_ASSERT(run(protocol, &session, trp_buf_view(&out)) == TROUPE_OUTCOME_HANDLED);
    trp_buf_fini(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_view_t input = trp_view_make(data, size);
    troupe_protocol_session_t session = {0};
    uint8_t kind = 0;
    uint8_t frame_size = 0;
    const uint8_t *frame = NULL;
    if (trp_view_take_u8(&input, &kind) != TROUPE_OK) {
        return 0;
    }
    const troupe_protocol_t *protocol = protocol_of(kind % KINDS);
    while (trp_view_take_u8(&input, &frame_size) == TROUPE_OK) {
        if (trp_view_take(&input, frame_size < input.size ? frame_size : input.size, &frame) !=
            TROUPE_OK) {
            break;
        }
        size_t rest = (size_t)(input.data - frame);
        troupe_protocol_session_t copy = session;
        troupe_outcome_t first = run(protocol, &session, trp_view_make(frame, rest));
        TRP_ASSERT(run(protocol, &copy, trp_view_make(frame, rest)) == first);
        for (size_t at = 0; at < rest && at < 9; at++) {
            send_again(protocol, trp_view_make(frame + at, rest - at));
        }
        refuse(protocol, trp_view_make(frame, rest));
    }
    return 0;
}
