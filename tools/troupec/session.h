/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One run over a contract and what it imports: memory, errors, the contracts found.
 *
 *     trc_session_t session;
 *     trc_session_init(&session);
 *     const trc_contract_t *bank = trc_load_file(&session, "bank.troupe");
 *     if (bank == NULL) { trc_report_print(&session.report, stderr); }
 *     trc_session_fini(&session);
 *
 * Thread rule: a session belongs to its thread. */

#ifndef TROUPEC_SESSION_H
#define TROUPEC_SESSION_H

#include <stddef.h>

#include "arena.h"
#include "model.h"
#include "report.h"

constexpr uint32_t TRC_FILES_MAX = 64;   /* The files that one contract leads to, itself counted. */
constexpr uint32_t TRC_FOLDERS_MAX = 16; /* The folders in which imports are looked for. */

typedef struct trc_session {
    trp_arena_t arena;
    trc_report_t report;
    trc_report_t warnings; /* These change neither the output nor the exit code. */
    trc_contract_t *contracts;
    size_t contracts_len;
    const char *folders[TRC_FOLDERS_MAX];
    size_t folders_len;
    bool is_alone; /* Imports are not read: a fuzzer's contract must not reach for files. */
} trc_session_t;

void trc_session_init(trc_session_t *session);
void trc_session_fini(trc_session_t *session);

/* For what leaves nothing to go on with: says why and ends the program. */
[[noreturn]] void trc_session_die(const char *why);

/* Reads, parses and checks a contract and what it imports. NULL when something is wrong: the report has
 * it. */
const trc_contract_t *trc_load_file(trc_session_t *session, const char *path);
/* The same for a text; `path` stands in messages, and imports are looked for beside it. */
const trc_contract_t *trc_load_text(trc_session_t *session, const char *path, const char *text, size_t size);

/* Reads and scans a file, and parses it without looking at what it means: enough for the formatter. NULL
 * as above. */
trc_source_t *trc_load_source(trc_session_t *session, const char *path);

#endif
