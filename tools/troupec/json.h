/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A contract as JSON, for programs that make something of it: documentation, clients in other languages. Members
 * stand in the order of the file.
 *
 * Thread rule: works on its output. */

#ifndef TROUPEC_JSON_H
#define TROUPEC_JSON_H

#include "model.h"
#include "out.h"

void trc_json(const trc_contract_t *contract, trc_out_t *out);

#endif
