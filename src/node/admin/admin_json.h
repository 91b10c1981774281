/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shows a contract's messages to tools as JSON, and takes them so. Thread rule: the session's thread. */

#ifndef TROUPE_NODE_ADMIN_ADMIN_JSON_H
#define TROUPE_NODE_ADMIN_ADMIN_JSON_H

#include <troupe/contract.h>
#include <troupe/type.h>

#include "node/admin/admin_session.h"

constexpr uint32_t TRP_ADMIN_JSON_SIZE_MAX = 65536; /* For a message that is shown beside its bytes. */
constexpr uint32_t TRP_ADMIN_JSON_INPUT_MAX = 16u << 20;

/* Adds the member "json" to the reply, and returns true, if the type is a registered contract's message, and the
 * JSON has at most `size_max` bytes. The member is a string, because readers of JSON would round large numbers.
 * For a type that the node only adopts, it takes the oldest version that knows all fields of the body. */
bool trp_admin_write_entry_json(trp_admin_session_t *session, troupe_text_t type_name, troupe_text_t packed,
                                size_t size_max);

/* The same for a message that has arrived, by the version that it has, and up to 1 MiB. */
void trp_admin_write_message_json(trp_admin_session_t *session, troupe_type_t type, trp_view_t packed);

/* NULL is text. A node without a program first asks the members, once in a session. ETYPE. */
troupe_err_t trp_admin_find_type(trp_admin_session_t *session, const char *name, troupe_type_t *ret_type);

/* Answers with ETYPE. NULL is text. */
troupe_err_t trp_admin_refuse_type(trp_admin_session_t *session, const char *name);

/* A client's body, in the form that this node sends. It begins zeroed. */
typedef struct trp_admin_body {
    troupe_message_t message; /* Its size may be TROUPE_SIZE_OBJECT. */
    troupe_memory_t memory;
    void *object;
    troupe_free_fn free_object;
    char problem[TROUPE_TYPE_NAME_SIZE_MAX + TROUPE_PROBLEM_SIZE]; /* Empty unless the last read has failed. */
} trp_admin_body_t;

/* A contract's message may be JSON or packed. JSON gets the first version of the type that it fits. Other bytes stay as
 * they are, and are borrowed. EINVAL, with a `problem`. */
troupe_err_t trp_admin_body_read(trp_admin_session_t *session, troupe_type_t type, trp_view_t given,
                                 trp_admin_body_t *body);
void trp_admin_body_fini(trp_admin_body_t *body);

#endif
