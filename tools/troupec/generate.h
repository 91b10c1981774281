/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The generator of C: for bank.troupe the files bank.troupe.h and bank.troupe.c, and for C++ bank.troupe.hpp.
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_GENERATE_H
#define TROUPEC_GENERATE_H

#include "c_text.h"
#include "session.h"

typedef struct trc_generator {
    trc_session_t *session;
    const trc_contract_t *contract;
    trc_out_t *out;
} trc_generator_t;

/* Writes the header and the source to their outputs. The same contract gives the same bytes. */
void trc_generate_header(trc_session_t *session, const trc_contract_t *contract, trc_out_t *out);
void trc_generate_source(trc_session_t *session, const trc_contract_t *contract, trc_out_t *out);
/* Comes after trc_generate_header. */
void trc_generate_cpp(trc_session_t *session, const trc_contract_t *contract, trc_out_t *out);

/* A field's default as a C expression. */
const char *trc_generate_preset(trc_generator_t *generator, const trc_member_t *field);

/* The first lines of a generated file. They also keep formatters away from it. */
void trc_generate_begin(const trc_generator_t *generator);

/* Hides, or restores, the system macros that would break members of the contract's structs. */
void trc_generate_macro_guards(trc_generator_t *generator, bool is_hiding);

/* Parts of the header: a message's struct and its initializer, the entries of its maps, how an error is raised
 * and found in a result, a service. */
void trc_generate_message(trc_generator_t *generator, const trc_declaration_t *message);
void trc_generate_entries(trc_generator_t *generator, const trc_declaration_t *message);
void trc_generate_error(trc_generator_t *generator, const trc_declaration_t *error);
void trc_generate_service(trc_generator_t *generator, const trc_declaration_t *service);

/* Part of the source: the tables of a service, and what calls the program's functions. */
void trc_generate_servant(trc_generator_t *generator, const trc_declaration_t *service);
/* The head of the function that makes a servant, which both files have. */
void trc_generate_servant_head(trc_generator_t *generator, const char *name, const char *tail);

/* "    .name = value," in a table; on two lines when it must be. */
void trc_generate_entry(trc_generator_t *generator, size_t indent, const char *name, const char *value);
/* The numbers that must not come back, if there are any: their array. */
void trc_generate_reserved(trc_generator_t *generator, const trc_declaration_t *declaration);
/* Writes a table's entries for that array, and for the contract's revision. */
void trc_generate_history_entries(trc_generator_t *generator, const trc_declaration_t *declaration);

#endif
