/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* First each token learns what may be before it: a space, the end of a line. Then statements (all up to `;`,
 * `{` or `}`) become lines; in the end the remarks behind neighbouring lines are aligned. */

#include "format.h"

#include <string.h>

constexpr uint32_t FORMAT_INDENT = 4;
constexpr uint32_t FORMAT_INDENT_MORE = 8; /* The extra indent of a continued line. */

constexpr int FORMAT_SPACE = 1; /* Between it and the token before. */
constexpr int FORMAT_BREAK = 2; /* A line that is too long may end before it. */

typedef struct format_line {
    struct format_line *next;
    const char *text;   /* With its indentation. */
    const char *remark; /* Behind it; NULL: none. */
    bool has_gap;       /* An empty line is before it. */
} format_line_t;

typedef struct format {
    trc_session_t *session;
    const trc_source_t *source;
    uint8_t *flags;    /* The flags of each token. */
    uint32_t at;       /* Index of the next token. */
    bool is_inside;    /* The position is inside a declaration's braces. */
    bool is_first;     /* Nothing is before it, in the file or in its braces. */
    bool is_after_end; /* A declaration of several lines has just ended. */
    trc_out_t line;    /* The line that is being written. */
    bool is_fresh;     /* It has an indentation at most. */
    bool has_gap;
    format_line_t *first;
    format_line_t *last;
} format_t;

/* ---- tokens ------------------------------------------------------------------------------------ */

static trc_token_kind_t format_kind(const format_t *format, uint32_t index)
{
    return format->source->tokens[index].kind;
}

static bool format_is_remark(const format_t *format, uint32_t index)
{
    return trc_token_is_remark(format_kind(format, index));
}

/* The ends of lines between two tokens. */
static uint32_t format_lines_between(const format_t *format, uint32_t from, uint32_t to)
{
    uint32_t lines = 0;
    for (uint32_t i = format->source->tokens[from].end; i < format->source->tokens[to].begin; i++) {
        if (format->source->text[i] == '\n') {
            lines += 1;
        }
    }
    return lines;
}

/* Whether the token is a remark on the line of the one before it. */
static bool format_is_behind(const format_t *format, uint32_t index)
{
    return index > 0 && format_is_remark(format, index) && format_lines_between(format, index - 1, index) == 0;
}

/* Returns the width on one line of the tokens from `from` to `to`, inclusive. */
static size_t format_width_of(const format_t *format, uint32_t from, uint32_t to)
{
    size_t width = 0;
    for (uint32_t i = from; i <= to; i++) {
        const trc_token_t *token = &format->source->tokens[i];
        width += trc_source_width(format->source->text + token->begin, token->end - token->begin);
        if ((format->flags[i] & FORMAT_SPACE) != 0) {
            width += 1;
        }
    }
    return width;
}

/* ---- what may be before a token ---------------------------------------------------------------- */

/* No space comes before such a token. */
static bool format_clings(trc_token_kind_t kind)
{
    return kind == TRC_TOKEN_SEMICOLON || kind == TRC_TOKEN_COMMA || kind == TRC_TOKEN_COLON ||
           kind == TRC_TOKEN_QUESTION || kind == TRC_TOKEN_DOT || kind == TRC_TOKEN_PAREN_OPEN ||
           kind == TRC_TOKEN_PAREN_CLOSE || kind == TRC_TOKEN_SQUARE_CLOSE;
}

/* No space comes after such a token. */
static bool format_holds(trc_token_kind_t kind)
{
    return kind == TRC_TOKEN_PAREN_OPEN || kind == TRC_TOKEN_SQUARE_OPEN || kind == TRC_TOKEN_DOT ||
           kind == TRC_TOKEN_MINUS;
}

static bool format_breaks(trc_token_kind_t before, trc_token_kind_t kind)
{
    return kind == TRC_TOKEN_ARROW || kind == TRC_TOKEN_RAISES || kind == TRC_TOKEN_DEADLINE ||
           kind == TRC_TOKEN_IDEMPOTENT || kind == TRC_TOKEN_PERMIT || before == TRC_TOKEN_COMMA;
}

/* A declaration's braces have a space on their inner side, unless they are empty; those of a map in it have
 * none. `depth` counts the braces around the token, its own included. */
static uint8_t format_flags(trc_token_kind_t before, trc_token_kind_t kind, uint32_t depth)
{
    const bool is_tight = depth > 1 || before == TRC_TOKEN_BRACE_OPEN;
    const bool is_tight_close = kind == TRC_TOKEN_BRACE_CLOSE && is_tight;
    const bool follows_map_open = before == TRC_TOKEN_BRACE_OPEN && depth > 1;
    if (format_clings(kind) || format_holds(before)) {
        return 0;
    }
    if (is_tight_close || follows_map_open) {
        return 0;
    }

    uint8_t flags = FORMAT_SPACE;
    if (format_breaks(before, kind)) {
        flags |= FORMAT_BREAK;
    }
    return flags;
}

/* The number of open braces after a token. */
static uint32_t format_depth_after(trc_token_kind_t kind, uint32_t depth)
{
    if (kind == TRC_TOKEN_BRACE_OPEN) {
        return depth + 1;
    }
    if (kind == TRC_TOKEN_BRACE_CLOSE) {
        return depth - 1;
    }
    return depth;
}

static void format_look(format_t *format)
{
    uint32_t depth = 0;
    trc_token_kind_t before = TRC_TOKEN_SEMICOLON;
    format->flags = trc_arena_take(&format->session->arena, format->source->tokens_len + 1);

    for (uint32_t i = 0; i < format->source->tokens_len; i++) {
        trc_token_kind_t kind = format_kind(format, i);
        if (trc_token_is_remark(kind)) {
            continue;
        }

        format->flags[i] = format_flags(before, kind, depth);
        depth = format_depth_after(kind, depth);
        before = kind;
    }
}

/* ---- lines ------------------------------------------------------------------------------------- */

static void format_begin_line(format_t *format, uint32_t indent)
{
    if (format->is_inside) {
        indent += FORMAT_INDENT;
    }

    trp_buf_clear(&format->line.buf);
    trc_out_format(&format->line, "%*s", (int)indent, "");
    format->is_fresh = true;
}

static void format_end_line(format_t *format)
{
    format_line_t *line = trc_arena_take(&format->session->arena, sizeof(*line));
    line->text = trc_arena_text(&format->session->arena, (const char *)format->line.buf.data, format->line.buf.size);
    line->has_gap = format->has_gap;
    format->has_gap = false;

    if (format->last != nullptr) {
        format->last->next = line;
    } else {
        format->first = line;
    }
    format->last = line;
}

static void format_put(format_t *format, uint32_t index)
{
    const trc_token_t *token = &format->source->tokens[index];
    if (!format->is_fresh && (format->flags[index] & FORMAT_SPACE) != 0) {
        trc_out_put(&format->line, " ");
    }
    trc_out_put_bytes(&format->line, format->source->text + token->begin, token->end - token->begin);
    format->is_fresh = false;
}

/* Puts the remark behind the last line. */
static void format_attach(format_t *format, uint32_t index)
{
    const trc_token_t *token = &format->source->tokens[index];
    format->last->remark =
        trc_arena_text(&format->session->arena, format->source->text + token->begin, token->end - token->begin);
}

/* ---- statements -------------------------------------------------------------------------------- */

/* A remark in the middle of a statement, which goes on on the next line. */
static void format_put_remark(format_t *format, uint32_t index)
{
    if (!format->is_fresh) {
        format_end_line(format);
        format_begin_line(format, FORMAT_INDENT_MORE);
        if (format_is_behind(format, index)) {
            format_attach(format, index);
            return;
        }
    }

    format_put(format, index);
    format_end_line(format);
    format_begin_line(format, FORMAT_INDENT_MORE);
}

/* Whether the line must end before that token, for what can't be parted from it has no room. */
static bool format_is_full(const format_t *format, uint32_t index, uint32_t end)
{
    if (format->is_fresh || (format->flags[index] & FORMAT_BREAK) == 0) {
        return false;
    }

    uint32_t to = index;
    while (to < end && (format->flags[to + 1] & FORMAT_BREAK) == 0 && !format_is_remark(format, to + 1)) {
        to += 1;
    }

    const size_t width = trc_source_width((const char *)format->line.buf.data, format->line.buf.size);
    return width + format_width_of(format, index, to) > TRC_LINE_SIZE_MAX;
}

static void format_put_statement(format_t *format, uint32_t end)
{
    format_begin_line(format, 0);
    for (; format->at <= end; format->at++) {
        if (format_is_remark(format, format->at)) {
            format_put_remark(format, format->at);
            continue;
        }

        if (format_is_full(format, format->at, end)) {
            format_end_line(format);
            format_begin_line(format, FORMAT_INDENT_MORE);
        }
        format_put(format, format->at);
    }

    format_end_line(format);
}

/* One token on a line of its own. */
static void format_put_alone(format_t *format)
{
    format_begin_line(format, 0);
    format_put(format, format->at);
    format_end_line(format);
    format->at += 1;
}

/* The declaration's closing brace when all of it goes on one line: it is empty, or was written so and has
 * room. Else its opening one. */
static uint32_t format_find_block_end(const format_t *format, uint32_t open)
{
    uint32_t close = open + 1;
    uint32_t depth = 1;
    for (;; close++) {
        depth = format_depth_after(format_kind(format, close), depth);
        if (depth == 0 || format_is_remark(format, close)) {
            break;
        }
    }

    bool is_empty = depth == 0 && close == open + 1;
    bool is_short = depth == 0 && format_lines_between(format, open, close) == 0 &&
                    format_width_of(format, format->at, close) <= TRC_LINE_SIZE_MAX;
    if (is_empty || is_short) {
        return close;
    }
    return open;
}

/* The last token of the statement that begins here. */
static uint32_t format_find_end(const format_t *format)
{
    uint32_t end = format->at;
    while (format_kind(format, end) != TRC_TOKEN_SEMICOLON) {
        if (!format->is_inside && format_kind(format, end) == TRC_TOKEN_BRACE_OPEN) {
            return format_find_block_end(format, end);
        }
        end += 1;
    }
    return end;
}

/* ---- the whole --------------------------------------------------------------------------------- */

/* One empty line stays where there were some, and one is behind a long declaration. */
static bool format_wants_gap(const format_t *format)
{
    if (format->is_first || format_kind(format, format->at) == TRC_TOKEN_BRACE_CLOSE) {
        return false;
    }
    return format->is_after_end || format_lines_between(format, format->at - 1, format->at) > 1;
}

/* The closing brace, a remark on a line of its own, or a statement. */
static void format_step(format_t *format)
{
    trc_token_kind_t kind = format_kind(format, format->at);
    bool is_end = kind == TRC_TOKEN_BRACE_CLOSE;
    format->has_gap = format_wants_gap(format);
    if (is_end) {
        format->is_inside = false;
    }
    format->is_first = false;
    format->is_after_end = is_end;

    if (is_end || trc_token_is_remark(kind)) {
        format_put_alone(format);
    } else {
        format_put_statement(format, format_find_end(format));
        format->is_first = format_kind(format, format->at - 1) == TRC_TOKEN_BRACE_OPEN;
        if (format->is_first) {
            format->is_inside = true;
        }
    }

    if (format->at < format->source->tokens_len && format_is_behind(format, format->at)) {
        format_attach(format, format->at);
        format->at += 1;
    }
}

/* Whether a line's remark shares its column with that of the line before. */
static bool format_continues_group(const format_line_t *line)
{
    return line != nullptr && line->remark != nullptr && !line->has_gap;
}

/* Neighbouring lines have their remarks in one column. Returns the line behind them. */
static const format_line_t *format_print_group(const format_line_t *line, trc_out_t *out)
{
    size_t column = 0;
    const format_line_t *end = line;
    do {
        size_t width = trc_source_width(end->text, strlen(end->text));
        if (width > column) {
            column = width;
        }
        end = end->next;
    } while (line->remark != nullptr && format_continues_group(end));

    for (; line != end; line = line->next) {
        size_t width = trc_source_width(line->text, strlen(line->text));
        if (line->has_gap) {
            trc_out_put(out, "\n");
        }
        trc_out_put(out, line->text);
        if (line->remark != nullptr) {
            trc_out_format(out, "%*s%s", (int)(column - width) + 1, "", line->remark);
        }
        trc_out_put(out, "\n");
    }

    return end;
}

void trc_format(trc_session_t *session, const trc_source_t *source, trc_out_t *out)
{
    format_t format = {.session = session, .source = source, .is_first = true};
    trc_out_init(&format.line);
    format_look(&format);
    while (format.at < source->tokens_len) {
        format_step(&format);
    }
    trc_out_fini(&format.line);

    const format_line_t *line = format.first;
    while (line != nullptr) {
        line = format_print_group(line, out);
    }
}
