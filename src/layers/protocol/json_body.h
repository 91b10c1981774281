/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON bodies by cJSON. Thread rule: pure, on the caller's values. */

#ifndef TROUPE_PROTOCOL_JSON_BODY_H
#define TROUPE_PROTOCOL_JSON_BODY_H

#include <troupe/error.h>

#include "base/view.h"
#include "protocol/schema.h"

struct cJSON;

/* Whether the text is one JSON value (RFC 8259) within the limits. If not, `trouble` has the reason. cJSON alone is
 * not safe for a client's input. It allocates 64 bytes for each value, recurses a thousand levels deep, accepts 01
 * and trailing text, and cuts strings at \u0000. It also reports a failed allocation as a syntax error. */
bool trp_json_scan(trp_view_t text, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble);

/* EPROTOCOL: the trouble says why; ENOMEM. The caller frees the value with trp_json_free. */
troupe_err_t trp_json_decode(trp_view_t body, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble,
                             struct cJSON **ret_json);
/* NULL is allowed. */
void trp_json_free(struct cJSON *json);

bool trp_json_check_shape(const troupe_handler_t *handler, const struct cJSON *json, trp_trouble_t *ret_trouble);

/* ---- keys that are members ------------------------------------------------------------------- */

/* Finds a string member. False: the member is missing, or is not a string. */
bool trp_json_member_text(const struct cJSON *json, const char *member, trp_view_t *ret_text);
bool trp_json_member_number(const struct cJSON *json, const char *member, uint32_t *ret_number);

#endif
