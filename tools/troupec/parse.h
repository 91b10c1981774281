/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parser: from tokens to the model. parse.y is the grammar; what its rules do stands in build.c, and what
 * it says of wrong syntax in syntax.c.
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_PARSE_H
#define TROUPEC_PARSE_H

#include "session.h"

/* Parses the contract's source, which was scanned. What is wrong is reported; the contract then has what
 * could be understood. */
void trc_parse(trc_session_t *session, trc_contract_t *contract);

#endif
