/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupec py`: where a contract's module goes. */

#include <string.h>
#include <unistd.h>

#include "command.h"
#include "generate_py.h"

static const char *command_py_folder(trp_arena_t *arena, const trc_arguments_t *arguments, const char *path)
{
    if (arguments->out != nullptr) {
        return arguments->out;
    }

    const char *slash = strrchr(path, '/');
    if (slash == nullptr) {
        return ".";
    }
    return trc_arena_text(arena, path, (size_t)(slash - path));
}

static void command_py_write(trc_session_t *session, const trc_contract_t *contract, const char *folder)
{
    trp_arena_t *arena = &session->arena;
    const char *path = trc_arena_format(arena, "%s/%s.py", folder, trc_generate_py_module(arena, contract));
    const bool is_in_package = access(trc_arena_format(arena, "%s/__init__.py", folder), F_OK) == 0;

    trc_out_t out;
    trc_out_init(&out);
    trc_generate_py(&(trc_generator_t){.session = session, .contract = contract, .out = &out}, is_in_package);

    const char *reason = nullptr;
    if (session->report.len == 0) {
        reason = trc_out_save(&out, path);
    }
    if (reason != nullptr) {
        trc_report_error(&session->report, (trc_place_t){}, "%s can't be written: %s", path, reason);
    }
    trc_out_fini(&out);
}

static trc_exit_t command_py_file(const trc_arguments_t *arguments, const char *path)
{
    trc_session_t session;
    trc_command_begin(arguments, &session);

    const trc_contract_t *contract = trc_load_file(&session, path);
    if (contract != nullptr) {
        command_py_write(&session, contract, command_py_folder(&session.arena, arguments, path));
    }
    return trc_command_end(&session, TRC_EXIT_OK);
}

trc_exit_t trc_command_py(const trc_arguments_t *arguments)
{
    trc_exit_t code = TRC_EXIT_OK;
    for (size_t i = 0; i < arguments->files_len; i++) {
        if (command_py_file(arguments, arguments->files[i]) != TRC_EXIT_OK) {
            code = TRC_EXIT_WRONG;
        }
    }
    return code;
}
