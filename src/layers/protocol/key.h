/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keys: read off frames, and written before bodies. Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_PROTOCOL_KEY_H
#define TROUPE_PROTOCOL_KEY_H

#include "protocol/context.h"

#define TRP_KEY_SIZE_MAX (1u + TROUPE_KEY_NAME_SIZE_MAX)

/* Finds the frame's handler, and sets the run's row, key and body. A frame without a handler gets the placeholder's
 * row. Returns HANDLED, UNKNOWN, MALFORMED, or FAILED with the run's error set. */
troupe_outcome_t trp_key_find(trp_run_t *run);

/* Writes a key that precedes the body, and returns its size. The key must fit the protocol's key format. */
size_t trp_key_put(const troupe_protocol_t *protocol, troupe_key_t key,
                   uint8_t ret_data[TRP_KEY_SIZE_MAX]);

#endif
