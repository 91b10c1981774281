/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The generator of Python: for the contract `bank`, the module bank_troupe with a dataclass for each message.
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_GENERATE_PY_H
#define TROUPEC_GENERATE_PY_H

#include "generate.h"

/* Returns "bank_troupe". A contract's name is an identifier, which the name of its file need not be. */
const char *trc_generate_py_module(trp_arena_t *arena, const trc_contract_t *contract);

/* In a package, the module imports those of the imported contracts from that package. A contract that is too large to
 * be described goes to the session's report. */
void trc_generate_py(trc_generator_t *generator, bool is_in_package);

#endif
