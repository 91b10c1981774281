# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Read by the other scripts: building a preset, running tests and counting them.

# tell_usage SCRIPT: the comment at the head of a script is its help.
tell_usage() {
    sed -n '5,/^$/s/^# \{0,1\}//p' "$1"
}

# tell_failure LOG: the first errors, which are not at the end if several compilers ran at once, and then the end.
tell_failure() {
    {
        grep -E -A 8 '(error:|CMake Error|undefined reference|Error [0-9])' "$1" | grep -v '^\[[0-9]*/' | head -n 60 || true
        tail -n 40 "$1"
    } | cut -c 1-300 >&2
}

# Nothing is said of a build that goes well.
quietly() {
    local log status=0
    log=$(mktemp)
    "$@" >"$log" 2>&1 || status=$?
    if [ $status -ne 0 ]; then
        echo "failed ($status): $*" >&2
        tell_failure "$log"
    fi
    rm -f "$log"
    return $status
}

# heading TEXT: a line between the parts of a long run, with the time since its start.
heading() {
    printf '\n=== %s (after %d min %d s)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60))
}

# configure PRESET FOLDER [CMAKE_OPTION...]
configure() {
    local generator=()
    if [ ! -f "$2/CMakeCache.txt" ] && command -v ninja >/dev/null; then
        generator=(-G Ninja)
    fi
    quietly cmake --preset "$1" -B "$2" "${generator[@]}" "${@:3}"
}

# build_targets FOLDER [TARGET...]
build_targets() {
    local targets=()
    [ $# -eq 1 ] || targets=(--target "${@:2}")
    quietly cmake --build "$1" -j "$(nproc)" "${targets[@]}"
}

# configure_and_build PRESET FOLDER [TARGET...]
configure_and_build() {
    configure "$1" "$2" && build_targets "${@:2}"
}

# export_release VERSION: puts the source of that release into build/VERSION, unless it is there.
export_release() {
    local commit
    commit=$(cat "tests/compat/$1/commit")
    [ ! -d "build/$1" ] || return 0
    if ! git cat-file -e "$commit^{commit}"; then
        echo "commit $commit (release $1) is missing: it needs a clone with the whole history"
        return 1
    fi
    mkdir -p build
    git archive "--prefix=$1/" "$commit" | tar -x -C build
}

# The value of an attribute of a JUnit file's first element.
junit_attribute() {
    sed -n "s/.*<testsuite[^>]*[ \t]$2=\"\([0-9]*\)\".*/\1/p;t;s/^[ \t]*$2=\"\([0-9]*\)\".*/\1/p" "$1" |
        head -n 1
}

# tell_skipped FILE: how many cases could not be run here, and what they lack. The tests write the file
# (tests/support/skips.py).
tell_skipped() {
    [ -s "$1" ] || return 0
    echo "$(wc -l <"$1") skipped, which are neither passed nor failed:"
    sed 's/^/    /' "$1"
}

# run_tests FOLDER LIMIT CTEST_OPTION...: runs ctest for at most LIMIT seconds (0: without end) and
# prints `N passed, N failed` last. A test that didn't run is a failed one, but for those that say why.
# With TROUPE_TEST_NEEDS_ALL, so is each case that was skipped because something "is not installed".
run_tests() {
    local folder=$1 limit=$2 status=0
    shift 2
    local junit=$PWD/$folder/tests.xml
    [[ $folder = /* ]] && junit=$folder/tests.xml
    local skips=${junit%/*}/skipped.txt
    rm -f "$junit" "$skips"
    # Most tests wait more than they work; those that need the processors run alone (RUN_SERIAL).
    timeout --kill-after=20 "$limit" ctest --test-dir "$folder" --output-on-failure \
        --no-tests=error -j "${TROUPE_TEST_JOBS:-$((3 * $(nproc)))}" --output-junit "$junit" "$@" || status=$?
    if [ ! -s "$junit" ]; then
        echo "ctest ended without a result (status $status)" >&2
        echo "0 passed, 1 failed"
        return 1
    fi
    local total failed disabled skipped excused
    total=$(junit_attribute "$junit" tests)
    failed=$(junit_attribute "$junit" failures)
    disabled=$(junit_attribute "$junit" disabled)
    skipped=$(junit_attribute "$junit" skipped)
    excused=$(grep -c '<skipped message="SKIP_RETURN_CODE=' "$junit" || true)
    failed=$((failed + disabled + skipped - excused))
    tell_skipped "$skips"
    python3 scripts/lib/failures.py "$junit"
    local passed=$((total - failed - excused))
    if [ -n "${TROUPE_TEST_NEEDS_ALL:-}" ] && grep -qs 'is not installed' "$skips"; then
        sed -n '/is not installed/s/^/FAILED, because this run needs all programs: /p' "$skips"
        failed=$((failed + $(grep -c 'is not installed' "$skips")))
    fi
    echo "$passed passed, $failed failed"
    [ "$total" -gt 0 ] && [ "$failed" -eq 0 ] && [ "$status" -eq 0 ]
}
