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
    size_t len = args_names(tool_common_flags, names, 0);
    len = args_names(command->flags, names, len);
    if (command->reach != TOOL_LOCAL) {
        len = args_names(tool_remote_flags, names, len);
    }
    if (command->reach >= TOOL_ANY_MEMBER) {
        len = args_names(tool_guest_flags, names, len);
    }

    char word[64];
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
    const char *suffix = is_time ? "_ms" : "";
    const uint64_t max = is_time ? TRP_ADMIN_TIMEOUT_MAX_MS : UINT32_MAX;

    uint64_t number = 0;
    if (trp_text_parse_setting(suffix, text, max, &number) != TROUPE_OK) {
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
    if (args->command->reach != TOOL_LOCAL && strstr(key, "cluster.seeds") == key) {
        args->is_guest = true;
    }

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
    if (args->command->reach == TOOL_LOCAL || !trp_program_is_switch(nullptr, name)) {
        return false;
    }

    return strcmp(next, "true") != 0 && strcmp(next, "false") != 0;
}

static void args_complain_bare(const char *name)
{
    char key[TRP_OPTION_KEY_SIZE_MAX];
    trp_option_show_key(key, sizeof(key), name);

    const char *end = strstr(key, "...");
    if (end == nullptr) {
        end = key + strlen(key);
    }

    tool_complain("--%s: give its value as --%.*s=VALUE", key, (int)(end - key), key);
}

/* One option of a node at argv[*at]; its value may be the argument after it. */
static bool args_take_setting(tool_args_t *args, int argc, char **argv, int *at)
{
    const char *name = argv[*at] + 2;
    if (strchr(name, '=') != nullptr) {
        args_add_setting(args, name, nullptr);
        return true;
    }

    const char *next = *at + 1 < argc ? argv[*at + 1] : nullptr;
    if (!args_is_bare(args, name, next)) {
        *at += 1;
        args_add_setting(args, name, next);
        return true;
    }

    if (!trp_program_is_switch(nullptr, name)) {
        args_complain_bare(name);
        return false;
    }

    args_add_setting(args, name, "true");
    return true;
}

/* One flag at argv[*at]; its value may be the argument after it. */
static bool args_take_flag(tool_args_t *args, int argc, char **argv, int *at)
{
    const char *name = argv[*at] + 2;
    const size_t size = strcspn(name, "=");
    const bool takes_settings = args->command->has_options || args->command->reach != TOOL_LOCAL;
    if (takes_settings && memchr(name, '.', size) != nullptr) {
        return args_take_setting(args, argc, argv, at);
    }

    const tool_flag_t *flag = args_find(args->command, name, size);
    if (flag == nullptr) {
        args_complain_flag(args->command, name);
        return false;
    }

    const char *value = name[size] == '=' ? name + size + 1 : nullptr;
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

/* Whether a word without a flag is probably meant as the configuration file. */
static bool args_seems_config(const tool_args_t *args, const char *item)
{
    if (!args->command->has_options) {
        return false;
    }
    return args->settings_len == 0 || strcmp(item, "-c") == 0 || access(item, F_OK) == 0;
}

static bool args_take_item(tool_args_t *args, const char *item, int at)
{
    /* Beside options and headers, the word may be a secret that has lost its flag. */
    if (args->len >= args->command->len_max &&
        (args->command->has_options || args->options_len + args->settings_len > 0)) {
        const char *advice = "put no blank after =, and quote a value that has blanks";
        if (args_seems_config(args, item)) {
            advice = "to read a configuration, give --config FILE";
        }
        tool_complain("%s: too many arguments, at number %d; %s", args->command->name, at + 1, advice);
        return false;
    }

    if (args->len >= args->command->len_max) {
        char shown[128];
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

    const bool pings_itself = strcmp(name, "ping") == 0 && args->len == 0;
    const bool leaves_itself = strcmp(name, "leave") == 0 && tool_flag(args, "node") == nullptr;
    if (pings_itself || leaves_itself) {
        return "with --seeds or --config, name a MEMBER of `troupe members`";
    }

    if ((strcmp(name, "tell") == 0 || strcmp(name, "ask") == 0) && args->items[0][0] == '/') {
        return "with --seeds or --config, name the actor's node too: troupe://host:port/user/x";
    }
    return nullptr;
}

static bool args_names_node(const tool_args_t *args)
{
    return args->socket != nullptr || args->via != nullptr || tool_flag(args, "at") != nullptr;
}

/* Returns NULL, or what is wrong with the flags that choose between a guest and a running node. */
static const char *args_find_guest_problem(const tool_args_t *args)
{
    if (args->is_guest && args_names_node(args)) {
        return "--seeds and --config do not go with --socket, --via or --at";
    }
    if (args->is_guest) {
        return args_why_no_guest(args);
    }
    if (args->command->reach != TOOL_LOCAL && args->settings_len > 0) {
        return "a node's options go only with --seeds or --config";
    }
    return nullptr;
}

static bool args_check_guest(const tool_args_t *args)
{
    const char *problem = args_find_guest_problem(args);
    if (problem != nullptr) {
        tool_complain("%s: %s", args->command->name, problem);
        return false;
    }

    const char *file = getenv("TROUPE_CONFIG"); /* NOLINT(concurrency-mt-unsafe) */
    const bool has_file = file != nullptr && file[0] != '\0';
    const bool asks_default_node = !args->is_guest && !args_names_node(args);
    if (has_file && asks_default_node && args->command->reach >= TOOL_ANY_MEMBER) {
        tool_complain("warning: this command asks this host's node, and ignores TROUPE_CONFIG; to "
                      "join that file's cluster, pass --config \"$TROUPE_CONFIG\"");
    }

    return true;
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
    args->options = nullptr;
    args->settings = nullptr;
}

const char *tool_item(const tool_args_t *args, size_t index, const char *fallback)
{
    return index < args->len ? args->items[index] : fallback;
}

const char *tool_flag(const tool_args_t *args, const char *name)
{
    const tool_flag_t *flag = args_find_in(args->command->flags, name, strlen(name));
    if (flag == nullptr) {
        return nullptr;
    }
    return args->given[flag - args->command->flags];
}

uint32_t tool_flag_number(const tool_args_t *args, const char *name, uint32_t fallback)
{
    const char *value = tool_flag(args, name);
    if (value == nullptr) {
        return fallback;
    }

    const tool_flag_t *flag = args_find_in(args->command->flags, name, strlen(name));
    uint32_t number = 0;
    if (!args_number(flag, value, &number)) {
        return fallback;
    }
    return number;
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

    if (strcmp(text, "0") != 0) {
        return TROUPE_EINVAL;
    }
    return TROUPE_OK;
}

/* ---- help -------------------------------------------------------------------------------------- */

static void help_flags(const tool_flag_t *flags)
{
    for (; flags->kind != TOOL_FLAG_END; flags++) {
        const char *gap = flags->value[0] != '\0' ? " " : "";
        char left[40];
        trp_text_format(left, sizeof(left), "--%s%s%s", flags->name, gap, flags->value);
        printf("  %-22s %s\n", left, flags->help);
    }
}

void tool_help(const tool_command_t *command)
{
    const char *gap = command->items[0] != '\0' ? " " : "";
    printf("troupe %s%s%s %s\n\n%c%s.\n", command->name, gap, command->items, "[flags]",
           command->summary[0] - 'a' + 'A', command->summary + 1);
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
        printf("\n%s", TOOL_REMOTE_HELP);
    }
    if (command->reach >= TOOL_ANY_MEMBER) {
        printf("%s", TOOL_GUEST_HELP);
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
