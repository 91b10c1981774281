#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# If any one allocation fails, a command gives its whole result, or fails and names the cause.

# shellcheck source=tests/cli/common.sh
source "$(dirname "$0")/common.sh"
export XDG_RUNTIME_DIR=$WORK

if ! getconf GNU_LIBC_VERSION >/dev/null 2>&1 || grep -qa '__[at]san_init' "$TROUPE"; then
    skipped "failed allocations: the build does not use the allocator of glibc"
    finish
fi

# survives WORD...: runs the command with its first allocation failing, then its second, and so on.
survives() {
    local at code
    "$TROUPE" "$@" >"$WORK/whole" || fail "$* fails with enough memory"
    CHECKS=$((CHECKS + 1))
    for ((at = 1; ; at++)); do
        TROUPE_TEST_FAIL_AT=$at LD_LIBRARY_PATH=$TROUPE_BUILD_DIR LD_PRELOAD=libtroupe-failing-malloc.so \
            "$TROUPE" "$@" >"$WORK/out" 2>"$WORK/err"
        code=$?
        ERR=$(<"$WORK/err")
        [[ $ERR == *"an allocation fails"* ]] || break
        if ((code == 0)) && ! cmp -s "$WORK/whole" "$WORK/out"; then
            fail "$* gives a wrong result without allocation $at"
        elif ((code != 0)) && [[ $code != 1 || $ERR != *memory* ]]; then
            fail "$* ends with $code without allocation $at: $ERR"
        fi
    done
    ((at > 1)) || fail "no allocation of $* has failed"
}

start_node troupe --node.bind=127.0.0.1:0
"$TROUPE" reply echo >/dev/null 2>"$WORK/reply.err" &
NODES+=($!)
wait_line "$WORK/reply.err" subscribed
head -c 70000 /dev/zero >"$WORK/body"
echo '{"topic":"a","body":"b","headers":[{"name":"c","value":"d"}]}' >"$WORK/recording"

survives members --json
survives subscribers echo
survives ps
survives request echo --file "$WORK/body" --type troupe.blob
survives replay "$WORK/recording"

finish
