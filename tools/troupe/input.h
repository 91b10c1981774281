/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The input of `pub`, as bytes or as text. Text is read as base/text_file.h reads it, but piece by piece, so that a
 * line from a pipe is sent at once and the input may be endless.
 *
 * Thread rule: an input belongs to its thread. */

#ifndef TROUPE_TOOL_INPUT_H
#define TROUPE_TOOL_INPUT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

typedef struct tool_input {
    FILE *stream;
    bool is_text;
    bool follows_cr;
    bool is_in_line;  /* A byte of the current line has been given out. */
    uint8_t mark[2];  /* The byte order mark of UTF-16, or zeros. */
    uint8_t ahead[4]; /* Bytes that were read, but not yet given out. */
    size_t at, size;
    const char *problem; /* Why the input ended early; or NULL. Static. */
} tool_input_t;

/* For text, this reads the byte order mark. The stream is borrowed. */
void tool_input_init(tool_input_t *input, FILE *stream, bool is_text);

/* The next byte, or EOF. Text comes with UTF-16 converted, with LF for every line end, and without byte order
 * marks at the start of a line, where joined files have them. */
int tool_input_next(tool_input_t *input);

#endif
