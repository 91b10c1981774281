#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The list of a program's types rests on linker sections, so it is tried with each compiler, linker and optimization.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"
cd "$WORK" || exit 1
if [ ! -e "$TROUPE_BUILD_DIR/libtroupe.so" ]; then
    skipped "this build has no shared library"
    finish
fi

# Code that is never compiled into the program needs neither its type nor the library.
cat >unused.c <<'END'
#include <troupe/troupe.h>
troupe_err_t absent_type(troupe_node_t *node, troupe_type_t *ret_type);
__attribute__((unused)) static inline int id(troupe_node_t *node) { return TROUPE_TYPE_OF(node, absent).id; }
int main(void) { return 0; }
END

# try COMPILER FLAG...
try() {
    local compile=("$@" -std=c11 -pedantic -Wall -Wextra -Wshadow -Werror "-I$TROUPE_SOURCE_DIR/include")
    local inputs=("$TROUPE_SOURCE_DIR/tests/install/named_types.c" "-L$TROUPE_BUILD_DIR" "-Wl,-rpath,$TROUPE_BUILD_DIR" -ltroupe)
    run 0 "${compile[@]}" -DPLUGIN -shared -fPIC -o plugin.so "${inputs[@]}"
    run 0 "${compile[@]}" -rdynamic -o program "${inputs[@]}"
    run 0 ./program ./plugin.so
    [ "$OUT" = "test.program troupe.text test.program troupe.text test.program test.plugin troupe.text " ] ||
        fail "with $*, these arrive: $OUT"
    run 0 "${compile[@]}" unused.c -o unused
}

collected=(-O2 -ffunction-sections -fdata-sections '-Wl,--gc-sections')
try gcc -O0
try gcc "${collected[@]}" -flto
if is_installed clang-22 "named types with clang" && is_installed ld.lld "named types with lld"; then
    try clang-22 -O0
    try clang-22 "${collected[@]}" -fuse-ld=lld -flto
    try gcc "${collected[@]}" -fuse-ld=lld
fi

finish
