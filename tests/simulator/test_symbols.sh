#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Everything that the library takes from outside is replaced in the simulator, or listed as harmless.

set -euo pipefail
readonly library=$TROUPE_BUILD_DIR/sim/library.o
readonly harmless=$TROUPE_SOURCE_DIR/cmake/sim-harmless.txt

used=$(readelf --syms --wide "$library" | awk '$8 != "" && $8 !~ /^[.$]/ && ($7 == "UND" || $4 == "TLS") {print $8}' |
    sed 's/\.[0-9]*$//') # Clang splits a static struct into NAME.0, NAME.1 and so on.
grep -qx trp_fake_zmq_connect <<<"$used"
unknown=$(grep -v '^trp_fake_' <<<"$used" | grep -vxEf <(sed '/^#/d' "$harmless" | tr -s ' \n' '\n') | sort -u || true)
if [ -n "$unknown" ]; then
    echo "The library uses these, and the simulator does not replace them:"
    echo "$unknown"
    echo "If NAME blocks, or depends on time, randomness, threads, files or the network, define trp_fake_NAME in"
    echo "src/testkit (see fake.h; TRP_FAKE_FAILS takes one line). The build finds it by that name. A thread-local"
    echo "variable must be saved in fiber_switch. Otherwise add NAME to cmake/sim-harmless.txt."
    exit 1
fi
