/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts that the commands of `troupe` share: exit codes, the table of commands, arguments. */

#ifndef TROUPE_TOOL_TOOL_H
#define TROUPE_TOOL_TOOL_H

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "node/program/program.h"

/* Documented in docs/reference/commands.md; scripts rely on them. */
typedef enum tool_exit {
    TOOL_OK = TRP_EXIT_OK,
    TOOL_FAILED = TRP_EXIT_FAILED,   /* The node said no, or something went wrong. */
    TOOL_USAGE = TRP_EXIT_USAGE,     /* Wrong arguments, or a configuration that isn't valid. */
    TOOL_UNREACHABLE = 3,            /* No node answers at the admin socket. */
    TOOL_TIMEOUT = TRP_EXIT_TIMEOUT, /* The deadline passed. */
    TOOL_REFUSED = TRP_EXIT_REFUSED, /* The cluster refused the node: its name, version or key. */
    TOOL_DOWNED = TRP_EXIT_DOWNED,   /* The cluster downed the node, and it was not to come back. */
} tool_exit_t;

constexpr int TOOL_FLAGS_MAX = 24;
constexpr int TOOL_ARGS_MAX = 64;

typedef enum tool_flag_kind {
    TOOL_FLAG_END = 0, /* Ends a table. */
    TOOL_FLAG_BOOL,
    TOOL_FLAG_TEXT,
    TOOL_FLAG_NUMBER,
    TOOL_FLAG_MS,   /* A number: a time that a node may be asked for. */
    TOOL_FLAG_MANY, /* Text that may be given several times: in `options`. */
} tool_flag_kind_t;

typedef struct tool_flag {
    tool_flag_kind_t kind;
    const char *name;  /* Without the dashes. */
    const char *value; /* The name of its value in the help: "MS", "PATH". */
    const char *help;
} tool_flag_t;

/* Which node can run a command. */
typedef enum tool_reach {
    TOOL_LOCAL,      /* It needs none, and has no --socket. */
    TOOL_ONE_NODE,   /* It is about the node at the admin socket. */
    TOOL_ANY_MEMBER, /* It is about the cluster, so it can also join as a guest. */
    TOOL_PUBLISHER,  /* The same, but no answer shows whether it has missed a subscriber. */
} tool_reach_t;

typedef struct tool_command tool_command_t;

typedef struct tool_args {
    const tool_command_t *command;
    const char *given[TOOL_FLAGS_MAX]; /* Values, in the order of the command's flags; NULL: not given. */
    const char *items[TOOL_ARGS_MAX];  /* The arguments that are not flags. */
    size_t len;
    bool is_json;
    const char *socket; /* NULL: the default. */
    const char *via;    /* Chooses among the default sockets; may be NULL. */
    const char *config; /* The configuration file; may be NULL. */
    bool is_guest;      /* The command joins the cluster, and uses no admin socket. */
    uint32_t timeout_ms;
    bool is_timed;        /* --timeout was given. */
    const char **options; /* Values of a flag that may be given often. */
    size_t options_len;
    const char **settings; /* Options of a node: "key=value", or "key" and then its value. */
    size_t settings_len;
} tool_args_t;

struct tool_command {
    const char *name;
    const char *items;   /* The names of its arguments in the help: "TOPIC [BODY]". */
    const char *summary; /* One line. */
    const char *help;    /* More, for --help; may be NULL. */
    size_t len_min;      /* The fewest arguments. */
    size_t len_max;
    const tool_flag_t *flags;
    tool_reach_t reach;
    bool has_options; /* Takes the options of a node as flags. */
    tool_exit_t (*run)(const tool_args_t *args);
};

/* All commands, ended by one without a name (commands.c). */
extern const tool_command_t tool_commands[];

/* The flags of every command, of those that talk to a node, and of those that can join as a guest (args.c). */
extern const tool_flag_t tool_common_flags[];
extern const tool_flag_t tool_remote_flags[];
extern const tool_flag_t tool_guest_flags[];

#define TOOL_GUEST_HELP                                                                                                \
    "With --seeds or --config, the command needs no running node. It joins the cluster as a\n"                         \
    "guest, and takes a node's options too, such as --cluster.name=shop. It ignores a file's\n"                        \
    "listeners, store, log and admin socket. The exit code is 5 if the cluster refuses it.\n"

#define TOOL_REMOTE_HELP                                                                                               \
    "Without --socket: $TROUPE_ADMIN_SOCKET, then $XDG_RUNTIME_DIR/troupe.sock, then\n"                                \
    "/tmp/troupe-UID/troupe.sock. If that is missing: /run/troupe/troupe.sock.\n"                                      \
    "If a guest has the default socket, a server of its cluster on this host is preferred.\n"                          \
    "If you run several nodes on this host, `troupe ps` lists them, and --via chooses one.\n"                          \
    "Exit codes: 0 done, 1 failed, 2 wrong arguments, 3 no node answers, 4 timed out.\n"

/* Reads the arguments after the command's name. False, with words on standard error, when they are
 * wrong. `ret_is_help`: --help was given, and nothing else matters. */
bool tool_args_parse(const tool_command_t *command, int argc, char **argv, tool_args_t *ret_args, bool *ret_is_help);
void tool_args_fini(tool_args_t *args);

/* The argument at that index among those that are not flags, or `fallback` if there are fewer. */
const char *tool_item(const tool_args_t *args, size_t index, const char *fallback);
/* The flag's value; NULL when it was not given. */
const char *tool_flag(const tool_args_t *args, const char *name);
/* The number given, or `fallback`. Numbers were checked when they were read. */
uint32_t tool_flag_number(const tool_args_t *args, const char *name, uint32_t fallback);
/* Reads 0, or a number and ms, s, m, h or d. EINVAL. */
troupe_err_t tool_parse_time(const char *text, uint64_t *ret_ms);

/* Prints a command's help to standard output. */
void tool_help(const tool_command_t *command);
/* Prints the list of commands. */
void tool_help_all(void);
/* These print the files that the build installs (manual.c, completion.c). */
void tool_write_manual(void);
void tool_write_bash_completion(void);
void tool_write_zsh_completion(void);

static inline const char *tool_text_or(const char *text, const char *fallback)
{
    return text != nullptr ? text : fallback;
}

/* Words on standard error, after "troupe: ". */
void tool_complain(const char *format, ...) TRP_PRINTF(1, 2);

/* The commands, by file. */
tool_exit_t tool_run_node(const tool_args_t *args);
tool_exit_t tool_run_config(const tool_args_t *args);
tool_exit_t tool_run_keygen(const tool_args_t *args);
tool_exit_t tool_run_bench(const tool_args_t *args);
tool_exit_t tool_run_version(const tool_args_t *args);
tool_exit_t tool_run_ps(const tool_args_t *args);
tool_exit_t tool_run_info(const tool_args_t *args);
tool_exit_t tool_run_ping(const tool_args_t *args);
tool_exit_t tool_run_ready(const tool_args_t *args);
tool_exit_t tool_run_members(const tool_args_t *args);
tool_exit_t tool_run_links(const tool_args_t *args);
tool_exit_t tool_run_topics(const tool_args_t *args);
tool_exit_t tool_run_subscribers(const tool_args_t *args);
tool_exit_t tool_run_stats(const tool_args_t *args);
tool_exit_t tool_run_top(const tool_args_t *args);
tool_exit_t tool_run_sessions(const tool_args_t *args);
tool_exit_t tool_run_tree(const tool_args_t *args);
tool_exit_t tool_run_pub(const tool_args_t *args);
tool_exit_t tool_run_sub(const tool_args_t *args);
tool_exit_t tool_run_replay(const tool_args_t *args);
tool_exit_t tool_run_tell(const tool_args_t *args);
tool_exit_t tool_run_ask(const tool_args_t *args);
tool_exit_t tool_run_services(const tool_args_t *args);
tool_exit_t tool_run_call(const tool_args_t *args);
tool_exit_t tool_run_dump(const tool_args_t *args);
tool_exit_t tool_run_entities(const tool_args_t *args);
tool_exit_t tool_run_backup(const tool_args_t *args);
tool_exit_t tool_run_store(const tool_args_t *args);
tool_exit_t tool_run_durable(const tool_args_t *args);
/* For the actions of `durable` that concern results and schedules, whose flags are checked. */
tool_exit_t tool_run_job_action(const tool_args_t *args);
tool_exit_t tool_run_leave(const tool_args_t *args);
tool_exit_t tool_run_found(const tool_args_t *args);
tool_exit_t tool_run_resume(const tool_args_t *args);
tool_exit_t tool_run_down(const tool_args_t *args);
tool_exit_t tool_run_log(const tool_args_t *args);

#endif
