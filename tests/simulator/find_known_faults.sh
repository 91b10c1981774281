#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Shows that the simulator can fail. Applies each patch of known_faults/ to a copy of the tree, and expects that one of
# the first 2,000 seeds breaks the invariant that the patch names. Arguments are passed to cmake.

set -euo pipefail
cd "$(dirname "$0")/../.."
source scripts/lib/common.sh
readonly copy=$PWD/build/known-faults
readonly build=$copy/build/sim

rm -rf "$copy"
mkdir -p "$copy"
cp -r CMakeLists.txt bench clients cmake examples include src tests tools "$copy"
quietly cmake -G Ninja -S "$copy" -B "$build" "$@"

missed=0
for patch in tests/simulator/known_faults/*.patch; do
    invariant=$(sed -n 's/^Breaks: //p' "$patch")
    echo "== $(head -n 1 "$patch")"
    quietly patch -d "$copy" -p1 -i "$PWD/$patch"
    build_targets "$build" troupe-sim
    report=$("$build/tests/troupe-sim" --from 1 --count 2000 --failures 1) || true
    sed -n '/FAILED\|^shrunk/p' <<<"$report"
    if ! grep -qE "FAILED ($invariant) " <<<"$report"; then
        echo "MISSED: the first failure should be one of $invariant"
        missed=$((missed + 1))
    fi
    quietly patch -d "$copy" -p1 -R -i "$PWD/$patch"
done
[ "$missed" -eq 0 ]
