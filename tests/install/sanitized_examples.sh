#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Every example ends clean under AddressSanitizer, as a user builds it: against an installed library without
# instrumentation. Those on troupe_main are also downed, and rejoin. The nightly stage `memory` runs this.
#
#     tests/install/sanitized_examples.sh BUILD_FOLDER

source=$(cd "$(dirname "$0")/../.." && pwd)
build=$(cd "${1:?the folder of a build}" && pwd)
readonly source build examples=$build/sanitized-examples prefix=$build/sanitized-prefix
export TROUPE_TOOL=$build/troupe
# shellcheck source=/dev/null
. "$source/tests/cli/common.sh"
# The reports go to files, so that they also count for a process whose exit code no test sees.
export ASAN_OPTIONS=log_path=$WORK/report

await_ups() {
    local tries=0
    until [ "$(grep -c 'node.state state=up' "$WORK/$1.log")" -ge "$2" ]; do
        ((++tries < 600)) || { fail "$1 is not up: $(cat "$WORK/$1.log")" && return; }
        sleep 0.1
    done
}

# rejoin_and_stop FOLDER/PROGRAM OPTION...
rejoin_and_stop() {
    local name=${1##*/} example seed address
    start_node "$name-seed" --node.bind=127.0.0.1:0
    seed=$PID
    address=$("$TROUPE" info --socket "$WORK/$name-seed.sock" | sed -n 's/^address *//p')
    "$examples/$1" --node.bind=127.0.0.1:0 "--cluster.seeds=$address" "--admin.socket=$WORK/$name.sock" "${@:2}" \
        2>"$WORK/$name.log" &
    example=$!
    NODES+=("$example")
    run 0 "$TROUPE" ping --up --timeout 20000 --socket "$WORK/$name.sock"
    address=$("$TROUPE" info --socket "$WORK/$name.sock" | sed -n 's/^address *//p')
    run 0 "$TROUPE" down "$address" --socket "$WORK/$name-seed.sock"
    await_ups "$name" 2
    kill "$example" && ended 0 "$example"
    kill "$seed" && ended 0 "$seed"
}

run 0 cmake --install "$build" --prefix "$prefix"
run 0 cmake -S "$source/examples" -B "$examples" -G Ninja -DCMAKE_BUILD_TYPE=None "-DCMAKE_PREFIX_PATH=$prefix" \
    -DCMAKE_{C,CXX}_FLAGS=-fsanitize=address
run 0 cmake --build "$examples"
run 0 ctest --test-dir "$examples" --output-on-failure --no-tests=error --timeout 240
rejoin_and_stop bank/bank
rejoin_and_stop quotes/quotes
rejoin_and_stop ticker/ticker
rejoin_and_stop ping/ping-server --endpoint.address=127.0.0.1:0
rejoin_and_stop hubclient/talk-hub --talk.listen=127.0.0.1:0
for name in dashboard protocol telemetry webchat; do
    rejoin_and_stop "$name/$name" "--$name.listen=127.0.0.1:0"
done
rejoin_and_stop nats/greeter --nats.address=127.0.0.1:0
rejoin_and_stop orders/orders "--store.url=$WORK/orders.db" --endpoint.address=127.0.0.1:0
rejoin_and_stop shop/shop "--store.url=$WORK/shop.db" --{shop.web,nats.address,monitor.address}=127.0.0.1:0 \
    --trace.endpoint=http://127.0.0.1:1
for report in "$WORK"/report.*; do
    ! grep -qs 'ERROR: ' "$report" || fail "$(cat "$report")"
done
finish
