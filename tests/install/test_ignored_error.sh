#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# In C23 and in C++, the compiler warns of an ignored troupe_err_t without any flag, and a cast to void silences it.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"
cd "$WORK" || exit 1

cat >publish.c <<'END'
#include <troupe/troupe.h>
void publish(troupe_port_t *port, troupe_type_t type) { CAST troupe_port_publish(port, "news", type, "hello", 5, 0); }
END

# try COMPILER FLAG...
try() {
    local compile=("$@" -Werror -fsyntax-only "-I$TROUPE_SOURCE_DIR/include" publish.c)
    run 1 "${compile[@]}" -DCAST=
    [[ $ERR = *nodiscard* ]] || fail "$* says: $ERR"
    run 0 "${compile[@]}" '-DCAST=(void)' -Wall -Wextra
}

try gcc -std=c23
try g++ -x c++ -std=c++20
if is_installed clang-22 "ignored errors with clang"; then
    try clang-22 -std=c23
    try clang-22 -x c++ -std=c++20
fi
run 0 gcc -std=c11 -pedantic -Wall -Wextra -Werror -fsyntax-only "-I$TROUPE_SOURCE_DIR/include" -DCAST= publish.c

finish
