/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the census of presence with bulletins, one for each line. */

#include "base/utf8.h"
#include "hub/census.h"

#define MEMBERS_MAX 8u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void take_line(trp_census_t *census, troupe_text_t line)
{
    trp_bulletin_t bulletin;
    if (trp_utf8_check(line.data, line.size) && trp_bulletin_parse(line, &bulletin)) {
        trp_census_read(census, &bulletin);
    }
    for (unsigned i = 0; i < TRP_CENSUS_BEAT_TICKS; i++) {
        trp_census_tick(census);
    }
    const bool is_readable = trp_bulletin_parse(trp_census_write(census), &bulletin);
    TRP_ASSERT(is_readable);
    while (!trp_list_is_empty(&census->untold)) {
        const trp_stay_t stay = trp_change_stay(trp_change_oldest(&census->untold));
        TRP_ASSERT(trp_hub_is_name(stay.group));
        TRP_ASSERT(stay.connection.node != census->own.uid);
        trp_attendance_retire(&census->attendance, &census->untold);
    }
    TRP_ASSERT(census->info.joins - census->info.leaves + census->attendance.room == MEMBERS_MAX);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const trp_census_options_t options = {
        .uid = 1, .members_max = MEMBERS_MAX, .bulletin_size_max = TRP_BULLETIN_SIZE_MIN};
    trp_census_t census;
    trp_census_init(&census, &options);
    for (size_t at = 0; at < size;) {
        const uint8_t *end = memchr(data + at, '\n', size - at);
        const size_t line_size = end != NULL ? (size_t)(end - data) - at : size - at;
        take_line(&census, (troupe_text_t){(const char *)data + at, line_size});
        at += line_size + 1;
    }
    trp_census_fini(&census);
    return 0;
}
