/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the census of presence with bulletins, one for each line. */

/* Must reach: trp_sync_message_parse peer_apply replication_put replication_remove replication_sweep */

#include "base/utf8.h"
#include "hub/presence/replication.h"

#define MEMBERS_MAX 8u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void take_line(trp_replication_t *census, troupe_text_t line)
{
    trp_sync_message_t bulletin;
    if (trp_utf8_check(line.data, line.size) && trp_sync_message_parse(line, &bulletin)) {
        trp_replication_read(census, &bulletin);
    }
    for (unsigned i = 0; i < TRP_REPLICATION_BEAT_TICKS; i++) {
        trp_replication_tick(census);
    }
    const bool is_readable = trp_sync_message_parse(trp_replication_write(census), &bulletin);
    TRP_ASSERT(is_readable);
    while (!trp_list_is_empty(&census->unreported)) {
        const trp_hub_presence_record_t stay =
            trp_hub_presence_change_record(trp_hub_presence_change_oldest(&census->unreported));
        TRP_ASSERT(trp_hub_is_name(stay.group));
        TRP_ASSERT(stay.connection.node != census->own.uid);
        trp_hub_presence_table_retire(&census->table, &census->unreported);
    }
    TRP_ASSERT(census->info.joins - census->info.leaves + census->table.space == MEMBERS_MAX);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const trp_replication_options_t options = {
        .uid = 1, .members_max = MEMBERS_MAX, .sync_message_size_max = TRP_SYNC_MESSAGE_SIZE_MIN};
    trp_replication_t census;
    trp_replication_init(&census, &options);
    for (size_t at = 0; at < size;) {
        const uint8_t *end = memchr(data + at, '\n', size - at);
        const size_t line_size = end != NULL ? (size_t)(end - data) - at : size - at;
        take_line(&census, (troupe_text_t){(const char *)data + at, line_size});
        at += line_size + 1;
    }
    trp_replication_fini(&census);
    return 0;
}
