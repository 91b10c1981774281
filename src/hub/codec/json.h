/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON as the hub needs it. Values are passed on as the text that they are: checked, and never made
 * a tree.
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_JSON_H
#define TROUPE_HUB_CODEC_JSON_H

#include <troupe/hub_request.h>

#include "base/buf.h"
#include "base/json.h"

#define TRP_HUB_DEPTH_MAX 32u /* Levels of `data`. */
/* Room for a name in quotes, however it is escaped. */
#define TRP_HUB_NAME_ROOM (TRP_JSON_ESCAPE_SIZE_MAX * TROUPE_HUB_NAME_SIZE_MAX + 2u)

#define TRP_HUB_TEXT(literal) ((troupe_text_t)TROUPE_TEXT(literal))
#define TRP_HUB_VIEW(literal) ((trp_view_t){(const uint8_t *)(literal), sizeof(literal) - 1})

static inline trp_view_t trp_hub_view(troupe_text_t text)
{
    return trp_view_make(text.data, text.size);
}

static inline troupe_text_t trp_hub_text(trp_view_t view)
{
    return (troupe_text_t){(const char *)view.data, view.size};
}

/* Copies it to `*room`, which moves on. */
static inline troupe_text_t trp_hub_text_keep(troupe_text_t text, char **room)
{
    const troupe_text_t kept = {*room, text.size};
    if (text.size > 0) {
        memcpy(*room, text.data, text.size);
    }
    *room += text.size;
    return kept;
}

/* UTF-8 of 1 to TROUPE_HUB_NAME_SIZE_MAX bytes, none of them zero. */
bool trp_hub_is_name(troupe_text_t text);

/* ---- reading --------------------------------------------------------------------------------- */

/* Whether any bytes are one value. */
bool trp_hub_json_check(troupe_text_t text);

/* Finds members of an object, which is UTF-8: each value as it stands there, empty if there is
 * none. False: it is no object; those before the fault are found all the same. */
bool trp_hub_json_members(troupe_text_t object, const troupe_text_t *names, size_t len,
                          troupe_text_t *ret_values);

/* What such a value means, if it is a string that is a name. That lies in the value, or in `room`.
 * Else it is empty. */
troupe_text_t trp_hub_json_name(troupe_text_t value, char room[TRP_HUB_NAME_ROOM]);

/* False: the value is no whole number that 64 bits hold. */
bool trp_hub_json_u64(troupe_text_t value, uint64_t *ret_number);

/* ---- writing --------------------------------------------------------------------------------- */

/* A name as a string, in `room`. */
trp_view_t trp_hub_json_quote_name(troupe_text_t name, char room[TRP_HUB_NAME_ROOM]);

/* These append, with the errors of trp_buf_append: any UTF-8 as a string; several views. */
troupe_err_t trp_hub_json_quote(trp_buf_t *out, troupe_text_t text);
troupe_err_t trp_hub_json_append(trp_buf_t *out, const trp_view_t *views, size_t len);

/* The program's data as checked JSON, which lies where it did, or in the place of what `scratch`
 * held. EBODY, ETOOBIG, EINVAL, ENOMEM. */
troupe_err_t trp_hub_json_of(const troupe_hub_data_t *data, trp_buf_t *scratch,
                             troupe_text_t *ret_json);

#endif
