/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The commands of `troupec` and their arguments. */

#ifndef TROUPEC_COMMAND_H
#define TROUPEC_COMMAND_H

#include <stddef.h>

#include "generate_ts.h"

/* Documented in the help; scripts rely on them. */
typedef enum trc_exit {
    TRC_EXIT_OK = 0,
    TRC_EXIT_NO = 1,    /* The answer is no: not formatted, can't be rolled over. */
    TRC_EXIT_USAGE = 2, /* Wrong arguments. */
    TRC_EXIT_WRONG = 3, /* A contract is wrong, or a file can't be read or written. */
} trc_exit_t;

constexpr uint32_t TRC_ARGUMENTS_MAX = 256;

typedef struct trc_arguments {
    const char *files[TRC_ARGUMENTS_MAX];
    size_t files_len;
    const char *folders[TRC_FOLDERS_MAX]; /* --import */
    size_t folders_len;
    trc_exposed_t exposed[TRC_ARGUMENTS_MAX]; /* --service, --topic */
    size_t exposed_len;
    const char *out;     /* --out; NULL: not given. */
    const char *depfile; /* --depfile */
    bool is_check;       /* --check */
    bool is_nats;        /* --nats */
    bool is_cpp;         /* --cpp */
} trc_arguments_t;

typedef struct trc_command {
    const char *name;
    const char *usage;
    const char *help;
    const char *flags; /* Those that it knows, a space behind each. */
    size_t files_min;
    size_t files_max;
    trc_exit_t (*run)(const trc_arguments_t *arguments);
} trc_command_t;

/* A session that looks for imports where the arguments say. */
void trc_command_begin(const trc_arguments_t *arguments, trc_session_t *session);
/* Prints what is wrong and ends the session. Returns `exit`, or TRC_EXIT_WRONG when anything was. */
trc_exit_t trc_command_end(trc_session_t *session, trc_exit_t exit);

trc_exit_t trc_command_fmt(const trc_arguments_t *arguments);
trc_exit_t trc_command_check(const trc_arguments_t *arguments);
trc_exit_t trc_command_json(const trc_arguments_t *arguments);
trc_exit_t trc_command_describe(const trc_arguments_t *arguments);
trc_exit_t trc_command_py(const trc_arguments_t *arguments);
trc_exit_t trc_command_c(const trc_arguments_t *arguments);
trc_exit_t trc_command_ts(const trc_arguments_t *arguments);

#endif
