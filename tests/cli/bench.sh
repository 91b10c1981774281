# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# What the tests of the benchmark program share. How fast anything was is no matter to them.

. "$(dirname "$0")/common.sh"
BENCH=${TROUPE_BENCH:?the path of the program}

# Every row of the last run says that nothing was lost.
nothing_lost() {
    CHECKS=$((CHECKS + 1))
    if grep '"bench":' "$WORK/out" | grep -v '"lost":0,'; then
        fail "these rows have lost messages"
    fi
}

# has_cases BENCH NAME...: the last run has a row of each name.
has_cases() {
    local bench=$1 name
    shift
    for name in "$@"; do
        has OUT "{\"bench\":\"$bench\",\"case\":\"$name\","
    done
}
