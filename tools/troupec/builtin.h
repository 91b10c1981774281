/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The types that the language has built in.
 *
 * Thread rule: pure functions. */

#ifndef TROUPEC_BUILTIN_H
#define TROUPEC_BUILTIN_H

#include <stdint.h>

#include <troupe/contract.h>

typedef struct trc_builtin {
    const char *name;
    troupe_value_t value;
    const char *c_name; /* The type in C. */
    uint32_t c_size;
} trc_builtin_t;

constexpr uint32_t TRC_BUILTINS_LEN = 14;
extern const trc_builtin_t trc_builtins[TRC_BUILTINS_LEN];

/* NULL when there is none. */
const trc_builtin_t *trc_builtin_find(const char *name);

static inline bool trc_value_is_unsigned(troupe_value_t value)
{
    return value >= TROUPE_VALUE_U8 && value <= TROUPE_VALUE_U64;
}

static inline bool trc_value_is_signed(troupe_value_t value)
{
    return value >= TROUPE_VALUE_I8 && value <= TROUPE_VALUE_I64;
}

static inline bool trc_value_is_float(troupe_value_t value)
{
    return value == TROUPE_VALUE_F32 || value == TROUPE_VALUE_F64;
}

#endif
