/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* `troupec`, the compiler of contracts: finds the command, reads its arguments and runs it. */

#include <signal.h>
#include <stdio.h>
#include <string.h>

#include <troupe/version.h>

#include "base/attr.h"
#include "base/text.h"
#include "command.h"

static const trc_command_t main_commands[] = {
    {"c", "[--cpp] [--out DIR] [--import DIR] [--depfile FILE] CONTRACT...",
     "writes CONTRACT.h and CONTRACT.c beside the contract, or into DIR;\n"
     "           with --cpp also CONTRACT.hpp, for C++20",
     "cpp out import depfile ", 1, TRC_ARGUMENTS_MAX, trc_command_c},
    {"ts", "[--nats] [--out DIR] [--import DIR] [--depfile FILE] CONTRACT [EXPOSED...]",
     "writes CONTRACT.d.ts, the types of a hub's JavaScript client. EXPOSED is\n"
     "           --service SERVICE [--methods \"A B\"] [--name NAME] [--key-member MEMBER]\n"
     "           or --topic PATTERN [--message MESSAGE] [--action ACTION].\n"
     "           With --nats it writes CONTRACT.mts, a typed NATS client, and EXPOSED is\n"
     "           --service SERVICE [--methods \"A B\"] or --topic PATTERN --message MESSAGE [--reply MESSAGE]",
     "nats out import depfile service methods name key-member topic message action reply ", 1, 1, trc_command_ts},
    {"py", "[--out DIR] [--import DIR] CONTRACT...",
     "writes NAME_troupe.py beside the contract NAME, or into DIR: a Python dataclass for\n"
     "           each message. Give the imported contracts too",
     "out import ", 1, TRC_ARGUMENTS_MAX, trc_command_py},
    {"check", "[--import DIR] CONTRACT [NEW]",
     "says whether the contract is right; with NEW, whether programs with either version\n"
     "           work together, so that one can be rolled over to the other",
     "import ", 1, 2, trc_command_check},
    {"fmt", "[--check] CONTRACT...",
     "writes contracts as they should look (- reads from stdin and writes to stdout);\n"
     "           with --check only tells which don't",
     "check ", 1, TRC_ARGUMENTS_MAX, trc_command_fmt},
    {"json", "[--import DIR] CONTRACT", "prints what the contract says as JSON", "import ", 1, 1, trc_command_json},
    {"describe", "[--import DIR] CONTRACT",
     "prints the contract's binary description, which programs can load at run time", "import ", 1, 1,
     trc_command_describe},
};

static void main_help(FILE *out)
{
    (void)fputs("troupec compiles contracts of Troupe.\n\n", out);
    for (size_t i = 0; i < TRP_ARRAY_LEN(main_commands); i++) {
        const trc_command_t *command = &main_commands[i];
        (void)fprintf(out, "  troupec %s %s\n           %s\n", command->name, command->usage, command->help);
    }

    (void)fputs("\n--import DIR names a folder in which imports are looked for; there may be several.\n"
                "Ends with 0, 1 when the answer is no, 2 for wrong arguments, 3 when a contract is\n"
                "wrong or a file can't be read or written.\n",
                out);
}

static const trc_command_t *main_find(const char *name)
{
    const char *names[TRP_ARRAY_LEN(main_commands)];
    for (size_t i = 0; i < TRP_ARRAY_LEN(main_commands); i++) {
        names[i] = main_commands[i].name;
        if (strcmp(names[i], name) == 0) {
            return &main_commands[i];
        }
    }

    const char *near = trp_text_suggest(name, names, TRP_ARRAY_LEN(names));
    if (near != nullptr) {
        (void)fprintf(stderr, "troupec: there is no command %s, but %s; see `troupec --help`\n", name, near);
    } else {
        (void)fprintf(stderr, "troupec: there is no command %s; see `troupec --help`\n", name);
    }
    return nullptr;
}

/* --service and --topic begin an entry, and the other flags describe the last entry. */
static const char **main_find_exposed(const char *flag, trc_arguments_t *arguments)
{
    const bool is_service = strcmp(flag, "service") == 0;
    const bool is_first = is_service || strcmp(flag, "topic") == 0;
    if (is_first && arguments->exposed_len == TRC_ARGUMENTS_MAX) {
        return nullptr;
    }
    if (is_first) {
        arguments->exposed_len += 1;
    }
    if (arguments->exposed_len == 0) {
        return nullptr;
    }

    trc_exposed_t *last = &arguments->exposed[arguments->exposed_len - 1];
    const struct {
        const char *flag;
        const char **value;
        bool applies;
    } options[] = {
        {"service", &last->service, true},
        {"methods", &last->methods, last->service != nullptr},
        {"name", &last->name, last->service != nullptr},
        {"key-member", &last->key_member, last->service != nullptr},
        {"topic", &last->topic, true},
        {"message", &last->message, last->topic != nullptr},
        {"reply", &last->reply, last->topic != nullptr},
        {"action", &last->name, last->topic != nullptr},
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(options); i++) {
        if (options[i].applies && *options[i].value == nullptr && strcmp(flag, options[i].flag) == 0) {
            return options[i].value;
        }
    }
    return nullptr;
}

/* Where the flag's value goes; NULL when the command has no such flag, or enough of them. */
static const char **main_find_value(const trc_command_t *command, const char *flag, trc_arguments_t *arguments)
{
    size_t size = strlen(flag);
    const char *known = strstr(command->flags, flag);
    if (size == 0 || known == nullptr || known[size] != ' ') {
        return nullptr;
    }

    if (strcmp(flag, "out") == 0) {
        return &arguments->out;
    }
    if (strcmp(flag, "depfile") == 0) {
        return &arguments->depfile;
    }
    if (strcmp(flag, "import") == 0 && arguments->folders_len < TRC_FOLDERS_MAX) {
        return &arguments->folders[arguments->folders_len++];
    }

    return main_find_exposed(flag, arguments);
}

static bool main_take_flag(const trc_command_t *command, char **argv, int *at, trc_arguments_t *arguments)
{
    const char *flag = argv[*at] + 2;
    if (strcmp(flag, "check") == 0 && strstr(command->flags, "check ") != nullptr) {
        arguments->is_check = true;
        return true;
    }

    if (strcmp(flag, "cpp") == 0 && strstr(command->flags, "cpp ") != nullptr) {
        arguments->is_cpp = true;
        return true;
    }

    if (strcmp(flag, "nats") == 0 && strstr(command->flags, "nats ") != nullptr) {
        arguments->is_nats = true;
        return true;
    }

    const char **value = main_find_value(command, flag, arguments);
    if (value == nullptr || argv[*at + 1] == nullptr) {
        const char *problem = value == nullptr ? "can't be given here" : "wants a value";
        (void)fprintf(stderr, "troupec %s: %s %s; see `troupec --help`\n", command->name, argv[*at], problem);
        return false;
    }

    *at += 1;
    *value = argv[*at];
    return true;
}

static bool main_read(const trc_command_t *command, char **argv, trc_arguments_t *arguments)
{
    for (int i = 0; argv[i] != nullptr; i++) {
        if (strncmp(argv[i], "--", 2) == 0) {
            if (!main_take_flag(command, argv, &i, arguments)) {
                return false;
            }
        } else if (arguments->files_len < command->files_max) {
            arguments->files[arguments->files_len++] = argv[i];
        } else {
            (void)fprintf(stderr, "troupec %s: too many arguments, at %s\n", command->name, argv[i]);
            return false;
        }
    }

    if (arguments->files_len < command->files_min) {
        (void)fprintf(stderr, "usage: troupec %s %s\n", command->name, command->usage);
        return false;
    }
    return true;
}

int main(int argc, char **argv)
{
    (void)signal(SIGPIPE, SIG_IGN);
    if (argc < 2) {
        main_help(stderr);
        return TRC_EXIT_USAGE;
    }

    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "help") == 0) {
        main_help(stdout);
        return TRC_EXIT_OK;
    }

    if (strcmp(argv[1], "--version") == 0) {
        (void)printf("troupec %s\n", troupe_version_text());
        return TRC_EXIT_OK;
    }

    trc_arguments_t arguments = {.is_cpp = strcmp(argv[1], "--cpp") == 0}; /* Short for `c --cpp`. */
    const char *name = arguments.is_cpp ? "c" : argv[1];
    const trc_command_t *command = main_find(name);
    if (command == nullptr || !main_read(command, argv + 2, &arguments)) {
        return TRC_EXIT_USAGE;
    }

    trc_exit_t code = command->run(&arguments);
    if (fflush(stdout) != 0 && code == TRC_EXIT_OK) {
        code = TRC_EXIT_WRONG;
    }
    return (int)code;
}
