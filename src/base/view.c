/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts of the bounded reader that are no one-liners. */

#include "base/view.h"

#include "base/assert.h"

troupe_err_t trp_view_take_varint(trp_view_t *view, uint64_t *ret_value)
{
    TRP_ASSERT(view != nullptr);

    size_t used = trp_varint_get(view->data, view->size, ret_value);
    if (used == 0) {
        return TROUPE_EPROTOCOL;
    }

    view->data += used;
    view->size -= used;
    return TROUPE_OK;
}

/* Works on no copy of the view, because loading a whole view just after its fields were stored stalls the processor. */
troupe_err_t trp_view_take_block(trp_view_t *view, size_t size_max, trp_view_t *ret_view)
{
    TRP_ASSERT(view != nullptr);

    uint64_t size = 0;
    const size_t used = trp_varint_get(view->data, view->size, &size);
    if (used != 0 && size > size_max) {
        return TROUPE_ETOOBIG;
    }
    if (used == 0 || size > view->size - used) {
        return TROUPE_EPROTOCOL;
    }

    const uint8_t *block = view->data + used;
    const size_t rest_size = view->size - used - (size_t)size;
    *ret_view = trp_view_make(block, (size_t)size);
    *view = trp_view_make(block + size, rest_size);
    return TROUPE_OK;
}
