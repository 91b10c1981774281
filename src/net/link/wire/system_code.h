/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Wire codes of system messages. They never change, even if the runtime's enum does.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_LINK_WIRE_SYSTEM_CODE_H
#define TROUPE_LINK_WIRE_SYSTEM_CODE_H

#include <stdint.h>

#include "actor/api/message.h"

#define TRP_SYSTEM_CODE_TABLE(X)                                                                   \
    X(1, TRP_SYSTEM_WATCH)                                                                         \
    X(2, TRP_SYSTEM_UNWATCH)                                                                       \
    X(3, TRP_SYSTEM_TERMINATED)                                                                    \
    X(4, TRP_SYSTEM_POISON)                                                                        \
    X(5, TRP_SYSTEM_KILL)                                                                          \
    X(6, TRP_SYSTEM_ASK_FAILED)                                                                    \
    X(7, TRP_SYSTEM_NOTICE)

/* Returns 0 for a kind that is never sent to peers. */
static inline uint16_t trp_system_code_of(uint16_t kind)
{
#define TRP_SYSTEM_CODE_OF(code, name)                                                             \
    if (kind == (uint16_t)(name)) {                                                                \
        return (code);                                                                             \
    }
    TRP_SYSTEM_CODE_TABLE(TRP_SYSTEM_CODE_OF)
#undef TRP_SYSTEM_CODE_OF
    return 0;
}

/* Returns 0 for an unknown code. */
static inline trp_system_kind_t trp_system_kind_of(uint16_t code)
{
#define TRP_SYSTEM_KIND_OF(number, name)                                                           \
    if (code == (number)) {                                                                        \
        return (name);                                                                             \
    }
    TRP_SYSTEM_CODE_TABLE(TRP_SYSTEM_KIND_OF)
#undef TRP_SYSTEM_KIND_OF
    return (trp_system_kind_t)0;
}

#endif
