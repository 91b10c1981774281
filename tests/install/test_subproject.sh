# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# As a subproject, Troupe leaves the outer project's build type and flags alone, and builds only what that project
# links. The quick run reads the build's commands; the full run also builds with link-time optimization, installs, and
# runs the programs.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"
unset CFLAGS CMAKE_BUILD_TYPE

# The outer project has the programs of this folder.
cp -r "$TROUPE_SOURCE_DIR"/tests/install/{version.c,greet.c,greeting.troupe,words,outer/CMakeLists.txt} "$WORK"

# commands TARGET: OUT has the commands that build it.
commands() {
    run 0 ninja -C "$WORK/build" -t commands "$1"
}

run 0 cmake -S "$WORK" -B "$WORK/build" -G Ninja "-DTROUPE_SOURCE=$TROUPE_SOURCE_DIR" -Werror=dev
run 0 sed -n '/STREQUAL "x\?Runtime/,/^endif/p' "$WORK/build/cmake_install.cmake"
has OUT libtroupe-sqlite.so
run 0 grep -x 'CMAKE_BUILD_TYPE:STRING=' "$WORK/build/CMakeCache.txt"
# Only Troupe's own package defines targets with its namespace.
run 0 find "$WORK/build" -name outer.cmake -exec grep INTERFACE_LINK_LIBRARIES {} +
has OUT ";-lzmq;"
lacks OUT troupe::
commands all
has OUT libtroupe.so
for unwanted in NDEBUG -O3 -Werror libtroupe.a troupec.dir troupec_objects.dir troupe.dir troupe-bench.dir \
    troupe_testing.dir; do
    lacks OUT "$unwanted"
done
OUT=$(grep -F -- "-c $WORK/version.c" <<<"$OUT")
has OUT version.c
for unwanted in " -W" " -f" " -std" " -D"; do
    lacks OUT "$unwanted"
done

# A contract brings in its compiler.
commands greet
has OUT troupec_objects.dir
lacks OUT libtroupe.so

if [ -n "${TROUPE_TEST_FULL:-}" ]; then
    run 0 cmake "$WORK/build" -DCMAKE_INTERPROCEDURAL_OPTIMIZATION=ON -DCMAKE_C_FLAGS=-g1 -DTROUPE_WERROR=ON
    run 0 ninja -C "$WORK/build" -j "$(nproc)" all greet simulated
    run 0 "$WORK/build/greet"
    run 0 "$WORK/build/simulated"
    run 0 cmake --install "$WORK/build" --prefix "$WORK/prefix"
    run 0 "$WORK/prefix/bin/version"
    run 0 test -e "$WORK/prefix/lib/libtroupe-sqlite.so.0.11"
fi

# The outer project's flags for its build type apply to Troupe too.
run 0 cmake "$WORK/build" -DCMAKE_BUILD_TYPE=Release "-DCMAKE_C_FLAGS_RELEASE=-Os -ffast-math" \
    -DCMAKE_RELEASE_POSTFIX=-release
commands troupe_shared
has OUT " -Os "
lacks OUT NDEBUG
lacks OUT libtroupe-sqlite-release

# Troupe gets its own headers, and can still recognize NaN.
object=_deps/troupe-build/CMakeFiles/troupe_objects.dir/src/contract/json_encode.c.o
run 0 ninja -C "$WORK/build" "$object"
run 0 grep NaN "$WORK/build/$object"

finish
