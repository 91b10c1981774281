/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/text_file.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "base/ascii.h"
#include "base/attr.h"
#include "base/file.h"
#include "base/file_path.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"

#define TEXT_FILE_BOM "\xef\xbb\xbf"
#define TEXT_FILE_SEPARATORS " \t,"
constexpr uint32_t TEXT_FILE_PATH_SHOWN = 110; /* Bytes; problems have a fixed size. */

/* ---- decoding -------------------------------------------------------------------------------- */

static troupe_err_t text_file_fail(trp_text_file_t *file, troupe_err_t err, const char *problem)
{
    (void)trp_text_copy(file->problem, sizeof(file->problem), problem);
    return err;
}

/* Fails at the end of the text so far. */
static troupe_err_t text_file_fail_here(trp_text_file_t *file, const char *problem)
{
    file->line = 1;
    for (size_t i = 0; i < file->size; i++) {
        if (file->text[i] == '\n') {
            file->line++;
        }
    }
    return text_file_fail(file, TROUPE_ECONFIG, problem);
}

static uint32_t text_file_unit(const uint8_t *at, bool is_big)
{
    if (is_big) {
        return (uint32_t)at[0] << 8 | at[1];
    }
    return (uint32_t)at[1] << 8 | at[0];
}

static troupe_err_t text_file_take_utf16(trp_text_file_t *file, const uint8_t *data, size_t size, bool is_big)
{
    for (size_t at = 0; at < size; at += 2) {
        uint32_t code = size - at >= 2 ? text_file_unit(data + at, is_big) : 0;
        uint32_t low = size - at >= 4 ? text_file_unit(data + at + 2, is_big) : 0;

        /* A pair of surrogates stands for one character. */
        if (code >> 10 == 0xd800 >> 10 && low >> 10 == 0xdc00 >> 10) {
            code = 0x10000 + ((code & 0x3ff) << 10) + (low & 0x3ff);
            at += 2;
        }

        if (code == 0 || (code >= 0xd800 && code <= 0xdfff)) {
            return text_file_fail_here(file, "is not valid UTF-16; save the file as UTF-8");
        }

        const bool is_byte_order_mark = at == 0 && code == 0xfeff;
        if (!is_byte_order_mark) {
            file->size += trp_text_put_utf8(file->text + file->size, code);
        }
    }

    return TROUPE_OK;
}

static troupe_err_t text_file_take_bytes(trp_text_file_t *file, const char *data, size_t size)
{
    if (size >= 3 && memcmp(data, TEXT_FILE_BOM, 3) == 0) {
        data += 3;
        size -= 3;
    }

    file->size = strnlen(data, size);
    memcpy(file->text, data, file->size);
    if (file->size != size) {
        return text_file_fail_here(file, "has a zero byte; save the file as UTF-8 text");
    }
    return TROUPE_OK;
}

troupe_err_t trp_text_file_decode(trp_text_file_t *file, const void *data, size_t size)
{
    /* Two bytes of UTF-16 become at most three. */
    *file = (trp_text_file_t){.text = trp_calloc(size + size / 2 + 1, 1)};
    if (file->text == nullptr) {
        return text_file_fail(file, TROUPE_ENOMEM, "no memory");
    }
    if (size == 0) {
        return TROUPE_OK;
    }

    const uint8_t *bytes = data;
    bool is_little = size >= 2 && text_file_unit(bytes, false) == 0xfeff;
    bool is_big = size >= 2 && text_file_unit(bytes, true) == 0xfeff;
    if (is_little || is_big) {
        TROUPE_TRY(text_file_take_utf16(file, bytes, size, is_big));
    } else {
        TROUPE_TRY(text_file_take_bytes(file, data, size));
    }

    file->rest = file->text;
    return TROUPE_OK;
}

/* ---- reading --------------------------------------------------------------------------------- */

bool trp_text_is_path(const char *path)
{
    const char *slash = strchr(path + strspn(path, "/"), '/');
    const int folder_size = slash != nullptr ? (int)(slash - path) : 0;
    char folder[PATH_MAX];
    (void)trp_text_format(folder, sizeof(folder), "%.*s", folder_size, path);
    if (access(path, F_OK) == 0 || access(folder, F_OK) == 0) {
        return true;
    }

    return strpbrk(path, "/.") != nullptr && path[strspn(path, "abcdefghijklmnopqrstuvwxyz0123456789/._-")] == '\0';
}

static troupe_err_t text_file_read(trp_text_file_t *file, const char *path, size_t size_max, bool is_secret)
{
    *file = (trp_text_file_t){};

    char *data = nullptr;
    size_t size = 0;
    troupe_err_t err = TROUPE_OK;
    if (is_secret) {
        err = trp_file_read_secret(path, size_max + 1, &data, &size);
    } else {
        err = trp_file_read(path, size_max + 1, &data, &size);
    }

    if (err == TROUPE_ESYSTEM) {
        err = errno == ENOENT ? TROUPE_ENOENT : TROUPE_ECONFIG;
        (void)trp_text_format(file->problem, sizeof(file->problem), "can't be read: %s", trp_text_of_errno(errno));
        file->hides_path = is_secret && errno != EACCES && !trp_text_is_path(path);
    } else if (err == TROUPE_EPERM) {
        err = text_file_fail(file, TROUPE_ECONFIG, "is open to other users; chmod 600 it");
    } else if (err != TROUPE_OK) {
        err = text_file_fail(file, err, "no memory");
    } else if (size > size_max) {
        err = TROUPE_ECONFIG;
        (void)trp_text_format(file->problem, sizeof(file->problem), "is larger than %zu bytes", size_max);
    } else {
        err = trp_text_file_decode(file, data, size);
    }

    if (data != nullptr) {
        explicit_bzero(data, size);
    }
    trp_free(data);
    return err;
}

troupe_err_t trp_text_file_read(trp_text_file_t *file, const char *path, size_t size_max)
{
    return text_file_read(file, path, size_max, false);
}

troupe_err_t trp_text_file_read_secret(trp_text_file_t *file, const char *path, size_t size_max)
{
    return text_file_read(file, path, size_max, true);
}

void trp_text_file_fini(trp_text_file_t *file)
{
    if (file->text != nullptr) {
        explicit_bzero(file->text, file->size);
    }
    trp_free(file->text);
    file->text = nullptr;
}

const char *trp_text_file_explain(const trp_text_file_t *file, const char *path, const char *problem, char *out,
                                  size_t capacity)
{
    char shown[PATH_MAX];
    if (file->hides_path) {
        path = TRP_TEXT_HIDDEN_PATH;
    } else {
        path = trp_text_hide_secret(shown, sizeof(shown), trp_file_path_given(path));
    }

    char line[16] = "";
    if (file->line > 0) {
        (void)trp_text_format(line, sizeof(line), ":%u", file->line);
    }

    if (problem == nullptr) {
        problem = file->problem;
    }

    const size_t cut = trp_sub_or_zero(strlen(path), TEXT_FILE_PATH_SHOWN);
    const char *dots = cut > 0 ? "..." : "";
    (void)trp_text_format(out, capacity, "%s%s%s: %s", dots, path + cut, line, problem);
    return out;
}

/* ---- lines and words ------------------------------------------------------------------------- */

/* The size of the blank at the start or the end of the text; 0 if there is none. */
static size_t text_blank_size(const char *text, size_t size, bool at_end)
{
    /* The last three: a no-break space, a zero-width space, and the mark of a file that was appended. */
    static const char *const blanks[] = {" ", "\t", "\r", "\n", "\xc2\xa0", "\xe2\x80\x8b", TEXT_FILE_BOM};

    for (size_t i = 0; i < TRP_ARRAY_LEN(blanks); i++) {
        size_t blank = strlen(blanks[i]);
        if (blank > size) {
            continue;
        }

        const size_t at = at_end ? size - blank : 0;
        if (memcmp(text + at, blanks[i], blank) == 0) {
            return blank;
        }
    }
    return 0;
}

char *trp_text_trim(char *text)
{
    size_t size = strlen(text);
    size_t blank = 0;
    do {
        blank = text_blank_size(text, size, true);
        size -= blank;
    } while (blank > 0);
    text[size] = '\0';

    do {
        blank = text_blank_size(text, size, false);
        size -= blank;
        text += blank;
    } while (blank > 0);
    return text;
}

char *trp_text_file_next_line(trp_text_file_t *file)
{
    while (file->rest != nullptr) {
        char *line = file->rest;
        char *end = line + strcspn(line, "\r\n");
        if (*end == '\0') {
            file->rest = nullptr;
        } else if (end[0] == '\r' && end[1] == '\n') {
            file->rest = end + 2;
        } else {
            file->rest = end + 1;
        }
        file->line += 1;
        *end = '\0';

        line = trp_text_trim(line);
        const bool is_comment = line[0] == '#' && strchr(" \t", line[1]) != nullptr;
        if (line[0] != '\0' && !is_comment) {
            return line;
        }
    }

    return nullptr;
}

static char *text_unquote(char *word)
{
    size_t size = strlen(word);
    const bool has_quote = word[0] == '"' || word[0] == '\'';
    if (has_quote && size > 2 && word[size - 1] == word[0]) {
        word[size - 1] = '\0';
        return word + 1;
    }
    return word;
}

char *trp_text_file_next_word(trp_text_file_t *file)
{
    for (;;) {
        if (file->words == nullptr) {
            file->words = trp_text_file_next_line(file);
        }
        if (file->words == nullptr) {
            return nullptr;
        }

        char *word = trp_text_trim(strsep(&file->words, TEXT_FILE_SEPARATORS));
        if (word[0] == '#') {
            file->words = nullptr;
        } else if (word[0] != '\0' && strcmp(word, "-") != 0) {
            return text_unquote(word);
        }
    }
}

/* ---- values ---------------------------------------------------------------------------------- */

const char *trp_text_suspicion(const char *text)
{
    static const char *const placeholders[] = {"${", "$(", "{{", "<no value>", "<nil>"};
    size_t size = strlen(text);

    for (size_t i = 0; i < TRP_ARRAY_LEN(placeholders); i++) {
        if (strstr(text, placeholders[i]) != nullptr) {
            return "has a placeholder that was not filled in";
        }
    }

    if (text[0] == '<' && text[size - 1] == '>') {
        return "is a placeholder that was not filled in";
    }

    const bool is_windows_variable = size > 2 && text[0] == '%' && text[size - 1] == '%';
    if (text[0] == '$' || is_windows_variable || strncmp(text, "~/", 2) == 0) {
        return "was not expanded by a shell";
    }
    if (size > 0 && (strchr("\"'[", text[0]) != nullptr || strncmp(text, "\xe2\x80\x9c", 3) == 0)) {
        return "begins with a quote or a bracket, which is part of the value";
    }

    if (strstr(text, "\xc2\xa0") != nullptr) {
        return "has a no-break space, which is part of the value";
    }
    if (strstr(text, " #") != nullptr || strstr(text, " //") != nullptr) {
        return "has a comment, which is part of the value";
    }

    while (size > 0) {
        const size_t step = trp_text_printable_size(text, size);
        if (step == 0) {
            return "has a control character, or is not UTF-8";
        }
        text += step;
        size -= step;
    }
    return nullptr;
}

const char *trp_text_hide_secret(char *out, size_t capacity, const char *text)
{
    static const char *const labels[] = {"password", "pwd", "token", "secret_key", "-----BEGIN"};
    const size_t size = strlen(text);
    size_t shown = size;

    /* As in user:password@host. */
    const char *colon = strchr(text, ':');
    if (colon != nullptr && strchr(colon, '@') != nullptr) {
        shown = (size_t)(colon - text) + 1;
    }

    for (size_t at = 0; at < shown; at++) {
        for (size_t i = 0; i < TRP_ARRAY_LEN(labels); i++) {
            const size_t end = at + strlen(labels[i]);
            if (end < shown && trp_ascii_ncasecmp(text + at, labels[i], end - at) == 0 &&
                strchr("=: \t\"", text[end]) != nullptr) {
                shown = end + 1;
            }
        }
    }

    const char *stars = shown < size ? "***" : "";
    (void)trp_text_format(out, capacity, "%.*s%s", (int)shown, text, stars);
    return out;
}
