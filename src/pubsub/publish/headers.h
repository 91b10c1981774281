/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The encoding of headers, in a block, in a shared body and on the wire:
 *
 *     | name size u8 | value size u16 | name | value | ...
 *
 * Thread rule: any thread. */

#ifndef TROUPE_PUBSUB_PUBLISH_HEADERS_H
#define TROUPE_PUBSUB_PUBLISH_HEADERS_H

#include <troupe/topics.h>

#include "actor/api/message.h"
#include "actor/api/runtime.h"
#include "actor/api/threads.h"
#include "base/view.h"

#define TRP_PUBLISH_HEADERS_RULE "a header needs a name of 1 to 255 bytes, and its texts must not be NULL"

troupe_err_t trp_publish_headers_encode_some(const troupe_header_t *headers, size_t len,
                                             uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX], trp_view_t *ret_encoded);

/* Encodes a program's headers into `buffer`. Most messages have none, and make no call. EINVAL, ETOOBIG. */
static inline troupe_err_t trp_publish_headers_encode(const troupe_header_t *headers, size_t len,
                                                      uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX],
                                                      trp_view_t *ret_encoded)
{
    if (len > 0) {
        return trp_publish_headers_encode_some(headers, len, buffer, ret_encoded);
    }

    *ret_encoded = (trp_view_t){.data = buffer};
    return TROUPE_OK;
}

/* Gives the question the timeout, the headers and the refusal of a program's options, which may be NULL. The headers are
 * encoded into `buffer`. EINVAL, ETOOBIG. */
troupe_err_t trp_publish_headers_prepare_ask(trp_caller_t caller, const troupe_ask_options_t *options,
                                             uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX], trp_question_t *question);
/* A shared body with copies of the bytes and of a program's headers. EINVAL, ETOOBIG, EOVERLOAD. */
troupe_err_t trp_publish_headers_body_new(trp_runtime_t *runtime, uint16_t type, trp_view_t body,
                                          const troupe_header_t *headers, size_t len, trp_body_t **ret_body);

/* Takes the first header off `rest`, which may be a peer's bytes. False: there is none. */
bool trp_publish_headers_next(trp_view_t *rest, troupe_header_t *ret_header);

/* The header with that name, or else at that index. The bytes may be a peer's. `message` may be NULL. */
bool trp_publish_headers_find(trp_message_t *message, const char *name, size_t index, troupe_header_t *ret_header);

#endif
