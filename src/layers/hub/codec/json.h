/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The hub's JSON helpers. Values are validated and passed on as text, never parsed into a tree.
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_JSON_H
#define TROUPE_HUB_CODEC_JSON_H

#include <troupe/hub.h>

#include "base/buf.h"
#include "base/json.h"

constexpr uint32_t TRP_HUB_DEPTH_MAX = 32; /* Levels of `data`. */
/* Holds a quoted name, however it is escaped. */
constexpr uint32_t TRP_HUB_QUOTED_SIZE = TRP_JSON_ESCAPE_SIZE_MAX * TROUPE_HUB_NAME_SIZE_MAX + 2u;

#define TRP_HUB_TEXT(literal) ((troupe_text_t)TROUPE_TEXT(literal))
#define TRP_HUB_VIEW(literal) ((trp_view_t){.data = (const uint8_t *)(literal), .size = sizeof(literal) - 1})

static inline trp_view_t trp_hub_view(troupe_text_t text)
{
    return trp_view_make(text.data, text.size);
}

static inline troupe_text_t trp_hub_text(trp_view_t view)
{
    return (troupe_text_t){.data = (const char *)view.data, .size = view.size};
}

/* Copies the text to `*cursor`, and advances the cursor. */
static inline troupe_text_t trp_hub_text_keep(troupe_text_t text, char **cursor)
{
    const troupe_text_t kept = {.data = *cursor, .size = text.size};
    if (text.size > 0) {
        memcpy(*cursor, text.data, text.size);
    }
    *cursor += text.size;
    return kept;
}

/* UTF-8 of 1 to TROUPE_HUB_NAME_SIZE_MAX bytes, none of them zero. */
bool trp_hub_is_name(troupe_text_t text);

/* ---- reading --------------------------------------------------------------------------------- */

/* Whether untrusted bytes are exactly one JSON value. */
bool trp_hub_json_check(troupe_text_t text);

/* Finds the raw values of the named members in a UTF-8 object; an absent one is empty. False: the object is
 * malformed, but members before the error are still set. */
bool trp_hub_json_members(troupe_text_t object, const troupe_text_t *names, size_t len, troupe_text_t *ret_values);

/* Unescapes a raw string value. The result points into the value or `buffer`. Empty: not a string, or too long. */
troupe_text_t trp_hub_json_name(troupe_text_t value, char buffer[TRP_HUB_QUOTED_SIZE]);

/* False: the value is not an unsigned 64-bit integer. */
bool trp_hub_json_u64(troupe_text_t value, uint64_t *ret_number);

/* ---- writing --------------------------------------------------------------------------------- */

/* Quotes a name into `buffer`. */
trp_view_t trp_hub_json_quote_name(troupe_text_t name, char buffer[TRP_HUB_QUOTED_SIZE]);

/* Append a UTF-8 text as a JSON string, or several views unchanged. Errors of trp_buf_append. */
troupe_err_t trp_hub_json_quote(trp_buf_t *out, troupe_text_t text);
troupe_err_t trp_hub_json_append(trp_buf_t *out, const trp_view_t *views, size_t len);

/* Returns the program's data as validated JSON. A struct is encoded into `scratch`, replacing its contents. EBODY,
 * ETOOBIG, EINVAL, ENOMEM. */
troupe_err_t trp_hub_json_of(const troupe_hub_data_t *data, trp_buf_t *scratch, troupe_text_t *ret_json);

/* ---- envelope -------------------------------------------------------------------------------- */

/* The envelopes of spec/hub.md, in JSON. Thread rule: pure. */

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

constexpr uint32_t TRP_HUB_PIECES_MAX = 11;

/* An outgoing text as a gather list. The first view is left empty for the frame's head. */
typedef struct trp_hub_pieces {
    trp_view_t views[TRP_HUB_PIECES_MAX];
    size_t len;
    size_t size;
} trp_hub_pieces_t;

/* `more` holds further members, each preceded by a comma. */
void trp_hub_envelope_write(const trp_hub_envelope_t *envelope, troupe_text_t more, trp_hub_pieces_t *ret_pieces);

/* A broadcast's envelope. `action` must be a valid name, and is quoted into `buffer`. */
trp_hub_envelope_t trp_hub_envelope_of_broadcast(troupe_text_t action, troupe_text_t data,
                                                 char buffer[TRP_HUB_QUOTED_SIZE]);

#endif
