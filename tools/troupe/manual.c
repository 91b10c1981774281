/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes the man page troupe(1) from the tables of commands and options. */

#include <ctype.h>
#include <stdio.h>

#include <troupe/main.h>
#include <troupe/version.h>

#include "tool.h"

/* Text within a line. roff would print a plain -, ' or ` as a character that no shell takes. */
static void manual_text(const char *text)
{
    (void)fputs("\\&", stdout);
    for (; *text != '\0'; text++) {
        switch (*text) {
        case '\\':
            (void)fputs("\\e", stdout);
            break;
        case '-':
            (void)fputs("\\-", stdout);
            break;
        case '\'':
            (void)fputs("\\(aq", stdout);
            break;
        case '`':
            (void)fputs("\\(ga", stdout);
            break;
        case '|':
            (void)fputs("|\\:", stdout);
            break;
        case '\n':
            putchar('\n');
            if (text[1] != '\n' && text[1] != '\0') {
                (void)fputs("\\&", stdout);
            }
            break;
        default:
            putchar(*text);
        }
    }
}

static void manual_flags(const tool_flag_t *flags)
{
    for (; flags->kind != TOOL_FLAG_END; flags++) {
        printf(".TP\n\\fB\\-\\-");
        manual_text(flags->name);
        printf("\\fR \\fI");
        manual_text(flags->value);
        printf("\\fR\n");
        manual_text(flags->help);
        putchar('\n');
    }
}

static void manual_command(const tool_command_t *command)
{
    printf(".SS troupe %s ", command->name);
    manual_text(command->items);
    printf("\n%c", toupper((unsigned char)command->summary[0]));
    manual_text(command->summary + 1);
    putchar('.');

    if (command->reach == TOOL_LOCAL) {
        printf(" Takes no \\-\\-socket.");
    }
    if (command->reach >= TOOL_ANY_MEMBER) {
        printf(" Can join as a guest.");
    }
    if (command->has_options) {
        printf(" Takes the NODE OPTIONS below.");
    }
    putchar('\n');

    if (command->help != nullptr) {
        printf(".PP\n");
        manual_text(command->help);
    }

    manual_flags(command->flags);
}

static void manual_option(const troupe_config_option_t *option)
{
    printf(".TP\n\\fB\\-\\-");
    manual_text(option->key);
    printf("\\fR=\\fI");
    manual_text(option->choices[0] != '\0' ? option->choices : option->kind);
    printf("\\fR\n");
    manual_text(option->help);

    char variable[128] = "";
    if (troupe_config_variable(option->key, variable, sizeof(variable)) == TROUPE_OK) {
        printf("\n.br\n%s", variable);
    }

    if (option->default_text[0] != '\0') {
        printf("; default ");
        manual_text(option->default_text);
    }

    putchar('\n');
}

void tool_write_manual(void)
{
    printf(".TH TROUPE 1 \"\" \"Troupe %s\"\n.ds AD l\n.nr HY 0\n.ad l\n.nh\n"
           ".SH NAME\ntroupe \\- run a node of a Troupe cluster, and talk to running ones\n"
           ".SH SYNOPSIS\n\\fBtroupe\\fR \\fICOMMAND\\fR [\\fIarguments\\fR] [\\fIflags\\fR]\n"
           ".SH COMMON FLAGS\n",
           troupe_version_text());
    manual_flags(tool_common_flags);

    printf(".PP\nCommands that talk to a running node also take:\n");
    manual_flags(tool_remote_flags);
    printf(".PP\n");
    manual_text(TOOL_REMOTE_HELP);

    printf(".PP\nCommands that can join as a guest also take:\n");
    manual_flags(tool_guest_flags);
    printf(".PP\n");
    manual_text(TOOL_GUEST_HELP);

    printf(".SH COMMANDS\n");
    for (const tool_command_t *command = tool_commands; command->name != nullptr; command++) {
        manual_command(command);
    }

    printf(".SH NODE OPTIONS\nEach is also a key of the configuration file and a variable.\n");
    for (size_t i = 0; troupe_config_option(i) != nullptr; i++) {
        manual_option(troupe_config_option(i));
    }

    printf(".SH SEE ALSO\n.BR troupec (1),\n.BR troupe\\-bench (1)\n");
}
