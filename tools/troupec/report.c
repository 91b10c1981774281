/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "report.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"

constexpr int REPORT_INDENT = 4;
/* If a line is long, only the part near the place is shown. */
constexpr int REPORT_BEFORE_MAX = 80;
constexpr int REPORT_LINE_MAX = 120;

static const char *report_format(trp_arena_t *arena, const char *format, va_list args) TRP_PRINTF(2, 0);

static const char *report_format(trp_arena_t *arena, const char *format, va_list args)
{
    char text[1024];
    int size = vsnprintf(text, sizeof(text), format, args);
    if (size <= 0) {
        return trc_arena_text(arena, text, 0);
    }
    return trc_arena_text(arena, text, strlen(text));
}

static size_t report_file(const trc_report_t *report, size_t len, const trc_source_t *source)
{
    for (size_t i = 0; i < len; i++) {
        if (report->errors[i].place.source == source) {
            return report->errors[i].file;
        }
    }
    return len;
}

void trc_report_error(trc_report_t *report, trc_place_t place, const char *format, ...)
{
    size_t at = report->len;
    report->len += 1;
    if (at >= TRC_ERRORS_MAX) {
        return;
    }

    va_list args;
    va_start(args, format);
    report->errors[at] = (trc_error_t){
        .place = place,
        .text = report_format(report->arena, format, args),
        .file = report_file(report, at, place.source),
        .order = at,
    };
    va_end(args);
}

/* NULL when there was no room for the last error. */
static trc_error_t *report_last(trc_report_t *report)
{
    if (report->len == 0 || report->len > TRC_ERRORS_MAX) {
        return nullptr;
    }
    return &report->errors[report->len - 1];
}

void trc_report_hint(trc_report_t *report, const char *format, ...)
{
    trc_error_t *error = report_last(report);
    if (error == nullptr) {
        return;
    }

    va_list args;
    va_start(args, format);
    error->hint = report_format(report->arena, format, args);
    va_end(args);
}

bool trc_report_suggest(trc_report_t *report, const char *word, const char *const *candidates, size_t len)
{
    /* Nobody would see it, and there may be many. */
    if (report_last(report) == nullptr) {
        return false;
    }

    const char *near = trp_text_suggest(word, candidates, len);
    if (near != nullptr) {
        trc_report_hint(report, "did you mean `%s`?", near);
    }
    return near != nullptr;
}

void trc_report_other(trc_report_t *report, trc_place_t place, const char *text)
{
    trc_error_t *error = report_last(report);
    if (error != nullptr) {
        error->other = place;
        error->other_text = text;
    }
}

/* ---- printing ---------------------------------------------------------------------------------- */

static int report_compare(const void *a, const void *b)
{
    const trc_error_t *x = a;
    const trc_error_t *y = b;
    if (x->file != y->file) {
        return x->file < y->file ? -1 : 1;
    }
    if (x->place.begin != y->place.begin) {
        return x->place.begin < y->place.begin ? -1 : 1;
    }

    return x->order < y->order ? -1 : 1;
}

/* No byte of a file may steer the terminal. */
static void report_put_text(const char *text, size_t size, FILE *out)
{
    for (size_t i = 0; i < size;) {
        const size_t shown = trc_source_visible_size(text + i, size - i);
        if (shown > 0) {
            (void)fwrite(text + i, 1, shown, out);
            i += shown;
        } else {
            (void)fputc('?', out);
            i += 1;
        }
    }
}

static void report_put_line(const char *before, const char *text, FILE *out)
{
    (void)fputs(before, out);
    report_put_text(text, strlen(text), out);
    (void)fputc('\n', out);
}

/* As wide as the text, tabs kept, so that what follows stands below its end. */
static void report_put_blank(const char *text, size_t size, FILE *out)
{
    for (size_t i = 0; i < size; i++) {
        if (((unsigned char)text[i] & 0xc0u) != 0x80u) {
            (void)fputc(text[i] == '\t' ? '\t' : ' ', out);
        }
    }
}

static bool report_is_middle(char byte)
{
    return ((unsigned char)byte & 0xc0u) == 0x80u;
}

static void report_print_line(const trc_place_t *place, const trc_position_t *position, FILE *out)
{
    const char *text = place->source->text;
    uint32_t begin = position->line_begin;
    uint32_t end = position->line_end;
    if (place->begin - begin > REPORT_BEFORE_MAX) {
        begin = place->begin - REPORT_BEFORE_MAX;
    }
    if (end - begin > REPORT_LINE_MAX) {
        end = begin + REPORT_LINE_MAX;
    }

    while (begin < place->begin && report_is_middle(text[begin])) {
        begin += 1;
    }
    while (end > place->begin && report_is_middle(text[end])) {
        end -= 1;
    }

    (void)fprintf(out, "%*s", REPORT_INDENT, "");
    report_put_text(text + begin, end - begin, out);

    (void)fprintf(out, "\n%*s", REPORT_INDENT, "");
    report_put_blank(text + begin, place->begin - begin, out);
    (void)fputc('^', out);
    for (uint32_t i = place->begin + 1; i < place->end && i < end; i++) {
        if (!report_is_middle(text[i])) {
            (void)fputc('~', out);
        }
    }
    (void)fputc('\n', out);
}

static void report_print_place(const trc_place_t *place, const char *kind, const char *text, FILE *out)
{
    if (place->source == nullptr) {
        (void)fputs("troupec: ", out);
        report_put_line(kind, text, out);
        return;
    }

    trc_position_t position = trc_source_position(place->source, place->begin);
    report_put_text(place->source->path, strlen(place->source->path), out);
    (void)fprintf(out, ":%u:%u: ", position.line, position.column);
    report_put_line(kind, text, out);
    report_print_line(place, &position, out);
}

void trc_report_print(trc_report_t *report, FILE *out)
{
    const size_t len = trp_min(report->len, TRC_ERRORS_MAX);
    qsort(report->errors, len, sizeof(report->errors[0]), report_compare);

    const char *kind = report->is_warnings ? "warning: " : "error: ";
    for (size_t i = 0; i < len; i++) {
        const trc_error_t *error = &report->errors[i];
        report_print_place(&error->place, kind, error->text, out);
        if (error->other.source != nullptr) {
            report_print_place(&error->other, "", error->other_text, out);
        }
        if (error->hint != nullptr) {
            report_put_line("hint: ", error->hint, out);
        }
    }

    if (report->len > len) {
        const char *kinds = report->is_warnings ? "warnings" : "errors";
        (void)fprintf(out, "troupec: and %zu more %s\n", report->len - len, kinds);
    }
}
