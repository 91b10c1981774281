/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads arguments by the tables of commands.c, and writes the help from them. */

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "allocation.h"
#include "base/text.h"
#include "base/text_file.h"
#include "node/admin/admin_request.h"
#include "node/config/option.h"
#include "node/program/program_config.h"
#include "tool.h"

constexpr uint32_t ARGS_TIMEOUT_MS = 5000;

const tool_flag_t tool_common_flags[] = {
    {TOOL_FLAG_BOOL, "json", "", "machine-readable output"},
    {TOOL_FLAG_BOOL, "help", "", "this text"},
    {TOOL_FLAG_END, "", "", ""},
};

const tool_flag_t tool_remote_flags[] = {
    {TOOL_FLAG_TEXT, "socket", "PATH", "admin socket of the node"},
    {TOOL_FLAG_TEXT, "via", "NODE", "a node of `troupe ps`, by pid, program, name or address"},
    {TOOL_FLAG_MS, "timeout", "MS", "wait at most this long (5000)"},
    {TOOL_FLAG_END, "", "", ""},
};

const tool_flag_t tool_guest_flags[] = {
    {TOOL_FLAG_TEXT, "seeds", "ADDRESSES", "join as a guest by these servers: host:port,..."},
    {TOOL_FLAG_TEXT, "config", "FILE", "join as a guest with this YAML file, also a server's"},
    {TOOL_FLAG_END, "", "", ""},
};

void tool_complain(const char *format, ...)
{
    va_list args;
    va_start(args, format);
    trp_program_complain_va("troupe", format, args);
    va_end(args);
}

/* ---- finding ----------------------------------------------------------------------------------- */

static const tool_flag_t *args_find_in(const tool_flag_t *flags, const char *name, size_t size)
{
    for (; flags->kind != TOOL_FLAG_END; flags++) {
        if (strlen(flags->name) == size && memcmp(flags->name, name, size) == 0) {
            return flags;
        }
    }
    return nullptr;
}

static const tool_flag_t *args_find(const tool_command_t *command, const char *name, size_t size)
{
    const tool_flag_t *flag = args_find_in(command->flags, name, size);
    if (flag == nullptr) {
        flag = args_find_in(tool_common_flags, name, size);
    }
    if (flag == nullptr && command->reach != TOOL_LOCAL) {
        flag = args_find_in(tool_remote_flags, name, size);
    }
    if (flag == nullptr && command->reach != TOOL_LOCAL) { /* Some commands know these only to explain their refusal. */
        flag = args_find_in(tool_guest_flags, name, size);
    }
    return flag;
}

static size_t args_names(const tool_flag_t *flags, const char **names, size_t len)
{
    for (; flags->kind != TOOL_FLAG_END; flags++) {
        names[len] = flags->name;
        len += 1;
    }
    return len;
}

static void args_complain_flag(const tool_command_t *command, const char *name)
{
    const char *names[2 * TOOL_FLAGS_MAX];
    char word[64];
    size_t len = args_names(tool_common_flags, names, 0);
    len = args_names(command->flags, names, len);
    len = command->reach == TOOL_LOCAL ? len : args_names(tool_remote_flags, names, len);
    len = command->reach < TOOL_ANY_MEMBER ? len : args_names(tool_guest_flags, names, len);
    trp_option_show_key(word, sizeof(word), name);
    const char *near = trp_text_suggest(word, names, len);
    if (near == nullptr && command->has_options) {
        near = trp_option_suggest(word);
    }

    if (near != nullptr) {
        tool_complain("%s: unknown flag --%s; did you mean --%s?", command->name, word, near);
    } else {
        tool_complain("%s: unknown flag --%s; see `troupe %s --help`", command->name, word, command->name);
    }
}

/* ---- storing ----------------------------------------------------------------------------------- */

static bool args_number(const tool_flag_t *flag, const char *text, uint32_t *ret_number)
{
    const bool is_time = flag->kind == TOOL_FLAG_MS;
    uint64_t number = 0;
    if (trp_text_parse_setting(is_time ? "_ms" : "", text, is_time ? TRP_ADMIN_TIMEOUT_MAX_MS : UINT32_MAX, &number) !=
        TROUPE_OK) {
        return false;
    }

    *ret_number = (uint32_t)number;
    return true;
}

/* Any text is good, unless the flag takes a number. */
static bool args_is_good(const tool_flag_t *flag, const char *value)
{
    uint32_t number = 0;
    return (flag->kind != TOOL_FLAG_MS && flag->kind != TOOL_FLAG_NUMBER) || args_number(flag, value, &number);
}

/* Without a `value`, the key is "key=value". */
static void args_add_setting(tool_args_t *args, const char *key, const char *value)
{
    args->is_guest |= args->command->reach != TOOL_LOCAL && strstr(key, "cluster.seeds") == key;
    args->settings[args->settings_len++] = key;
    if (value != nullptr) {
        args->settings[args->settings_len++] = value;
    }
}

static bool args_store_common(tool_args_t *args, const tool_flag_t *flag, const char *value)
{
    if (strcmp(flag->name, "json") == 0) {
        args->is_json = true;
    } else if (strcmp(flag->name, "socket") == 0) {
        args->socket = value;
    } else if (strcmp(flag->name, "via") == 0) {
        args->via = value;
    } else if (strcmp(flag->name, "config") == 0) {
        args->config = value;
        args->is_guest = args->command->reach != TOOL_LOCAL;
    } else if (strcmp(flag->name, "seeds") == 0) {
        args_add_setting(args, "cluster.seeds", value);
    } else if (strcmp(flag->name, "timeout") == 0) {
        args->is_timed = true;
        return args_number(flag, value, &args->timeout_ms) && args->timeout_ms > 0;
    }

    return true;
}

static bool args_store(tool_args_t *args, const tool_flag_t *flag, const char *value)
{
    ptrdiff_t index = flag - args->command->flags;
    bool is_own = args_find_in(args->command->flags, flag->name, strlen(flag->name)) == flag;
    bool is_good = args_is_good(flag, value);

    if (flag->kind == TOOL_FLAG_MANY) {
        args->options[args->options_len] = value;
        args->options_len += 1;
        return true;
    }

    if (is_good && is_own) {
        args->given[index] = value;
    }
    if (is_good && args_store_common(args, flag, value)) {
        return true;
    }

    tool_complain("--%s: \"%s\" is no number, or out of range", flag->name, value);
    return false;
}

/* Whether an option without "=" has no value. `next` is NULL at the end. After a switch, it may be a topic or a body. */
static bool args_is_bare(const tool_args_t *args, const char *name, const char *next)
{
    if (next == nullptr || strncmp(next, "--", 2) == 0) {
        return true;
    }
    return args->command->reach != TOOL_LOCAL && trp_program_is_switch(nullptr, name) && strcmp(next, "true") != 0 &&
           strcmp(next, "false") != 0;
}

/* One flag at argv[*at]; its value may be the argument after it. */
static bool args_take_flag(tool_args_t *args, int argc, char **argv, int *at)
{
    const char *name = argv[*at] + 2;
    size_t size = strcspn(name, "=");
    const char *value = name[size] == '=' ? name + size + 1 : nullptr;
    if ((args->command->has_options || args->command->reach != TOOL_LOCAL) && memchr(name, '.', size) != nullptr) {
        const bool is_bare = value == nullptr && args_is_bare(args, name, *at + 1 < argc ? argv[*at + 1] : nullptr);
        if (is_bare && !trp_program_is_switch(nullptr, name)) {
            char key[TRP_OPTION_KEY_SIZE_MAX];
            trp_option_show_key(key, sizeof(key), name);
            const char *dots = strstr(key, "...");
            tool_complain("--%s: give its value as --%.*s=VALUE", key,
                          dots != nullptr ? (int)(dots - key) : (int)strlen(key), key);
            return false;
        }
        if (value != nullptr) {
            args_add_setting(args, name, nullptr);
        } else {
            args_add_setting(args, name, is_bare ? "true" : argv[++*at]);
        }
        return true;
    }

    const tool_flag_t *flag = args_find(args->command, name, size);
    if (flag == nullptr) {
        args_complain_flag(args->command, name);
        return false;
    }
    if (flag->kind == TOOL_FLAG_BOOL) {
        if (value != nullptr) {
            tool_complain("--%s takes no value", flag->name);
            return false;
        }
        return args_store(args, flag, "true");
    }

    if (value == nullptr && *at + 1 < argc) {
        *at += 1;
        value = argv[*at];
    }
    if (value == nullptr) {
        tool_complain("--%s wants a value: %s", flag->name, flag->value);
        return false;
    }
    return args_store(args, flag, value);
}

static bool args_take_item(tool_args_t *args, const char *item, int at)
{
    char shown[128];
    /* Beside options and headers, the word may be a secret that has lost its flag. */
    if (args->len >= args->command->len_max &&
        (args->command->has_options || args->options_len + args->settings_len > 0)) {
        const bool is_file = args->command->has_options &&
                             (args->settings_len == 0 || strcmp(item, "-c") == 0 || access(item, F_OK) == 0);
        tool_complain("%s: too many arguments, at number %d; %s", args->command->name, at + 1,
                      is_file ? "to read a configuration, give --config FILE"
                              : "put no blank after =, and quote a value that has blanks");
        return false;
    }

    if (args->len >= args->command->len_max) {
        tool_complain("%s: too many arguments, at \"%s\"; see `troupe %s --help`", args->command->name,
                      trp_text_hide_secret(shown, sizeof(shown), item), args->command->name);
        return false;
    }

    args->items[args->len] = item;
    args->len += 1;
    return true;
}

/* -h is what many try first; further on it may be a body. */
static bool args_is_help(const char *item, int at)
{
    return strcmp(item, "--help") == 0 || (at == 0 && strcmp(item, "-h") == 0);
}

/* Returns NULL, or why the command would only reach the guest itself. */
static const char *args_why_no_guest(const tool_args_t *args)
{
    const char *name = args->command->name;
    if (args->command->reach == TOOL_ONE_NODE) {
        return "this command is about one node, so --seeds and --config would only reach its own "
               "guest; run it on that node's host, or see `troupe top`";
    }
    if ((strcmp(name, "ping") == 0 && args->len == 0) ||
        (strcmp(name, "leave") == 0 && tool_flag(args, "node") == nullptr)) {
        return "with --seeds or --config, name a MEMBER of `troupe members`";
    }

    if ((strcmp(name, "tell") == 0 || strcmp(name, "ask") == 0) && args->items[0][0] == '/') {
        return "with --seeds or --config, name the actor's node too: troupe://host:port/user/x";
    }
    return nullptr;
}

static bool args_check_guest(const tool_args_t *args)
{
    const char *problem = args->is_guest ? args_why_no_guest(args) : nullptr;
    if (args->is_guest && (args->socket != nullptr || args->via != nullptr || tool_flag(args, "at") != nullptr)) {
        problem = "--seeds and --config do not go with --socket, --via or --at";
    } else if (!args->is_guest && args->command->reach != TOOL_LOCAL && args->settings_len > 0) {
        problem = "a node's options go only with --seeds or --config";
    }
    if (problem != nullptr) {
        tool_complain("%s: %s", args->command->name, problem);
    }

    const char *file = getenv("TROUPE_CONFIG"); /* NOLINT(concurrency-mt-unsafe) */
    const bool names_node = args->socket != nullptr || args->via != nullptr || tool_flag(args, "at") != nullptr;
    if (problem == nullptr && file != nullptr && file[0] != '\0' && !args->is_guest && !names_node &&
        args->command->reach != TOOL_LOCAL && args->command->reach != TOOL_ONE_NODE) {
        tool_complain("warning: this command asks this host's node, and ignores TROUPE_CONFIG; to "
                      "join that file's cluster, pass --config \"$TROUPE_CONFIG\"");
    }
    return problem == nullptr;
}

bool tool_args_parse(const tool_command_t *command, int argc, char **argv, tool_args_t *ret_args, bool *ret_is_help)
{
    memset(ret_args, 0, sizeof(*ret_args));
    ret_args->command = command;
    ret_args->timeout_ms = ARGS_TIMEOUT_MS;

    ret_args->options = calloc((size_t)argc + 1, sizeof(*ret_args->options));
    ret_args->settings = calloc(2 * (size_t)argc + 1, sizeof(*ret_args->settings));
    if (ret_args->options == nullptr || ret_args->settings == nullptr) {
        tool_exit_without_memory();
    }

    bool is_flags_end = false;
    bool is_good = true;
    *ret_is_help = false;
    for (int i = 0; i < argc && is_good; i++) {
        if (!is_flags_end && strcmp(argv[i], "--") == 0) {
            is_flags_end = true;
        } else if (!is_flags_end && args_is_help(argv[i], i)) {
            *ret_is_help = true;
            return true;
        } else if (!is_flags_end && strncmp(argv[i], "--", 2) == 0) {
            is_good = args_take_flag(ret_args, argc, argv, &i);
        } else {
            is_good = args_take_item(ret_args, argv[i], i);
        }
    }

    if (is_good && ret_args->socket != nullptr && ret_args->via != nullptr) {
        tool_complain("%s: give either --socket or --via", command->name);
        is_good = false;
    }

    if (is_good && ret_args->len < command->len_min) {
        tool_complain("%s: wants %s; see `troupe %s --help`", command->name, command->items, command->name);
        is_good = false;
    }

    return is_good && args_check_guest(ret_args);
}

void tool_args_fini(tool_args_t *args)
{
    free(args->options);
    free(args->settings);
    args->options = args->settings = nullptr;
}

const char *tool_flag(const tool_args_t *args, const char *name)
{
    const tool_flag_t *flag = args_find_in(args->command->flags, name, strlen(name));
    return flag != nullptr ? args->given[flag - args->command->flags] : nullptr;
}

uint32_t tool_flag_number(const tool_args_t *args, const char *name, uint32_t fallback)
{
    const char *value = tool_flag(args, name);
    uint32_t number = fallback;
    const tool_flag_t *flag = args_find_in(args->command->flags, name, strlen(name));
    return value != nullptr && args_number(flag, value, &number) ? number : fallback;
}

/* A number without a unit would be taken for the wrong one. */
troupe_err_t tool_parse_time(const char *text, uint64_t *ret_ms)
{
    static const struct {
        const char *name;
        uint64_t ms;
    } units[] = {{"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", 3600000}, {"d", 86400000}};

    const size_t digits = strspn(text, "0123456789");
    *ret_ms = 0;
    for (size_t i = 0; digits > 0 && digits < 10 && i < TRP_ARRAY_LEN(units); i++) {
        if (strcmp(text + digits, units[i].name) == 0) {
            *ret_ms = strtoull(text, nullptr, 10) * units[i].ms;
            return TROUPE_OK;
        }
    }
    return strcmp(text, "0") == 0 ? TROUPE_OK : TROUPE_EINVAL;
}

/* ---- help -------------------------------------------------------------------------------------- */

static void help_flags(const tool_flag_t *flags)
{
    for (; flags->kind != TOOL_FLAG_END; flags++) {
        char left[40];
        trp_text_format(left, sizeof(left), "--%s%s%s", flags->name, flags->value[0] != '\0' ? " " : "", flags->value);
        printf("  %-22s %s\n", left, flags->help);
    }
}

void tool_help(const tool_command_t *command)
{
    printf("troupe %s%s%s %s\n\n%c%s.\n", command->name, command->items[0] != '\0' ? " " : "", command->items,
           "[flags]", command->summary[0] - 'a' + 'A', command->summary + 1);
    if (command->help != nullptr) {
        printf("\n%s", command->help);
    }

    printf("\nFlags:\n");
    help_flags(command->flags);
    if (command->reach != TOOL_LOCAL) {
        help_flags(tool_remote_flags);
    }
    if (command->reach >= TOOL_ANY_MEMBER) {
        help_flags(tool_guest_flags);
    }
    help_flags(tool_common_flags);

    if (command->reach != TOOL_LOCAL) {
        printf("\n%s%s", TOOL_REMOTE_HELP, command->reach >= TOOL_ANY_MEMBER ? TOOL_GUEST_HELP : "");
    }
    if (command->has_options) {
        trp_program_config_help(nullptr);
    }
}

void tool_help_all(void)
{
    printf("troupe COMMAND [arguments]\n\nRuns a node of a Troupe cluster, and talks to running "
           "ones.\n\nCommands:\n");
    for (const tool_command_t *command = tool_commands; command->name != nullptr; command++) {
        char left[40];
        trp_text_format(left, sizeof(left), "%s %s", command->name, command->items);
        printf("  %-22s %s\n", left, command->summary);
    }

    printf("\n`troupe COMMAND --help` says more.\n"
           "`troupe help --man`, `--bash` and `--zsh` print the man page and the completions.\n");
}
