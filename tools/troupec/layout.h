/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A contract as programs have it at run time, made from the model: so that the compiler describes, hashes and
 * compares contracts by the same code as nodes do (src/contract).
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_LAYOUT_H
#define TROUPEC_LAYOUT_H

#include <troupe/contract.h>

#include "session.h"

typedef struct trc_description {
    const uint8_t *data; /* In the arena. */
    size_t size;
    uint64_t hash;
} trc_description_t;

/* The contract with its own messages, errors and services. What it imports is reached through them. */
const troupe_contract_t *trc_layout_make(trc_session_t *session, const trc_contract_t *contract);

/* After trc_layout_make has run for the contract, these return the hash of a message's description, and the description
 * of a service. What is too large to be described is reported. */
uint64_t trc_layout_hash(trc_session_t *session, trc_declaration_t *message);
trc_description_t trc_layout_describe(trc_session_t *session, const trc_declaration_t *service);
/* Makes the whole contract, and describes it. */
trc_description_t trc_layout_describe_all(trc_session_t *session, const trc_contract_t *contract);

#endif
