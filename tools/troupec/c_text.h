/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Pieces of C that several files of the generator write: names, comments, literals, and wrapped lists.
 *
 * Thread rule: works on its output and arena. */

#ifndef TROUPEC_C_TEXT_H
#define TROUPEC_C_TEXT_H

#include "model.h"
#include "out.h"

/* "bank_account" */
const char *trc_c_name(trp_arena_t *arena, const trc_declaration_t *declaration);
/* "BANK_ACCOUNT" for that. */
const char *trc_c_upper(trp_arena_t *arena, const char *name);
/* "BANK_TROUPE_H", the include guard of the generated header. */
const char *trc_c_guard(trp_arena_t *arena, const trc_contract_t *contract);

/* Returns a type's name in C: "uint64_t" if built in, "bank_currency_t" for an enum, "bank_account_t" for a message. */
const char *trc_c_type(trp_arena_t *arena, const trc_type_t *type);

/* A comment of these lines at an indentation; nothing for NULL. `note` (NULL: none) is added to it. */
void trc_c_comment(trc_out_t *out, size_t indent, const char *text, const char *note);
/* Only the lines, without the marks that open and close the comment. */
void trc_c_comment_lines(trc_out_t *out, size_t indent, const char *text);

/* Whether the path can stand between the quotes of an #include, which has no escapes. */
bool trc_c_can_include(const char *path);

/* A string literal with its quotes. */
void trc_c_string(trc_out_t *out, const char *text, size_t size);

/* "TYPE NAME(A, B)TAIL" and a line end, for a function or a pointer to one. There is at least one parameter.
 * `type` has a space or a star at its end. */
typedef struct trc_signature {
    const char *type;
    const char *name;
    const char *const *parameters;
    size_t len;
    const char *tail;
} trc_signature_t;
void trc_c_function(trc_out_t *out, const trc_signature_t *signature);

/* The elements of an array between its braces. */
void trc_c_elements(trc_out_t *out, const char *const *elements, size_t len);

/* A section's rule: a comment with its name, over the whole width. */
void trc_c_section(trc_out_t *out, const char *name);

#endif
