/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shows a contract's messages to tools as JSON. Thread rule: the session's thread. */

#ifndef TROUPE_NODE_ADMIN_ADMIN_JSON_H
#define TROUPE_NODE_ADMIN_ADMIN_JSON_H

#include "node/admin/admin_session.h"

/* Adds the member "json" to the reply, if this node knows the type as a contract's message, and the JSON has at most
 * 64 KiB. The member is a string, because readers of JSON would round the message's large numbers. */
void trp_admin_write_json(trp_admin_session_t *session, troupe_text_t type_name,
                          troupe_text_t packed);

#endif
