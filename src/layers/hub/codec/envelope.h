/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The envelopes of docs/reference/wire/hub.md, in JSON. Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_ENVELOPE_H
#define TROUPE_HUB_CODEC_ENVELOPE_H

#include "hub/codec/json.h"

#define TRP_HUB_JSON "troupe.json" /* The subprotocols. */
#define TRP_HUB_MSGPACK "troupe.msgpack"

/* Each member is raw JSON, so a string has its quotes. Empty: absent. */
typedef struct trp_hub_envelope {
    troupe_text_t id;
    troupe_text_t action;
    troupe_text_t data;
    troupe_text_t error;
} trp_hub_envelope_t;

/* As trp_hub_json_members, which can also find other members. */
bool trp_hub_envelope_parse(troupe_text_t text, trp_hub_envelope_t *ret_envelope);

/* Whether the envelope has an `id` that a client may use. */
bool trp_hub_envelope_has_id(const trp_hub_envelope_t *envelope);

#define TRP_HUB_PIECES_MAX 11u

/* An outgoing text as a gather list. The first view is left empty for the frame's head. */
typedef struct trp_hub_pieces {
    trp_view_t views[TRP_HUB_PIECES_MAX];
    size_t len;
    size_t size;
} trp_hub_pieces_t;

/* `more` holds further members, each preceded by a comma. */
void trp_hub_envelope_write(const trp_hub_envelope_t *envelope, troupe_text_t more,
                            trp_hub_pieces_t *ret_pieces);

/* A broadcast's envelope. `action` must be a valid name, and is quoted into `buffer`. */
trp_hub_envelope_t trp_hub_envelope_of_broadcast(troupe_text_t action, troupe_text_t data,
                                                 char buffer[TRP_HUB_QUOTED_SIZE]);

#endif
