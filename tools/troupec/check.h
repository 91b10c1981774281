/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The checks of a contract beyond its syntax. The parts are run in this order; later ones rely on what the
 * earlier ones have found to be right.
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_CHECK_H
#define TROUPEC_CHECK_H

#include "session.h"

/* All parts. Whether nothing was wrong; what was is in the report. */
bool trc_check(trc_session_t *session, trc_contract_t *contract);

/* Names are as they should be, numbers are, and none of them comes twice. */
void trc_check_names(trc_session_t *session, const trc_contract_t *contract);
/* Names of types lead to types; forms, limits and defaults go with them. */
void trc_check_types(trc_session_t *session, trc_contract_t *contract);
void trc_check_preset(trc_session_t *session, const trc_member_t *field);
/* Methods take and give messages, and raise errors. */
void trc_check_methods(trc_session_t *session, trc_contract_t *contract);
/* No message holds itself by value, and none is too large. */
void trc_check_sizes(trc_session_t *session, trc_contract_t *contract);
/* The generated code has no name twice, and none that a system header defines. */
void trc_check_generated(trc_session_t *session, const trc_contract_t *contract);

/* Whether C, C++ or a standard header has another use for the name. */
bool trc_name_is_keyword(const char *name);

/* Finds what a path names; NULL, with an error, when there is none. */
trc_declaration_t *trc_resolve(trc_session_t *session, const trc_contract_t *contract, trc_path_t *path,
                               const char *what);

#endif
