/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actions of the grammar's rules. Each takes the results of its parts, and makes one piece of the model.
 *
 * Thread rule: works on its parser. */

#ifndef TROUPEC_BUILD_H
#define TROUPEC_BUILD_H

#include "parse.h"

typedef struct trc_parser {
    trc_session_t *session;
    trc_contract_t *contract;
    uint32_t next;                 /* Index of the token to come. */
    trc_token_t last;              /* The newest that was taken, remarks left out. */
    trc_token_t before;            /* The one before that. */
    trc_declaration_t *last_built; /* The newest declaration. */
} trc_parser_t;

/* The next token that isn't a remark. */
trc_token_kind_t trc_parser_next(trc_parser_t *parser, trc_place_t *ret_place);

/* The text there for a message: "`bank`", cut off when it is long. */
const char *trc_parser_quote(trc_parser_t *parser, trc_place_t place);

trc_name_t trc_build_name(trc_parser_t *parser, trc_place_t place);
/* A number that names something: 1 to TRC_NUMBER_MAX. */
trc_number_t trc_build_number(trc_parser_t *parser, trc_place_t place);
/* A number of bytes or elements: 100, 64KiB, 1MiB. */
trc_number_t trc_build_size(trc_parser_t *parser, trc_place_t place);
trc_constant_t *trc_build_constant(trc_parser_t *parser, trc_constant_kind_t kind, trc_place_t place);
trc_path_t *trc_build_path(trc_parser_t *parser, trc_path_t path);

/* While the parser gathers members, a list is a ring: its head is the last one, whose next is the first. */
trc_member_t *trc_build_append(trc_member_t *ring, trc_member_t *more);
trc_member_t *trc_build_member(trc_parser_t *parser, trc_place_t place, trc_number_t number, trc_name_t name);

void trc_build_contract(trc_parser_t *parser, trc_place_t place, trc_name_t name, trc_number_t revision);
void trc_build_import(trc_parser_t *parser, trc_place_t place);
trc_declaration_t *trc_build_declaration(trc_parser_t *parser, trc_declaration_kind_t kind, trc_place_t place,
                                         trc_name_t name, trc_member_t *ring);

/* Builds a method's result, which follows `->`. */
trc_method_t *trc_build_result(trc_parser_t *parser, const trc_path_t *output, bool is_stream);
/* These build the clauses that follow the result. Each may occur once. */
trc_method_t *trc_build_clauses(trc_parser_t *parser);
trc_method_t *trc_build_raises(trc_parser_t *parser, trc_method_t *method, trc_place_t place, trc_raised_t *raised);
trc_raised_t *trc_build_raised(trc_parser_t *parser, trc_raised_t *list, trc_path_t path);
trc_method_t *trc_build_deadline(trc_parser_t *parser, trc_method_t *method, trc_place_t place, trc_place_t number);
trc_method_t *trc_build_idempotent(trc_parser_t *parser, trc_method_t *method, trc_place_t place);
trc_method_t *trc_build_permit(trc_parser_t *parser, trc_method_t *method, trc_place_t place, trc_place_t word);
/* The clauses with the result and the input; `result` may be NULL. */
trc_method_t *trc_build_method(trc_method_t *clauses, const trc_method_t *result, trc_path_t *input);

trc_type_t *trc_build_type(trc_parser_t *parser, trc_place_t place, trc_path_t path, trc_number_t limit);
trc_type_t *trc_build_optional(trc_parser_t *parser, trc_place_t place, trc_type_t *inner);
trc_type_t *trc_build_list(trc_parser_t *parser, trc_place_t place, trc_type_t *inner, trc_number_t limit);
trc_type_t *trc_build_map(trc_parser_t *parser, trc_place_t place, trc_type_t *key, trc_type_t *inner,
                          trc_number_t limit);

/* Behind the last rule: comments that describe nothing are told. */
void trc_build_end(trc_parser_t *parser);

#endif
