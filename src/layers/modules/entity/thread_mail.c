/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread's mail to entities, with headers. The pub/sub module encodes headers, and the entity module may not use it. */

#include "base/sized.h"
#include "entity/mail/send.h"
#include "pubsub/publish/headers.h"

troupe_err_t troupe_inbox_entity_tell_with_headers(troupe_inbox_t *inbox, troupe_entity_t to,
                                                   troupe_header_list_t headers, troupe_type_t type, const void *body,
                                                   size_t size, uint32_t timeout_ms)
{
    uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_view_t encoded;
    const trp_typed_body_t typed = {.type = type, .data = body, .size = size};

    const troupe_err_t err = trp_publish_headers_encode(headers.items, headers.len, buffer, &encoded);
    if (err != TROUPE_OK) {
        return trp_refusal_of_rule(TRP_CALLER(inbox), err, TRP_PUBLISH_HEADERS_RULE);
    }
    return trp_inbox_entity_tell(inbox, to, &typed, encoded, timeout_ms);
}

troupe_err_t troupe_inbox_entity_ask_with(troupe_inbox_t *inbox, troupe_entity_t to,
                                          const troupe_ask_options_t *options, troupe_type_t type, const void *body,
                                          size_t size, troupe_letter_t **ret_reply)
{
    uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_question_t question = {.type = type, .body = {.data = body, .size = size}};
    TROUPE_TRY(trp_publish_headers_prepare_ask(TRP_CALLER(inbox), options, buffer, &question));
    return trp_inbox_entity_ask(inbox, to, question, ret_reply);
}

troupe_err_t troupe_inbox_entity_ask_begin(troupe_inbox_t *inbox, troupe_entity_t to,
                                           const troupe_ask_options_t *options, troupe_type_t type, const void *body,
                                           size_t size)
{
    uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_view_t encoded;
    options = TRP_SIZED_READ_OPTIONAL(options);
    TRP_REFUSE_IF(inbox, options == nullptr, TRP_RULE_SIZED(options));

    const trp_typed_body_t typed = {.type = type, .data = body, .size = size};
    const troupe_err_t err = trp_publish_headers_encode(options->headers, options->headers_len, buffer, &encoded);
    if (err != TROUPE_OK) {
        return trp_refusal_of_rule(TRP_CALLER(inbox), err, TRP_PUBLISH_HEADERS_RULE);
    }
    return trp_inbox_entity_ask_begin(inbox, to, &typed, encoded, options);
}
