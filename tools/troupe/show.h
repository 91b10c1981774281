/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Prints the messages of `sub`, `reply` and `request`.
 *
 * Thread rule: the command's thread. */

#ifndef TROUPE_TOOL_SHOW_H
#define TROUPE_TOOL_SHOW_H

#include "client.h"

#define TOOL_CLEARED_TYPE_NAME "troupe.cleared"

/* The form that the command's flags choose. */
typedef struct tool_show {
    bool is_json;
    bool is_raw; /* Only the body's bytes. */
    bool is_rate;
    bool has_fields; /* A contract's message is shown as JSON. */
    bool has_headers;
    bool has_newline;
} tool_show_t;

tool_show_t tool_show_of(const tool_args_t *args);

/* Whether further parts of the body follow. */
bool tool_show_is_continued(const cJSON *reply);
bool tool_show_has_fields(const tool_show_t *show, const cJSON *reply);
/* Receives the further parts of a long body, and gives `first` the whole of it. */
tool_exit_t tool_show_join(tool_client_t *client, cJSON *first);
/* Returns whether the message is complete. Does not flush the output. */
bool tool_show_message(const tool_show_t *show, cJSON *reply);

#endif
