/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shows the configuration in force, or describes all options for the documentation. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>
#include <troupe/main.h>

#include "allocation.h"
#include "base/text.h"
#include "base/text_file.h"
#include "node/config/option.h"
#include "print.h"
#include "settings.h"
#include "tool.h"

constexpr size_t CONFIG_VALUE_SIZE = 65536;

static const char *config_source_name(troupe_config_source_t source)
{
    static const char *const names[] = {"default", "file", "environment", "flag"};
    return names[source];
}

/* ---- in force ----------------------------------------------------------------------------------- */

static void config_print(const char *key, const char *value, const char *source)
{
    char *shown = print_escaped(value);
    printf("%-30s %-24s %s\n", key, shown, source);
    free(shown);
}

static void config_add_json(cJSON *out, const char *key, const char *value, const char *source)
{
    cJSON *row = cJSON_CreateObject();
    cJSON_AddStringToObject(row, "key", key);
    cJSON_AddStringToObject(row, "value", value);
    cJSON_AddStringToObject(row, "source", source);
    cJSON_AddItemToArray(out, row);
}

/* Whether the setting of that name holds a secret where the path of a file belongs. */
static bool config_is_secret(const char *name, const char *path)
{
    if (strstr(path, "PRIVATE KEY-----") != nullptr) {
        return true;
    }
    return trp_option_is_secret_file(name) && path[0] != '\0' && !trp_text_is_path(path);
}

/* The value with "***" for what may be a secret in place of its file. Changes `value`. The result is static. */
static const char *config_hide(const char *key, char *value)
{
    static char shown[2 * CONFIG_VALUE_SIZE];
    const bool is_map = trp_option_find(key)->kind == TRP_OPTION_MAP;
    const char *separator = is_map ? "," : "";

    size_t size = 0;
    while (value != nullptr) {
        const char *item = strsep(&value, separator);
        const char *equals = strchr(item, '=');
        const char *path = item;
        if (is_map && equals != nullptr) {
            path = equals + 1;
        }

        const char *name = is_map ? item : key;
        const char *visible = path;
        if (config_is_secret(name, path)) {
            visible = "***";
        }

        const char *comma = value != nullptr ? "," : "";
        size +=
            trp_text_format(shown + size, sizeof(shown) - size, "%.*s%s%s", (int)(path - item), item, visible, comma);
    }

    return shown;
}

static void config_show(const tool_args_t *args, const troupe_config_t *config, char *value)
{
    cJSON *rows = nullptr;
    if (args->is_json) {
        rows = cJSON_CreateArray();
    }

    bool is_changed_only = tool_flag(args, "changed") != nullptr;
    for (size_t i = 0; troupe_config_option(i) != nullptr; i++) {
        troupe_config_source_t source = TROUPE_CONFIG_DEFAULT;
        const char *key = troupe_config_option(i)->key;
        if (troupe_config_get(config, key, value, CONFIG_VALUE_SIZE, &source) != TROUPE_OK ||
            (is_changed_only && source == TROUPE_CONFIG_DEFAULT)) {
            continue;
        }

        if (rows != nullptr) {
            config_add_json(rows, key, config_hide(key, value), config_source_name(source));
        } else {
            config_print(key, config_hide(key, value), config_source_name(source));
        }
    }

    if (rows != nullptr) {
        print_json(rows);
    }
    cJSON_Delete(rows);
}

/* ---- documentation ------------------------------------------------------------------------------- */

/* Text in a cell of a table. */
static void config_print_cell(const char *text)
{
    for (; *text != '\0'; text++) {
        if (*text == '|') {
            putchar('\\');
        }
        putchar(*text);
    }
}

static void config_describe(const troupe_config_option_t *option)
{
    char variable[128] = "";
    if (troupe_config_variable(option->key, variable, sizeof(variable)) != TROUPE_OK) {
        return;
    }

    const bool has_choices = option->choices[0] != '\0';
    printf("| `%s` | ", option->key);
    config_print_cell(has_choices ? option->choices : option->kind);
    if (option->max > option->min && !has_choices && strcmp(option->kind, "true or false") != 0) {
        printf(", %llu to %llu", (unsigned long long)option->min, (unsigned long long)option->max);
    }

    const char *quote = option->default_text[0] != '\0' ? "`" : "";
    printf(" | %s%s%s | ", quote, option->default_text, quote);
    config_print_cell(option->help);
    printf(" |\n");
}

static size_t config_section_size(const char *key)
{
    return strcspn(key, ".");
}

/* A table for each section. */
static void config_describe_all(void)
{
    const char *section = "";
    for (size_t i = 0; troupe_config_option(i) != nullptr; i++) {
        const troupe_config_option_t *option = troupe_config_option(i);
        size_t size = config_section_size(option->key);
        if (size != config_section_size(section) || memcmp(section, option->key, size) != 0) {
            section = option->key;
            const char *gap = i > 0 ? "\n" : "";
            printf("%s### %.*s\n\n| key | value | default | meaning |\n|---|---|---|---|\n", gap, (int)size, section);
        }
        config_describe(option);
    }
}

tool_exit_t tool_run_config(const tool_args_t *args)
{
    if (tool_flag(args, "markdown") != nullptr) {
        if (args->is_json) {
            tool_complain("config: --markdown and --json don't go together");
            return TOOL_USAGE;
        }
        config_describe_all();
        return TOOL_OK;
    }

    troupe_config_t *config = nullptr;
    char *value = tool_alloc(CONFIG_VALUE_SIZE);
    tool_exit_t code = tool_load_config(args, &config);
    if (code == TOOL_OK) {
        config_show(args, config, value);
    }

    troupe_config_destroy(&config);
    free(value);
    return code;
}
