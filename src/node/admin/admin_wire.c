/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes and reads orders and notes. */

#include "node/admin/admin_wire.h"

#include <string.h>

/* Both ends are in one process, so the struct goes as it is. The bytes of its two views follow it. */
static troupe_err_t admin_write(trp_buf_t *out, trp_view_t head, trp_view_t name, trp_view_t body)
{
    trp_buf_clear(out);
    troupe_err_t err = trp_buf_append(out, head.data, head.size);
    if (err == TROUPE_OK) {
        err = trp_buf_append(out, name.data, name.size);
    }
    return err == TROUPE_OK ? trp_buf_append(out, body.data, body.size) : err;
}

/* `name` and `body` lie in `head`. Their pointers are replaced, and their sizes are checked. */
static troupe_err_t admin_read(trp_view_t data, void *head, size_t size, trp_view_t *name,
                               trp_view_t *body)
{
    const uint8_t *bytes = NULL;
    if (trp_view_take(&data, size, &bytes) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    memcpy(head, bytes, size);
    bool is_whole =
        trp_view_take(&data, name->size, &name->data) == TROUPE_OK && data.size == body->size;
    body->data = data.data;
    return is_whole ? TROUPE_OK : TROUPE_EPROTOCOL;
}

troupe_err_t trp_admin_order_write(const trp_admin_order_t *order, trp_buf_t *out)
{
    return admin_write(out, trp_view_make(order, sizeof(*order)), order->topic, order->body);
}

troupe_err_t trp_admin_order_read(trp_view_t data, trp_admin_order_t *order)
{
    return admin_read(data, order, sizeof(*order), &order->topic, &order->body);
}

troupe_err_t trp_admin_note_write(const trp_admin_note_t *note, trp_buf_t *out)
{
    return admin_write(out, trp_view_make(note, sizeof(*note)), note->type, note->body);
}

troupe_err_t trp_admin_note_read(trp_view_t data, trp_admin_note_t *note)
{
    return admin_read(data, note, sizeof(*note), &note->type, &note->body);
}
