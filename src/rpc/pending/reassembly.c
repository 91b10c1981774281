/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large answers, which come to plain threads in pieces. */

#include "rpc/pending/reassembly.h"

#include <string.h>

#include "rpc/frame.h"

bool trp_answer_is_part(const trp_caller_answer_t *answer)
{
    return answer->error == TROUPE_OK && answer->size >= TRP_ANSWER_SIZE &&
           (((const uint8_t *)answer->data)[1] & TRP_ANSWER_PART) != 0;
}

bool trp_slot_add_part(troupe_slot_t *slot, const trp_caller_answer_t *answer)
{
    const uint8_t *frame = answer->data;
    uint64_t whole = trp_load_le64(frame + TRP_ANSWER_DETAIL_OFFSET);
    size_t size = answer->size - TRP_ANSWER_SIZE;
    uint64_t before = slot->buffer.size;
    slot->servant = answer->sender;
    slot->type = answer->type;
    if (whole > TROUPE_BULK_SIZE_MAX || before > whole || size > whole - before || size == 0) {
        slot->error = TROUPE_EPROTOCOL;
    } else if (!trp_rpc_buffer_append(&slot->buffer, frame + TRP_ANSWER_SIZE, size)) {
        slot->error = TROUPE_ENOMEM;
    } else if (slot->buffer.size < whole) {
        return true;
    }
    slot->size = slot->error == TROUPE_OK ? slot->buffer.size : 0;
    if (slot->size > 0 && slot->size <= TRP_SLOT_ROOM) { /* Where a small answer is looked for. */
        memcpy(slot->room, slot->buffer.data, slot->size);
    }
    return false;
}
