/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The envelopes of docs/reference/wire/hub.md, in JSON. Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_ENVELOPE_H
#define TROUPE_HUB_CODEC_ENVELOPE_H

#include "hub/codec/json.h"

#define TRP_HUB_JSON "troupe.json" /* The subprotocols. */
#define TRP_HUB_MSGPACK "troupe.msgpack"

/* Each is a value as it stands in the text, a string with its quotes; empty: it is not there. */
typedef struct trp_hub_envelope {
    troupe_text_t id;
    troupe_text_t action;
    troupe_text_t data;
    troupe_text_t error;
} trp_hub_envelope_t;

/* As trp_hub_json_members, which finds any other member. */
bool trp_hub_envelope_parse(troupe_text_t text, trp_hub_envelope_t *ret_envelope);

/* Whether a client may choose that `id`. */
bool trp_hub_envelope_has_id(const trp_hub_envelope_t *envelope);

#define TRP_HUB_PIECES_MAX 11u

/* A text that is to be sent, where its parts lie. The first view is left empty, for the head of its
 * frame. */
typedef struct trp_hub_pieces {
    trp_view_t views[TRP_HUB_PIECES_MAX];
    size_t len;
    size_t size;
} trp_hub_pieces_t;

/* `more` are further members, each behind its comma. */
void trp_hub_envelope_write(const trp_hub_envelope_t *envelope, troupe_text_t more,
                            trp_hub_pieces_t *ret_pieces);

/* That of a broadcast; the action is a name, and is quoted in `room`. */
trp_hub_envelope_t trp_hub_envelope_of_broadcast(troupe_text_t action, troupe_text_t data,
                                                 char room[TRP_HUB_NAME_ROOM]);

#endif
