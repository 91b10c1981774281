/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads the output of `troupe sub --json`, which has one message on each line.
 *
 * Thread rule: a recording belongs to its thread. */

#ifndef TROUPE_TOOL_RECORDING_H
#define TROUPE_TOOL_RECORDING_H

#include "base/buf.h"
#include "base/text_file.h"
#include "input.h"

typedef struct tool_recording {
    tool_input_t input;
    trp_text_file_t converted; /* The text of a file in UTF-16. */
    FILE *converted_stream;    /* Reads that text; or NULL. */
    int64_t size;              /* A regular file's size at the start, or -1. */
    size_t line;               /* The number of the current one. */
    const char *problem;       /* Why the reading has ended early, or NULL. Static. */
    uint64_t time_ms;          /* The last time that was read; UINT64_MAX: none. */
    /* The current message. */
    uint64_t pause_ms;
    trp_buf_t topic;
    trp_buf_t type;      /* Empty: text. */
    trp_buf_t body;      /* JSON, if the line has that. */
    trp_buf_t headers;   /* As the admin protocol's `packed_headers`. */
    bool has_both_forms; /* The line has the packed bytes beside the JSON. */
} tool_recording_t;

/* The stream is borrowed. After a failure, the first tool_recording_next reports the `problem`. */
void tool_recording_init(tool_recording_t *recording, FILE *stream);
void tool_recording_fini(tool_recording_t *recording);

/* Reads the next message. False: the end, or a `problem`. */
bool tool_recording_next(tool_recording_t *recording);

#endif
