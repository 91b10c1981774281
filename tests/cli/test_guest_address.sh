#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A guest without node.bind listens on the address that leads to its seeds.

# shellcheck source=tests/cli/common.sh
source "$(dirname "$0")/common.sh"

start_node server --node.bind=127.0.0.1:0
port=$("$TROUPE" info --socket "$WORK/server.sock" | sed -n 's/^address .*://p')
echo "127.0.0.1:$port" >"$WORK/seeds"
for seeds in "seeds=127.0.0.1:$port" "seeds=a..invalid:1,localhost:$port" "seeds_file=$WORK/seeds" \
    "seeds_dns=localhost:$port"; do
    start_node guest --cluster.guest=true "--cluster.$seeds"
    kill "$PID"
    ended 0 "$PID"
done

# A guest comes back even while its file of seeds is missing.
start_node again --cluster.guest=true "--cluster.seeds_file=$WORK/seeds"
address=$("$TROUPE" info --socket "$WORK/again.sock" | sed -n 's/^address *//p')
mv "$WORK/seeds" "$WORK/away"
run 0 "$TROUPE" down "$address" --socket "$WORK/server.sock"
wait_line "$WORK/again.log" node.back
run 0 "$TROUPE" ping --up --timeout 20000 --socket "$WORK/again.sock"

guest=("$TROUPE" node --cluster.guest=true --admin.socket=none)
run 1 "${guest[@]}" --cluster.seeds=a..invalid:7001
has ERR "no seed can be reached (a..invalid:7001: "
run 1 "${guest[@]}" --cluster.seeds_file=/dev/null
has ERR "no seed can be reached"
run 1 "${guest[@]}" "--cluster.seeds=127.0.0.1:$port" "--monitor.address=127.0.0.1:$port"
has ERR "a guest that shares a server's configuration"
run 2 "${guest[@]}"
has ERR "a guest founds no cluster"

finish
