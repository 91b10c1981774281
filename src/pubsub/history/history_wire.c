/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bytes of notes. Each part is padded, so that bodies can be used where they lie. */

#include "pubsub/history/history_wire.h"

constexpr size_t WIRE_NOTE_HEAD_SIZE = 64;
constexpr size_t WIRE_ENTRY_HEAD_SIZE = 17;
constexpr uint32_t WIRE_ALIGN = 8;

static size_t wire_padded(size_t size)
{
    return (size + WIRE_ALIGN - 1) / WIRE_ALIGN * WIRE_ALIGN;
}

/* Writes the bytes at that offset, and pads them. Returns the next offset. */
static size_t wire_put(uint8_t *out, size_t at, trp_view_t bytes)
{
    size_t end = at + bytes.size;
    if (bytes.data != nullptr) {
        memcpy(out + at, bytes.data, bytes.size);
    }
    memset(out + end, 0, wire_padded(end) - end);
    return wire_padded(end);
}

/* ---- entries --------------------------------------------------------------------------------- */

size_t trp_history_entry_size(const trp_history_entry_t *entry)
{
    return wire_padded(WIRE_ENTRY_HEAD_SIZE + entry->type_name.size) + wire_padded(entry->body.size);
}

uint8_t *trp_history_entry_write(const trp_history_entry_t *entry, uint8_t *out)
{
    trp_store_le32(out, (uint32_t)entry->body.size);
    trp_store_le32(out + 4, entry->age_ms);
    trp_store_le64(out + 8, entry->type_version);
    out[16] = (uint8_t)entry->type_name.size;

    size_t body_at = wire_put(out, WIRE_ENTRY_HEAD_SIZE, entry->type_name);
    return out + wire_put(out, body_at, entry->body);
}

bool trp_history_entry_take(trp_view_t *entries, trp_history_entry_t *ret_entry)
{
    const uint8_t *head = entries->data;
    if (entries->size < WIRE_ENTRY_HEAD_SIZE) {
        return false;
    }

    trp_history_entry_t entry = {
        .age_ms = trp_load_le32(head + 4),
        .type_version = trp_load_le64(head + 8),
        .type_name = {.data = head + WIRE_ENTRY_HEAD_SIZE, .size = head[16]},
        .body = {.size = trp_load_le32(head)},
    };
    if (entry.body.size > TROUPE_HISTORY_SIZE_MAX ||
        trp_view_take(entries, trp_history_entry_size(&entry), &head) != TROUPE_OK) {
        return false;
    }

    entry.body.data = head + wire_padded(WIRE_ENTRY_HEAD_SIZE + entry.type_name.size);
    *ret_entry = entry;
    return true;
}

/* ---- notes ----------------------------------------------------------------------------------- */

size_t trp_note_size(const trp_history_note_t *note)
{
    return WIRE_NOTE_HEAD_SIZE + wire_padded(note->topic.size) + note->entries.size;
}

void trp_note_write_origin(troupe_ref_t origin, uint8_t *out)
{
    trp_store_le64(out + 48, origin.node);
    trp_store_le64(out + 56, origin.id);
}

void trp_note_write(const trp_history_note_t *note, uint8_t *out)
{
    out[0] = (uint8_t)note->kind;
    out[1] = note->hops;
    trp_store_le16(out + 2, (uint16_t)note->topic.size);
    trp_store_le32(out + 4, note->retention.len_max);
    trp_store_le32(out + 8, note->retention.age_max_ms);
    trp_store_le32(out + 12, note->retention.size_max);
    trp_store_le64(out + 16, note->position.epoch);
    trp_store_le64(out + 24, note->position.seq);
    trp_store_le64(out + 32, note->tag);
    trp_store_le64(out + 40, note->count);
    trp_note_write_origin(note->origin, out);

    const size_t entries_at = wire_put(out, WIRE_NOTE_HEAD_SIZE, note->topic);
    (void)wire_put(out, entries_at, note->entries);
}

/* Whether a note with `len` entries has the fields that its kind requires. */
static bool wire_fits_kind(const trp_history_note_t *note, size_t len)
{
    bool is_named = note->topic.size > 0;
    bool is_placed = is_named && note->position.epoch != 0 && note->position.seq <= INT64_MAX;
    switch (note->kind) {
    case TRP_NOTE_ENTRY:
        return is_placed && len == 1;
    case TRP_NOTE_GAP:
    case TRP_NOTE_CAUGHT_UP:
        return is_placed && len == 0;
    case TRP_NOTE_REPLAY:
    case TRP_NOTE_TRANSFER:
        return is_placed;
    case TRP_NOTE_APPEND:
        return is_named && len == 1;
    case TRP_NOTE_ASK:
    case TRP_NOTE_YIELD:
        return is_named && len == 0;
    case TRP_NOTE_PAUSE:
    case TRP_NOTE_PAUSED:
    case TRP_NOTE_RESUME:
        return !is_named && len == 0;
    }

    return false;
}

static bool wire_is_valid(const trp_history_note_t *note)
{
    trp_view_t rest = note->entries;
    trp_history_entry_t entry;
    size_t len = 0;
    while (trp_history_entry_take(&rest, &entry)) {
        len++;
    }

    const bool is_in_bounds =
        note->topic.size <= TROUPE_HISTORY_NAME_SIZE_MAX && note->retention.size_max <= TROUPE_HISTORY_SIZE_MAX;
    return rest.size == 0 && is_in_bounds && wire_fits_kind(note, len);
}

troupe_err_t trp_note_read(trp_view_t bytes, trp_history_note_t *ret_note)
{
    const uint8_t *head = nullptr;
    const uint8_t *topic = nullptr;
    if (trp_view_take(&bytes, WIRE_NOTE_HEAD_SIZE, &head) != TROUPE_OK ||
        trp_view_take(&bytes, wire_padded(trp_load_le16(head + 2)), &topic) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }

    const trp_history_note_t note = {
        .kind = (trp_note_kind_t)head[0],
        .hops = head[1],
        .retention = {.len_max = trp_load_le32(head + 4),
                      .age_max_ms = trp_load_le32(head + 8),
                      .size_max = trp_load_le32(head + 12)},
        .position = {.epoch = trp_load_le64(head + 16), .seq = trp_load_le64(head + 24)},
        .tag = trp_load_le64(head + 32),
        .count = trp_load_le64(head + 40),
        .origin = {.node = trp_load_le64(head + 48), .id = trp_load_le64(head + 56)},
        .topic = {.data = topic, .size = trp_load_le16(head + 2)},
        .entries = bytes,
    };
    if (!wire_is_valid(&note)) {
        return TROUPE_EPROTOCOL;
    }

    *ret_note = note;
    return TROUPE_OK;
}
