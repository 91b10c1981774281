/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A process that is one node: what `troupe node` and troupe_main share.
 *
 * Thread rule: the main thread, before there are others. */

#ifndef TROUPE_NODE_PROGRAM_PROGRAM_H
#define TROUPE_NODE_PROGRAM_PROGRAM_H

#include <troupe/main.h>

/* Documented in docs/reference/commands.md; scripts rely on them. */
typedef enum trp_exit {
    TRP_EXIT_OK = 0,
    TRP_EXIT_FAILED = 1,
    TRP_EXIT_USAGE = 2, /* Wrong arguments, or a configuration that is not valid. */
    TRP_EXIT_TIMEOUT = 4,
    TRP_EXIT_REFUSED = 5, /* The cluster refused the node: its name, version or key. */
    TRP_EXIT_DOWNED = 6,  /* The cluster downed the node, and it was not to come back. */
} trp_exit_t;

/* Runs a node until it is told to stop. `name` begins each message on standard error. */
trp_exit_t trp_program_run(const char *name, troupe_config_t *config, const troupe_main_options_t *hooks);

/* Opens the files of a checked configuration, and reports problems on standard error, and success on standard
 * output. USAGE: the node would not start. */
trp_exit_t trp_program_check(const char *name, const troupe_config_t *config, bool is_json);

constexpr uint32_t TRP_JOIN_TEXT_SIZE = 1024;

/* Appends each seed's last answer to the text. */
void trp_join_describe_seeds(troupe_node_t *node, char text[TRP_JOIN_TEXT_SIZE]);

#endif
