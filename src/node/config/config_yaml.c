/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sets options from a YAML file. Sections nest only as far as the table's keys have dots, which bounds the recursion. */

#include <limits.h>
#include <string.h>
#include <sys/stat.h>

#include "base/text.h"
#include "base/text_file.h"
#include "node/config/config_private.h"
#include "node/config/yaml_tree.h"

typedef struct config_reader {
    troupe_config_t *config;
    trp_arena_t arena; /* Holds the tree. */
    const char *origin;
} config_reader_t;

static trp_config_place_t config_place(const config_reader_t *reader, const trp_yaml_node_t *node)
{
    return (trp_config_place_t){.source = TROUPE_CONFIG_FILE, .origin = reader->origin, .line = node->line};
}

/* ---- values ---------------------------------------------------------------------------------- */

static troupe_err_t config_check_scalar(config_reader_t *reader, const char *key, const trp_yaml_node_t *node)
{
    const trp_config_place_t place = config_place(reader, node);
    if (node->kind > TRP_YAML_SCALAR) {
        return trp_config_complain(reader->config, &place, "%s: its elements must be plain values", key);
    }
    if (node->size > TROUPE_CONFIG_TEXT_SIZE_MAX || strlen(node->text) != node->size) {
        return trp_config_complain(reader->config, &place, "%s: longer than %u bytes, or with a zero byte in it", key,
                                   TROUPE_CONFIG_TEXT_SIZE_MAX);
    }

    if (node->tag != nullptr) {
        bool is_secret = trp_config_find(reader->config, key)->kind == TRP_OPTION_SECRET;
        const char *tag = is_secret ? "at its start" : node->tag;
        trp_config_warn(reader->config, &place, "%s: the tag %.40s has no effect", key, tag);
    }
    return TROUPE_OK;
}

/* One element of a sequence, or "name=value" of a mapping. */
static troupe_err_t config_read_element(config_reader_t *reader, const char *key, const trp_yaml_item_t *item,
                                        const char **ret_text)
{
    TROUPE_TRY(config_check_scalar(reader, key, item->value));
    if (item->key == nullptr) {
        *ret_text = item->value->text;
        return TROUPE_OK;
    }

    TROUPE_TRY(config_check_scalar(reader, key, item->key));
    char pair[2 * TROUPE_CONFIG_TEXT_SIZE_MAX + 2];
    size_t size = trp_text_format(pair, sizeof(pair), "%s=%s", item->key->text, item->value->text);
    *ret_text = trp_arena_keep(&reader->arena, pair, size);
    if (*ret_text == nullptr) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

/* Such an option is a list in a file, and one text with commas in the node's options. */
static bool config_is_joined(const trp_option_t *option)
{
    return strcmp(option->about.key, "nats.websocket_origins") == 0;
}

static troupe_err_t config_read_list(config_reader_t *reader, const trp_option_t *option, const trp_yaml_node_t *list)
{
    const trp_config_place_t place = config_place(reader, list);
    const char *items[TROUPE_CONFIG_LIST_LEN_MAX];
    size_t len = 0;
    for (const trp_yaml_item_t *item = list->items; item != nullptr; item = item->next) {
        if (item->value->kind == TRP_YAML_NULL && item->value->size > 0) {
            continue;
        }
        if (len == TROUPE_CONFIG_LIST_LEN_MAX) {
            return trp_config_complain(reader->config, &place, "%s: more than %u elements", option->about.key,
                                       TROUPE_CONFIG_LIST_LEN_MAX);
        }

        TROUPE_TRY(config_read_element(reader, option->about.key, item, &items[len]));
        len++;
    }

    if (!config_is_joined(option)) {
        return trp_config_assign(reader->config, &place, option, items, len);
    }

    char text[TROUPE_CONFIG_TEXT_SIZE_MAX + 2] = ""; /* A text that is cut off is too long. */
    for (size_t i = 0, size = 0; i < len; i++) {
        const char *separator = i > 0 ? "," : "";
        size += trp_text_format(text + size, sizeof(text) - size, "%s%s", separator, items[i]);
    }

    return trp_config_assign_text(reader->config, &place, option, text);
}

/* Only the program knows whether the blanks around its own text have a meaning. The value must not be empty. */
static bool config_keeps_blanks(const trp_option_t *option, const trp_yaml_node_t *value)
{
    if (!value->is_quoted || option->variable == nullptr || option->kind > TRP_OPTION_SECRET) {
        return false;
    }
    return strchr(" \t\r\n", value->text[0]) != nullptr || strchr(" \t\r\n", value->text[value->size - 1]) != nullptr;
}

static const char *config_shape_name(const trp_option_t *option)
{
    if (option->kind == TRP_OPTION_MAP) {
        return "a mapping, such as {name: value}";
    }
    if (trp_option_is_list(option)) {
        return "a list, such as [a, b]";
    }
    return "one plain value";
}

static troupe_err_t config_read_value(config_reader_t *reader, const trp_option_t *option, const trp_yaml_item_t *item)
{
    const trp_yaml_node_t *value = item->value;
    const trp_yaml_node_t *shown = value->size > 0 ? value : item->key;
    const trp_config_place_t place = config_place(reader, shown);
    const char *key = option->about.key;

    if (value->kind <= TRP_YAML_SCALAR && value->size == 0) {
        const char *advice = option->kind == TRP_OPTION_SECRET ? "; quote a value that begins with !, & or #" : "";
        trp_config_warn(reader->config, &place, "%s: has no value, and counts as not set%s", key, advice);
        return TROUPE_OK;
    }
    if (value->kind == TRP_YAML_NULL) {
        return TROUPE_OK;
    }

    if (value->kind == TRP_YAML_SCALAR) {
        TROUPE_TRY(config_check_scalar(reader, key, value));
        if (config_keeps_blanks(option, value)) {
            return trp_config_assign_verbatim(reader->config, &place, option, &value->text, 1);
        }
        return trp_config_assign_text(reader->config, &place, option, value->text);
    }

    const bool is_map = option->kind == TRP_OPTION_MAP;
    if ((trp_option_is_list(option) || config_is_joined(option)) && (value->kind == TRP_YAML_MAPPING) == is_map) {
        return config_read_list(reader, option, value);
    }
    return trp_config_complain(reader->config, &place, "%s: must be %s", key, config_shape_name(option));
}

/* ---- sections -------------------------------------------------------------------------------- */

static troupe_err_t config_read_mapping(config_reader_t *reader, const char *section, const trp_yaml_node_t *mapping);

static bool config_is_misspelt(const char *option, const char *section, const char *name)
{
    char known[TRP_OPTION_KEY_SIZE_MAX];
    char key[TRP_OPTION_KEY_SIZE_MAX * 2];
    trp_text_format(known, sizeof(known), "%.*s", (int)strcspn(option, "."), option);
    trp_text_format(key, sizeof(key), "%s.%s", known, name);
    return strcmp(key, option) == 0 && trp_text_suggest(section, (const char *const[]){known}, 1) != nullptr;
}

/* Whether the key is a known one but for a typo in its section, as in clustr.seeds. */
static bool config_has_misspelt_section(const troupe_config_t *config, const char *section, const char *name)
{
    for (size_t i = 0; i < trp_option_len(); i++) {
        if (config_is_misspelt(trp_option_at(i)->about.key, section, name)) {
            return true;
        }
    }

    for (const trp_config_setting_t *own = config->settings; own != nullptr; own = own->next) {
        if (config_is_misspelt(own->declared.key, section, name)) {
            return true;
        }
    }
    return false;
}

/* Whether an unknown key may be a setting of another program. `name` is the key's part after the section, or NULL. */
static bool config_is_foreign(const troupe_config_t *config, const char *section, const char *name,
                              const trp_yaml_node_t *value)
{
    if (trp_config_is_section(config, section)) {
        return false;
    }
    if (name != nullptr) {
        return !config_has_misspelt_section(config, section, name);
    }
    if (value->kind != TRP_YAML_MAPPING) {
        return false;
    }

    for (const trp_yaml_item_t *item = value->items; item != nullptr; item = item->next) {
        if (item->key->kind == TRP_YAML_SCALAR && config_has_misspelt_section(config, section, item->key->text)) {
            return false;
        }
    }
    return true;
}

static troupe_err_t config_skip_section(troupe_config_t *config, const trp_config_place_t *place, const char *section)
{
    trp_config_skipped_t **last = &config->skipped;
    for (; *last != nullptr; last = &(*last)->next) {
        if (strcmp((*last)->section, section) == 0) {
            return TROUPE_OK;
        }
    }

    trp_config_skipped_t *skipped = trp_arena_take(&config->arena, 1, sizeof(*skipped));
    if (skipped == nullptr) {
        return TROUPE_ENOMEM;
    }

    *skipped = (trp_config_skipped_t){.origin = place->origin, .line = place->line};
    trp_option_show_key(skipped->section, sizeof(skipped->section), section);
    *last = skipped;
    return TROUPE_OK;
}

/* A guest may read the file of a server, whose program has settings of its own. */
static troupe_err_t config_read_unknown(troupe_config_t *config, const trp_config_place_t *place, const char *key,
                                        const trp_yaml_node_t *value)
{
    char section[TRP_OPTION_KEY_SIZE_MAX * 2];
    const char *dot = strchr(key, '.');
    trp_text_format(section, sizeof(section), "%.*s", (int)strcspn(key, "."), key);

    /* Top-level keys that begin with x- hold anchors, as in Compose files. */
    if (strncmp(key, "x-", 2) == 0) {
        return TROUPE_OK;
    }

    if (config->allows_unknown_keys && trp_option_is_section(section)) {
        trp_config_warn(config, place, "an unknown key of the section %s is ignored", section);
        return TROUPE_OK;
    }

    if (config->allows_unknown_keys) {
        const bool is_section = dot != nullptr || value->kind == TRP_YAML_MAPPING;
        if (!is_section) {
            return TROUPE_OK;
        }
        return config_skip_section(config, place, section);
    }

    const char *name = dot != nullptr ? dot + 1 : nullptr;
    if (config->values.node.guest && config_is_foreign(config, section, name, value)) {
        return config_skip_section(config, place, section);
    }

    /* A lone word may be a secret that a comma has cut off. */
    if (value->kind == TRP_YAML_NULL && strchr(key, ':') == nullptr && trp_config_suggest(config, key) == nullptr) {
        return trp_config_complain(config, place, "unknown key without a value; quote a value that has a comma");
    }
    return trp_config_complain_key(config, place, key);
}

static troupe_err_t config_read_entry(config_reader_t *reader, const char *section, const trp_yaml_item_t *item)
{
    troupe_config_t *config = reader->config;
    const trp_config_place_t place = config_place(reader, item->key);
    const bool is_top = section[0] == '\0';
    if (item->key->kind > TRP_YAML_SCALAR || strlen(item->key->text) != item->key->size) {
        const char *where = is_top ? "top level" : section;
        return trp_config_complain(config, &place, "%s: a key must be a plain word", where);
    }

    const char *dot = is_top ? "" : ".";
    char key[TRP_OPTION_KEY_SIZE_MAX * 2];
    trp_text_format(key, sizeof(key), "%s%s%s", section, dot, item->key->text);

    const trp_option_t *option = trp_config_find(config, key);
    if (option != nullptr) {
        trp_config_mark_t *mark = trp_config_mark_of(config, option);
        if (mark->reading == config->reading) {
            return trp_config_complain(config, &place, "%s: is given twice in this file", key);
        }
        mark->reading = config->reading;
        return config_read_value(reader, option, item);
    }

    if (!trp_config_is_section(config, key)) {
        return config_read_unknown(config, &place, key, item->value);
    }
    if (item->value->kind == TRP_YAML_MAPPING) {
        return config_read_mapping(reader, key, item->value);
    }
    if (item->value->kind == TRP_YAML_NULL || (item->value->kind == TRP_YAML_SCALAR && item->value->size == 0)) {
        return TROUPE_OK;
    }

    return trp_config_complain(config, &place, "%s: is a section; write its keys below it, indented", key);
}

/* Goes on after a complaint, so that all errors are reported at once. */
static troupe_err_t config_read_mapping(config_reader_t *reader, const char *section, const trp_yaml_node_t *mapping)
{
    for (const trp_yaml_item_t *item = mapping->items;
         item != nullptr && reader->config->problems_len <= TRP_CONFIG_PROBLEMS_MAX; item = item->next) {
        troupe_err_t err = config_read_entry(reader, section, item);
        if (err != TROUPE_OK && err != TROUPE_ECONFIG) {
            return err;
        }
    }

    return trp_config_verdict(reader->config);
}

/* ---- documents ------------------------------------------------------------------------------- */

static bool config_is_text(const char *line, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        const unsigned char c = (unsigned char)line[i];
        const bool is_control = c < ' ' || c == 127;
        if (is_control && c != '\t' && c != '\r') {
            return false;
        }
    }
    return trp_text_is_utf8(line, size);
}

/* The first line with a control character or invalid UTF-8, where the parser would stop without an error; or 0. */
static uint32_t config_find_bad_line(const char *text)
{
    for (uint32_t line = 1; *text != '\0'; line++) {
        size_t size = strcspn(text, "\n");
        if (!config_is_text(text, size)) {
            return line;
        }

        text += size;
        if (*text != '\0') {
            text++;
        }
    }

    return 0;
}

/* After a refusal, names the first no-break space or comment of JavaScript. The parser takes both for parts of a value,
 * so its own complaint points elsewhere. */
static void config_explain_refusal(config_reader_t *reader, const char *text)
{
    trp_config_place_t place = {.source = TROUPE_CONFIG_FILE, .origin = reader->origin, .line = 1};
    const char *cause = nullptr;
    char closer = '\0'; /* Ends the current quote or comment. */
    for (const char *at = text; *at != '\0' && cause == nullptr; at++) {
        const bool is_start = at == text || strchr(" \t\n,[]{}\"", at[-1]) != nullptr;
        const bool opens_quote = *at == '"' || (is_start && *at == '\'');
        if (*at == '\n') {
            place.line++;
        }

        if (closer != '\0') {
            if (*at == closer || *at == '\n') {
                closer = '\0';
            }
        } else if (opens_quote) {
            closer = *at;
        } else if (is_start && *at == '#') {
            closer = '\n';
        } else if (strncmp(at, "\xc2\xa0", 2) == 0) {
            cause = "has a no-break space (U+00A0); replace it with a plain space";
        } else if (is_start && (strncmp(at, "//", 2) == 0 || strncmp(at, "/*", 2) == 0)) {
            cause = "has a comment in the style of JavaScript; begin it with # instead";
        }
    }

    if (cause != nullptr) {
        (void)trp_config_complain(reader->config, &place, "%s", cause);
    }
}

static troupe_err_t config_read_document(config_reader_t *reader, const trp_text_file_t *file)
{
    trp_config_place_t place = {
        .source = TROUPE_CONFIG_FILE, .origin = reader->origin, .line = config_find_bad_line(file->text)};
    if (place.line > 0) {
        return trp_config_complain(reader->config, &place, "has bytes that are not valid UTF-8");
    }

    const trp_yaml_node_t *root = nullptr;
    trp_yaml_problem_t problem;
    troupe_err_t err = trp_yaml_parse(&reader->arena, file->text, file->size, &root, &problem);
    if (err == TROUPE_ECONFIG) {
        place.line = problem.line;
        return trp_config_complain(reader->config, &place, "%s", problem.text);
    }

    if (err != TROUPE_OK || root == nullptr || root->kind == TRP_YAML_NULL) {
        return err;
    }

    place.line = root->line;
    if (root->kind == TRP_YAML_MAPPING) {
        return config_read_mapping(reader, "", root);
    }
    return trp_config_complain(reader->config, &place, "a configuration is a mapping of sections, such as cluster:");
}

/* `err` is the result of reading the file. */
static troupe_err_t config_load(troupe_config_t *config, const char *origin, const trp_text_file_t *file,
                                troupe_err_t err)
{
    trp_config_begin(config);
    config->reading += 1;

    config_reader_t reader = {
        .config = config, .arena = TRP_ARENA_INIT, .origin = trp_arena_keep(&config->arena, origin, strlen(origin))};
    if (reader.origin == nullptr || err == TROUPE_ENOMEM) {
        return TROUPE_ENOMEM;
    }

    if (err != TROUPE_OK) {
        const trp_config_place_t place = {.source = TROUPE_CONFIG_FILE, .origin = origin, .line = file->line};
        return trp_config_complain(config, &place, "%s", file->problem);
    }

    err = config_read_document(&reader, file);
    if (err == TROUPE_ECONFIG) {
        config_explain_refusal(&reader, file->text);
    }

    trp_arena_fini(&reader.arena);
    return err;
}

troupe_err_t troupe_config_load_text(troupe_config_t *config, const char *origin, const char *text, size_t size)
{
    const bool lacks_text = text == nullptr && size > 0;
    if (config == nullptr || origin == nullptr || lacks_text) {
        return TROUPE_EINVAL;
    }

    if (size > TROUPE_CONFIG_FILE_SIZE_MAX) {
        const trp_config_place_t place = {.source = TROUPE_CONFIG_FILE, .origin = origin, .line = 0};
        trp_config_begin(config);
        return trp_config_complain(config, &place, "is larger than %u bytes", TROUPE_CONFIG_FILE_SIZE_MAX);
    }

    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t file;
    troupe_err_t err = trp_text_file_decode(&file, text, size);
    return config_load(config, origin, &file, err);
}

/* Returns NULL for the working directory, and for a pipe, which lies in no folder. */
static const char *config_folder_of(const char *path, char out[PATH_MAX])
{
    struct stat about;
    const char *slash = strrchr(path, '/');
    if (slash == nullptr || stat(path, &about) != 0 || !S_ISREG(about.st_mode)) {
        return nullptr;
    }

    (void)trp_text_format(out, PATH_MAX, "%.*s", (int)(slash - path), path);
    return out;
}

troupe_err_t troupe_config_load_file(troupe_config_t *config, const char *path)
{
    if (config == nullptr || path == nullptr) {
        return TROUPE_EINVAL;
    }

    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t file;
    troupe_err_t err = trp_text_file_read(&file, path, TROUPE_CONFIG_FILE_SIZE_MAX);

    char folder[PATH_MAX];
    config->folder = config_folder_of(path, folder);
    err = config_load(config, path, &file, err);
    config->folder = nullptr;
    return err;
}
