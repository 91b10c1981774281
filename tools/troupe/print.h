/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Output: tables for people, JSON for programs. */

#ifndef TROUPE_TOOL_PRINT_H
#define TROUPE_TOOL_PRINT_H

#include <stddef.h>
#include <stdio.h>

#include <cjson/cJSON.h>

/* A column: its title, and the field of the row that it shows. */
typedef struct print_column {
    const char *title;
    const char *key;
    bool is_number; /* To the right. */
} print_column_t;

/* Prints rows as a table; columns are as wide as they need. */
void print_table(const cJSON *rows, const print_column_t *columns, size_t len);
void print_table_to(FILE *out, const cJSON *rows, const print_column_t *columns, size_t len);

/* Prints a JSON value on one line. */
void print_json(const cJSON *value);

/* Prints JSON without white space, and escapes the control characters that JSON allows in strings. */
void print_json_text(const char *text, size_t size);

/* The text with control characters and invalid UTF-8 as \xhh. To free. */
char *print_escaped(const char *text);

/* The field as text fit for a terminal: control bytes escaped, hexadecimal ones as \xHH, arrays with
 * commas, and so the numbers of objects with their names, truth as yes or no. To free. */
char *print_cell(const cJSON *row, const char *key);

/* Prints the fields of an object that are no objects themselves, one a line. */
void print_fields(const cJSON *object);

/* Writes the field's bytes as they are. A terminal gets invalid UTF-8, and control characters other than tabs and
 * line ends, as \xhh. */
void print_raw(const cJSON *row, const char *key);

/* Prints a contract's message as JSON. False: the answer has none. */
bool print_message_json(const cJSON *answer);

/* Whether the answer to a question of that type, or NULL, may be printed as JSON: on a terminal, or if the question is
 * typed JSON. Other scripts expect the packed bytes. */
bool print_allows_json_answer(const char *type, const void *question, size_t size);

#endif
