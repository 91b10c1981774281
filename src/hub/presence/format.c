/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/format.h"

#include "hub/codec/json.h"

/* `head` has opened the object that this ends. */
static troupe_err_t member_write(trp_buf_t *out, const char *head, trp_stay_t stay)
{
    char id[TROUPE_REF_TEXT_SIZE];
    char user[TRP_HUB_NAME_ROOM];
    const trp_view_t views[] = {
        trp_view_from_string(head),
        TRP_HUB_VIEW("\"connection\":\""),
        trp_view_from_string(troupe_ref_format(stay.connection, id)),
        TRP_HUB_VIEW("\",\"user\":"),
        trp_hub_json_quote_name(stay.user, user),
        TRP_HUB_VIEW("}"),
    };
    return trp_hub_json_append(out, views, TRP_ARRAY_LEN(views));
}

troupe_err_t trp_presence_write_event(trp_buf_t *out, bool is_join, const trp_stay_t *stay)
{
    char group[TRP_HUB_NAME_ROOM];
    const trp_view_t views[] = {TRP_HUB_VIEW("{\"group\":"),
                                trp_hub_json_quote_name(stay->group, group)};
    const char *event = is_join ? ",\"event\":\"join\"," : ",\"event\":\"leave\",";
    troupe_err_t err = trp_hub_json_append(out, views, TRP_ARRAY_LEN(views));
    return err == TROUPE_OK ? member_write(out, event, *stay) : err;
}

static troupe_err_t others_write(trp_buf_t *out, const trp_presence_entry_t *asker, size_t size_max)
{
    TRP_LIST_FOREACH (link, &asker->key.venue->attendees) {
        const trp_presence_entry_t *other = TRP_CONTAINER_OF(link, trp_presence_entry_t, in_venue);
        const size_t before = out->size;
        troupe_err_t err =
            other != asker ? member_write(out, ",{", trp_presence_entry_stay(other)) : TROUPE_OK;
        if (err != TROUPE_OK || out->size + strlen("]}") > size_max) {
            out->size = before;
            return err;
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_presence_write_list(trp_buf_t *out, const trp_presence_entry_t *asker,
                                     size_t size_max)
{
    troupe_err_t err = trp_buf_append_format(out, "{\"count\":%zu", asker->key.venue->len);
    if (err == TROUPE_OK) {
        err = member_write(out, ",\"members\":[{", trp_presence_entry_stay(asker));
    }
    if (err == TROUPE_OK) {
        err = others_write(out, asker, size_max);
    }
    return err == TROUPE_OK ? trp_buf_append_string(out, "]}") : err;
}

troupe_hub_name_t trp_presence_name(troupe_text_t text)
{
    troupe_hub_name_t name = {.size = (uint32_t)text.size};
    char *room = name.text;
    TRP_ASSERT(text.size < sizeof(name.text));
    (void)trp_hub_text_keep(text, &room);
    return name;
}

troupe_hub_member_t trp_presence_member(trp_stay_t stay)
{
    return (troupe_hub_member_t){stay.connection, trp_presence_name(stay.user)};
}
