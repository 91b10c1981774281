/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the notes of histories: what is read is kept, replayed, and must be read again. */

/* Must reach: trp_note_read trp_history_entry_take trp_history_store_append trp_excerpt_write */

#include <stdlib.h>

#include "pubsub/history/store.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void replay(const trp_history_t *history, const trp_excerpt_t *excerpt)
{
    trp_history_note_t note = {
        .kind = TRP_NOTE_REPLAY,
        .position = excerpt->start,
        .topic = history->topic,
        .entries = {NULL, excerpt->size},
    };
    size_t size = trp_note_size(&note);
    uint8_t *bytes = malloc(size);
    if (bytes == NULL) {
        return;
    }
    trp_note_write(&note, bytes);
    trp_excerpt_write(excerpt, 0, bytes + size - excerpt->size);
    if (trp_note_read(trp_view_make(bytes, size), &note) != TROUPE_OK) {
        abort();
    }
    free(bytes);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const trp_history_store_options_t options = {.size_max = 1024, .histories_max = 1};
    trp_history_store_t archive;
    trp_history_t *history = NULL;
    trp_history_note_t note;
    if (trp_note_read(trp_view_make(data, size), &note) != TROUPE_OK) {
        return 0;
    }
    if (trp_note_size(&note) != size) {
        abort();
    }
    trp_history_store_init(&archive, &options);
    if (note.topic.size > 0 && trp_history_store_add(&archive, note.topic, &history) == TROUPE_OK) {
        trp_history_store_append(&archive, history, &note, 0);
        trp_excerpt_t all =
            trp_history_store_excerpt(&archive, history, note.position, note.count, 0);
        replay(history, &all);
    }
    trp_history_store_fini(&archive);
    return 0;
}
