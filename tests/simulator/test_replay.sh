#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A seed gives the same trace and the same bytes in another process, whatever its heap holds, with or without the log,
# and when it is given as a plan. Wrong arguments are refused.

set -euo pipefail
readonly program=$TROUPE_BUILD_DIR/tests/troupe-sim
seeds=8
# A sanitizer has its own heap, so more seeds would prove nothing about glibc's.
[ "${TROUPE_TEST_FULL:-0}" = 0 ] || [ -n "${TROUPE_TEST_SANITIZER:-}" ] || seeds=200

# hashes FILL ARGUMENT...: glibc fills a block only if it does not come from the thread's cache.
hashes() {
    GLIBC_TUNABLES=glibc.malloc.tcache_count=0:glibc.malloc.perturb=$1 "$program" "${@:2}" | grep '^trace='
}

previous=
for ((seed = 1; seed <= seeds; seed++)); do
    output=$("$program" --seed "$seed")
    first=$(grep '^trace=' <<<"$output")
    second=$(hashes $((seed % 255 + 1)) --log --plan "${output%%$'\n'*}")
    echo "seed $seed: $first"
    [ "$first" = "$second" ] || { echo "FAILED: the second run has $second" && exit 1; }
    [ "$first" != "$previous" ] || { echo "FAILED: two seeds have one trace" && exit 1; }
    previous=$first
done

readonly setup='seed=1 nodes=3 seeds=3 strategy=1 form_quorum=1 dispatchers=1 names=0 peers_file=0 store=0 program=0 window_kib=0 memory_mib=0 direct=0'
for wrong in --seed=x --count=0 --jobs=1 --scale=2 --strict=x --plans=/nonexistent --plan=nodes=3 "--plan=$setup crash@1+1:3/=0" \
    "--plan=$setup flood@1+1:0/=0" "--plan=$setup reach=1" "--plan=${setup/nodes=3/nodes=4} guests=1 reach=6"; do
    status=0
    "$program" "$wrong" >/dev/null 2>&1 || status=$?
    [ "$status" = 2 ] || { echo "FAILED: $wrong ends with $status" && exit 1; }
done

# An only seed that restarts behind a partition founds a second cluster. That is excused, unless the run is strict. The
# report keeps only the faults that matter.
readonly faults='partition@8000+30000:0/12=0 crash@9000+1000:0/=0'
readonly one_seed=${setup/seeds=3/seeds=1}
"$program" --plan "$one_seed $faults" | grep '^1 seeds with any excuse, 1 of them'
report=$("$program" --strict second-cluster --plan "$one_seed pause@900+100:2/=0 $faults") && exit 1
grep 'FAILED second-cluster' <<<"$report"
grep -E "3 to 2 faults: scripts/sim --plan '$one_seed partition@[^ ]+ crash@[^ ]+'" <<<"$report"

# The table tells a check from an excuse. Seed 13 has a flood, which needs a calm cluster that runs for a while.
report=$("$program" --plan "${setup/seed=1/seed=13} drift@9000+1:0/=1")
grep -E '^flow +1 +[01] +0$' <<<"$report"
grep -E '^needless-down +1 +0 +0$' <<<"$report"
grep -E '^durable +0 +1 +0$' <<<"$report"
# A partition waives the check, but a losing side that stops needs no excuse.
report=$("$program" --plan "$setup partition@8000+20000:2/01=0")
grep -A 1 -E '^needless-down +0 +1 +0$' <<<"$report" | grep -E '^  a partition or a cut +1 +0$'
# Neither does a new cluster that meets the last member of the old one.
"$program" --strict needless-down --plan "seed=742000889 nodes=3 seeds=3 strategy=1 form_quorum=1 dispatchers=2 names=1 \
peers_file=0 store=1 program=0 crash@7141+9024:0/=0 partition@10162+9631:2/01=0" >/dev/null
