/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Creates a protocol, and adds handlers and middleware to it. */

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/sized.h"
#include "base/text.h"
#include "protocol/limits.h"
#include "protocol/protocol.h"

/* ---- options and their defaults -------------------------------------------------------------- */

static bool builder_options_check_key(const troupe_protocol_options_t *options)
{
    if ((unsigned)options->key_kind > TROUPE_KEY_MEMBER_NUMBER) {
        return false;
    }
    return options->key_size <= 2 || options->key_size == 4; /* 0 means the default. */
}

/* The member's name is written into frames without escaping. */
static bool builder_options_check_member(const char *member)
{
    size_t size = strlen(member);
    for (size_t i = 0; i < size; i++) {
        const bool is_visible = member[i] > ' ' && member[i] <= '~';
        if (!is_visible || member[i] == '"' || member[i] == '\\') {
            return false;
        }
    }
    return size > 0 && size <= TRP_PROTOCOL_MEMBER_SIZE_MAX;
}

static bool builder_options_check_policy(const troupe_protocol_options_t *options, troupe_policy_t policy)
{
    if (policy == TROUPE_POLICY_ANSWER) {
        return options->has_error_key;
    }
    if (policy == TROUPE_POLICY_CALL) {
        return options->refuse != nullptr;
    }
    return (unsigned)policy <= TROUPE_POLICY_CALL;
}

static bool builder_options_check(const troupe_protocol_options_t *options)
{
    if (!builder_options_check_key(options)) {
        return false;
    }
    if (options->key_member != nullptr && !builder_options_check_member(options->key_member)) {
        return false;
    }
    if (options->depth_max > TROUPE_BODY_DEPTH_MAX || options->values_max > TROUPE_BODY_VALUES_MAX) {
        return false;
    }

    const troupe_policy_t policies[] = {
        options->on_unknown, options->on_malformed, options->on_forbidden, options->on_limited, options->on_failed,
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(policies); i++) {
        if (!builder_options_check_policy(options, policies[i])) {
            return false;
        }
    }
    return true;
}

/* Validates the options, and fills in their defaults. EINVAL. */
static troupe_err_t builder_options_take(const troupe_protocol_options_t *options,
                                         troupe_protocol_options_t *ret_options)
{
    if (options == nullptr || !builder_options_check(options)) {
        return TROUPE_EINVAL;
    }

    *ret_options = *options;
    ret_options->key_size = trp_or(options->key_size, TRP_PROTOCOL_KEY_SIZE);
    ret_options->depth_max = trp_or(options->depth_max, TRP_PROTOCOL_DEPTH);
    ret_options->values_max = trp_or(options->values_max, TRP_PROTOCOL_VALUES);

    if (options->key_member == nullptr) {
        ret_options->key_member = TRP_PROTOCOL_KEY_MEMBER;
    }
    return TROUPE_OK;
}

static troupe_policy_t builder_options_policy(troupe_policy_t policy, troupe_policy_t fallback)
{
    return policy != TROUPE_POLICY_DEFAULT ? policy : fallback;
}

/* Sets the policy for each outcome. */
static void builder_options_policies(const troupe_protocol_options_t *options,
                                     troupe_policy_t ret_policies[TROUPE_OUTCOME_LEN])
{
    for (size_t i = 0; i < TROUPE_OUTCOME_LEN; i++) {
        ret_policies[i] = TROUPE_POLICY_IGNORE;
    }

    const troupe_policy_t tell = options->has_error_key ? TROUPE_POLICY_ANSWER : TROUPE_POLICY_CLOSE;
    ret_policies[TROUPE_OUTCOME_UNKNOWN] = builder_options_policy(options->on_unknown, tell);
    ret_policies[TROUPE_OUTCOME_MALFORMED] = builder_options_policy(options->on_malformed, TROUPE_POLICY_CLOSE);
    ret_policies[TROUPE_OUTCOME_FORBIDDEN] = builder_options_policy(options->on_forbidden, tell);
    ret_policies[TROUPE_OUTCOME_LIMITED] = builder_options_policy(options->on_limited, tell);
    ret_policies[TROUPE_OUTCOME_FAILED] = builder_options_policy(options->on_failed, TROUPE_POLICY_FAIL);
}

/* ---- building -------------------------------------------------------------------------------- */

constexpr uint32_t BUILDER_CAPACITY = 16;

troupe_err_t troupe_protocol_create(const troupe_protocol_options_t *options, troupe_protocol_t **ret_protocol)
{
    troupe_protocol_options_t taken;
    if (ret_protocol == nullptr || builder_options_take(TRP_SIZED_READ(options), &taken) != TROUPE_OK) {
        return TROUPE_EINVAL;
    }

    troupe_protocol_t *protocol = trp_calloc(1, sizeof(*protocol));
    if (protocol == nullptr) {
        return TROUPE_ENOMEM;
    }

    protocol->options = taken;
    protocol->limits = (trp_scan_limits_t){.depth_max = taken.depth_max, .values_max = taken.values_max};
    builder_options_policies(&taken, protocol->policies);

    const char *text = nullptr;
    if (taken.has_error_key && !trp_protocol_can_say(protocol, taken.error_key, &text)) {
        trp_free(protocol);
        return TROUPE_EINVAL;
    }

    *ret_protocol = protocol;
    return TROUPE_OK;
}

void troupe_protocol_destroy(troupe_protocol_t **protocol)
{
    if (protocol == nullptr || *protocol == nullptr) {
        return;
    }

    troupe_protocol_t *gone = *protocol;
    *protocol = nullptr;
    trp_key_numbers_fini(&gone->numbers);
    trp_hash_table_fini(&gone->names);
    trp_protocol_stats_fini(&gone->counts);
    trp_scratch_pool_fini(&gone->scratches);
    trp_free(gone->steps);
    trp_free(gone->rows);
    trp_free(gone);
}

troupe_err_t trp_protocol_fail(troupe_protocol_t *protocol, troupe_err_t err, const char *format, ...)
{
    if (protocol->error == TROUPE_OK) {
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(protocol->problem, sizeof(protocol->problem), format, arguments);
        va_end(arguments);
        protocol->error = err;
    }

    return protocol->error;
}

const char *troupe_protocol_problem(const troupe_protocol_t *protocol)
{
    return protocol != nullptr ? protocol->problem : "";
}

/* Whether the protocol may still change. EBUSY: it is built; or else its first error. */
static troupe_err_t builder_check_open(const troupe_protocol_t *protocol)
{
    if (protocol->is_built) {
        return TROUPE_EBUSY;
    }
    return protocol->error;
}

/* ---- handlers -------------------------------------------------------------------------------- */

/* Whether the text needs no escaping in a JSON string. */
static bool builder_is_plain(const char *name)
{
    for (; *name != '\0'; name++) {
        if ((unsigned char)*name < ' ' || *name == '"' || *name == '\\') {
            return false;
        }
    }
    return true;
}

bool trp_protocol_can_say(const troupe_protocol_t *protocol, troupe_key_t key, const char **ret_text)
{
    if (trp_protocol_is_numbered(protocol)) {
        *ret_text = "its number is larger than keys can say";
        return key.number <= trp_protocol_number_max(protocol);
    }

    *ret_text = "it needs a name of 1 to 255 bytes";
    if (key.name == nullptr) {
        return false;
    }

    const size_t size = strlen(key.name);
    if (size == 0 || size > TROUPE_KEY_NAME_SIZE_MAX) {
        return false;
    }

    *ret_text = "in JSON its name must be UTF-8 without quotes, backslashes and control characters";
    return protocol->options.key_kind == TROUPE_KEY_NAME ||
           (trp_text_is_utf8(key.name, size) && builder_is_plain(key.name));
}

static const char *builder_check_fields(const troupe_handler_t *handler)
{
    const bool has_shape = handler->kinds != 0 || handler->fields != nullptr;
    if (handler->layout != nullptr && (handler->codec == TROUPE_CODEC_RAW || has_shape)) {
        return "a message of a contract is JSON or MessagePack, and has no kinds and fields here";
    }
    if ((handler->fields == nullptr) != (handler->field_len == 0) || handler->field_len > TROUPE_FIELDS_MAX) {
        return "its fields and their number don't fit";
    }
    if (handler->codec == TROUPE_CODEC_RAW && (handler->field_len > 0 || handler->kinds != 0)) {
        return "raw bytes have no kinds and no fields";
    }

    for (size_t i = 0; i < handler->field_len; i++) {
        if (handler->fields[i].name == nullptr) {
            return "a field has no name";
        }
    }
    return nullptr;
}

static const char *builder_check_middleware(const troupe_protocol_t *protocol, const troupe_handler_t *handler)
{
    if ((handler->middleware == nullptr) != (handler->middleware_len == 0) ||
        handler->middleware_len > TROUPE_MIDDLEWARE_MAX - protocol->use_len) {
        return "its middleware and their number don't fit";
    }

    for (size_t i = 0; i < handler->middleware_len; i++) {
        if (!TRP_SIZED_IS_VALID(&handler->middleware[i])) {
            return "a middleware has another size";
        }
    }
    return nullptr;
}

/* Validates one handler apart from the others. Returns the problem, or NULL. */
static const char *builder_check_handler(const troupe_protocol_t *protocol, const troupe_handler_t *handler)
{
    if (handler->handle == nullptr) {
        return "it has no function";
    }

    const troupe_key_t key = {.number = handler->number, .name = handler->name};
    const char *text = nullptr;
    if (!trp_protocol_can_say(protocol, key, &text)) {
        return text;
    }
    if (handler->name != nullptr && strlen(handler->name) > TROUPE_KEY_NAME_SIZE_MAX) {
        return "its name is too long";
    }

    if ((unsigned)handler->codec > TROUPE_CODEC_MSGPACK) {
        return "there is no such codec";
    }
    if (trp_protocol_is_member(protocol) && handler->codec != TROUPE_CODEC_JSON) {
        return "where keys are members, bodies are JSON";
    }
    if (handler->body_size_max != 0 && handler->body_size_max < handler->body_size_min) {
        return "its smallest body is larger than its largest";
    }

    text = builder_check_fields(handler);
    if (text != nullptr) {
        return text;
    }
    return builder_check_middleware(protocol, handler);
}

troupe_err_t troupe_protocol_add(troupe_protocol_t *protocol, const troupe_handler_t *handler)
{
    if (protocol == nullptr || !TRP_SIZED_IS_VALID(handler)) {
        return TROUPE_EINVAL;
    }
    TROUPE_TRY(builder_check_open(protocol));

    const char *name = handler->name != nullptr ? handler->name : "";
    const char *text = builder_check_handler(protocol, handler);
    if (text != nullptr) {
        return trp_protocol_fail(protocol, TROUPE_EINVAL, "handler %" PRIu32 " \"%.64s\": %s", handler->number, name,
                                 text);
    }
    if (protocol->len == TROUPE_HANDLERS_MAX) {
        return trp_protocol_fail(protocol, TROUPE_EFULL, "there are too many handlers");
    }

    /* The last row is kept for frames that no handler takes. */
    if (TRP_ARRAY_RESERVE(protocol->rows, protocol->capacity, protocol->len + 2, BUILDER_CAPACITY) != TROUPE_OK) {
        return trp_protocol_fail(protocol, TROUPE_ENOMEM, "out of memory");
    }

    protocol->rows[protocol->len] = (trp_protocol_row_t){.handler = *handler, .name = trp_view_from_string(name)};
    protocol->len += 1;
    return TROUPE_OK;
}

/* ---- middleware ------------------------------------------------------------------------------ */

troupe_err_t trp_protocol_add_step(troupe_protocol_t *protocol, const trp_step_t *step)
{
    TROUPE_TRY(builder_check_open(protocol));
    if (protocol->use_len == TROUPE_MIDDLEWARE_MAX) {
        return trp_protocol_fail(protocol, TROUPE_EFULL, "there are too many middleware");
    }

    protocol->uses[protocol->use_len] = *step;
    protocol->use_len += 1;
    return TROUPE_OK;
}

troupe_err_t troupe_protocol_use(troupe_protocol_t *protocol, const troupe_middleware_t *middleware)
{
    if (protocol == nullptr || !TRP_SIZED_IS_VALID(middleware)) {
        return TROUPE_EINVAL;
    }

    trp_step_t step = {
        .begin = middleware->begin,
        .end = middleware->end,
        .context = middleware->context,
        .is_early = middleware->is_early,
    };
    return trp_protocol_add_step(protocol, &step);
}

/* ---- compile --------------------------------------------------------------------------------- */

/* Compiles a protocol's handlers and middleware into flat tables. */

/* A placeholder for frames that match no handler. */
static const troupe_handler_t compile_no_handler = {.name = nullptr};

/* ---- keys ------------------------------------------------------------------------------------ */

static troupe_err_t compile_numbers(troupe_protocol_t *protocol)
{
    uint32_t max = 0;
    for (uint32_t i = 0; i < protocol->len; i++) {
        max = trp_max_u32(max, protocol->rows[i].handler.number);
    }
    TROUPE_TRY(trp_key_numbers_init(&protocol->numbers, protocol->len, max));

    for (uint32_t i = 0; i < protocol->len; i++) {
        uint32_t number = protocol->rows[i].handler.number;
        if (trp_key_numbers_find(&protocol->numbers, number) != TRP_ROW_NONE) {
            return trp_protocol_fail(protocol, TROUPE_EEXIST, "two handlers have the number %" PRIu32, number);
        }
        trp_key_numbers_add(&protocol->numbers, number, i);
    }

    return TROUPE_OK;
}

/* Handlers need unique names, even if frames select them by number. */
static troupe_err_t compile_names(troupe_protocol_t *protocol)
{
    TROUPE_TRY(trp_key_names_init(&protocol->names, protocol->len));

    for (uint32_t i = 0; i < protocol->len; i++) {
        trp_view_t name = protocol->rows[i].name;
        if (name.size == 0) {
            continue;
        }
        if (trp_key_names_find(&protocol->names, name) != TRP_ROW_NONE) {
            return trp_protocol_fail(protocol, TROUPE_EEXIST, "two handlers have the name \"%.*s\"", (int)name.size,
                                     (const char *)name.data);
        }
        trp_key_names_add(&protocol->names, name, i);
    }

    return TROUPE_OK;
}

/* ---- chains ---------------------------------------------------------------------------------- */

static trp_step_t *compile_chain_part(const troupe_protocol_t *protocol, const trp_protocol_row_t *row, bool is_early,
                                      trp_step_t *out)
{
    for (uint32_t i = 0; i < protocol->use_len; i++) {
        if (protocol->uses[i].is_early == is_early) {
            *out++ = protocol->uses[i];
        }
    }

    for (size_t i = 0; i < row->handler.middleware_len; i++) {
        const troupe_middleware_t *own = &row->handler.middleware[i];
        if (own->is_early == is_early) {
            *out++ = (trp_step_t){.begin = own->begin, .end = own->end, .context = own->context, .is_early = is_early};
        }
    }
    return out;
}

/* Returns where the next chain begins. */
static trp_step_t *compile_chain(const troupe_protocol_t *protocol, trp_protocol_row_t *row, trp_step_t *out)
{
    trp_step_t *middle = compile_chain_part(protocol, row, true, out);
    trp_step_t *end = middle;
    if (row->handler.handle != nullptr) {
        end = compile_chain_part(protocol, row, false, middle);
    }

    row->steps = out;
    row->early_len = (uint32_t)(middle - out);
    row->step_len = (uint32_t)(end - out);
    return end;
}

static troupe_err_t compile_check_row(troupe_protocol_t *protocol, const trp_protocol_row_t *row)
{
    if (protocol->use_len + row->handler.middleware_len > TROUPE_MIDDLEWARE_MAX) {
        return trp_protocol_fail(protocol, TROUPE_EFULL, "handler %" PRIu32 " \"%.64s\": there are too many middleware",
                                 row->handler.number, (const char *)row->name.data);
    }
    if (protocol->rate.per_s != 0 && row->handler.cost > protocol->rate.burst) {
        return trp_protocol_fail(protocol, TROUPE_EINVAL, "handler %" PRIu32 " \"%.64s\": it costs more than a burst",
                                 row->handler.number, (const char *)row->name.data);
    }

    return TROUPE_OK;
}

static troupe_err_t compile_chains(troupe_protocol_t *protocol)
{
    protocol->rows[protocol->len] =
        (trp_protocol_row_t){.handler = compile_no_handler, .name = trp_view_from_string("")};

    size_t step_len = 0;
    for (uint32_t i = 0; i <= protocol->len; i++) {
        TROUPE_TRY(compile_check_row(protocol, &protocol->rows[i]));
        step_len += protocol->use_len + protocol->rows[i].handler.middleware_len;
    }

    protocol->steps = trp_calloc(step_len + 1, sizeof(*protocol->steps));
    if (protocol->steps == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_step_t *out = protocol->steps;
    for (uint32_t i = 0; i <= protocol->len; i++) {
        out = compile_chain(protocol, &protocol->rows[i], out);
    }

    TRP_ASSERT(out <= protocol->steps + step_len);
    return TROUPE_OK;
}

/* ---- all ------------------------------------------------------------------------------------- */

static troupe_err_t compile_all(troupe_protocol_t *protocol)
{
    if (trp_protocol_is_numbered(protocol)) {
        TROUPE_TRY(compile_numbers(protocol));
    }
    TROUPE_TRY(compile_names(protocol));
    TROUPE_TRY(compile_chains(protocol));
    TROUPE_TRY(trp_protocol_stats_init(&protocol->counts, protocol->len + 1));
    return trp_scratch_pool_init(&protocol->scratches);
}

troupe_err_t troupe_protocol_build(troupe_protocol_t *protocol)
{
    if (protocol == nullptr) {
        return TROUPE_EINVAL;
    }
    TROUPE_TRY(builder_check_open(protocol));
    if (protocol->len == 0) {
        return trp_protocol_fail(protocol, TROUPE_EINVAL, "there are no handlers");
    }

    troupe_err_t err = compile_all(protocol);
    if (err != TROUPE_OK) {
        return trp_protocol_fail(protocol, err, "out of memory");
    }

    protocol->is_built = true;
    return TROUPE_OK;
}
