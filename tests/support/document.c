/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reading examples of bytes out of documents. */

#include "support/document.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DOCUMENT_LINE_SIZE 512
#define DOCUMENT_INDENT "    "

/* Adds the bytes of a line; false when there are too many. */
static bool document_take_line(const char *line, uint8_t *out, size_t capacity, size_t *size)
{
    const char *at = line + strlen(DOCUMENT_INDENT);
    while (isxdigit((unsigned char)at[0]) && isxdigit((unsigned char)at[1])) {
        const char digits[3] = {at[0], at[1], '\0'};
        if (*size == capacity) {
            return false;
        }
        out[(*size)++] = (uint8_t)strtoul(digits, NULL, 16);
        at += at[2] == ' ' ? 3 : 2;
    }
    return true;
}

size_t document_example(const char *path, const char *mark, uint8_t *out, size_t capacity)
{
    char line[DOCUMENT_LINE_SIZE];
    char begin[DOCUMENT_LINE_SIZE];
    char end[DOCUMENT_LINE_SIZE];
    (void)snprintf(begin, sizeof(begin), "<!-- %s: begin -->\n", mark);
    (void)snprintf(end, sizeof(end), "<!-- %s: end -->\n", mark);
    FILE *file = fopen(path, "r");
    size_t size = 0;
    bool is_inside = false;
    bool is_good = file != NULL;
    while (is_good && fgets(line, sizeof(line), file) != NULL && strcmp(line, end) != 0) {
        if (is_inside && strncmp(line, DOCUMENT_INDENT, strlen(DOCUMENT_INDENT)) == 0) {
            is_good = document_take_line(line, out, capacity, &size);
        }
        is_inside = is_inside || strcmp(line, begin) == 0;
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    return is_good ? size : 0;
}
