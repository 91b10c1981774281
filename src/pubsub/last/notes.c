/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/notes.h"

#include "base/memory.h"
#include "base/uid.h"

/* Topics that are created together have adjacent ids, and a pattern usually matches such runs. */
constexpr uint32_t NOTES_CHUNK_LEN = 16;

typedef struct notes_note {
    uint32_t generation; /* The topic's; another one means that the topic has no note. */
    bool is_clear;
    uint64_t process; /* A guest keeps this part of its uid through an outage. */
    uint64_t sender;
    int64_t time_ns;
} notes_note_t;

void trp_notes_clear(trp_notes_t *notes)
{
    TRP_MAP_FOREACH (entry, &notes->chunks) {
        trp_free((void *)(uintptr_t)entry->value);
    }
    trp_map_fini(&notes->chunks);
    notes->has_view = false;
}

void trp_notes_outdate(trp_notes_t *notes)
{
    TRP_MAP_FOREACH (entry, &notes->chunks) {
        notes_note_t *chunk = (notes_note_t *)(uintptr_t)entry->value;
        for (uint32_t i = 0; i < NOTES_CHUNK_LEN; i++) {
            chunk[i] =
                (notes_note_t){.generation = chunk[i].generation, .is_clear = chunk[i].is_clear, .time_ns = INT64_MIN};
        }
    }
    notes->has_view = notes->chunks.len > 0;
}

static notes_note_t notes_make(const trp_route_cache_topic_t *topic, const trp_publication_t *what, int64_t time_ns)
{
    return (notes_note_t){.generation = topic->generation,
                          .is_clear = what->type == TROUPE_TYPE_CLEARED.id,
                          .process = trp_uid_process(what->sender_node),
                          .sender = what->sender,
                          .time_ns = time_ns};
}

static TRP_NOINLINE notes_note_t *notes_add_chunk(trp_notes_t *notes, uint64_t key)
{
    notes_note_t *chunk = trp_calloc(NOTES_CHUNK_LEN, sizeof(*chunk));
    if (chunk == nullptr || trp_map_put(&notes->chunks, key, (uintptr_t)chunk) != TROUPE_OK) {
        trp_free(chunk);
        return nullptr;
    }
    return chunk;
}

/* The place of a topic's note. Without memory it is NULL, and an old value of another sender may follow. */
static notes_note_t *notes_place(trp_notes_t *notes, uint32_t id)
{
    const uint64_t key = id / NOTES_CHUNK_LEN + 1;
    notes_note_t *chunk = trp_map_get(&notes->chunks, key);
    if (chunk == nullptr) {
        chunk = notes_add_chunk(notes, key);
    }
    if (chunk == nullptr) {
        return nullptr;
    }
    return &chunk[id % NOTES_CHUNK_LEN];
}

void trp_notes_take_live(trp_notes_t *notes, const trp_route_cache_topic_t *topic, const trp_publication_t *what,
                         uint64_t now_ns)
{
    if (trp_id_is_ask(what->sender)) {
        return; /* A request says nothing about the topic's value. */
    }

    notes_note_t *note = notes_place(notes, topic->id);
    if (note != nullptr) {
        *note = notes_make(topic, what, (int64_t)now_ns);
    }
}

bool trp_notes_take_value(trp_notes_t *notes, const trp_route_cache_topic_t *topic, const trp_publication_t *what,
                          uint64_t asked_ns, int64_t age_ns)
{
    const notes_note_t value = notes_make(topic, what, (int64_t)asked_ns - age_ns);
    notes_note_t *note = notes_place(notes, topic->id);
    if (note == nullptr) {
        return !value.is_clear || notes->has_view;
    }
    if (note->generation != value.generation) {
        *note = value;
        return !value.is_clear || notes->has_view;
    }

    /* The sender's last message may be older than its value, if a newer one was lost or not sent to this node. And a
     * node has one value for a topic, which is no older than any message that it had sent before it was asked. */
    const bool is_same_node = note->process == value.process;
    const bool is_same_sender = is_same_node && note->sender == value.sender;
    const int64_t newer_from_ns = is_same_node ? (int64_t)asked_ns : value.time_ns;
    if (!is_same_sender && note->time_ns >= newer_from_ns) {
        return false;
    }

    const notes_note_t before = *note;
    *note = value;
    if (is_same_sender && before.time_ns > value.time_ns) {
        note->time_ns = before.time_ns;
    }
    return !(value.is_clear && before.is_clear);
}
