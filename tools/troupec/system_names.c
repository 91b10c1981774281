/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "system_names.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"

/* The tables are sorted, and begin with "" so that they are never empty. */
static const char *const system_names[] = {
#include "system_names.inc"
};
static const char *const system_globals[] = {
#include "system_globals.inc"
};
static const char *const system_member_macros[] = {
#include "system_member_macros.inc"
};

static int system_compare(const void *name, const void *entry)
{
    return strcmp(name, *(const char *const *)entry);
}

bool trc_system_has_name(const char *name)
{
    return bsearch(name, system_names, TRP_ARRAY_LEN(system_names), sizeof(system_names[0]), system_compare) != nullptr;
}

bool trc_system_breaks_namespace(const char *name)
{
    return trc_system_has_name(name) || bsearch(name, system_globals, TRP_ARRAY_LEN(system_globals),
                                                sizeof(system_globals[0]), system_compare) != nullptr;
}

bool trc_system_breaks_member(const char *name)
{
    return bsearch(name, system_member_macros, TRP_ARRAY_LEN(system_member_macros), sizeof(system_member_macros[0]),
                   system_compare) != nullptr;
}

bool trc_system_is_standard(const char *name)
{
    /* Generated types and enum values have three words or more, so shorter names need no pattern. A name such as
     * `int_fastest_t` matches a pattern, but no header defines it. */
    static const char *const patterns[] = {
        "max_align_t",    "int_fast*_t",   "int_least*_t",   "uint_fast*_t",   "uint_least*_t",
        "SIG_ATOMIC_M??", "INT_FAST*_M??", "INT_LEAST*_M??", "UINT_FAST*_MAX", "UINT_LEAST*_MAX",
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(patterns); i++) {
        if (fnmatch(patterns[i], name, 0) == 0) {
            return trc_system_has_name(name);
        }
    }
    return false;
}
