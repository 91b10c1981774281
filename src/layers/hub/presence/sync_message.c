/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/sync_message.h"

#include <inttypes.h>

#include "base/assert.h"
#include "base/text.h"

#define DIGITS_MAX ((size_t)20) /* For a 64-bit number. */
#define TAIL_SIZE sizeof("]}")
#define HEAD_SIZE_MAX (sizeof("{'from':'','seq':,'items':[") + 2 * DIGITS_MAX)
#define BARE_ITEM_SIZE_MAX (sizeof(",['leave','','','']") + DIGITS_MAX)
#define ITEM_SIZE (BARE_ITEM_SIZE_MAX + (size_t)2 * TRP_HUB_QUOTED_SIZE)

_Static_assert(HEAD_SIZE_MAX + BARE_ITEM_SIZE_MAX + TAIL_SIZE <= TRP_SYNC_MESSAGE_SIZE_MIN,
               "the smallest bulletin takes an item");

static const char *const verbs[TRP_SYNC_MESSAGE_VERB_LEN] = {
    [TRP_SYNC_MESSAGE_JOIN] = "join",   [TRP_SYNC_MESSAGE_LEAVE] = "leave",
    [TRP_SYNC_MESSAGE_BEGIN] = "begin", [TRP_SYNC_MESSAGE_END] = "end",
    [TRP_SYNC_MESSAGE_WANT] = "want",   [TRP_SYNC_MESSAGE_BYE] = "bye",
};

/* ---- writing --------------------------------------------------------------------------------- */

/* Ids are strings, as other readers of the channel may round numbers to 53 bits. */
static size_t item_write(const trp_sync_message_item_t *item, bool is_first, char out[ITEM_SIZE])
{
    char group[TRP_HUB_QUOTED_SIZE];
    char user[TRP_HUB_QUOTED_SIZE];
    const int group_size = (int)trp_hub_json_quote_name(item->group, group).size;
    const int user_size = (int)trp_hub_json_quote_name(item->user, user).size;
    return trp_text_format(out, ITEM_SIZE, "%s[\"%s\",\"%" PRIu64 "\",%.*s,%.*s]",
                           is_first ? "" : ",", verbs[item->verb], item->id, group_size, group,
                           user_size, user);
}

bool trp_sync_message_fits(const trp_sync_writer_t *writer, const trp_sync_message_item_t *item)
{
    char text[ITEM_SIZE];
    const size_t space = writer->size_max - HEAD_SIZE_MAX - TAIL_SIZE;
    return space >= sizeof(text) || space >= item_write(item, true, text);
}

void trp_sync_message_begin(trp_sync_writer_t *writer, uint64_t from, uint64_t seq)
{
    TRP_ASSERT(writer->size_max >= TRP_SYNC_MESSAGE_SIZE_MIN);
    TRP_ASSERT(writer->size_max <= TRP_SYNC_MESSAGE_SIZE_MAX);
    writer->len = 0;
    writer->size =
        trp_text_format(writer->text, HEAD_SIZE_MAX,
                        "{\"from\":\"%" PRIu64 "\",\"seq\":%" PRIu64 ",\"items\":[", from, seq);
}

bool trp_sync_message_add(trp_sync_writer_t *writer, const trp_sync_message_item_t *item)
{
    char text[ITEM_SIZE];
    const size_t size = item_write(item, writer->len == 0, text);
    if (writer->size + size + TAIL_SIZE > writer->size_max) {
        return false;
    }
    memcpy(writer->text + writer->size, text, size);
    writer->size += size;
    writer->len++;
    return true;
}

troupe_text_t trp_sync_message_end(trp_sync_writer_t *writer)
{
    writer->size += trp_text_copy(writer->text + writer->size, TAIL_SIZE, "]}");
    return (troupe_text_t){writer->text, writer->size};
}

/* ---- reading --------------------------------------------------------------------------------- */

/* A name or an empty string, and the character that follows it. */
static bool take_field(trp_json_reader_t *json, char end, char buffer[TRP_HUB_QUOTED_SIZE],
                       troupe_text_t *ret_field)
{
    trp_json_string_t string;
    if (!trp_json_take_string(json, &string)) {
        return false;
    }
    const troupe_text_t quoted = {string.raw.data - 1, string.raw.size + 2};
    *ret_field = trp_hub_json_name(quoted, buffer);
    return (string.raw.size == 0 || trp_hub_is_name(*ret_field)) && trp_json_take(json, end);
}

static bool verb_parse(troupe_text_t word, trp_sync_message_verb_t *ret_verb)
{
    for (unsigned verb = 0; verb < TRP_SYNC_MESSAGE_VERB_LEN; verb++) {
        if (troupe_text_equal(word, troupe_text_from(verbs[verb]))) {
            *ret_verb = (trp_sync_message_verb_t)verb;
            return true;
        }
    }
    return false;
}

bool trp_sync_message_take(trp_sync_message_t *sync_message, trp_sync_message_item_t *ret_item)
{
    trp_json_reader_t *json = &sync_message->items;
    char buffer[TRP_HUB_QUOTED_SIZE];
    troupe_text_t word;
    (void)trp_json_take(json, ',');
    return trp_json_take(json, '[') && take_field(json, ',', buffer, &word) &&
           verb_parse(word, &ret_item->verb) && take_field(json, ',', buffer, &word) &&
           trp_hub_json_u64(word, &ret_item->id) &&
           take_field(json, ',', sync_message->group, &ret_item->group) &&
           take_field(json, ']', sync_message->user, &ret_item->user) &&
           (ret_item->group.size > 0) == (ret_item->verb <= TRP_SYNC_MESSAGE_LEAVE);
}

static bool items_parse(troupe_text_t value, trp_sync_message_t *sync_message)
{
    if (value.size == 0 || value.data[0] != '[') {
        return false;
    }
    const trp_json_reader_t all = {value.data + 1, value.data + value.size};
    trp_sync_message_item_t item;
    bool is_good = true;
    sync_message->items = all;
    while (is_good && trp_json_peek(&sync_message->items) != ']') {
        is_good = trp_sync_message_take(sync_message, &item);
    }
    sync_message->items = all;
    return is_good;
}

bool trp_sync_message_parse(troupe_text_t text, trp_sync_message_t *ret_sync_message)
{
    enum { FROM, SEQ, ITEMS, LEN };
    static const troupe_text_t names[LEN] = {TROUPE_TEXT("from"), TROUPE_TEXT("seq"),
                                             TROUPE_TEXT("items")};
    troupe_text_t values[LEN];
    char buffer[TRP_HUB_QUOTED_SIZE];
    return text.size <= TRP_SYNC_MESSAGE_SIZE_MAX &&
           trp_hub_json_members(text, names, LEN, values) &&
           trp_hub_json_u64(trp_hub_json_name(values[FROM], buffer), &ret_sync_message->from) &&
           trp_hub_json_u64(values[SEQ], &ret_sync_message->seq) && ret_sync_message->from != 0 &&
           ret_sync_message->seq != 0 && items_parse(values[ITEMS], ret_sync_message);
}
