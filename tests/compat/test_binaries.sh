# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# A program that is compiled with the headers of a release runs with today's library, also under AddressSanitizer.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"

if [ ! -e "$TROUPE_BUILD_DIR/libtroupe.so" ]; then
    skipped "this build has no shared library"
    exit 77
fi
for file in "$TROUPE_SOURCE_DIR"/tests/compat/*/commit; do
    commit=$(cat "$file")
    if ! git -C "$TROUPE_SOURCE_DIR" archive --prefix "$commit/" --output "$WORK/headers.tar" "$commit" include; then
        skipped "the git history with commit $commit is missing"
        exit 77
    fi
    tar -xf "$WORK/headers.tar" -C "$WORK"
    for flag in -O2 -fsanitize=address; do
        run 0 cc "$flag" -I "$WORK/$commit/include" -o "$WORK/$commit/structs" \
            "$TROUPE_SOURCE_DIR/tests/compat/programs/structs.c" -L "$TROUPE_BUILD_DIR" -ltroupe
        run 0 env "LD_LIBRARY_PATH=$TROUPE_BUILD_DIR" "$WORK/$commit/structs"
    done
    if [ -e "$WORK/$commit/include/troupe/troupe.hpp" ]; then # The nightly run adds the release's own C++ programs.
        run 0 c++ -std=c++20 -I "$WORK/$commit/include" -o "$WORK/$commit/typed" \
            "$TROUPE_SOURCE_DIR/tests/compat/programs/typed.cpp" -L "$TROUPE_BUILD_DIR" -ltroupe
        run 0 env "LD_LIBRARY_PATH=$TROUPE_BUILD_DIR" "$WORK/$commit/typed"
    fi
done

finish
