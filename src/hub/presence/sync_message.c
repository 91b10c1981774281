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
#define ITEM_ROOM (BARE_ITEM_SIZE_MAX + (size_t)2 * TRP_HUB_NAME_ROOM)

_Static_assert(HEAD_SIZE_MAX + BARE_ITEM_SIZE_MAX + TAIL_SIZE <= TRP_SYNC_MESSAGE_SIZE_MIN,
               "the smallest bulletin takes an item");

static const char *const verbs[TRP_SYNC_MESSAGE_VERB_LEN] = {
    [TRP_SYNC_MESSAGE_JOIN] = "join",   [TRP_SYNC_MESSAGE_LEAVE] = "leave",
    [TRP_SYNC_MESSAGE_BEGIN] = "begin", [TRP_SYNC_MESSAGE_END] = "end",
    [TRP_SYNC_MESSAGE_WANT] = "want",   [TRP_SYNC_MESSAGE_BYE] = "bye",
};

/* ---- writing --------------------------------------------------------------------------------- */

/* Ids are strings, as other readers of the channel may round numbers to 53 bits. */
static size_t item_write(const trp_sync_message_item_t *item, bool is_first, char out[ITEM_ROOM])
{
    char group[TRP_HUB_NAME_ROOM];
    char user[TRP_HUB_NAME_ROOM];
    const int group_size = (int)trp_hub_json_quote_name(item->group, group).size;
    const int user_size = (int)trp_hub_json_quote_name(item->user, user).size;
    return trp_text_format(out, ITEM_ROOM, "%s[\"%s\",\"%" PRIu64 "\",%.*s,%.*s]",
                           is_first ? "" : ",", verbs[item->verb], item->id, group_size, group,
                           user_size, user);
}

bool trp_sync_message_fits(const trp_sync_message_draft_t *draft,
                           const trp_sync_message_item_t *item)
{
    char text[ITEM_ROOM];
    const size_t room = draft->size_max - HEAD_SIZE_MAX - TAIL_SIZE;
    return room >= sizeof(text) || room >= item_write(item, true, text);
}

void trp_sync_message_begin(trp_sync_message_draft_t *draft, uint64_t from, uint64_t seq)
{
    TRP_ASSERT(draft->size_max >= TRP_SYNC_MESSAGE_SIZE_MIN);
    TRP_ASSERT(draft->size_max <= TRP_SYNC_MESSAGE_SIZE_MAX);
    draft->len = 0;
    draft->size =
        trp_text_format(draft->text, HEAD_SIZE_MAX,
                        "{\"from\":\"%" PRIu64 "\",\"seq\":%" PRIu64 ",\"items\":[", from, seq);
}

bool trp_sync_message_add(trp_sync_message_draft_t *draft, const trp_sync_message_item_t *item)
{
    char text[ITEM_ROOM];
    const size_t size = item_write(item, draft->len == 0, text);
    if (draft->size + size + TAIL_SIZE > draft->size_max) {
        return false;
    }
    memcpy(draft->text + draft->size, text, size);
    draft->size += size;
    draft->len++;
    return true;
}

troupe_text_t trp_sync_message_end(trp_sync_message_draft_t *draft)
{
    draft->size += trp_text_copy(draft->text + draft->size, TAIL_SIZE, "]}");
    return (troupe_text_t){draft->text, draft->size};
}

/* ---- reading --------------------------------------------------------------------------------- */

/* A name or an empty string, and the character that follows it. */
static bool take_field(trp_json_reader_t *json, char end, char room[TRP_HUB_NAME_ROOM],
                       troupe_text_t *ret_field)
{
    trp_json_string_t string;
    if (!trp_json_take_string(json, &string)) {
        return false;
    }
    const troupe_text_t quoted = {string.raw.data - 1, string.raw.size + 2};
    *ret_field = trp_hub_json_name(quoted, room);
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
    char room[TRP_HUB_NAME_ROOM];
    troupe_text_t word;
    (void)trp_json_take(json, ',');
    return trp_json_take(json, '[') && take_field(json, ',', room, &word) &&
           verb_parse(word, &ret_item->verb) && take_field(json, ',', room, &word) &&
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
    char room[TRP_HUB_NAME_ROOM];
    return text.size <= TRP_SYNC_MESSAGE_SIZE_MAX &&
           trp_hub_json_members(text, names, LEN, values) &&
           trp_hub_json_u64(trp_hub_json_name(values[FROM], room), &ret_sync_message->from) &&
           trp_hub_json_u64(values[SEQ], &ret_sync_message->seq) && ret_sync_message->from != 0 &&
           ret_sync_message->seq != 0 && items_parse(values[ITEMS], ret_sync_message);
}
