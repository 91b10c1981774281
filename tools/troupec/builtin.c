/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "builtin.h"

#include <string.h>

#include <troupe/actor.h>

const trc_builtin_t trc_builtins[TRC_BUILTINS_LEN] = {
    {"bool", TROUPE_VALUE_BOOL, "bool", sizeof(bool)},
    {"u8", TROUPE_VALUE_U8, "uint8_t", 1},
    {"u16", TROUPE_VALUE_U16, "uint16_t", 2},
    {"u32", TROUPE_VALUE_U32, "uint32_t", 4},
    {"u64", TROUPE_VALUE_U64, "uint64_t", 8},
    {"i8", TROUPE_VALUE_I8, "int8_t", 1},
    {"i16", TROUPE_VALUE_I16, "int16_t", 2},
    {"i32", TROUPE_VALUE_I32, "int32_t", 4},
    {"i64", TROUPE_VALUE_I64, "int64_t", 8},
    {"f32", TROUPE_VALUE_F32, "float", 4},
    {"f64", TROUPE_VALUE_F64, "double", 8},
    {"text", TROUPE_VALUE_TEXT, "troupe_text_t", sizeof(troupe_text_t)},
    {"bytes", TROUPE_VALUE_BYTES, "troupe_bytes_t", sizeof(troupe_bytes_t)},
    {"ref", TROUPE_VALUE_REF, "troupe_ref_t", sizeof(troupe_ref_t)},
};

const trc_builtin_t *trc_builtin_find(const char *name)
{
    for (size_t i = 0; i < TRC_BUILTINS_LEN; i++) {
        if (strcmp(trc_builtins[i].name, name) == 0) {
            return &trc_builtins[i];
        }
    }
    return nullptr;
}
