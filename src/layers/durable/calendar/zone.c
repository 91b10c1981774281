/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads a zone's file: its list of changes, and the rule for later years in its last line. */

#include "durable/calendar/zone.h"

#include <limits.h>
#include <stdlib.h>
#include <time.h>

#include "base/file.h"
#include "base/memory.h"
#include "base/text.h"

#define ZONE_FOLDER "/usr/share/zoneinfo"
constexpr size_t ZONE_FILE_SIZE_MAX = 65536;
#define ZONE_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
constexpr int64_t ZONE_BIAS_S = 2 * TRP_ZONE_DAY_S;
constexpr int64_t ZONE_HOUR_S = 3600;
constexpr int64_t ZONE_TIME_MAX_S = INT64_C(1) << 40;
constexpr size_t ZONE_HEADER_SIZE = 44;
constexpr size_t ZONE_TYPE_SIZE = 6;
constexpr size_t ZONE_LINE_SIZE = 128;

typedef struct zone_writer {
    trp_buf_t *rules;
    int64_t from_s;   /* Only the last change before this time matters. */
    int64_t listed_s; /* The last change of the file's list. */
} zone_writer_t;

static troupe_err_t zone_add(const zone_writer_t *writer, int64_t time_s, int64_t offset_s)
{
    if (offset_s <= -ZONE_BIAS_S || offset_s >= ZONE_BIAS_S) {
        return TROUPE_EPROTOCOL;
    }

    if (time_s <= writer->from_s) {
        trp_buf_clear(writer->rules);
        time_s = 0;
    }

    TROUPE_TRY(trp_buf_append_varint(writer->rules, (uint64_t)time_s));
    return trp_buf_append_varint(writer->rules, (uint64_t)(offset_s + ZONE_BIAS_S));
}

/* False: the rules end, or are malformed. */
static bool zone_take_rule(trp_view_t *rules, uint64_t *start_s, uint64_t *offset_s)
{
    if (trp_view_take_varint(rules, start_s) != TROUPE_OK || *start_s >= ZONE_TIME_MAX_S) {
        return false;
    }
    return trp_view_take_varint(rules, offset_s) == TROUPE_OK && *offset_s < 2 * ZONE_BIAS_S;
}

trp_zone_span_t trp_zone_span(trp_view_t rules, int64_t time_s)
{
    trp_zone_span_t span = {.end_s = INT64_MAX};
    uint64_t start_s = 0;
    uint64_t offset_s = 0;
    while (zone_take_rule(&rules, &start_s, &offset_s)) {
        if ((int64_t)start_s > time_s) {
            span.end_s = (int64_t)start_s;
            break;
        }
        span.offset_s = (int64_t)offset_s - ZONE_BIAS_S;
    }

    return span;
}

int64_t trp_zone_find(trp_view_t rules, int64_t local_s)
{
    for (int64_t start_s = local_s - ZONE_BIAS_S;;) {
        const trp_zone_span_t span = trp_zone_span(rules, start_s);
        const int64_t time_s = local_s - span.offset_s;
        if (time_s < span.end_s) {
            return time_s > start_s ? time_s : start_s;
        }
        start_s = span.end_s;
    }
}

/* ---- the last line, such as CET-1CEST,M3.5.0,M10.5.0/3 --------------------------------------- */

static bool zone_skip(const char **at, char wanted)
{
    if (**at != wanted) {
        return false;
    }
    ++*at;
    return true;
}

/* No number of the line has more than three digits. */
static int zone_take_number(const char **at)
{
    int value = 0;
    for (int i = 0; i < 3 && **at >= '0' && **at <= '9'; i++) {
        value = 10 * value + **at - '0';
        (*at)++;
    }
    return value;
}

static int64_t zone_take_time(const char **at)
{
    const bool is_negative = zone_skip(at, '-');
    (void)zone_skip(at, '+');

    int64_t time_s = zone_take_number(at) * ZONE_HOUR_S;
    for (int64_t unit_s = 60; unit_s > 0 && zone_skip(at, ':'); unit_s /= 60) {
        time_s += zone_take_number(at) * unit_s;
    }
    return is_negative ? -time_s : time_s;
}

static void zone_skip_name(const char **at)
{
    if (**at == '<') {
        *at += strcspn(*at, ">");
    } else {
        *at += strspn(*at, ZONE_LETTERS);
    }
    (void)zone_skip(at, '>');
}

/* 0 if no dot follows. */
static int zone_take_dotted_number(const char **at)
{
    if (!zone_skip(at, '.')) {
        return 0;
    }
    return zone_take_number(at);
}

/* Returns the local time of the change in that year, which counts from 1900. */
static int64_t zone_take_change(const char **at, int year)
{
    struct tm date = {.tm_year = year, .tm_mday = 1};
    if (zone_skip(at, 'M')) { /* A month, a week of which 5 is the last, and a weekday. */
        const int month = zone_take_number(at) - 1;
        const int week = zone_take_dotted_number(at);
        const int weekday = zone_take_dotted_number(at);

        /* timegm normalizes the date, and sets its weekday. */
        date.tm_mon = month;
        (void)timegm(&date);
        date.tm_mday += (weekday - date.tm_wday + 7) % 7 + 7 * (week - 1);
        (void)timegm(&date);
        if (date.tm_mon != month) {
            date.tm_mday -= 7;
        }
    } else if (zone_skip(at, 'J')) { /* A day from 1, without 29 February. */
        date.tm_mday = zone_take_number(at);
        if (date.tm_mday > 31 + 28) {
            date.tm_mday -= 31 + 28;
            date.tm_mon = 2;
        }
    } else {
        date.tm_mday += zone_take_number(at);
    }

    int64_t time_s = 2 * ZONE_HOUR_S;
    if (zone_skip(at, '/')) {
        time_s = zone_take_time(at);
    }
    return timegm(&date) + time_s;
}

/* `offsets_s` are those of standard time and of daylight saving time. */
static troupe_err_t zone_add_year(const zone_writer_t *writer, const char *at, int year, const int64_t offsets_s[2])
{
    int64_t starts_s[2];
    for (size_t i = 0; i < 2; i++) {
        if (!zone_skip(&at, ',')) {
            return TROUPE_EPROTOCOL;
        }
        starts_s[1 - i] = zone_take_change(&at, year) - offsets_s[i];
    }

    const size_t first = starts_s[0] < starts_s[1] ? 0 : 1;
    for (size_t i = first; i < first + 2; i++) {
        if (starts_s[i % 2] > writer->listed_s) {
            TROUPE_TRY(zone_add(writer, starts_s[i % 2], offsets_s[i % 2]));
        }
    }

    if (*at != '\0') {
        return TROUPE_EPROTOCOL;
    }
    return TROUPE_OK;
}

static troupe_err_t zone_add_line(const zone_writer_t *writer, const char *at)
{
    int64_t offsets_s[2];
    zone_skip_name(&at);
    offsets_s[0] = -zone_take_time(&at);

    struct tm today;
    if (*at == '\0' || gmtime_r(&(time_t){writer->from_s}, &today) == nullptr) {
        return TROUPE_OK;
    }

    zone_skip_name(&at);
    if (*at == ',') {
        offsets_s[1] = offsets_s[0] + ZONE_HOUR_S;
    } else {
        offsets_s[1] = -zone_take_time(&at);
    }

    for (int year = today.tm_year - 1; year <= today.tm_year + TRP_ZONE_YEARS; year++) {
        TROUPE_TRY(zone_add_year(writer, at, year, offsets_s));
    }
    return TROUPE_OK;
}

/* ---- the file -------------------------------------------------------------------------------- */

typedef struct zone_block {
    trp_view_t times;
    trp_view_t indexes; /* For each time, that of its type. */
    trp_view_t types;   /* Each begins with its offset. */
} zone_block_t;

/* A zone with leap seconds is refused, because its times are not those of the system's clock. */
static troupe_err_t zone_take_block(trp_view_t *file, size_t time_size, zone_block_t *ret_block)
{
    enum { UT_FLAGS, STANDARD_FLAGS, LEAP_SECONDS, TIMES, TYPES, LETTERS, COUNTS };
    const uint8_t *bytes = nullptr;
    TROUPE_TRY(trp_view_take(file, ZONE_HEADER_SIZE, &bytes));

    size_t lens[COUNTS];
    for (size_t i = 0; i < COUNTS; i++) {
        lens[i] = trp_load_be32(bytes + ZONE_HEADER_SIZE - (COUNTS - i) * sizeof(uint32_t));
    }
    if (memcmp(bytes, "TZif", 4) != 0 || lens[LEAP_SECONDS] != 0 || lens[TYPES] == 0) {
        return TROUPE_EPROTOCOL;
    }

    TROUPE_TRY(trp_view_take_view(file, lens[TIMES] * time_size, &ret_block->times));
    TROUPE_TRY(trp_view_take_view(file, lens[TIMES], &ret_block->indexes));
    TROUPE_TRY(trp_view_take_view(file, lens[TYPES] * ZONE_TYPE_SIZE, &ret_block->types));
    return trp_view_take(file, lens[LETTERS] + lens[STANDARD_FLAGS] + lens[UT_FLAGS], &bytes);
}

/* A file has its list twice, first with times of 32 bits. */
troupe_err_t trp_zone_parse(trp_view_t file, int64_t now_s, trp_buf_t *rules)
{
    zone_writer_t writer = {.rules = rules, .from_s = now_s - 2 * TRP_ZONE_DAY_S, .listed_s = INT64_MIN};
    zone_block_t block;
    TROUPE_TRY(zone_take_block(&file, sizeof(int32_t), &block));
    TROUPE_TRY(zone_take_block(&file, sizeof(int64_t), &block));
    TROUPE_TRY(zone_add(&writer, INT64_MIN, (int32_t)trp_load_be32(block.types.data)));

    for (size_t i = 0; i < block.indexes.size; i++) {
        const size_t type_at = (size_t)block.indexes.data[i] * ZONE_TYPE_SIZE;
        if (type_at >= block.types.size) {
            return TROUPE_EPROTOCOL;
        }
        writer.listed_s = (int64_t)trp_load_be64(block.times.data + i * sizeof(int64_t));
        TROUPE_TRY(zone_add(&writer, writer.listed_s, (int32_t)trp_load_be32(block.types.data + type_at)));
    }

    char line[ZONE_LINE_SIZE] = "";
    if (file.size < 2 || file.size > sizeof(line)) {
        return TROUPE_EPROTOCOL;
    }

    memcpy(line, file.data + 1, file.size - 2); /* It lies between two line feeds. */
    return zone_add_line(&writer, line);
}

/* A name has no dots, so it cannot leave the folder. */
troupe_err_t trp_zone_load(const char *name, int64_t now_s, trp_buf_t *rules)
{
    if (strcmp(name, "UTC") == 0) {
        return TROUPE_OK;
    }
    if (name[strspn(name, ZONE_LETTERS "0123456789/_+-")] != '\0') {
        return TROUPE_ENOENT;
    }

    const char *folder = getenv("TZDIR"); /* NOLINT(concurrency-mt-unsafe): as libc reads it. */
    if (folder == nullptr || folder[0] == '\0') {
        folder = ZONE_FOLDER;
    }
    char path[PATH_MAX];
    (void)trp_text_format(path, sizeof(path), "%s/%s", folder, name);

    char *bytes = nullptr;
    size_t size = 0;
    troupe_err_t err = trp_file_read(path, ZONE_FILE_SIZE_MAX, &bytes, &size);
    if (err == TROUPE_OK) {
        err = trp_zone_parse(trp_view_make(bytes, size), now_s, rules);
    }
    trp_free(bytes);

    if (err == TROUPE_OK || err == TROUPE_ENOMEM) {
        return err;
    }
    return TROUPE_ENOENT;
}
