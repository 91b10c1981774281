/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON bodies by cJSON. Thread rule: pure, on the caller's values. */

#ifndef TROUPE_PROTOCOL_JSON_BODY_H
#define TROUPE_PROTOCOL_JSON_BODY_H

#include <troupe/error.h>

#include "base/view.h"
#include "net/protocol/schema.h"

struct cJSON;

/* Whether a text is one JSON value as RFC 8259 has it, within limits; if not, the trouble says why.
 * cJSON alone would take memory for as many values as the text has (64 bytes for two bytes of it),
 * recurse a thousand levels deep, let numbers such as 01 and anything behind the value pass, cut
 * strings at a \u0000, and answer a lack of memory as it does bad text. */
bool trp_json_scan(trp_view_t text, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble);

/* EPROTOCOL: the trouble says why; ENOMEM. The caller frees the value with trp_json_free. */
troupe_err_t trp_json_decode(trp_view_t body, const trp_scan_limits_t *limits,
                             trp_trouble_t *ret_trouble, struct cJSON **ret_json);
/* NULL is allowed. */
void trp_json_free(struct cJSON *json);

bool trp_json_check_shape(const troupe_handler_t *handler, const struct cJSON *json,
                          trp_trouble_t *ret_trouble);

/* ---- keys that are members ------------------------------------------------------------------- */

/* The text of that member; false: it has none, or another kind. */
bool trp_json_member_text(const struct cJSON *json, const char *member, trp_view_t *ret_text);
bool trp_json_member_number(const struct cJSON *json, const char *member, uint32_t *ret_number);

#endif
