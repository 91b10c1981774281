#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Builds the shop, and runs it on SQLite with its Node.js worker, until Ctrl-C.
#
#     examples/shop/run.sh [FLAG...]     such as --shop.abandon_ms=10s
#
# Without `troupe` on PATH, it first builds Troupe from this repository. The program and its database are kept in
# SHOP_DIR, by default the folder `build` beside this script.

set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
readonly here work=${SHOP_DIR:-$here/build}
export TROUPE_STORE_URL=$work/shop.db TROUPE_NATS_ADDRESS=${TROUPE_NATS_ADDRESS:-127.0.0.1:4222}

quietly() {
    "$@" >"$work/build.log" 2>&1 || { cat "$work/build.log" >&2 && exit 1; }
}

mkdir -p "$work"
if ! tool=$(command -v troupe); then
    echo "Building Troupe. The first time takes a few minutes."
    "$here/../../scripts/bootstrap" --build
    quietly cmake -S "$here/../.." -B "$work/troupe" -DTROUPE_TESTS=OFF -DCMAKE_INSTALL_PREFIX="$work/prefix"
    quietly cmake --build "$work/troupe" -j "$(nproc)" --target install
    tool=$work/prefix/bin/troupe
fi
echo "Building the shop."
quietly cmake -S "$here" -B "$work" -DCMAKE_PREFIX_PATH="${tool%/*}/.."
quietly cmake --build "$work" --target shop

if command -v npm >/dev/null; then
    [ -d "$here/node_modules" ] || quietly npm ci --prefix "$here"
    node "$here/warehouse.js" "$TROUPE_NATS_ADDRESS" &
else
    echo "Node.js and npm are not installed, so no worker ships the orders."
fi
trap 'jobs -p | xargs -r kill 2>/dev/null; wait' EXIT
"$work/shop" "$@" &
wait $!
