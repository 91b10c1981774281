/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Turns the JSON of a client in typed mode into the message that its header names.
 *
 * Thread rule: a callback of the client's actor. */

#ifndef TROUPE_NATS_TYPED_H
#define TROUPE_NATS_TYPED_H

#include <troupe/contract.h>

#include "nats/state.h"

constexpr int TRP_NATS_TYPED_TEXT_SIZE = TROUPE_TYPE_NAME_SIZE_MAX + TROUPE_PROBLEM_SIZE + 64;

/* It begins zeroed. */
typedef struct trp_nats_typed {
    troupe_type_t type; /* 0: bytes. */
    trp_view_t body;    /* A contract's message is packed. */
    troupe_memory_t memory;
    char text[TRP_NATS_TYPED_TEXT_SIZE]; /* Explains an error, in printable characters. */
} trp_nats_typed_t;

/* Takes the type's name off the encoded headers, checks the user's right to it, and converts the body. EAGAIN: the
 * type is being fetched, and the actor is held meanwhile. EPERM; ETYPE: the node knows no such contract's message;
 * EINVAL: two types are named; EBODY, ETOOBIG, ENOMEM. */
troupe_err_t trp_nats_typed_read(trp_nats_client_t *client, const trp_nats_message_t *message, trp_buf_t *headers,
                                 trp_nats_typed_t *typed);
void trp_nats_typed_fini(trp_nats_typed_t *typed);

#endif
