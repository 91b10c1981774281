/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Definitions of types and names. */

#include "net/link/wire/ids_out.h"

#include <string.h>

#include "base/memory.h"
#include "base/text.h"
#include "net/link/wire/ids_in.h"

/* Writes a definition envelope and returns its size. `head_size` bytes of head, then the name. */
static size_t ids_out_write(uint8_t *at, const trp_envelope_t *envelope, const uint8_t *head, size_t head_size,
                            trp_view_t name)
{
    uint8_t *body = trp_wire_put_envelope(at, envelope);
    memcpy(body, head, head_size);
    memcpy(body + head_size, name.data, name.size);
    /* Frames are reused, so the padding would carry old bytes. */
    memset(body + envelope->size, 0, trp_wire_pad(envelope->size) - envelope->size);
    return trp_wire_envelope_size(0, head_size + name.size);
}

size_t trp_ids_out_type(trp_batcher_t *batcher, uint64_t *defined, uint8_t *at, uint16_t id)
{
    if (TRP_LIKELY(id < TRP_LINK_TYPES_MAX && (defined[id / 64u] >> (id % 64u) & 1u) != 0)) {
        return 0;
    }

    const trp_type_t *type = trp_types_at(batcher->types, id);
    if (type == nullptr || id >= TRP_LINK_TYPES_MAX) {
        return 0; /* The peer counts the message as an unknown type. */
    }

    char text[TROUPE_TYPE_NAME_SIZE_MAX + 1];
    trp_view_t name = trp_view_make(text, trp_text_copy(text, sizeof(text), type->name));
    if (type->is_variant) {
        text[name.size++] = TRP_VERSION_VARIANT_MARK;
    }

    uint8_t head[TRP_WIRE_TYPE_DEFINITION_SIZE];
    trp_store_le64(head, type->version);

    uint8_t *end = at + TRP_WIRE_ENVELOPE_SIZE + sizeof(head) + name.size;
    size_t more = 0;
    if (type->layout != nullptr && trp_version_describe(type->layout, end + 1, &more) == TROUPE_ENOMEM) {
        return 0; /* Retry later: the peer would keep an incomplete definition. */
    }

    defined[id / 64u] |= UINT64_C(1) << (id % 64u);
    if (more > 0) {
        more++; /* For the separator. */
    }

    trp_envelope_t envelope = {
        .kind = TRP_ENVELOPE_TYPE, .type = id, .size = (uint32_t)(sizeof(head) + name.size + more)};
    (void)ids_out_write(at, &envelope, head, sizeof(head), name);
    if (more > 0) {
        *end = 0; /* The separator; names contain no zero byte. */
    }

    return trp_wire_envelope_size(0, envelope.size);
}

/* Returns the slot for the name's defined generation; NULL without memory or if `id` is out of bounds. */
static uint32_t *ids_out_name_slot(trp_out_t *out, uint32_t id)
{
    if (id >= TRP_LINK_ONCE_TOPIC) {
        return nullptr;
    }

    uint32_t **page = &out->names[id / TRP_BATCHER_NAME_PAGE];
    if (TRP_UNLIKELY(*page == nullptr)) {
        *page = trp_calloc(TRP_BATCHER_NAME_PAGE, sizeof(**page));
    }
    if (*page == nullptr) {
        return nullptr;
    }
    return &(*page)[id % TRP_BATCHER_NAME_PAGE];
}

bool trp_ids_out_can_name(trp_out_t *out, const trp_link_name_t *name)
{
    return name->id == 0 ||
           (ids_out_name_slot(out, name->id) != nullptr && name->bytes.size <= TRP_LINK_TOPIC_NAME_SIZE_MAX);
}

size_t trp_ids_out_name(trp_out_t *out, uint8_t *at, const trp_link_name_t *name)
{
    if (name->id == 0) {
        return 0;
    }

    uint32_t *defined = ids_out_name_slot(out, name->id);
    if (TRP_LIKELY(defined == nullptr || *defined == name->generation)) {
        return 0;
    }

    *defined = name->generation;
    return trp_ids_out_define(at, name->id, name);
}

size_t trp_ids_out_define(uint8_t *at, uint32_t number, const trp_link_name_t *name)
{
    uint8_t head[TRP_WIRE_NAME_DEFINITION_SIZE];
    trp_store_le32(head, name->generation);
    head[4] = name->space;
    trp_envelope_t envelope = {
        .kind = TRP_ENVELOPE_NAME, .target = number, .size = (uint32_t)(sizeof(head) + name->bytes.size)};
    return ids_out_write(at, &envelope, head, sizeof(head), name->bytes);
}
