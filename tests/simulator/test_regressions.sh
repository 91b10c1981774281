#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# No invariant breaks with the lists of faults that once broke one.

set -euo pipefail
readonly program=$TROUPE_BUILD_DIR/tests/troupe-sim
schedules=3
if [ -n "${TROUPE_TEST_SANITIZER:-}" ]; then
    schedules=1 # A seed takes seconds there.
elif [ "${TROUPE_TEST_FULL:-0}" != 0 ]; then
    schedules=30
fi

"$program" --plans "$TROUPE_SOURCE_DIR/tests/simulator/random/regressions.txt" --count "$schedules"

# A store that fails in a blackout excuses a restart. These plans need no excuse, because all nodes have the same fault.
"$program" --strict needless-down --count "$schedules" --plans \
    <(grep -E '^seed=(495000185|505003337|507002335) ' "$TROUPE_SOURCE_DIR/tests/simulator/random/regressions.txt")

# Seeds that have lost a split found no cluster beside a majority that is out of sight.
cluster="seed=1 nodes=7 seeds=3 strategy=1 form_quorum=1 dispatchers=1 names=0"
split="partition@8000+50000:012/3456=0"
"$program" --strict second-cluster --count "$schedules" --plan "$cluster peers_file=1 store=1 $split"

# They do if they restart without a memory. The two clusters merge, and no durable entity has two owners meanwhile.
report=$("$program" --count "$schedules" --plan \
    "$cluster peers_file=0 store=1 $split crash@20000+500:0/=0 crash@20000+500:1/=0 crash@20000+500:2/=0")
grep -E "^second-cluster +$schedules +$schedules +$schedules$" <<<"$report"
grep -E "^fence +$schedules +0 +0$" <<<"$report"
