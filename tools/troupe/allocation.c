/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "allocation.h"

#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>

#include "tool.h"

void tool_allocation_init(void)
{
    cJSON_InitHooks(&(cJSON_Hooks){.malloc_fn = tool_alloc, .free_fn = free});
}

void tool_exit_without_memory(void)
{
    tool_complain("out of memory");
    exit(TOOL_FAILED); /* NOLINT(concurrency-mt-unsafe) */
}

void *tool_alloc(size_t size)
{
    void *block = malloc(size > 0 ? size : 1); /* For no bytes, malloc may return NULL. */
    if (block == nullptr) {
        tool_exit_without_memory();
    }
    return block;
}

char *tool_strdup(const char *text)
{
    const size_t size = strlen(text) + 1;
    return memcpy(tool_alloc(size), text, size);
}

troupe_err_t tool_check_memory(troupe_err_t err)
{
    if (err == TROUPE_ENOMEM) {
        tool_exit_without_memory();
    }
    return err;
}
