/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/options.h"

#include <troupe/backplane.h>

#include "base/number.h"
#include "base/sized.h"
#include "base/text.h"
#include "gateway/limits.h"
#include "hub/codec/json.h"

constexpr size_t OPTIONS_NAME_SIZE_MAX = 64;
#define OPTIONS_NAME_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
constexpr size_t OPTIONS_ENVELOPE_SIZE_MIN = 1024; /* Gap notices and sync messages must fit. */
constexpr size_t OPTIONS_STATE_SIZE_MAX = 4096;
constexpr size_t OPTIONS_MESSAGE_SIZE_MAX = 16u * 1024u * 1024u;

/* ---- defaults -------------------------------------------------------------------------------- */

static const char *text_or(const char *given, const char *otherwise)
{
    return given != nullptr ? given : otherwise;
}

static troupe_hub_limits_t limits_complete(const troupe_hub_limits_t *given)
{
    return (troupe_hub_limits_t){
        .message_size_max = trp_or(given->message_size_max, TROUPE_FRAME_SIZE_DEFAULT),
        .actions_max = trp_or(given->actions_max, 16),
        .commands_max = trp_or(given->commands_max, 4),
        .intake_max = trp_or(given->intake_max, 256),
        .wait_ms = trp_or(given->wait_ms, 5000),
        .action_ms = trp_or(given->action_ms, 300000),
        .broadcast_ms = trp_or(given->broadcast_ms, 10000),
    };
}

static void options_complete(troupe_hub_options_t *options)
{
    static const char *const error_names[TROUPE_HUB_ERROR_LEN] = {"invalid-action", "invalid-request",
                                                                  "authorization-required", "request-failed", "busy"};
    options->name = text_or(options->name, "hub");
    options->token_parameter = text_or(options->token_parameter, "token");
    options->error_prefix = text_or(options->error_prefix, "troupe");

    for (size_t i = 0; i < TROUPE_HUB_ERROR_LEN; i++) {
        options->error_names[i] = text_or(options->error_names[i], error_names[i]);
    }

    options->limits = limits_complete(&options->limits);
}

/* ---- validation ------------------------------------------------------------------------------ */

static bool is_array(const void *items, size_t len)
{
    return items != nullptr || len == 0;
}

/* Whether `first`, `glue` and `second` together form a valid name. */
static bool make_name(const char *first, const char *glue, const char *second)
{
    return trp_hub_is_name(troupe_text_from(first)) && trp_hub_is_name(troupe_text_from(second)) &&
           strlen(first) + strlen(glue) + strlen(second) <= TROUPE_HUB_NAME_SIZE_MAX;
}

static bool is_plain(const char *name)
{
    return name[0] != '@' && strchr(name, ':') == nullptr;
}

static const char *action_validate(const troupe_hub_handler_t *handler, const troupe_hub_action_t *action)
{
    if (!make_name(handler->name, ":", action->name)) {
        return "a name is missing or not UTF-8, or the two are longer than 254 bytes";
    }
    if (!is_plain(handler->name) || !is_plain(action->name)) {
        return "a name has a colon, or begins with @";
    }
    if (action->run == nullptr) {
        return "it has no `run`";
    }
    return nullptr;
}

static bool handler_check(const troupe_hub_handler_t *handler, size_t index, troupe_problem_t *ret_problem)
{
    if (handler->actions == nullptr || handler->action_len == 0 || !is_array(handler->filters, handler->filter_len)) {
        (void)trp_text_format(ret_problem->text, sizeof(ret_problem->text),
                              "handlers[%zu]: actions or filters are missing", index);
        return false;
    }

    for (size_t i = 0; i < handler->action_len; i++) {
        const char *text = action_validate(handler, &handler->actions[i]);
        if (text != nullptr) {
            (void)trp_text_format(ret_problem->text, sizeof(ret_problem->text), "handlers[%zu].actions[%zu]: %s", index,
                                  i, text);
            return false;
        }
    }

    return true;
}

static const char *words_validate(const troupe_hub_options_t *options)
{
    const size_t size = strlen(options->name);
    if (size == 0 || size > OPTIONS_NAME_SIZE_MAX || strspn(options->name, OPTIONS_NAME_LETTERS) != size) {
        return "name is not 1 to 64 letters, digits, - and _";
    }

    for (size_t i = 0; i < TROUPE_HUB_ERROR_LEN; i++) {
        if (!make_name(options->error_prefix, ":error:", options->error_names[i])) {
            return "error_prefix or one of error_names is empty, not UTF-8, or too long";
        }
    }

    for (size_t i = 0; i < options->group_rule_len; i++) {
        const troupe_hub_group_rule_t *rule = &options->group_rules[i];
        if (rule->prefix == nullptr || (rule->history_ms != 0 && rule->history_len == 0)) {
            return "one of group_rules has no prefix, or a history_ms and no history_len";
        }
    }
    return nullptr;
}

static bool backplane_check(const troupe_backplane_t *backplane)
{
    if (!TRP_SIZED_IS_VALID(backplane)) {
        return false;
    }

    const bool has_life_cycle =
        backplane->start != nullptr && backplane->stop != nullptr && backplane->destroy != nullptr;
    return has_life_cycle && backplane->publish != nullptr &&
           trp_or(backplane->policy.envelope_size_max, UINT32_MAX) >= OPTIONS_ENVELOPE_SIZE_MIN;
}

static const char *options_validate(const troupe_hub_options_t *options)
{
    if (!is_array(options->handlers, options->handler_len) || !is_array(options->filters, options->filter_len) ||
        !is_array(options->group_rules, options->group_rule_len)) {
        return "handlers, filters or group_rules are missing";
    }
    if (options->backplane != nullptr && !backplane_check(options->backplane)) {
        return "backplane has a wrong size or lacks a function, or its envelope_size_max is below 1 KiB";
    }
    if (options->state_size > OPTIONS_STATE_SIZE_MAX) {
        return "state_size is more than 4,096";
    }
    if (options->limits.message_size_max > OPTIONS_MESSAGE_SIZE_MAX) {
        return "limits.message_size_max is more than 16 MiB";
    }
    return words_validate(options);
}

troupe_err_t trp_hub_options_complete(const troupe_hub_options_t *given, troupe_hub_options_t *ret_options,
                                      troupe_problem_t *ret_problem)
{
    const char *text = "size is wrong; zero the struct first";
    given = TRP_SIZED_READ(given);
    if (given != nullptr) {
        *ret_options = *given;
        options_complete(ret_options);
        text = options_validate(ret_options);
    }

    if (text != nullptr) {
        (void)trp_text_copy(ret_problem->text, sizeof(ret_problem->text), text);
        return TROUPE_EINVAL;
    }

    for (size_t i = 0; i < given->handler_len; i++) {
        if (!handler_check(&given->handlers[i], i, ret_problem)) {
            return TROUPE_EINVAL;
        }
    }
    return TROUPE_OK;
}

size_t trp_hub_options_send_size(const troupe_hub_limits_t *limits)
{
    const uint64_t size = ((uint64_t)limits->actions_max + 2) * limits->message_size_max;
    return (size_t)trp_min(trp_max(size, (uint64_t)TRP_GATEWAY_SEND_SIZE), (uint64_t)SIZE_MAX / 2);
}

const troupe_hub_group_rule_t *trp_hub_options_rule(const troupe_hub_options_t *options, troupe_text_t group)
{
    static const troupe_hub_group_rule_t nothing = {
        .prefix = "", .has_presence = false, .history_len = 0, .history_ms = 0};

    for (size_t i = 0; i < options->group_rule_len; i++) {
        const troupe_text_t prefix = troupe_text_from(options->group_rules[i].prefix);
        if (prefix.size <= group.size &&
            troupe_text_equal(prefix, (troupe_text_t){.data = group.data, .size = prefix.size})) {
            return &options->group_rules[i];
        }
    }

    return &nothing;
}
