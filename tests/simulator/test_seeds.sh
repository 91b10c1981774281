#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# No invariant breaks with the first seeds of faults and of programs.

set -euo pipefail
readonly program=$TROUPE_BUILD_DIR/tests/troupe-sim
seeds=40
# A seed takes seconds under a sanitizer.
if [ -n "${TROUPE_TEST_SANITIZER:-}" ]; then
    seeds=16
    [ "${TROUPE_TEST_FULL:-0}" = 0 ] || seeds=100
elif [ "${TROUPE_TEST_FULL:-0}" != 0 ]; then
    seeds=1000
fi

"$program" --from "${TROUPE_SIM_SEED:-1}" --count "$seeds"
"$program" --programs --from "${TROUPE_SIM_SEED:-1}" --count "$((2 * seeds))"
"$program" --scale 12 --seed "${TROUPE_SIM_SEED:-1}"
"$program" --scale 12 --guests --seed "${TROUPE_SIM_SEED:-1}"
