/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Looks whether bytes are one MessagePack value, within limits, before msgpack-c builds it: that
 * takes memory for as many elements as a head claims before it has seen one of them. No value here
 * claims more elements than there are bytes behind it. Thread rule: pure. */

#ifndef TROUPE_PROTOCOL_MSGPACK_SCAN_H
#define TROUPE_PROTOCOL_MSGPACK_SCAN_H

#include "base/view.h"
#include "net/protocol/schema.h"

/* False: `ret_trouble` says why it isn't. */
bool trp_msgpack_scan(trp_view_t body, const trp_scan_limits_t *limits, trp_trouble_t *ret_trouble);

#endif
