/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/payload.h"

#include <string.h>

#include <troupe/type.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/text.h"
#include "contract/flat_copy.h"
#include "contract/pack.h"
#include "rpc/frame.h"

/* The head holds the struct's address at the time when its pointers were valid. */
constexpr size_t OBJECT_HEAD_SIZE = sizeof(uint64_t);

static_assert(OBJECT_HEAD_SIZE % TRP_FLAT_ALIGN == 0, "a struct behind its head is aligned");

static size_t object_gap(size_t at)
{
    return (0 - at) % TRP_FLAT_ALIGN;
}

/* ---- writing --------------------------------------------------------------------------------- */

/* False: the message is invalid, or too large for an object. The caller then packs it, which reports any error. */
static bool payload_write_object(trp_payload_t *payload, trp_payload_buffer_t *buffer)
{
    TRP_ASSERT((uintptr_t)buffer->frame % TRP_FLAT_ALIGN == 0);

    const size_t head_at = buffer->size + object_gap(buffer->size);
    const size_t at = head_at + OBJECT_HEAD_SIZE;
    const bool has_space = at <= buffer->capacity;
    uint8_t *out = has_space ? buffer->frame + at : nullptr;
    const size_t capacity = has_space ? buffer->capacity - at : 0;

    size_t size = 0;
    if (!trp_layout_image_checked(payload->layout, payload->message, out, capacity, &size) ||
        size > TRP_OBJECT_SIZE_MAX) {
        return false;
    }

    if (has_space) {
        uint64_t address = (uint64_t)(uintptr_t)out;
        memset(buffer->frame + buffer->size, 0, head_at - buffer->size);
        memcpy(buffer->frame + head_at, &address, sizeof(address));
    }

    buffer->size = at + size;
    return true;
}

TRP_NOINLINE troupe_err_t trp_payload_write(trp_payload_t *payload, trp_payload_buffer_t *buffer)
{
    if (payload->is_object) {
        payload->is_object = payload_write_object(payload, buffer);
    }
    if (payload->is_object) {
        return TROUPE_OK;
    }

    size_t size = 0;
    troupe_err_t err = troupe_layout_pack(payload->layout, payload->message, buffer->frame + buffer->size,
                                          buffer->capacity - buffer->size, &size, payload->problem);
    if (TRP_UNLIKELY(err == TROUPE_EBODY) && payload->is_answer) {
        err = trp_pack_answer(payload->layout, payload->message, buffer->frame + buffer->size,
                              buffer->capacity - buffer->size, &size, payload->problem);
    }
    TROUPE_TRY(err);

    if (size > TROUPE_BULK_SIZE_MAX - buffer->size) {
        if (payload->problem != nullptr) {
            trp_text_format(payload->problem->text, sizeof(payload->problem->text), "%zu bytes packed, at most %zu",
                            size, TROUPE_BULK_SIZE_MAX - buffer->size);
        }
        return TROUPE_ETOOBIG;
    }

    buffer->size += size;
    return TROUPE_OK;
}

/* ---- reading --------------------------------------------------------------------------------- */

trp_view_t trp_object_find(trp_view_t body)
{
    size_t gap = object_gap((uintptr_t)body.data);
    TRP_ASSERT(body.size > gap + OBJECT_HEAD_SIZE);
    return trp_view_make(body.data + gap, body.size - gap);
}

void *trp_object_open(const troupe_layout_t *layout, const void *object)
{
    char *head = (char *)(uintptr_t)object;
    char *message = head + OBJECT_HEAD_SIZE;
    uint64_t address = (uint64_t)(uintptr_t)message;
    uint64_t from = 0;
    memcpy(&from, head, sizeof(from));

    if (from != address) {
        trp_layout_image_moved(layout, message, from);
        memcpy(head, &address, sizeof(address));
    }
    return message;
}

troupe_err_t trp_request_pack(const troupe_layout_t *layout, trp_view_t request, trp_rpc_buffer_t *ret_request)
{
    size_t at = TRP_REQUEST_SIZE + trp_load_le32(request.data + TRP_REQUEST_HEADERS_OFFSET);
    trp_view_t object = trp_object_find(trp_view_make(request.data + at, request.size - at));
    const void *message = trp_object_open(layout, object.data);

    size_t size = 0;
    troupe_err_t err = troupe_layout_pack(layout, message, nullptr, 0, &size, nullptr);
    TRP_ASSERT(err == TROUPE_OK); /* The object was validated when it was written. */

    if (trp_rpc_buffer_reserve(ret_request, at + size) == nullptr) {
        return TROUPE_ENOMEM;
    }

    memcpy(ret_request->data, request.data, at);
    ret_request->data[TRP_REQUEST_FLAGS_OFFSET] &= (uint8_t)~(TRP_REQUEST_LOCAL | TRP_REQUEST_OBJECT);
    err = troupe_layout_pack(layout, message, ret_request->data + at, size, &size, nullptr);
    ret_request->size = (uint32_t)(at + size);
    return err;
}
