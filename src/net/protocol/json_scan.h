/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Looks whether a text is one JSON value as RFC 8259 has it, within limits, before cJSON makes a
 * tree of it. cJSON alone would take memory for as many values as the text has (64 bytes for two
 * bytes of it), recurse a thousand levels deep, let numbers such as 01 and anything behind the
 * value pass, cut strings at a \u0000, and answer a lack of memory as it does bad text.
 *
 * Thread rule: pure. */

#ifndef TROUPE_PROTOCOL_JSON_SCAN_H
#define TROUPE_PROTOCOL_JSON_SCAN_H

#include "base/view.h"
#include "net/protocol/schema.h"

/* False: `ret_trouble` says why it isn't. */
bool trp_json_scan(trp_view_t text, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble);

#endif
