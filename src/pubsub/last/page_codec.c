/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/page_codec.h"

#include "base/bytes.h"
#include "pubsub/confirm/confirm_reply.h"
#include "pubsub/subscribe/pattern.h"

/* Offsets in a PAGE. An END has the first three fields, and then `lacks_value`. */
enum : size_t {
    PAGE_AT_KEY = 1,
    PAGE_AT_CURSOR = 5,
    PAGE_AT_LEN = 9,
    PAGE_AT_LACKS_VALUE = 13,
    PAGE_AT_SIZE = 13,
    PAGE_AT_VERSION = 17,
    PAGE_AT_SPACE = 25,
    PAGE_AT_NAME = 26,
};

static_assert(PAGE_AT_NAME >= TRP_CONFIRM_DECLINE_SIZE, "the sizes tell the messages of the service apart");
static_assert(PAGE_AT_LACKS_VALUE + 1 == TRP_PAGE_END_SIZE && PAGE_AT_NAME + TRP_ATOM_SIZE_MAX == TRP_PAGE_SIZE_MAX);

size_t trp_page_encode(const trp_page_message_t *message, uint8_t ret_bytes[TRP_PAGE_SIZE_MAX])
{
    const trp_last_page_t *page = &message->page;
    ret_bytes[0] = TRP_CONFIRM_REPLY_MARK;
    trp_store_le32(ret_bytes + PAGE_AT_KEY, page->key);
    trp_store_le32(ret_bytes + PAGE_AT_CURSOR, page->cursor);

    if (message->name.size == 0) {
        trp_store_le32(ret_bytes + PAGE_AT_LEN, page->len);
        ret_bytes[PAGE_AT_LACKS_VALUE] = page->lacks_value;
        return TRP_PAGE_END_SIZE;
    }

    trp_store_le32(ret_bytes + PAGE_AT_LEN, page->len_max);
    trp_store_le32(ret_bytes + PAGE_AT_SIZE, page->size_max);
    trp_store_le64(ret_bytes + PAGE_AT_VERSION, message->version);
    ret_bytes[PAGE_AT_SPACE] = (uint8_t)message->space;
    memcpy(ret_bytes + PAGE_AT_NAME, message->name.data, message->name.size);
    return PAGE_AT_NAME + message->name.size;
}

bool trp_page_decode(trp_view_t bytes, trp_page_message_t *ret_message)
{
    const bool is_end = bytes.size == TRP_PAGE_END_SIZE;
    if (!is_end && (bytes.size <= PAGE_AT_NAME || bytes.size > TRP_PAGE_SIZE_MAX)) {
        return false;
    }

    trp_page_message_t message = {
        .page = {.key = trp_load_le32(bytes.data + PAGE_AT_KEY), .cursor = trp_load_le32(bytes.data + PAGE_AT_CURSOR)}};
    if (is_end) {
        message.page.len = trp_load_le32(bytes.data + PAGE_AT_LEN);
        message.page.lacks_value = bytes.data[PAGE_AT_LACKS_VALUE] != 0;
    } else {
        message.page.len_max = trp_load_le32(bytes.data + PAGE_AT_LEN);
        message.page.size_max = trp_load_le32(bytes.data + PAGE_AT_SIZE);
        message.version = trp_load_le64(bytes.data + PAGE_AT_VERSION);
        const bool is_pattern = bytes.data[PAGE_AT_SPACE] == TRP_SPACE_PATTERN;
        message.space = is_pattern ? TRP_SPACE_PATTERN : TRP_SPACE_TOPIC;
        message.name = trp_view_make(bytes.data + PAGE_AT_NAME, bytes.size - PAGE_AT_NAME);
    }

    /* With the key 0, a value's token could be that of a clear. */
    if (message.page.key == 0 || (message.space == TRP_SPACE_PATTERN && trp_pattern_check(message.name) != TROUPE_OK)) {
        return false;
    }

    *ret_message = message;
    return true;
}
