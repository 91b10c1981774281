# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs the parts of .ci/run and the stages of .ci/nightly. Here, both are called stages.
#
# The stage `a-name` is the function stage_a_name. Its builds go into the optional function build_for_a_name, which can
# then run ahead of its turn, while the tests of earlier stages wait.

background_groups=()

# begin_run FOLDER: each stage leaves its log and its result there, so only one run may use the folder. Descriptor 8
# holds the lock. The stages close it, because a server that they leave behind must not keep the next run out.
begin_run() {
    logs=$1
    mkdir -p "$logs"
    exec 8>>"$logs/lock"
    if ! flock --nonblock 8; then
        echo "Another run is using $logs. Wait for it, or use a second clone." >&2
        exit 2
    fi
    rm -rf "$logs/builds"
    trap stop_background EXIT
}

# in_background COMMAND...: in a process group of its own, which ends with the run.
in_background() {
    set -m
    "$@" </dev/null 8>&- &
    background_groups+=($!)
    set +m
}

stop_background() {
    local group
    for group in "${background_groups[@]}"; do
        kill -- "-$group" 2>/dev/null || true
    done
}

# build_once STAGE: if the background has begun that build, this waits for it. A build that failed there is repeated, so
# that the stage shows the error.
build_once() {
    if declare -F "build_for_${1//-/_}" >/dev/null; then
        with_lock "$logs/builds/$1" build_unless_done "$1"
    fi
}

build_unless_done() {
    [ ! -e "$logs/builds/$1/done" ] || return 0
    "build_for_${1//-/_}"
    touch "$logs/builds/$1/done"
}

# build_ahead STAGE...: for the background. At the lowest priority, the builds use only the time that tests leave.
build_ahead() {
    local stage
    renice -n 19 -p "$BASHPID"
    set +e
    for stage; do
        (set -e && build_once "$stage")
    done
} >"$logs/build-ahead.log" 2>&1

# The stage goes on, but fails at its end.
fail_later() {
    has_failed=yes
}

# run_stage STAGE: in a subshell, which ends at the first command that fails. bash ignores `set -e` within the condition
# of an `if`, so callers ask has_passed for the result.
run_stage() {
    local start=$SECONDS result=ok
    rm -f "$logs/$1.result"
    set +e
    (
        set -e
        exec 8>&-
        has_failed=no
        build_once "$1"
        "stage_${1//-/_}"
        [ "$has_failed" = no ]
    ) 2>&1 | tee "$logs/$1.log" | grep --line-buffered -vE '^ *(Start +[0-9]+:|[0-9]+/[0-9]+ Test .* Passed |$)'
    [ "${PIPESTATUS[0]}" -eq 0 ] || result=FAILED
    set -e
    echo "$result $((SECONDS - start))" >"$logs/$1.result"
}

has_passed() {
    grep -qs '^ok ' "$logs/$1.result"
}

seconds_of() {
    cut -d ' ' -f 2 "$logs/$1.result"
}

# tell_results REPLAY_COMMAND STAGE...: repeats the end of each failed stage's log, which is far above by now. Then it lists
# each stage's result and time.
tell_results() {
    local stage
    for stage in "${@:2}"; do
        if ! has_passed "$stage"; then
            heading "the end of $logs/$stage.log"
            tail -n 30 "$logs/$stage.log" | cut -c 1-300
        fi
    done
    heading summary
    for stage in "${@:2}"; do
        if has_passed "$stage"; then
            printf '%-16s ok      %5d s\n' "$stage" "$(seconds_of "$stage")"
        else
            printf '%-16s FAILED  %5d s\n' "$stage" "$(seconds_of "$stage")"
            sed -n 's/^replay: /    &/p' "$logs/$stage.log"
            echo "    replay: $1 $stage"
        fi
    done
}
