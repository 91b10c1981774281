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

# compile_typed NAME HEADERS: NAME.o defines the function run_NAME.
compile_typed() {
    run 0 c++ -std=c++20 -I "$2" "-DENTRY=run_$1" -c -o "$WORK/$1.o" "$TROUPE_SOURCE_DIR/tests/compat/programs/typed.cpp"
}

# run_typed NAME...: of two functions with one name, the linker takes that of the first object.
run_typed() {
    local name objects=()
    for name; do objects+=("$WORK/$name.o"); done
    echo "$(printf 'extern "C" int run_%s();' "$@") int main() { return $(printf 'run_%s() || ' "$@") 0; }" >"$WORK/main.cpp"
    run 0 c++ -o "$WORK/typed" "$WORK/main.cpp" "${objects[@]}" -L "$TROUPE_BUILD_DIR" -ltroupe
    run 0 env "LD_LIBRARY_PATH=$TROUPE_BUILD_DIR" "$WORK/typed"
}

# See TROUPE_ABI in <troupe/cpp/error.hpp>. Later releases share their names, which test_sharing.py checks.
names_carry_the_release() {
    local shared classes='7context|4node|4port|5inbox|6letter|6future'
    shared=$(nm -P "$WORK"/{old,new}.o | awk '$2 == "W" { print $1 }' | sort | uniq -d |
        grep -E "6troupe6detail|^_ZNK?6troupe($classes)" | c++filt | grep -vE '~(port|inbox|letter)|letter::deleter')
    [ -z "$shared" ] || fail "two releases define these functions: $shared"
}

compile_typed new "$TROUPE_SOURCE_DIR/include"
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
        compile_typed old "$WORK/$commit/include"
        run_typed old
        run_typed old new
        run_typed new old
        [[ $file != */0.3.0/commit ]] || names_carry_the_release
    fi
done

finish
