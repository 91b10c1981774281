/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shows a contract's messages to tools as JSON. Thread rule: the session's thread. */

#ifndef TROUPE_NODE_ADMIN_ADMIN_JSON_H
#define TROUPE_NODE_ADMIN_ADMIN_JSON_H

#include "node/admin/admin_session.h"

#define TRP_ADMIN_JSON_SIZE_MAX 65536u /* For a message that is shown beside its bytes. */

/* Adds the member "json" to the reply, and returns true, if this node knows the type as a contract's message, and the
 * JSON has at most `size_max` bytes. The member is a string, because readers of JSON would round large numbers. */
bool trp_admin_write_json(trp_admin_session_t *session, troupe_text_t type_name,
                          troupe_text_t packed, size_t size_max);

#endif
