/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "source.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "base/text.h"
#include "base/text_file.h"

trc_source_t *trc_source_make(trp_arena_t *arena, const char *path, const char *text, size_t size)
{
    TRP_ASSERT(size <= TRC_SOURCE_SIZE_MAX);

    trc_source_t *source = trc_arena_take(arena, sizeof(*source));
    source->path = trc_arena_text(arena, path, strlen(path));
    source->text = trc_arena_take(arena, size + 2);
    source->size = (uint32_t)size;

    if (size > 0) {
        memcpy(source->text, text, size);
    }
    return source;
}

/* If most lines end in CR alone, makes those LF. A comment would otherwise hide all that follows it. */
static void source_mend_line_ends(char *text)
{
    long balance = 0;
    for (const char *at = text; *at != '\0'; at++) {
        if (at[0] == '\n') {
            balance -= 1;
        } else if (at[0] == '\r' && at[1] != '\n') {
            balance += 1;
        }
    }

    for (char *at = text; *at != '\0' && balance > 0; at++) {
        if (at[0] == '\r' && at[1] != '\n') {
            *at = '\n';
        }
    }
}

/* One byte more than is allowed is read, so that too much is noticed. */
static trc_source_t *source_read_stream(trp_arena_t *arena, const char *path, FILE *stream, const char **ret_reason)
{
    trp_arena_t scratch = TRP_ARENA_INIT;
    char *text = trc_arena_take(&scratch, TRC_SOURCE_SIZE_MAX + 1);
    errno = 0;
    size_t size = fread(text, 1, TRC_SOURCE_SIZE_MAX + 1, stream);

    trc_source_t *source = nullptr;
    trp_text_file_t file = {.text = nullptr};
    if (ferror(stream)) {
        *ret_reason = trp_text_of_errno(errno);
    } else if (size <= TRC_SOURCE_SIZE_MAX && trp_text_file_decode(&file, text, size) != TROUPE_OK) {
        *ret_reason = trc_arena_format(arena, "line %u %s", file.line, file.problem);
    } else if (size > TRC_SOURCE_SIZE_MAX || file.size > TRC_SOURCE_SIZE_MAX) {
        *ret_reason = "it is larger than 1 MiB";
    } else {
        source_mend_line_ends(file.text);
        source = trc_source_make(arena, path, file.text, file.size);
    }

    trp_text_file_fini(&file);
    trp_arena_fini(&scratch);
    return source;
}

trc_source_t *trc_source_read(trp_arena_t *arena, const char *path, const char **ret_reason)
{
    if (strcmp(path, "-") == 0) {
        return source_read_stream(arena, "standard input", stdin, ret_reason);
    }

    FILE *stream = fopen(path, "re");
    if (stream == nullptr) {
        *ret_reason = trp_text_of_errno(errno);
        return nullptr;
    }

    trc_source_t *source = source_read_stream(arena, path, stream, ret_reason);
    (void)fclose(stream);
    return source;
}

const char *trc_source_name(const trc_source_t *source)
{
    const char *slash = strrchr(source->path, '/');
    return slash != nullptr ? slash + 1 : source->path;
}

size_t trc_source_width(const char *text, size_t size)
{
    size_t width = 0;
    for (size_t i = 0; i < size; i++) {
        if (((unsigned char)text[i] & 0xc0u) != 0x80u) {
            width += 1;
        }
    }
    return width;
}

size_t trc_source_visible_size(const char *text, size_t size)
{
    if (text[0] == '\t') {
        return 1;
    }
    return trp_text_printable_size(text, size);
}

trc_position_t trc_source_position(const trc_source_t *source, uint32_t offset)
{
    TRP_ASSERT(offset <= source->size);

    trc_position_t position = {.line = 1, .column = 1, .line_begin = 0, .line_end = 0};
    for (uint32_t i = 0; i < offset; i++) {
        if (source->text[i] == '\n') {
            position.line += 1;
            position.line_begin = i + 1;
        }
    }

    position.column += (uint32_t)trc_source_width(source->text + position.line_begin, offset - position.line_begin);

    const char *end = memchr(source->text + offset, '\n', source->size - offset);
    position.line_end = source->size;
    if (end != nullptr) {
        position.line_end = (uint32_t)(end - source->text);
    }
    return position;
}
