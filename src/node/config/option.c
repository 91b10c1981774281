/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of options in memory: finding, suggesting, showing; and parsing their values. */

#include "node/config/option.h"

#include <inttypes.h>
#include <string.h>

#include "base/ascii.h"
#include "base/assert.h"
#include "base/attr.h"
#include "base/text.h"
#include "base/text_file.h"
#include "node/config/option_table.h"
#include "node/discovery/address.h"

/* The names of the kinds, for --help and the manual. */
#define OPTION_KIND_TEXT_TEXT "text"
#define OPTION_KIND_TEXT_SECRET "secret"
#define OPTION_KIND_TEXT_PATH "path"
#define OPTION_KIND_TEXT_ADDRESS "address"
#define OPTION_KIND_TEXT_BOOL "true or false"
#define OPTION_KIND_TEXT_U32 "number"
#define OPTION_KIND_TEXT_SIZE "size"
#define OPTION_KIND_TEXT_ENUM "choice"
#define OPTION_KIND_TEXT_LIST "list"
#define OPTION_KIND_TEXT_ADDRESSES "list of addresses"
#define OPTION_KIND_TEXT_MAP "map"

static const trp_option_t option_table[] = {
#define OPTION_ROW(key, kind, field, fallback, min, max, choices, help)                                                \
    {{(key), OPTION_KIND_TEXT_##kind, (fallback), (choices), (help), (min), (max)},                                    \
     TRP_OPTION_##kind,                                                                                                \
     offsetof(trp_option_values_t, field),                                                                             \
     nullptr},
    TRP_OPTION_TABLE(OPTION_ROW)
#undef OPTION_ROW
};

size_t trp_option_len(void)
{
    return TRP_ARRAY_LEN(option_table);
}

const trp_option_t *trp_option_at(size_t index)
{
    return index < TRP_ARRAY_LEN(option_table) ? &option_table[index] : nullptr;
}

const trp_option_t *trp_option_find(const char *key)
{
    TRP_ASSERT(key != nullptr);

    for (size_t i = 0; i < TRP_ARRAY_LEN(option_table); i++) {
        const char *own = option_table[i].about.key;
        if (own[0] == key[0] && strcmp(own, key) == 0) {
            return &option_table[i];
        }
    }
    return nullptr;
}

size_t trp_option_index(const trp_option_t *option)
{
    TRP_ASSERT(option >= option_table);
    TRP_ASSERT(option < option_table + TRP_ARRAY_LEN(option_table));
    return (size_t)(option - option_table);
}

bool trp_option_is_section(const char *key)
{
    TRP_ASSERT(key != nullptr);

    size_t size = strlen(key);
    for (size_t i = 0; i < TRP_ARRAY_LEN(option_table); i++) {
        const char *other = option_table[i].about.key;
        if (strncmp(other, key, size) == 0 && other[size] == '.') {
            return true;
        }
    }
    return false;
}

static const char *option_last_part(const char *key)
{
    const char *dot = strrchr(key, '.');
    return dot != nullptr ? dot + 1 : key;
}

const char *trp_option_suggest(const char *key)
{
    TRP_ASSERT(key != nullptr);

    const char *keys[TRP_ARRAY_LEN(option_table)];
    const char *parts[TRP_ARRAY_LEN(option_table)];
    for (size_t i = 0; i < TRP_ARRAY_LEN(option_table); i++) {
        keys[i] = option_table[i].about.key;
        parts[i] = option_last_part(keys[i]);
    }

    /* Tries the same name in another section, then a typo in the whole key, and then a typo in its last part. */
    const char *word = option_last_part(key);
    for (size_t i = 0; i < TRP_ARRAY_LEN(option_table); i++) {
        if (strcmp(parts[i], word) == 0) {
            return keys[i];
        }
    }

    const char *near = trp_text_suggest(key, keys, TRP_ARRAY_LEN(option_table));
    if (near != nullptr) {
        return near;
    }

    const char *part = trp_text_suggest(word, parts, TRP_ARRAY_LEN(option_table));
    for (size_t i = 0; part != nullptr && i < TRP_ARRAY_LEN(option_table); i++) {
        if (parts[i] == part) {
            return keys[i];
        }
    }
    return nullptr;
}

const char *trp_option_show_key(char *out, size_t capacity, const char *key)
{
    size_t size = strspn(key, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    for (size_t i = 0; i < TRP_ARRAY_LEN(option_table); i++) {
        if (option_table[i].kind != TRP_OPTION_SECRET) {
            continue;
        }
        const char *name = option_table[i].about.key;
        const char *found = strstr(key, name);
        if (found == nullptr) {
            continue;
        }

        const size_t end = (size_t)(found - key) + strlen(name);
        if (end + strlen("_files") < size) {
            size = end; /* A shorter rest is a typing mistake. */
        }
    }

    const bool is_cut = key[size] != '\0' && key[size] != '=';
    const char *dots = is_cut ? "..." : "";
    (void)trp_text_format(out, capacity, "%.*s%s", (int)size, key, dots);
    return out;
}

bool trp_option_is_secret_file(const char *key)
{
    return strstr(key, "key_file") != nullptr || strstr(key, "token_file") != nullptr ||
           strstr(key, "url_file") != nullptr;
}

bool trp_option_is_list(const trp_option_t *option)
{
    TRP_ASSERT(option != nullptr);
    return option->kind == TRP_OPTION_LIST || option->kind == TRP_OPTION_ADDRESSES || option->kind == TRP_OPTION_MAP;
}

const troupe_config_option_t *troupe_config_option(size_t index)
{
    const trp_option_t *option = trp_option_at(index);
    return option != nullptr ? &option->about : nullptr;
}

troupe_err_t troupe_config_variable(const char *key, char *ret_text, size_t capacity)
{
    static const char prefix[] = "TROUPE_";
    if (key == nullptr || ret_text == nullptr) {
        return TROUPE_EINVAL;
    }

    size_t size = strlen(key);
    if (sizeof(prefix) + size > capacity) {
        return TROUPE_ETOOBIG;
    }

    memcpy(ret_text, prefix, sizeof(prefix) - 1);
    for (size_t i = 0; i <= size; i++) {
        char c = key[i];
        if (c >= 'a' && c <= 'z') {
            c = (char)(c - 'a' + 'A');
        } else if (c == '.') {
            c = '_';
        }
        ret_text[sizeof(prefix) - 1 + i] = c;
    }
    return TROUPE_OK;
}

static const void *option_field(const trp_option_t *option, const trp_option_values_t *values)
{
    if (option->variable != nullptr) {
        return option->variable;
    }
    return (const char *)values + option->offset;
}

static bool option_is_unset(const trp_option_t *option, const trp_option_values_t *values)
{
    const void *field = option_field(option, values);
    switch (option->kind) {
    case TRP_OPTION_U32:
    case TRP_OPTION_ENUM:
        return *(const uint32_t *)field == 0;
    case TRP_OPTION_SIZE:
        return *(const uint64_t *)field == 0;
    case TRP_OPTION_BOOL:
    case TRP_OPTION_LIST:
    case TRP_OPTION_ADDRESSES:
    case TRP_OPTION_MAP:
        return false;
    case TRP_OPTION_TEXT:
    case TRP_OPTION_SECRET:
    case TRP_OPTION_PATH:
    case TRP_OPTION_ADDRESS:
        break;
    }

    const char *text = *(const char *const *)field;
    return text == nullptr || text[0] == '\0';
}

/* ---- showing --------------------------------------------------------------------------------- */

/* Writes the choice of that number, counted from 1; "" when there is none. */
static void option_choice(const trp_option_t *option, uint32_t number, char ret_text[TRP_OPTION_KEY_SIZE_MAX])
{
    TRP_ASSERT(option->kind == TRP_OPTION_ENUM);

    ret_text[0] = '\0';
    if (number == 0) {
        return;
    }

    const char *from = option->about.choices;
    for (uint32_t i = 1; i < number; i++) {
        from = strchr(from, '|');
        if (from == nullptr) {
            return;
        }
        from++;
    }

    const size_t size = strcspn(from, "|");
    TRP_ASSERT(size < TRP_OPTION_KEY_SIZE_MAX);
    memcpy(ret_text, from, size);
    ret_text[size] = '\0';
}

static troupe_err_t option_show_list(const troupe_string_list_t *list, char *out, size_t capacity)
{
    size_t used = trp_text_copy(out, capacity, "");
    for (size_t i = 0; i < list->len; i++) {
        const char *comma = i > 0 ? "," : "";
        if (used + strlen(comma) + strlen(list->items[i]) >= capacity) {
            return TROUPE_ETOOBIG;
        }
        used += trp_text_format(out + used, capacity - used, "%s%s", comma, list->items[i]);
    }

    return TROUPE_OK;
}

troupe_err_t trp_option_show(const trp_option_t *option, const trp_option_values_t *values, char *ret_text,
                             size_t capacity)
{
    TRP_ASSERT(option != nullptr);
    TRP_ASSERT(values != nullptr);

    const void *field = option_field(option, values);
    if (trp_option_is_list(option)) {
        return option_show_list(field, ret_text, capacity);
    }

    char word[TRP_OPTION_KEY_SIZE_MAX] = "";
    const char *text = word;
    if (option->kind == TRP_OPTION_BOOL) {
        text = *(const bool *)field ? "true" : "false";
    } else if (option->kind == TRP_OPTION_U32) {
        trp_text_format(word, sizeof(word), "%" PRIu32, *(const uint32_t *)field);
    } else if (option->kind == TRP_OPTION_SIZE) {
        trp_text_format(word, sizeof(word), "%" PRIu64, *(const uint64_t *)field);
    } else if (option->kind == TRP_OPTION_ENUM) {
        option_choice(option, *(const uint32_t *)field, word);
    } else if (!option_is_unset(option, values)) {
        text = option->kind == TRP_OPTION_SECRET ? "***" : *(const char *const *)field;
    }

    return option_show_list(&(troupe_string_list_t){.items = &text, .len = 1}, ret_text, capacity);
}

/* ---- values ---------------------------------------------------------------------------------- */

/* Reads the values of options from text and says in plain words what is wrong with them. */

constexpr int OPTION_CHOICES_MAX = 16;
constexpr size_t OPTION_SECRET_FILE_SIZE_MAX = 65536;
constexpr size_t OPTION_SHOWN_SIZE = 64; /* Bytes of a wrong value that an error repeats. */

/* The state of one assignment. */
typedef struct option_job {
    const trp_option_t *option;
    trp_arena_t *arena;
    void *field;
    char *problem;
} option_job_t;

static troupe_err_t option_fail(const option_job_t *job, const char *value, const char *advice)
{
    char shown[OPTION_SHOWN_SIZE];
    char safe[2 * OPTION_SHOWN_SIZE];
    trp_text_hide_secret(safe, sizeof(safe), value);
    trp_text_escape(shown, sizeof(shown), safe, strlen(safe));
    trp_text_format(job->problem, TRP_OPTION_PROBLEM_SIZE, "\"%s\" %s", shown, advice);
    return TROUPE_ECONFIG;
}

/* ---- numbers --------------------------------------------------------------------------------- */

static uint64_t option_unit(const char *unit)
{
    static const struct {
        const char *name;
        uint64_t bytes;
    } units[] = {
        {"", 1},           {"B", 1},
        {"KiB", 1u << 10}, {"MiB", 1u << 20},
        {"GiB", 1u << 30}, {"TiB", UINT64_C(1) << 40},
        {"Ki", 1u << 10},  {"Mi", 1u << 20},
        {"Gi", 1u << 30},  {"Ti", UINT64_C(1) << 40},
        {"K", 1u << 10},   {"M", 1u << 20},
        {"G", 1u << 30},
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(units); i++) {
        if (trp_ascii_casecmp(units[i].name, unit) == 0) {
            return units[i].bytes;
        }
    }
    return 0;
}

troupe_err_t trp_option_parse_size(const char *text, uint64_t *ret_size)
{
    TRP_ASSERT(text != nullptr);
    TRP_ASSERT(ret_size != nullptr);

    char digits[24];
    size_t len = strspn(text, "0123456789");
    if (len >= sizeof(digits)) {
        return TROUPE_EINVAL;
    }

    memcpy(digits, text, len);
    digits[len] = '\0';

    uint64_t number = 0;
    uint64_t unit = option_unit(text + len + strspn(text + len, " "));
    if (unit == 0 || trp_text_parse_u64(digits, UINT64_MAX / unit, &number) != TROUPE_OK) {
        return TROUPE_EINVAL;
    }

    *ret_size = number * unit;
    return TROUPE_OK;
}

static troupe_err_t option_set_number(const option_job_t *job, const char *value)
{
    uint64_t number = 0;
    const troupe_config_option_t *about = &job->option->about;
    const bool is_size = job->option->kind == TRP_OPTION_SIZE;
    if (is_size && trp_option_parse_size(value, &number) != TROUPE_OK) {
        return option_fail(job, value, "is not a size; give bytes or a unit, such as 64MiB");
    }
    if (!is_size && trp_text_parse_setting(about->key, value, UINT64_MAX, &number) != TROUPE_OK) {
        bool is_time = trp_text_parse_setting(about->key, "1s", UINT64_MAX, &number) == TROUPE_OK;
        if (is_time) {
            return option_fail(job, value,
                               "is not a duration; give a whole number, or one with a unit, such as 1500ms or 5s");
        }
        return option_fail(job, value, "is no whole number; give digits only");
    }

    if (number < about->min || number > about->max) {
        char advice[128];
        trp_text_format(advice, sizeof(advice), "is out of range; give a number from %" PRIu64 " to %" PRIu64,
                        about->min, about->max);
        return option_fail(job, value, advice);
    }

    if (is_size) {
        *(uint64_t *)job->field = number;
    } else {
        *(uint32_t *)job->field = (uint32_t)number;
    }
    return TROUPE_OK;
}

static bool option_is_word(const char *value, const char *const *words, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (trp_ascii_casecmp(value, words[i]) == 0) {
            return true;
        }
    }
    return false;
}

static troupe_err_t option_set_bool(const option_job_t *job, const char *value)
{
    static const char *const trues[] = {"true", "yes", "on", "1"};
    static const char *const falses[] = {"false", "no", "off", "0"};
    const bool is_true = option_is_word(value, trues, TRP_ARRAY_LEN(trues));
    const bool is_false = option_is_word(value, falses, TRP_ARRAY_LEN(falses));
    if (!is_true && !is_false) {
        return option_fail(job, value, "is neither true nor false");
    }

    *(bool *)job->field = is_true;
    return TROUPE_OK;
}

/* ---- choices --------------------------------------------------------------------------------- */

static troupe_err_t option_set_choice(const option_job_t *job, const char *value)
{
    char texts[OPTION_CHOICES_MAX][TRP_OPTION_KEY_SIZE_MAX];
    const char *choices[OPTION_CHOICES_MAX];
    size_t len = 0;
    for (; len < OPTION_CHOICES_MAX; len++) {
        option_choice(job->option, (uint32_t)len + 1, texts[len]);
        choices[len] = texts[len];
        if (texts[len][0] == '\0') {
            break;
        }
        if (trp_ascii_casecmp(value, texts[len]) == 0) {
            *(uint32_t *)job->field = (uint32_t)len + 1;
            return TROUPE_OK;
        }
    }

    char advice[160];
    const char *near = trp_text_suggest(value, choices, len);
    if (near != nullptr) {
        trp_text_format(advice, sizeof(advice), "is none of %s; did you mean %s?", job->option->about.choices, near);
    } else {
        trp_text_format(advice, sizeof(advice), "is none of %s", job->option->about.choices);
    }
    return option_fail(job, value, advice);
}

/* ---- texts ----------------------------------------------------------------------------------- */

static troupe_err_t option_check_address(const option_job_t *job, const char *value)
{
    trp_node_address_t address;
    if (trp_node_address_parse(value, &address) != TROUPE_OK) {
        return option_fail(job, value, "is no address; give host:port, such as 127.0.0.1:7001");
    }
    return TROUPE_OK;
}

static troupe_err_t option_set_text(const option_job_t *job, const char *value)
{
    if (job->option->kind == TRP_OPTION_ADDRESS && value[0] != '\0' && option_check_address(job, value) != TROUPE_OK) {
        return TROUPE_ECONFIG;
    }

    char *kept = trp_arena_keep(job->arena, value, strlen(value));
    if (kept == nullptr) {
        return TROUPE_ENOMEM;
    }

    /* An empty text becomes NULL, like an unset field of troupe_node_options_t. */
    *(const char **)job->field = kept[0] != '\0' ? kept : nullptr;
    return TROUPE_OK;
}

/* ---- lists ----------------------------------------------------------------------------------- */

static troupe_err_t option_check_element(const option_job_t *job, const char *value)
{
    if (value == nullptr || value[0] == '\0') {
        return option_fail(job, "", "is an empty element; take it out");
    }
    if (job->option->kind == TRP_OPTION_ADDRESSES) {
        return option_check_address(job, value);
    }

    const char *equals = strchr(value, '=');
    bool is_pair = equals != nullptr && equals != value && equals[1] != '\0';
    if (job->option->kind == TRP_OPTION_MAP && !is_pair) {
        return option_fail(job, value, "has no value; give name=value");
    }
    return TROUPE_OK;
}

static troupe_err_t option_set_list(const option_job_t *job, const char *const *items, size_t len)
{
    const char **kept = nullptr;
    if (len > 0) {
        kept = trp_arena_take(job->arena, len, sizeof(*kept));
        if (kept == nullptr) {
            return TROUPE_ENOMEM;
        }
    }

    for (size_t i = 0; i < len; i++) {
        TROUPE_TRY(option_check_element(job, items[i]));
        kept[i] = trp_arena_keep(job->arena, items[i], strlen(items[i]));
        if (kept[i] == nullptr) {
            return TROUPE_ENOMEM;
        }
    }

    troupe_string_list_t list = {.items = kept, .len = len};
    *(troupe_string_list_t *)job->field = list;
    return TROUPE_OK;
}

/* ---- all kinds ------------------------------------------------------------------------------- */

troupe_err_t trp_option_assign(const trp_option_t *option, trp_option_values_t *values, trp_arena_t *arena,
                               const char *const *items, size_t len, char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    TRP_ASSERT(option != nullptr);
    TRP_ASSERT(trp_option_is_list(option) || len == 1);

    option_job_t job = {.option = option, .arena = arena, .field = option->variable, .problem = ret_problem};
    if (job.field == nullptr) {
        job.field = (char *)values + option->offset;
    }
    ret_problem[0] = '\0';

    switch (option->kind) {
    case TRP_OPTION_BOOL:
        return option_set_bool(&job, items[0]);
    case TRP_OPTION_U32:
    case TRP_OPTION_SIZE:
        return option_set_number(&job, items[0]);
    case TRP_OPTION_ENUM:
        return option_set_choice(&job, items[0]);
    case TRP_OPTION_LIST:
    case TRP_OPTION_ADDRESSES:
    case TRP_OPTION_MAP:
        return option_set_list(&job, items, len);
    case TRP_OPTION_TEXT:
    case TRP_OPTION_SECRET:
    case TRP_OPTION_PATH:
    case TRP_OPTION_ADDRESS:
        break;
    }

    return option_set_text(&job, items[0]);
}

/* Numbers go through their text, so that the same rules hold as in a file. */
static troupe_err_t option_adopt_scalar(const trp_option_t *option, const trp_option_values_t *from,
                                        trp_option_values_t *to, trp_arena_t *arena, char *ret_problem)
{
    char shown[TRP_OPTION_KEY_SIZE_MAX];
    const char *text = shown;
    if (option->kind <= TRP_OPTION_ADDRESS) {
        text = *(const char *const *)(const void *)((const char *)from + option->offset);
    } else if (trp_option_show(option, from, shown, sizeof(shown)) != TROUPE_OK || !shown[0]) {
        trp_text_copy(ret_problem, TRP_OPTION_PROBLEM_SIZE, "is out of range");
        return TROUPE_ECONFIG;
    }

    return trp_option_assign(option, to, arena, &text, 1, ret_problem);
}

troupe_err_t trp_option_adopt(const trp_option_t *option, const trp_option_values_t *from, trp_option_values_t *to,
                              trp_arena_t *arena, char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    TRP_ASSERT(option != nullptr);
    TRP_ASSERT(from != to);

    const void *field = (const char *)from + option->offset;
    if (trp_option_is_list(option)) {
        const troupe_string_list_t *list = field;
        if (list->items == nullptr && list->len > 0) {
            trp_text_copy(ret_problem, TRP_OPTION_PROBLEM_SIZE, "has a length and no elements");
            return TROUPE_ECONFIG;
        }
        return trp_option_assign(option, to, arena, list->items, list->len, ret_problem);
    }

    if (!option_is_unset(option, from)) {
        return option_adopt_scalar(option, from, to, arena, ret_problem);
    }

    const char *fallback = option->about.default_text;
    if (fallback[0] == '\0' && option->kind > TRP_OPTION_ADDRESS) {
        return TROUPE_OK;
    }
    return trp_option_assign(option, to, arena, &fallback, 1, ret_problem);
}

const char *trp_option_split(const char *pair, char *ret_name, size_t capacity)
{
    const char *equals = strchr(pair, '=');
    TRP_ASSERT(equals != nullptr); /* Adopted as a pair. */
    (void)trp_text_format(ret_name, capacity, "%.*s", (int)(equals - pair), pair);
    return equals + 1;
}

troupe_err_t trp_option_read_secret(const trp_option_secret_t *kind, const char *path, trp_arena_t *arena,
                                    const char **ret_line, char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t file;
    troupe_err_t err = trp_text_file_read_secret(&file, path, OPTION_SECRET_FILE_SIZE_MAX);

    const char *line = trp_text_file_next_line(&file);
    const bool is_good = line != nullptr && kind->is_good(line);
    if (!is_good || (kind->is_alone && trp_text_file_next_line(&file) != nullptr)) {
        const char *rule = err == TROUPE_OK ? kind->rule : nullptr;
        trp_text_file_explain(&file, path, rule, ret_problem, TRP_OPTION_PROBLEM_SIZE);
        return err == TROUPE_ENOMEM ? TROUPE_ENOMEM : TROUPE_ECONFIG;
    }

    *ret_line = trp_arena_keep(arena, line, strlen(line));
    if (*ret_line == nullptr) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

troupe_err_t trp_option_problem(char *out, troupe_err_t err, const char *key, const char *text)
{
    trp_text_format(out, TRP_OPTION_PROBLEM_SIZE, "%s: %s", key, text);
    return err;
}

bool trp_option_is_default(const trp_option_t *option, const trp_option_values_t *values)
{
    if (option_is_unset(option, values)) {
        return true;
    }

    char text[TRP_OPTION_KEY_SIZE_MAX];
    return trp_option_show(option, values, text, sizeof(text)) == TROUPE_OK &&
           strcmp(text, option->about.default_text) == 0;
}
