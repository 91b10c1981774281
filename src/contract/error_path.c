/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/error_path.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"

constexpr size_t PROBLEM_INDEX_SIZE = 16; /* "[4294967295]" */

bool trp_problem_set(troupe_problem_t *problem, const char *format, ...)
{
    if (problem == nullptr) {
        return false;
    }

    va_list args;
    va_start(args, format);
    problem->text[0] = ':';
    problem->text[1] = ' ';
    (void)vsnprintf(problem->text + 2, sizeof(problem->text) - 2, format, args);
    va_end(args);
    return false;
}

static void problem_prepend(troupe_problem_t *problem, const char *prefix)
{
    char *text = problem->text;
    const bool needs_dot = text[0] != ':' && text[0] != '[' && text[0] != '\0';
    const char *dot = needs_dot ? "." : "";
    size_t prefix_size = strnlen(prefix, sizeof(problem->text) / 2);
    size_t size = prefix_size + strlen(dot);
    size_t kept = strlen(text);
    if (kept > sizeof(problem->text) - 1 - size) {
        kept = sizeof(problem->text) - 1 - size;
    }

    memmove(text + size, text, kept);
    text[size + kept] = '\0';
    memcpy(text, prefix, prefix_size);
    memcpy(text + prefix_size, dot, size - prefix_size);
}

void trp_problem_in(troupe_problem_t *problem, const char *name)
{
    if (problem != nullptr) {
        problem_prepend(problem, name);
    }
}

void trp_problem_at(troupe_problem_t *problem, uint32_t index)
{
    if (problem != nullptr) {
        char place[PROBLEM_INDEX_SIZE];
        (void)trp_text_format(place, sizeof(place), "[%" PRIu32 "]", index);
        problem_prepend(problem, place);
    }
}

void trp_problem_end(troupe_problem_t *problem)
{
    if (problem != nullptr && problem->text[0] == ':') {
        memmove(problem->text, problem->text + 2, strlen(problem->text + 2) + 1);
    }
}
