/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "c_text.h"

#include <string.h>

#include "base/text.h"
#include "builtin.h"

constexpr uint32_t C_WIDTH = 100;
constexpr uint32_t C_INDENT = 4;

const char *trc_c_name(trp_arena_t *arena, const trc_declaration_t *declaration)
{
    return trc_arena_format(arena, "%s_%s", declaration->contract->name.text, declaration->name.text);
}

const char *trc_c_upper(trp_arena_t *arena, const char *name)
{
    char *upper = trc_arena_text(arena, name, strlen(name));
    for (char *at = upper; *at != '\0'; at++) {
        if (*at >= 'a' && *at <= 'z') {
            *at = (char)(*at - 'a' + 'A');
        }
    }
    return upper;
}

const char *trc_c_guard(trp_arena_t *arena, const trc_contract_t *contract)
{
    return trc_arena_format(arena, "%s_TROUPE_H", trc_c_upper(arena, contract->name.text));
}

const char *trc_c_type(trp_arena_t *arena, const trc_type_t *type)
{
    if (type->path.target != nullptr) {
        return trc_arena_format(arena, "%s_t", trc_c_name(arena, type->path.target));
    }
    return trc_builtin_find(type->path.name.text)->c_name;
}

/* ---- comments ---------------------------------------------------------------------------------- */

bool trc_c_can_include(const char *path)
{
    size_t size = strlen(path);
    if (strpbrk(path, "\"\\") != nullptr || strstr(path, "??") != nullptr) {
        return false;
    }

    for (size_t step = 1; size > 0 && step > 0; path += step, size -= step) {
        step = trp_text_printable_size(path, size);
    }
    return size == 0;
}

/* Whether the byte at `i` would complete a comment's mark, or the trigraph of a backslash. */
static bool c_completes_mark(const char *text, size_t i)
{
    if (i == 0) {
        return false;
    }
    if (text[i] == '*') {
        return text[i - 1] == '/';
    }

    const bool follows_questions = i > 1 && text[i - 2] == '?' && text[i - 1] == '?';
    return text[i] == '/' && (text[i - 1] == '*' || follows_questions);
}

/* A space parts what would begin or end a comment, and the trigraph of a backslash. */
static void c_comment_text(trc_out_t *out, const char *text, size_t size)
{
    for (size_t i = 0; i < size;) {
        const size_t plain = trc_source_visible_size(text + i, size - i);
        if (plain == 0) {
            trc_out_put(out, " ");
            i += 1;
            continue;
        }

        if (c_completes_mark(text, i)) {
            trc_out_put(out, " ");
        }
        trc_out_put_bytes(out, text + i, plain);
        i += plain;
    }
}

void trc_c_comment_lines(trc_out_t *out, size_t indent, const char *text)
{
    while (text != nullptr) {
        const size_t size = strcspn(text, "\n");
        c_comment_text(out, text, size);
        if (text[size] == '\0') {
            return;
        }

        text += size + 1;
        trc_out_format(out, "\n%*s *", (int)indent, "");
        if (*text != '\n' && *text != '\0') {
            trc_out_put(out, " ");
        }
    }
}

void trc_c_comment(trc_out_t *out, size_t indent, const char *text, const char *note)
{
    if (text == nullptr && note == nullptr) {
        return;
    }

    trc_out_format(out, "%*s/* ", (int)indent, "");
    trc_c_comment_lines(out, indent, text);
    if (text != nullptr && note != nullptr) {
        trc_out_put(out, " ");
    }
    if (note != nullptr) {
        trc_out_put(out, note);
    }
    trc_out_put(out, " */\n");
}

void trc_c_section(trc_out_t *out, const char *name)
{
    trc_out_format(out, "\n/* ---- %s ", name);
    for (size_t i = strlen(name) + 9; i < C_WIDTH - 3; i++) {
        trc_out_put(out, "-");
    }
    trc_out_put(out, " */\n");
}

/* ---- literals ---------------------------------------------------------------------------------- */

void trc_c_string(trc_out_t *out, const char *text, size_t size)
{
    trc_out_put(out, "\"");
    for (size_t i = 0; i < size; i++) {
        unsigned char byte = (unsigned char)text[i];
        size_t plain = trp_text_printable_size(text + i, size - i);
        /* Two question marks would begin a trigraph. */
        const bool is_second_question = byte == '?' && i > 0 && text[i - 1] == '?';
        if (byte == '"' || byte == '\\' || is_second_question) {
            trc_out_format(out, "\\%c", byte);
        } else if (byte == '\n' || byte == '\t') {
            trc_out_put(out, byte == '\n' ? "\\n" : "\\t");
        } else if (plain == 0) {
            trc_out_format(out, "\\%03o", byte);
        } else {
            trc_out_put_bytes(out, text + i, plain);
            i += plain - 1;
        }
    }

    trc_out_put(out, "\"");
}

/* ---- lists ------------------------------------------------------------------------------------- */

/* Writes items with commas between them and `tail` after the last, from `column` on. Fills each line. */
static void c_wrap(trc_out_t *out, const char *const *items, size_t len, size_t column, size_t indent, const char *tail)
{
    for (size_t i = 0; i < len; i++) {
        const char *after = i + 1 < len ? "," : tail;
        const size_t width = strlen(items[i]) + strlen(after);
        size_t gap = i > 0 ? 1 : 0;
        if (column > indent && column + gap + width > C_WIDTH) {
            trc_out_put(out, "\n");
            column = 0;
            gap = indent;
        }

        trc_out_format(out, "%*s%s%s", (int)gap, "", items[i], after);
        column += gap + width;
    }

    trc_out_put(out, "\n");
}

void trc_c_function(trc_out_t *out, const trc_signature_t *signature)
{
    char tail[C_WIDTH];

    (void)trp_text_format(tail, sizeof(tail), ")%s", signature->tail);

    trc_out_format(out, "%s%s(", signature->type, signature->name);
    c_wrap(out, signature->parameters, signature->len, strlen(signature->type) + strlen(signature->name) + 1,
           strspn(signature->type, " ") + C_INDENT, tail);
}

void trc_c_elements(trc_out_t *out, const char *const *elements, size_t len)
{
    trc_out_format(out, "%*s", (int)C_INDENT, "");
    c_wrap(out, elements, len, C_INDENT, C_INDENT, ",");
}
