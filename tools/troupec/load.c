/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sessions, and how a contract gets into one: read, scanned, parsed; then what it imports, in the same way;
 * then checked. */

#include "session.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "c_text.h"
#include "check.h"
#include "parse.h"

void trc_session_init(trc_session_t *session)
{
    memset(session, 0, sizeof(*session));
    trp_arena_init(&session->arena);
    session->report.arena = &session->arena;
    session->warnings.arena = &session->arena;
    session->warnings.is_warnings = true;
}

void trc_session_fini(trc_session_t *session)
{
    trp_arena_fini(&session->arena);
}

[[noreturn]] void trc_session_die(const char *why)
{
    (void)fprintf(stderr, "troupec: %s\n", why);
    _Exit(EXIT_FAILURE);
}

/* ---- one file ---------------------------------------------------------------------------------- */

/* Contracts are text: what is none is told once, at its first byte. */
static bool load_is_text(trc_session_t *session, const trc_source_t *source)
{
    uint32_t line = 0;
    while (line < source->size) {
        const char *end = memchr(source->text + line, '\n', source->size - line);
        uint32_t next = source->size;
        if (end != nullptr) {
            next = (uint32_t)(end - source->text) + 1;
        }

        if (!trp_text_is_utf8(source->text + line, next - line) ||
            memchr(source->text + line, '\0', next - line) != nullptr) {
            trc_report_error(&session->report, (trc_place_t){.source = source, .begin = line, .end = line},
                             "this line is no text in UTF-8");
            return false;
        }
        line = next;
    }

    return true;
}

static trc_contract_t *load_parse(trc_session_t *session, trc_source_t *source)
{
    trc_contract_t *contract = trc_arena_take(&session->arena, sizeof(*contract));
    size_t errors = session->report.len;
    contract->source = source;
    if (load_is_text(session, source)) {
        trc_scan(session, source);
        trc_parse(session, contract);
    }

    contract->is_whole = session->report.len == errors;
    return contract;
}

trc_source_t *trc_load_source(trc_session_t *session, const char *path)
{
    const char *reason = nullptr;
    trc_source_t *source = trc_source_read(&session->arena, path, &reason);
    if (source == nullptr) {
        trc_report_error(&session->report, (trc_place_t){}, "%s can't be read: %s", path, reason);
        return nullptr;
    }

    (void)load_parse(session, source);
    return session->report.len == 0 ? source : nullptr;
}

/* ---- imports ----------------------------------------------------------------------------------- */

/* The path of an import in one folder, when there is such a file; its real path then is its identity. */
static const char *load_look_in(trc_session_t *session, const char *folder, int folder_size, const char *path,
                                const char **ret_identity)
{
    const bool needs_slash = folder_size > 0 && folder[folder_size - 1] != '/';
    const char *between = needs_slash ? "/" : "";
    const char *full = trc_arena_format(&session->arena, "%.*s%s%s", folder_size, folder, between, path);

    char real[PATH_MAX];
    if (realpath(full, real) == nullptr) {
        return nullptr;
    }

    *ret_identity = trc_arena_text(&session->arena, real, strlen(real));
    return full;
}

/* First beside the file that imports it, then in the folders of the command line. */
static const char *load_look(trc_session_t *session, const trc_contract_t *from, const char *path,
                             const char **ret_identity)
{
    const char *slash = strrchr(from->source->path, '/');
    int size = 0;
    if (slash != nullptr) {
        size = (int)(slash - from->source->path) + 1;
    }

    const char *found = load_look_in(session, from->source->path, size, path, ret_identity);
    for (size_t i = 0; i < session->folders_len && found == nullptr; i++) {
        const char *folder = session->folders[i];
        found = load_look_in(session, folder, (int)strlen(folder), path, ret_identity);
    }
    return found;
}

static trc_contract_t *load_find_loaded(const trc_session_t *session, const char *identity)
{
    trc_contract_t *contract = session->contracts;
    while (contract != nullptr && (contract->identity == nullptr || strcmp(contract->identity, identity) != 0)) {
        contract = contract->next;
    }
    return contract;
}

/* Which way leads from the contract that is imported back to itself: "a.troupe -> b.troupe -> a.troupe". */
static void load_complain_circle(trc_session_t *session, const trc_import_t *import, const trc_contract_t *target,
                                 const trc_contract_t *from)
{
    const char *way = target->source->path;
    for (const trc_contract_t *at = from; at != target; at = at->importer) {
        way = trc_arena_format(&session->arena, "%s -> %s", at->source->path, way);
    }

    trc_report_error(&session->report, import->place, "this import leads in a circle");
    trc_report_hint(&session->report, "%s -> %s: put what both need into a third contract", target->source->path, way);
}

static bool load_may_import(trc_session_t *session, const trc_import_t *import)
{
    if (session->is_alone) {
        trc_report_error(&session->report, import->place, "nothing can be imported here");
        return false;
    }

    if (import->path[0] == '/' || import->path[0] == '\0') {
        trc_report_error(&session->report, import->place, "an import is a path from the file's own folder");
        return false;
    }

    if (!trc_c_can_include(import->path)) {
        trc_report_error(&session->report, import->place,
                         "C can't include a path with a quote, a backslash, a trigraph or a control character");
        return false;
    }

    if (session->contracts_len >= TRC_FILES_MAX) {
        trc_report_error(&session->report, import->place, "more than %u files are imported", TRC_FILES_MAX);
        return false;
    }
    return true;
}

static trc_contract_t *load_finish(trc_session_t *session, trc_contract_t *contract);

/* Reads what is imported for the first time. */
static trc_contract_t *load_import_file(trc_session_t *session, const trc_import_t *import, trc_contract_t *from,
                                        const char *path, const char *identity)
{
    const char *reason = "there is no such file";
    trc_source_t *source = nullptr;
    if (path != nullptr) {
        source = trc_source_read(&session->arena, path, &reason);
    }
    if (source == nullptr) {
        trc_report_error(&session->report, import->place, "this can't be imported: %s", reason);
        return nullptr;
    }

    trc_contract_t *contract = load_parse(session, source);
    contract->identity = identity;
    contract->importer = from;
    return load_finish(session, contract);
}

static void load_import(trc_session_t *session, trc_import_t *import, trc_contract_t *from)
{
    if (!load_may_import(session, import)) {
        return;
    }

    const char *identity = nullptr;
    const char *path = load_look(session, from, import->path, &identity);
    trc_contract_t *known = nullptr;
    if (path != nullptr) {
        known = load_find_loaded(session, identity);
    }

    if (known == nullptr) {
        import->contract = load_import_file(session, import, from, path, identity);
    } else if (known->is_loading) {
        load_complain_circle(session, import, known, from);
    } else if (known->is_whole) {
        import->contract = known;
    }
}

/* ---- the whole --------------------------------------------------------------------------------- */

/* Takes a parsed contract into the session, with all that it imports, and checks it. Returns it, or NULL if something is
 * wrong. The recursion is as deep as files import one another: TRC_FILES_MAX. */
static trc_contract_t *load_finish(trc_session_t *session, trc_contract_t *contract)
{
    contract->next = session->contracts;
    session->contracts = contract;
    session->contracts_len += 1;

    contract->is_loading = true;
    for (trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        load_import(session, import, contract);
        if (import->contract == nullptr) {
            contract->is_whole = false;
        }
    }
    contract->is_loading = false;

    /* If a part is missing, the checks would only report the consequences. */
    if (contract->is_whole) {
        contract->is_whole = trc_check(session, contract);
    }
    return contract->is_whole ? contract : nullptr;
}

const trc_contract_t *trc_load_file(trc_session_t *session, const char *path)
{
    const char *reason = nullptr;
    trc_source_t *source = trc_source_read(&session->arena, path, &reason);
    if (source == nullptr) {
        trc_report_error(&session->report, (trc_place_t){}, "%s can't be read: %s", path, reason);
        return nullptr;
    }

    trc_contract_t *contract = load_parse(session, source);
    char real[PATH_MAX];
    if (realpath(path, real) != nullptr) {
        contract->identity = trc_arena_text(&session->arena, real, strlen(real));
    }

    return load_finish(session, contract);
}

const trc_contract_t *trc_load_text(trc_session_t *session, const char *path, const char *text, size_t size)
{
    trc_contract_t *contract = load_parse(session, trc_source_make(&session->arena, path, text, size));
    return load_finish(session, contract);
}
