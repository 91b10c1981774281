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

# run_cmake PRESET FOLDER [CMAKE_OPTION...]
run_cmake() {
    local generator=()
    if [ ! -f "$2/CMakeCache.txt" ] && command -v ninja >/dev/null; then
        generator=(-G Ninja)
    fi
    cmake --preset "$1" -B "$2" "${generator[@]}" "${@:3}"
}

# with_lock FOLDER COMMAND...: the gate and the nightly run build ahead in the background, and a folder bears only one
# build at a time.
with_lock() {
    mkdir -p "$1"
    { flock 9 && "${@:2}" 9<&-; } 9<"$1"
}

# configure PRESET FOLDER [CMAKE_OPTION...]
configure() {
    with_lock "$2" quietly run_cmake "$@"
}

# configure_and_report PRESET FOLDER: also names the parts that are left out for a missing package.
configure_and_report() {
    mkdir -p "$2"
    if ! run_cmake "$1" "$2" >"$2/configure.log" 2>&1; then
        tell_failure "$2/configure.log"
        return 1
    fi
    sed -n 's/^-- \(Troupe leaves out \)/\1/p' "$2/configure.log"
}

# is_left_out FOLDER PART: after configure_and_report.
is_left_out() {
    grep -qF "Troupe leaves out $2 (" "$1/configure.log"
}

# install_if_possible [BOOTSTRAP_OPTION]: many packages are optional, so CMake decides whether the build can go on.
install_if_possible() {
    scripts/bootstrap "$@" || echo "Going on with the packages that are installed."
}

# build_targets FOLDER [TARGET...]
build_targets() {
    local targets=()
    [ $# -eq 1 ] || targets=(--target "${@:2}")
    with_lock "$1" quietly cmake --build "$1" -j "$(nproc)" "${targets[@]}"
}

# configure_and_build PRESET FOLDER [TARGET...]
configure_and_build() {
    configure "$1" "$2" && build_targets "${@:2}"
}

# Reads the output of Ninja or Make, and shows how far the build is: in one line on a terminal, else at each tenth.
show_progress() {
    local line percent shown=-1
    while IFS= read -r line; do
        if [[ $line =~ ^\[([0-9]+)/([0-9]+)\]\ (Building|Linking) ]]; then
            percent=$((100 * BASH_REMATCH[1] / BASH_REMATCH[2]))
        elif [[ $line =~ ^\[\ *([0-9]+)%\] ]]; then
            percent=${BASH_REMATCH[1]}
        else
            continue
        fi
        if [ -t 1 ]; then
            printf '\r%3d %% after %d s' "$percent" "$SECONDS"
        elif [ $((percent / 10)) -gt $((shown / 10)) ]; then
            printf '%3d %% after %d s\n' "$percent" "$SECONDS"
        fi
        shown=$percent
    done
    if [ "$shown" -ge 0 ] && [ -t 1 ]; then
        echo
    fi
}

# build_with_progress FOLDER TARGET...
build_with_progress() {
    if ! cmake --build "$1" -j "$(nproc)" --target "${@:2}" 2>&1 | tee "$1/build.log" | show_progress; then
        tell_failure "$1/build.log"
        echo "The build failed. Its whole output is in $1/build.log" >&2
        return 1
    fi
}

# npm_install FOLDER: installs the packages of the folder's lock file, unless they are there.
npm_install() {
    cmp -s "$1/package-lock.json" "$1/node_modules/installed.json" && return
    quietly npm ci --prefix "$1" --include=dev --ignore-scripts --no-audit --no-fund &&
        cp "$1/package-lock.json" "$1/node_modules/installed.json"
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
    local reasons
    reasons=$(sed -E 's/^.*: //; s/(.*) is not installed$/no \1/' "$1" | sort -u | paste -sd ';' | sed 's/;/; /g')
    echo "$(wc -l <"$1") skipped cases, listed in ${1#"$PWD/"}: $reasons"
}

# run_tests FOLDER LIMIT CTEST_OPTION...: runs ctest for at most LIMIT seconds (0: without end) and
# prints `N passed, N failed` last. A test that didn't run is a failed one, but for those that say why.
# With TROUPE_TEST_NEEDS_ALL, so is each case that was skipped because something "is not installed".
# The variable summary_note adds a line to the summary.
run_tests() {
    local folder=$1 limit=$2 status=0
    shift 2
    local junit=$PWD/$folder/tests.xml
    [[ $folder = /* ]] && junit=$folder/tests.xml
    local skips=${junit%/*}/skipped.txt
    rm -f "$junit" "$skips"
    local timeout=(timeout --kill-after=20)
    [ ! -t 0 ] || timeout+=(--foreground) # Otherwise Ctrl-C would not reach the tests.
    # Most tests wait more than they work; those that need the processors run alone (RUN_SERIAL).
    "${timeout[@]}" "$limit" python3 scripts/lib/loopback.py ctest --test-dir "$folder" --output-on-failure \
        --no-tests=error --no-label-summary -j "${TROUPE_TEST_JOBS:-$((3 * $(nproc)))}" --output-junit "$junit" "$@" || status=$?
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
    [ -z "${summary_note:-}" ] || echo "$summary_note"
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
