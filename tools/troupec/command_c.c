/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupec c` and `troupec ts`: the generated files, and what they were made from. */

#include <string.h>

#include "c_text.h"
#include "command.h"
#include "generate.h"

static bool command_c_save(trc_session_t *session, const trc_out_t *out, const char *path)
{
    const char *reason = trc_out_save(out, path);
    if (reason != nullptr) {
        trc_report_error(&session->report, (trc_place_t){}, "%s can't be written: %s", path, reason);
    }
    return reason == nullptr;
}

/* "OUT/bank.troupe", or the contract's own path. */
static const char *command_c_base(trc_session_t *session, const trc_arguments_t *arguments,
                                  const trc_contract_t *contract)
{
    if (arguments->out == nullptr) {
        return contract->source->path;
    }
    return trc_arena_format(&session->arena, "%s/%s", arguments->out, trc_source_name(contract->source));
}

static bool command_c_generate(trc_session_t *session, const trc_contract_t *contract, const char *base)
{
    if (!trc_c_can_include(trc_source_name(contract->source))) {
        trc_report_error(&session->report, (trc_place_t){}, "%s: C can't include a file of this name",
                         contract->source->path);
        return false;
    }

    trc_out_t header;
    trc_out_t source;
    trc_out_init(&header);
    trc_out_init(&source);
    trc_generate_header(session, contract, &header);
    trc_generate_source(session, contract, &source);

    bool is_good = session->report.len == 0 &&
                   command_c_save(session, &header, trc_arena_format(&session->arena, "%s.h", base)) &&
                   command_c_save(session, &source, trc_arena_format(&session->arena, "%s.c", base));

    trc_out_fini(&header);
    trc_out_fini(&source);
    return is_good;
}

static bool command_c_generate_cpp(trc_session_t *session, const trc_contract_t *contract, const char *base)
{
    trc_out_t header;
    trc_out_init(&header);
    trc_generate_cpp(session, contract, &header);
    bool is_good = command_c_save(session, &header, trc_arena_format(&session->arena, "%s.hpp", base));
    trc_out_fini(&header);
    return is_good;
}

/* For make and ninja: the source depends on all files that were read. Spaces in names are escaped. */
static void command_c_depend(const trc_session_t *session, trc_out_t *depfile)
{
    trc_out_put(depfile, ":");
    for (const trc_contract_t *at = session->contracts; at != nullptr; at = at->next) {
        trc_out_put(depfile, " \\\n  ");
        const char *path = at->identity != nullptr ? at->identity : at->source->path;
        for (; *path != '\0'; path++) {
            if (*path == ' ' || *path == '#') {
                trc_out_put(depfile, "\\");
            } else if (*path == '$') {
                trc_out_put(depfile, "$");
            }
            trc_out_put_bytes(depfile, path, 1);
        }
    }

    trc_out_put(depfile, "\n");
}

/* Writes a contract's files, and adds their names to `depfile`. */
typedef bool (*command_c_write_fn)(trc_session_t *session, const trc_arguments_t *arguments,
                                   const trc_contract_t *contract, trc_out_t *depfile);

static bool command_c_write(trc_session_t *session, const trc_arguments_t *arguments, const trc_contract_t *contract,
                            trc_out_t *depfile)
{
    const char *base = command_c_base(session, arguments, contract);
    trc_out_format(depfile, "%s.h %s.c", base, base);
    if (arguments->is_cpp) {
        trc_out_format(depfile, " %s.hpp", base);
    }
    return command_c_generate(session, contract, base) &&
           (!arguments->is_cpp || command_c_generate_cpp(session, contract, base));
}

static bool command_c_write_ts(trc_session_t *session, const trc_arguments_t *arguments, const trc_contract_t *contract,
                               trc_out_t *depfile)
{
    const char *extension = arguments->is_nats ? "mts" : "d.ts";
    const char *path =
        trc_arena_format(&session->arena, "%s.%s", command_c_base(session, arguments, contract), extension);

    trc_out_t out;
    trc_out_init(&out);
    trc_generator_t generator = {.session = session, .contract = contract, .out = &out};
    if (arguments->is_nats) {
        trc_generate_ts_nats(&generator, arguments->exposed, arguments->exposed_len);
    } else {
        trc_generate_ts(&generator, arguments->exposed, arguments->exposed_len);
    }

    trc_out_put(depfile, path);
    const bool is_good = session->report.len == 0 && command_c_save(session, &out, path);
    trc_out_fini(&out);
    return is_good;
}

static trc_exit_t command_c_file(const trc_arguments_t *arguments, const char *path, command_c_write_fn write,
                                 trc_out_t *depfile)
{
    trc_session_t session;
    trc_command_begin(arguments, &session);
    const trc_contract_t *contract = trc_load_file(&session, path);
    if (contract != nullptr && write(&session, arguments, contract, depfile)) {
        command_c_depend(&session, depfile);
    }
    return trc_command_end(&session, TRC_EXIT_OK);
}

static trc_exit_t command_c_run(const trc_arguments_t *arguments, command_c_write_fn write)
{
    trc_out_t depfile;
    trc_out_init(&depfile);

    trc_exit_t worst = TRC_EXIT_OK;
    for (size_t i = 0; i < arguments->files_len; i++) {
        trc_exit_t code = command_c_file(arguments, arguments->files[i], write, &depfile);
        if (code > worst) {
            worst = code;
        }
    }

    if (arguments->depfile != nullptr && worst == TRC_EXIT_OK) {
        const char *reason = trc_out_save(&depfile, arguments->depfile);
        if (reason != nullptr) {
            (void)fprintf(stderr, "troupec: %s can't be written: %s\n", arguments->depfile, reason);
            worst = TRC_EXIT_WRONG;
        }
    }

    trc_out_fini(&depfile);
    return worst;
}

trc_exit_t trc_command_c(const trc_arguments_t *arguments)
{
    return command_c_run(arguments, command_c_write);
}

/* Returns what is wrong with the flags of a service or a topic, or NULL. */
static const char *command_c_check_exposed(const trc_exposed_t *exposed, bool is_nats)
{
    if (!is_nats) {
        return exposed->reply != nullptr ? "--reply needs --nats" : nullptr;
    }
    if (exposed->name != nullptr || exposed->key_member != nullptr) {
        return "--name, --key-member and --action describe a hub, and do not go with --nats";
    }
    if (exposed->topic != nullptr && exposed->message == nullptr) {
        return "with --nats, each --topic needs --message";
    }
    return nullptr;
}

trc_exit_t trc_command_ts(const trc_arguments_t *arguments)
{
    for (size_t i = 0; i < arguments->exposed_len; i++) {
        const char *problem = command_c_check_exposed(&arguments->exposed[i], arguments->is_nats);
        if (problem != nullptr) {
            (void)fprintf(stderr, "troupec ts: %s\n", problem);
            return TRC_EXIT_USAGE;
        }
    }

    return command_c_run(arguments, command_c_write_ts);
}
