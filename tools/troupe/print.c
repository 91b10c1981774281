/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tables and JSON. */

#include "print.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "allocation.h"
#include "base/number.h"
#include "base/text.h"

constexpr int PRINT_COLUMNS_MAX = 20;
constexpr int PRINT_CELL_MAX = 100; /* Bytes of a cell in a table; more is cut out. */
constexpr int PRINT_CELL_TAIL = 32; /* So many of those bytes come from behind the cut. */

/* The number of printable bytes at the start. */
static size_t print_printable_run(const char *text, size_t size)
{
    size_t run = trp_text_skip_ascii(text, size);
    for (size_t step = 1; run < size && step > 0; run += step) {
        step = trp_text_printable_size(text + run, size - run);
    }
    return run;
}

/* Outside strings, JSON is ASCII, so only the characters of strings change. */
void print_json_text(const char *text, size_t size)
{
    for (size_t at = 0, step = 0; at < size; at += step) {
        const unsigned char byte = (unsigned char)text[at];
        step = print_printable_run(text + at, size - at);
        if (step > 0) {
            (void)fwrite(text + at, 1, step, stdout);
        } else if (byte == 0xc2 && at + 1 < size && ((unsigned char)text[at + 1] & 0xe0) == 0x80) {
            printf("\\u%04x", (unsigned char)text[at + 1]);
            step = 2;
        } else if (byte == 0xe2 && size - at >= 3 && trp_text_is_utf8(text + at, 3)) { /* From U+2028 to U+2069. */
            printf("\\u%04x",
                   0x2000u | ((unsigned char)text[at + 1] & 0x3fu) << 6 | ((unsigned char)text[at + 2] & 0x3fu));
            step = 3;
        } else {
            printf("\\u%04x", byte < 0x80 ? byte : 0xfffdu);
            step = 1;
        }
    }
}

void print_json(const cJSON *value)
{
    char *text = cJSON_PrintUnformatted(value);
    const char *shown = text != nullptr ? text : "null";
    print_json_text(shown, strlen(shown));
    putchar('\n');
    free(text);
}

bool print_message_json(const cJSON *answer)
{
    const char *text = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(answer, "json"));
    if (text != nullptr) {
        print_json_text(text, strlen(text));
    }
    return text != nullptr;
}

bool print_allows_json_answer(const char *type, const void *question, size_t size)
{
    static const char blanks[] = " \t\r\n\xef\xbb\xbf"; /* With a byte order mark. */
    char start[256] = "";
    if (type != nullptr && size > 0) {
        memcpy(start, question, trp_min(size, sizeof(start) - 1));
    }

    const char *at = start + strspn(start, blanks);
    const char *next = "";
    if (*at == '{') {
        next = at + 1 + strspn(at + 1, blanks);
    }
    return *next == '"' || *next == '}' || isatty(STDOUT_FILENO);
}

/* ---- bytes ------------------------------------------------------------------------------------- */

char *print_escaped(const char *text)
{
    size_t capacity = 4 * strlen(text) + 1;
    char *out = tool_alloc(capacity);
    trp_text_printable(out, capacity, text);
    return out;
}

static const char *print_hex_of(const cJSON *row, const char *key)
{
    const size_t size = strlen(key);
    const cJSON *item = nullptr;
    cJSON_ArrayForEach(item, row)
    {
        if (item->string != nullptr && strncmp(item->string, key, size) == 0 &&
            strcmp(item->string + size, "_hex") == 0) {
            return cJSON_GetStringValue(item);
        }
    }
    return nullptr;
}

static int print_digit(char c)
{
    return c <= '9' ? c - '0' : c - 'a' + 10;
}

static char *print_from_hex(const char *hex)
{
    size_t len = strlen(hex) / 2;
    char *out = tool_alloc(4 * len + 1);
    size_t used = 0;
    for (size_t i = 0; i < len; i++) {
        int c = print_digit(hex[2 * i]) << 4 | print_digit(hex[2 * i + 1]);
        bool is_plain = c >= ' ' && c < 127 && c != '\\';
        if (is_plain) {
            out[used++] = (char)c;
        } else {
            used += (size_t)snprintf(out + used, 5, "\\x%02x", c);
        }
    }

    out[used] = '\0';
    return out;
}

/* ---- cells ------------------------------------------------------------------------------------- */

constexpr size_t PRINT_NUMBER_SIZE = 32; /* Room for a whole number and its separators. */

/* The texts of an array, or the names and numbers of an object. */
static char *print_list(const cJSON *list)
{
    size_t room = 1;
    for (const cJSON *item = list->child; item != nullptr; item = item->next) {
        if (cJSON_IsString(item)) {
            room += strlen(item->valuestring) + 1;
        } else if (cJSON_IsNumber(item) && item->string != nullptr) {
            room += strlen(item->string) + PRINT_NUMBER_SIZE;
        }
    }

    char *joined = tool_alloc(room);
    size_t used = 0;
    for (const cJSON *item = list->child; item != nullptr; item = item->next) {
        if (cJSON_IsString(item)) {
            const char *comma = used > 0 ? "," : "";
            used += (size_t)snprintf(joined + used, room - used, "%s%s", comma, item->valuestring);
        } else if (cJSON_IsNumber(item) && item->string != nullptr) {
            const char *comma = used > 0 ? ", " : "";
            used += (size_t)snprintf(joined + used, room - used, "%s%s: %.0f", comma, item->string, item->valuedouble);
        }
    }
    joined[used] = '\0';

    char *out = print_escaped(joined);
    free(joined);
    return out;
}

/* The member, or its more readable form if the node has sent one. */
static const cJSON *print_member(const cJSON *row, const char *key)
{
    const cJSON *item = nullptr;
    if (strcmp(key, "body") == 0) {
        item = cJSON_GetObjectItemCaseSensitive(row, "json");
    } else if (strcmp(key, "version") == 0) {
        item = cJSON_GetObjectItemCaseSensitive(row, "version_hash");
    }

    if (item != nullptr) {
        return item;
    }
    return cJSON_GetObjectItemCaseSensitive(row, key);
}

char *print_cell(const cJSON *row, const char *key)
{
    const cJSON *item = print_member(row, key);
    if (item == nullptr) {
        const char *hex = print_hex_of(row, key);
        if (hex != nullptr) {
            return print_from_hex(hex);
        }
        return tool_strdup("");
    }

    if (cJSON_IsString(item)) {
        return print_escaped(item->valuestring);
    }
    if (cJSON_IsBool(item)) {
        return tool_strdup(cJSON_IsTrue(item) ? "yes" : "no");
    }
    if (cJSON_IsArray(item) || cJSON_IsObject(item)) {
        return print_list(item);
    }

    return cJSON_PrintUnformatted(item);
}

void print_fields(const cJSON *object)
{
    for (const cJSON *item = object->child; item != nullptr; item = item->next) {
        char *cell = print_cell(object, item->string);
        if (strcmp(item->string, "ok") != 0 && !cJSON_IsObject(item)) {
            printf("%-18s %s\n", item->string, cell);
        }
        free(cell);
    }
}

/* Prints the first character so that it cannot control a terminal, and returns its size. */
static size_t print_character(const char *text, size_t size)
{
    const bool is_crlf = text[0] == '\r' && size > 1 && text[1] == '\n';
    const bool is_layout = text[0] == '\n' || text[0] == '\t' || is_crlf;
    size_t step = 1;
    if (!is_layout) {
        step = trp_text_printable_size(text, size);
    }

    if (step == 0) {
        printf("\\x%02x", (unsigned char)text[0]);
        return 1;
    }

    (void)fwrite(text, 1, step, stdout);
    return step;
}

static void print_raw_text(const char *text, bool is_terminal)
{
    if (!is_terminal) {
        fputs(text, stdout);
        return;
    }

    for (size_t at = 0, size = strlen(text); at < size;) {
        at += print_character(text + at, size - at);
    }
}

static void print_raw_hex(const char *hex, bool is_terminal)
{
    char next[4]; /* The longest character of UTF-8. */
    const size_t len_max = is_terminal ? sizeof(next) : 1;
    for (size_t at = 0, size = strlen(hex) / 2; at < size;) {
        size_t len = 0;
        for (; len < len_max && at + len < size; len++) {
            const char *digits = hex + 2 * (at + len);
            next[len] = (char)(print_digit(digits[0]) << 4 | print_digit(digits[1]));
        }

        if (is_terminal) {
            at += print_character(next, len);
        } else {
            putchar(next[0]);
            at += 1;
        }
    }
}

void print_raw(const cJSON *row, const char *key)
{
    static int is_terminal = -1; /* Asked once, because `sub --raw` prints many bodies. */
    if (is_terminal < 0) {
        is_terminal = isatty(STDOUT_FILENO);
    }

    const char *text = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(row, key));
    if (text != nullptr) {
        print_raw_text(text, is_terminal != 0);
        return;
    }

    const char *hex = print_hex_of(row, key);
    if (hex != nullptr) {
        print_raw_hex(hex, is_terminal != 0);
    }
}

/* ---- tables ------------------------------------------------------------------------------------ */

/* Counts characters, not bytes: the continuation bytes of UTF-8 are left out. */
static size_t print_width(const char *text)
{
    size_t width = 0;
    for (; *text != '\0'; text++) {
        if (((unsigned char)*text & 0xc0) != 0x80) {
            width++;
        }
    }
    return width;
}

static void print_padded(FILE *out, const char *text, size_t width, bool to_right, bool is_last)
{
    const size_t pad = trp_sub_or_zero(width, print_width(text));
    if (to_right) {
        fprintf(out, "%*s%s", (int)pad, "", text);
    } else if (is_last) {
        fputs(text, out);
    } else {
        fprintf(out, "%s%*s", text, (int)pad, "");
    }

    fputs(is_last ? "\n" : "  ", out);
}

static char *print_table_cell(const cJSON *row, const print_column_t *column)
{
    char *cell = print_cell(row, column->key);
    if (strlen(cell) > PRINT_CELL_MAX && !cJSON_HasObjectItem(row, "json")) {
        /* The end stays, because long names often differ only there. */
        size_t end = PRINT_CELL_MAX - 3 - PRINT_CELL_TAIL;
        const char *tail = cell + strlen(cell) - PRINT_CELL_TAIL;

        /* It is longer than that. NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult) */
        while (end > 0 && ((unsigned char)cell[end] & 0xc0) == 0x80) {
            end -= 1; /* Not in the middle of a letter. */
        }
        while (((unsigned char)*tail & 0xc0) == 0x80) {
            tail += 1;
        }

        memset(cell + end, '.', 3);
        memmove(cell + end + 3, tail, strlen(tail) + 1);
    }

    return cell;
}

static void print_widths(const cJSON *rows, const print_column_t *columns, size_t len, size_t *ret_widths)
{
    for (size_t i = 0; i < len; i++) {
        ret_widths[i] = print_width(columns[i].title);
        for (const cJSON *row = rows->child; row != nullptr; row = row->next) {
            char *cell = print_table_cell(row, &columns[i]);
            ret_widths[i] = trp_max(ret_widths[i], print_width(cell));
            free(cell);
        }
    }
}

void print_table(const cJSON *rows, const print_column_t *columns, size_t len)
{
    print_table_to(stdout, rows, columns, len);
}

void print_table_to(FILE *out, const cJSON *rows, const print_column_t *columns, size_t len)
{
    if (!cJSON_IsArray(rows) || len > PRINT_COLUMNS_MAX) {
        return;
    }

    size_t widths[PRINT_COLUMNS_MAX];
    print_widths(rows, columns, len, widths);

    for (size_t i = 0; i < len; i++) {
        print_padded(out, columns[i].title, widths[i], columns[i].is_number, i + 1 == len);
    }

    for (const cJSON *row = rows->child; row != nullptr; row = row->next) {
        for (size_t i = 0; i < len; i++) {
            char *cell = print_table_cell(row, &columns[i]);
            print_padded(out, cell, widths[i], columns[i].is_number, i + 1 == len);
            free(cell);
        }
    }
}
