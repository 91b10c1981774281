/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The one reader of text that people write: configuration, seeds, peers, keys, tokens, contracts and arguments.
 *
 * It drops a byte order mark and converts UTF-16 to UTF-8. Other bytes are passed on, so that a comment in an older
 * encoding does no harm. Readers whose values can be any text check them for UTF-8.
 *
 * Thread rule: a file belongs to its thread. Reading blocks on the disk. */

#ifndef TROUPE_BASE_TEXT_FILE_H
#define TROUPE_BASE_TEXT_FILE_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

typedef struct trp_text_file {
    char *text; /* Owned and zero-terminated. Taking lines or words changes it. */
    size_t size;
    char *rest;    /* The lines that are not taken yet. */
    char *words;   /* The rest of the current line. */
    uint32_t line; /* The line of the last text taken, or of the problem. 0: the whole file. */
    char problem[80];
    bool hides_path; /* The path may be the secret itself, given in place of its file. */
} trp_text_file_t;

/* Each of these three sets `problem` on error, and needs trp_text_file_fini in any case.
 * ENOENT; ECONFIG: the file cannot be read, has more than `size_max` bytes, or is not text; ENOMEM. */
troupe_err_t trp_text_file_read(trp_text_file_t *file, const char *path, size_t size_max);
/* Also refuses a file that other users can read, or that its group can write. */
troupe_err_t trp_text_file_read_secret(trp_text_file_t *file, const char *path, size_t size_max);
troupe_err_t trp_text_file_decode(trp_text_file_t *file, const void *data, size_t size);

void trp_text_file_fini(trp_text_file_t *file);

/* The next line, trimmed. Skips empty lines, and comments that begin with "#" and a blank. NULL at the end. */
char *trp_text_file_next_line(trp_text_file_t *file);

/* The next item of a list. Items are separated by lines, blanks or commas, and may have quotes or YAML's dash. A word
 * that begins with "#" starts a comment. NULL at the end. */
char *trp_text_file_next_word(trp_text_file_t *file);

/* Writes "path:line: problem", and shortens a long path in front. With a NULL `problem`, it is the file's own. */
const char *trp_text_file_explain(const trp_text_file_t *file, const char *path, const char *problem, char *out,
                                  size_t capacity);

/* Why a value looks like something that a template, a shell or an editor left behind; NULL if it does not. */
const char *trp_text_suspicion(const char *text);

/* Copies a value for a message. From where a password, a token or a key seems to begin, "***" stands for the rest. */
const char *trp_text_hide_secret(char *out, size_t capacity, const char *text);

/* False if the text may be a secret that was given in place of its file. It is a path if it or its first folder exists,
 * or if it has a slash or a dot and is in lower case. */
bool trp_text_is_path(const char *path);
#define TRP_TEXT_HIDDEN_PATH "the path (not shown, as it may be the secret)"

/* Cuts off blanks, line ends, and the invisible characters that editors and web pages leave around a value. */
char *trp_text_trim(char *text);

#endif
