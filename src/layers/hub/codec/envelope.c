/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/codec/envelope.h"

TRP_FLATTEN bool trp_hub_envelope_parse(troupe_text_t text, trp_hub_envelope_t *ret_envelope)
{
    static const troupe_text_t names[] = {TROUPE_TEXT("id"), TROUPE_TEXT("action"),
                                          TROUPE_TEXT("data"), TROUPE_TEXT("error")};
    troupe_text_t values[TRP_ARRAY_LEN(names)];
    const bool is_object = trp_hub_json_members(text, names, TRP_ARRAY_LEN(names), values);
    *ret_envelope = (trp_hub_envelope_t){values[0], values[1], values[2], values[3]};
    return is_object;
}

/* Most ids need no unescaping: that only shortens a string, and the reserved ids begin with @. */
static bool id_is_ordinary(troupe_text_t value)
{
    return value.size > 2 && value.size <= TROUPE_HUB_NAME_SIZE_MAX && value.data[0] == '"' &&
           value.data[1] != '@' && value.data[1] != '\\';
}

bool trp_hub_envelope_has_id(const trp_hub_envelope_t *envelope)
{
    if (TRP_LIKELY(id_is_ordinary(envelope->id))) {
        return true;
    }
    char buffer[TRP_HUB_QUOTED_SIZE];
    const troupe_text_t id = trp_hub_json_name(envelope->id, buffer);
    return id.size > 0 && !troupe_text_equal(id, TRP_HUB_TEXT("@")) &&
           !troupe_text_equal(id, TRP_HUB_TEXT("@auth"));
}

static void pieces_add(trp_hub_pieces_t *pieces, trp_view_t view)
{
    pieces->views[pieces->len++] = view;
    pieces->size += view.size;
}

static void pieces_add_member(trp_hub_pieces_t *pieces, trp_view_t name, troupe_text_t value)
{
    if (value.size > 0) {
        pieces_add(pieces, name);
        pieces_add(pieces, trp_hub_view(value));
    }
}

void trp_hub_envelope_write(const trp_hub_envelope_t *envelope, troupe_text_t more,
                            trp_hub_pieces_t *ret_pieces)
{
    ret_pieces->len = 0;
    ret_pieces->size = 0;
    pieces_add(ret_pieces, TRP_HUB_VIEW(""));
    pieces_add_member(ret_pieces, TRP_HUB_VIEW("{\"id\":"), envelope->id);
    pieces_add_member(ret_pieces, TRP_HUB_VIEW(",\"action\":"), envelope->action);
    pieces_add_member(ret_pieces, TRP_HUB_VIEW(",\"error\":"), envelope->error);
    pieces_add_member(ret_pieces, TRP_HUB_VIEW(",\"data\":"), envelope->data);
    if (more.size > 0) {
        pieces_add(ret_pieces, trp_hub_view(more));
    }
    pieces_add(ret_pieces, TRP_HUB_VIEW("}"));
}

trp_hub_envelope_t trp_hub_envelope_of_broadcast(troupe_text_t action, troupe_text_t data,
                                                 char buffer[TRP_HUB_QUOTED_SIZE])
{
    return (trp_hub_envelope_t){.id = TROUPE_TEXT("\"@\""),
                                .action = trp_hub_text(trp_hub_json_quote_name(action, buffer)),
                                .data = data};
}
