/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node's log: from a format to a record with fields, and the limiter. */

#include "base/log.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"

constexpr size_t LOG_FORMAT_SIZE_MAX = 512; /* Bytes of a format; they are our own literals. */

void trp_log_init(trp_log_t *log, troupe_log_fn sink, void *user, troupe_log_level_t level)
{
    TRP_ASSERT(log != nullptr);
    log->sink = sink;
    log->user = user;
    for (size_t room = 0; room < TROUPE_LOG_ROOM_COUNT; room++) {
        atomic_init(&log->levels[room], (uint8_t)level);
    }
}

void trp_log_set_level(trp_log_t *log, troupe_log_room_t room, troupe_log_level_t level)
{
    TRP_ASSERT((size_t)room < TROUPE_LOG_ROOM_COUNT);
    /* Pairs with the relaxed load in trp_log_is_on: a level is advice, it orders nothing. */
    atomic_store_explicit(&log->levels[room], (uint8_t)level, memory_order_relaxed);
}

/* The last line of defence: whatever a caller forgot to escape leaves no mark in a log. */
static void log_make_printable(char *value)
{
    for (size_t left = strlen(value); left > 0;) {
        size_t size = trp_text_printable_size(value, left);
        if (size == 0) {
            *value = '?';
            size = 1;
        }
        value += size;
        left -= size;
    }
}

/* The end of the format's field that includes `at`. A space ends a field if the next word is a key. */
static size_t log_field_end(const char *format, size_t at)
{
    do {
        at += 1 + strcspn(format + at + 1, " ");
    } while (format[at] != '\0' && format[at + 1 + strcspn(format + at + 1, " =")] != '=');
    return at;
}

/* As vsnprintf, with only the first `size` bytes of the format. Returns 0 if that fails. */
static size_t log_print(char *out, size_t capacity, const char *format, size_t size, va_list args)
{
    char part[LOG_FORMAT_SIZE_MAX];
    TRP_ASSERT(size < sizeof(part));
    (void)trp_text_copy(part, size + 1, format);

    va_list copy;
    va_copy(copy, args);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral" /* It is the beginning of a checked format. */
    const int printed = vsnprintf(out, capacity, part, copy);
#pragma GCC diagnostic pop
    va_end(copy);

    return printed > 0 ? (size_t)printed : 0;
}

/* Prints the fields into `text`, and returns their number. A value can hold any byte, so no separator in the text could
 * be trusted. Instead, a field ends where the output for the format up to that field ends. */
static size_t log_print_fields(char text[TRP_LOG_TEXT_SIZE_MAX], const char *format, va_list args,
                               troupe_log_field_t fields[TROUPE_LOG_FIELDS_MAX])
{
    const size_t printed = log_print(text, TRP_LOG_TEXT_SIZE_MAX, format, strlen(format), args);
    const size_t size = trp_min(printed, (size_t)TRP_LOG_TEXT_SIZE_MAX - 1);

    size_t len = 0;
    size_t at = 0;    /* In the format. */
    size_t begin = 0; /* In the text. */
    while (format[at] != '\0' && begin < size && len < TROUPE_LOG_FIELDS_MAX) {
        at = log_field_end(format, at);
        size_t end = size;
        if (format[at] != '\0') {
            end = trp_min(log_print(nullptr, 0, format, at, args), size);
        }

        text[end] = '\0';
        char *equals = strchr(text + begin, '=');
        if (equals != nullptr) { /* Otherwise the text was cut off within the key. */
            *equals = '\0';
            log_make_printable(equals + 1);
            fields[len++] = (troupe_log_field_t){.key = text + begin, .value = equals + 1};
        }

        begin = end + 1;
    }

    return len;
}

void trp_log_write(trp_log_t *log, troupe_log_room_t room, troupe_log_level_t level, const char *event,
                   const char *format, ...)
{
    TRP_DEFER_CANCEL();
    TRP_ASSERT(log->sink != nullptr);

    char text[TRP_LOG_TEXT_SIZE_MAX];
    troupe_log_field_t fields[TROUPE_LOG_FIELDS_MAX];
    va_list args;
    va_start(args, format);
    const size_t len = log_print_fields(text, format, args, fields);
    va_end(args);

    troupe_log_record_t record = {.wall_ms = trp_clock_wall_ms(),
                                  .level = level,
                                  .room = room,
                                  .event = event,
                                  .fields = fields,
                                  .field_count = len};
    log->sink(&record, log->user);
}

/* Copies as much as fits behind `*used`. */
static const char *log_copy(char text[TRP_LOG_TEXT_SIZE_MAX], size_t *used, const char *from)
{
    if (from == nullptr || *used == TRP_LOG_TEXT_SIZE_MAX) {
        return "";
    }

    char *to = text + *used;
    size_t size = strnlen(from, TRP_LOG_TEXT_SIZE_MAX - *used - 1);
    memcpy(to, from, size);
    to[size] = '\0';
    *used += size + 1;
    log_make_printable(to);
    return to;
}

void trp_log_write_record(trp_log_t *log, const troupe_log_record_t *record)
{
    TRP_DEFER_CANCEL();

    char text[TRP_LOG_TEXT_SIZE_MAX];
    troupe_log_field_t fields[TROUPE_LOG_FIELDS_MAX];
    size_t used = 0;
    troupe_log_record_t copy = {.wall_ms = trp_clock_wall_ms(),
                                .level = record->level,
                                .room = record->room,
                                .event = log_copy(text, &used, record->event),
                                .fields = fields,
                                .field_count = 0};

    while (copy.field_count < record->field_count && copy.field_count < TROUPE_LOG_FIELDS_MAX && used < sizeof(text)) {
        const troupe_log_field_t *field = &record->fields[copy.field_count];
        fields[copy.field_count].key = log_copy(text, &used, field->key);
        fields[copy.field_count].value = log_copy(text, &used, field->value);
        copy.field_count++;
    }

    log->sink(&copy, log->user);
}

bool trp_log_limit_pass(trp_log_limit_t *limit, uint64_t now_ns, uint64_t interval_ns, uint64_t *ret_suppressed)
{
    TRP_ASSERT(limit != nullptr);

    /* All relaxed: the numbers order nothing but themselves. Of several threads at the end of an
     * interval the one whose exchange succeeds passes. */
    uint64_t open = atomic_load_explicit(&limit->open_ns, memory_order_relaxed);
    if (now_ns < open ||
        !atomic_compare_exchange_strong_explicit(&limit->open_ns, &open, trp_clock_add(now_ns, interval_ns),
                                                 memory_order_relaxed, memory_order_relaxed)) {
        atomic_fetch_add_explicit(&limit->suppressed, 1, memory_order_relaxed);
        return false;
    }

    *ret_suppressed = atomic_exchange_explicit(&limit->suppressed, 0, memory_order_relaxed);
    return true;
}
