/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Headers of a publish. They lie behind the bytes of a shared body, so a publish without headers pays nothing.
 *
 *     | name size u8 | value size u16 | name | value | ...
 *
 * Thread rule: any thread. */

#ifndef TROUPE_PUBSUB_PUBLISH_HEADERS_H
#define TROUPE_PUBSUB_PUBLISH_HEADERS_H

#include <troupe/publish.h>

#include "actor/api/message.h"
#include "base/view.h"

/* A shared body with copies of both. NULL at the ceiling. */
trp_body_t *trp_publish_headers_body_copy(trp_depot_t *depot, uint16_t type, trp_view_t body,
                                          trp_view_t headers);
/* The same from a program's headers. EINVAL, ETOOBIG, EOVERLOAD. */
troupe_err_t trp_publish_headers_body_new(trp_depot_t *depot, uint16_t type, trp_view_t body,
                                          const troupe_header_t *headers, size_t len,
                                          trp_body_t **ret_body);

/* `body` may be NULL. */
static inline trp_view_t trp_publish_headers_of(const trp_body_t *body)
{
    return body != NULL && !body->is_object
               ? trp_view_make(body->data + body->size, body->headers_size)
               : trp_view_make(NULL, 0);
}

/* Takes the first header off `rest`, which may be a peer's bytes. False: there is none. */
bool trp_publish_headers_next(trp_view_t *rest, troupe_header_t *ret_header);

/* The header with that name, or else at that index. The bytes may be a peer's. `message` may be NULL. */
bool trp_publish_headers_find(trp_message_t *message, const char *name, size_t index,
                              troupe_header_t *ret_header);

#endif
