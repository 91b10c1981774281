#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Correct programs are clean under the sanitizers with the ordinary shared library, without any suppression. They find
# the store's engine by the library's run path. A program's own race is still reported.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"
unset LD_LIBRARY_PATH {A,L,T}SAN_OPTIONS
cd "$WORK" || exit 1
if [ ! -e "$TROUPE_BUILD_DIR/libtroupe.so" ]; then
    skipped "this build has no shared library"
    finish
fi

sed -n '/<!-- first program: begin/,/<!-- first program: end/p' "$TROUPE_SOURCE_DIR/README.md" | sed '1d; $d; /^```/d' >first.c
cp "$TROUPE_SOURCE_DIR/tests/install/sanitized.c" .
# The sanitizers of gcc 12 do not start under the address randomization of newer kernels. A container may forbid setarch.
fixed=(setarch -R)
"${fixed[@]}" true || fixed=()

for sanitizer in address thread; do
    for program in first sanitized; do
        run 0 cc -g "-fsanitize=$sanitizer" "$program.c" -o "$program" "-I$TROUPE_SOURCE_DIR/include" \
            "-L$TROUPE_BUILD_DIR" "-Wl,-rpath,$TROUPE_BUILD_DIR" -ltroupe
    done
    run 0 "${fixed[@]}" ./first
    has OUT hello
    run 1 "${fixed[@]}" ./first no-address
    has ERR "cluster.seeds: "
    lacks ERR Sanitizer
    run 0 "${fixed[@]}" ./sanitized "$sanitizer.db"
done
run 66 env TSAN_OPTIONS=halt_on_error=1 "${fixed[@]}" ./sanitized race.db race
has ERR "global 'unguarded'"

finish
