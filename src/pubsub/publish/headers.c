/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/headers.h"

#include <string.h>

#include "actor/api/send.h"
#include "actor/api/stats.h"
#include "base/bytes.h"
#include "base/copy.h"
#include "base/number.h"
#include "base/sized.h"

constexpr size_t HEADER_FIXED_SIZE = 3;

static inline bool headers_is_valid(const troupe_header_t *header)
{
    const bool has_name = header->name.data != nullptr && header->name.size != 0 && header->name.size <= UINT8_MAX;
    return has_name && (header->value.data != nullptr || header->value.size == 0);
}

troupe_err_t trp_publish_headers_encode_some(const troupe_header_t *headers, size_t len,
                                             uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX], trp_view_t *ret_encoded)
{
    size_t size = 0;
    for (size_t i = 0; i < len; i++) {
        if (headers == nullptr || !headers_is_valid(&headers[i])) {
            return TROUPE_EINVAL;
        }

        const troupe_header_t header = headers[i];
        uint8_t *at = buffer + size;
        size += HEADER_FIXED_SIZE + header.name.size + header.value.size;
        if (header.value.size > TROUPE_PUBLISH_HEADERS_SIZE_MAX || size > TROUPE_PUBLISH_HEADERS_SIZE_MAX) {
            return TROUPE_ETOOBIG;
        }

        at[0] = (uint8_t)header.name.size;
        trp_store_le16(at + 1, (uint16_t)header.value.size);
        trp_copy(at + HEADER_FIXED_SIZE, header.name.data, header.name.size);
        trp_copy(at + HEADER_FIXED_SIZE + header.name.size, header.value.data, header.value.size);
    }

    *ret_encoded = (trp_view_t){.data = buffer, .size = size};
    return TROUPE_OK;
}

troupe_err_t trp_publish_headers_prepare_ask(trp_caller_t caller, const troupe_ask_options_t *options,
                                             uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX], trp_question_t *question)
{
    options = TRP_SIZED_READ_OPTIONAL(options);
    TRP_REFUSE_IF(caller, options == nullptr, TRP_RULE_SIZED(options));

    trp_ask_clear_refusal(options->refusal);
    question->refusal = options->refusal;
    question->timeout_ms = (uint32_t)trp_or(options->timeout_ms, TRP_ASK_TIMEOUT_MS);

    const troupe_err_t err =
        trp_publish_headers_encode(options->headers, options->headers_len, buffer, &question->headers);
    if (err != TROUPE_OK) {
        return trp_refusal_of_rule(caller, err, TRP_PUBLISH_HEADERS_RULE);
    }
    return TROUPE_OK;
}

troupe_err_t trp_publish_headers_body_new(trp_runtime_t *runtime, uint16_t type, trp_view_t bytes,
                                          const troupe_header_t *headers, size_t len, trp_body_t **ret_body)
{
    uint8_t buffer[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_view_t encoded;
    const trp_caller_t caller = {.call = "a send with headers", .runtime = runtime};

    troupe_err_t err = trp_publish_headers_encode(headers, len, buffer, &encoded);
    if (err != TROUPE_OK) {
        return trp_refusal_of_rule(caller, err, TRP_PUBLISH_HEADERS_RULE);
    }

    const troupe_type_t body_type = {.id = type};
    if (trp_types_means_object(&runtime->types, body_type, bytes.size)) {
        err = trp_object_copy(runtime, body_type, bytes.data, encoded, ret_body);
        if (err != TROUPE_OK) {
            return trp_refusal_of_body(caller, err, body_type, bytes.data, bytes.size);
        }
        return TROUPE_OK;
    }

    *ret_body = trp_body_with_headers(runtime->depot, type, bytes, encoded);
    if (*ret_body == nullptr) {
        return TROUPE_EOVERLOAD;
    }
    return TROUPE_OK;
}

bool trp_publish_headers_next(trp_view_t *rest, troupe_header_t *ret_header)
{
    if (rest->size < HEADER_FIXED_SIZE) {
        return false;
    }

    const char *text = (const char *)rest->data + HEADER_FIXED_SIZE;
    size_t name_size = rest->data[0];
    size_t value_size = trp_load_le16(rest->data + 1);
    size_t size = HEADER_FIXED_SIZE + name_size + value_size;
    if (size > rest->size) {
        return false;
    }

    *ret_header = (troupe_header_t){.name = {.data = text, .size = name_size},
                                    .value = {.data = text + name_size, .size = value_size}};
    *rest = trp_view_make(rest->data + size, rest->size - size);
    return true;
}

bool trp_publish_headers_find(trp_message_t *message, const char *name, size_t index, troupe_header_t *ret_header)
{
    if (message == nullptr) {
        return false;
    }

    trp_view_t rest = trp_message_headers(message);
    troupe_header_t header;
    for (size_t i = 0; trp_publish_headers_next(&rest, &header); i++) {
        bool is_wanted = i == index;
        if (name != nullptr) {
            is_wanted = trp_view_equal_string(trp_view_make(header.name.data, header.name.size), name);
        }

        if (is_wanted) {
            *ret_header = header;
            return true;
        }
    }

    return false;
}

bool troupe_message_header(const troupe_actor_t *self, const char *name, troupe_text_t *ret_value)
{
    if (!trp_is_here(self) || name == nullptr || ret_value == nullptr) {
        return false;
    }

    troupe_header_t header;
    if (!trp_publish_headers_find(self->dispatcher->message, name, 0, &header)) {
        return false;
    }
    *ret_value = header.value;
    return true;
}

bool troupe_message_header_at(const troupe_actor_t *self, size_t index, troupe_header_t *ret_header)
{
    return trp_is_here(self) && ret_header != nullptr &&
           trp_publish_headers_find(self->dispatcher->message, nullptr, index, ret_header);
}

troupe_err_t troupe_tell_with_headers(troupe_actor_t *self, troupe_ref_t to, troupe_header_list_t headers,
                                      troupe_type_t type, const void *body, size_t size)
{
    /* troupe_tell also reports the wrong arguments. */
    if (!trp_is_here(self) || headers.len == 0) {
        return troupe_tell(self, to, type, body, size);
    }

    trp_dispatcher_t *d = self->dispatcher;
    const bool lacks_body = body == nullptr && size > 0;
    if (lacks_body || (!trp_types_fits(d->types, type, size) && !trp_types_means_object(d->types, type, size))) {
        return troupe_tell(self, to, type, body, size);
    }

    trp_body_t *shared = nullptr;
    troupe_err_t err = trp_publish_headers_body_new(d->runtime, type.id, trp_view_make(body, size), headers.items,
                                                    headers.len, &shared);
    if (err == TROUPE_EOVERLOAD) {
        trp_events_overload(d);
    }

    if (err == TROUPE_OK) {
        err = trp_send_shared(d, to, self->id, shared);
    }

    trp_body_unref(shared);
    return err;
}
