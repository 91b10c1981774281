/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The arguments that the commands for topics share.
 *
 * Thread rule: the command's thread. */

#ifndef TROUPE_TOOL_TOPIC_ARGS_H
#define TROUPE_TOOL_TOPIC_ARGS_H

#include "client.h"

constexpr size_t TOOL_TOPIC_PART_SIZE = 64 * 1024; /* Bytes of a body that fit one request. */

bool tool_topic_command_is(const tool_args_t *args, const char *command);
/* `names` ends with NULL. */
bool tool_topic_has_any_flag(const tool_args_t *args, const char *const names[]);

/* If a header or the name of an error is wrong, prints why and returns false. */
bool tool_topic_check(const tool_args_t *args);

void tool_topic_add_name(cJSON *request, const tool_args_t *args);
/* Adds the type and the headers of what is sent. */
void tool_topic_add_kind(cJSON *request, const tool_args_t *args);

#endif
