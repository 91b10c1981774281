/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A command that runs out of memory ends with an error, so that it never prints or sends a part as if it were the whole.
 *
 * Thread rule: any thread, after tool_allocation_init. */

#ifndef TROUPE_TOOL_ALLOCATION_H
#define TROUPE_TOOL_ALLOCATION_H

#include <stddef.h>

#include <troupe/error.h>

/* Makes cJSON use tool_alloc. */
void tool_allocation_init(void);

[[noreturn]] void tool_exit_without_memory(void);

/* As malloc and strdup, but they never return NULL. */
void *tool_alloc(size_t size);
char *tool_strdup(const char *text);

/* Exits at ENOMEM, and returns any other result of the library. */
troupe_err_t tool_check_memory(troupe_err_t err);

#endif
