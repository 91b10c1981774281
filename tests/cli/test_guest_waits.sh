#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A guest without node.bind waits until a seed has a name and a route. The test has a network and a hosts file of its own.

own=(unshare --net --mount)
[ "$(id -u)" -eq 0 ] || own+=(--map-root-user)
if [ "${1:-}" != --inside ] && "${own[@]}" true 2>/dev/null; then
    exec "${own[@]}" bash "$0" --inside
fi

# shellcheck source=tests/cli/common.sh
source "$(dirname "$0")/common.sh"

if [ "${1:-}" != --inside ]; then
    skipped "a late seed needs root, or namespaces of users"
    finish
fi
is_installed ip "a late seed" || finish
echo "127.0.0.1 localhost" >"$WORK/hosts"
ip link set lo up && mount --bind "$WORK/hosts" /etc/hosts || exit 1
if [ -e /etc/nsswitch.conf ]; then # A resolver behind a Unix socket would leave this network.
    echo "hosts: files" >"$WORK/nsswitch"
    mount --bind "$WORK/nsswitch" /etc/nsswitch.conf || exit 1
fi

# waiting NAME COMMAND...: runs it until it says that it waits; PID is its number.
waiting() {
    "${@:2}" >"$WORK/$1.log" 2>&1 &
    PID=$!
    NODES+=("$PID")
    wait_line "$WORK/$1.log" node.waits_for_seed
}

guest=("$TROUPE" node --cluster.guest=true --admin.socket=none --security.insecure=true)
waiting name "${guest[@]}" --cluster.seeds=server.test:7001
waiting route "${guest[@]}" --cluster.seeds=192.0.2.1:7001

waiting ended "${guest[@]}" --cluster.seeds_dns=server.test:7001
kill -HUP "$PID"
wait_line "$WORK/ended.log" log.reopened
kill "$PID"
ended 0 "$PID"

run 1 "${guest[@]}" --cluster.seeds=server.test:7001 --node.join_timeout_ms=1200
has ERR "no seed can be reached (server.test:7001: "

ip address add 192.0.2.1/32 dev lo
echo "192.0.2.1 server.test" >>"$WORK/hosts"
start_node server --node.bind=192.0.2.1:7001 --security.insecure=true
for name in name route; do
    wait_line "$WORK/$name.log" "node.state state=up"
    run 0 test "$(grep -c node.waits_for_seed "$WORK/$name.log")" -eq 1
done

finish
