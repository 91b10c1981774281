#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# One user runs several nodes without naming an admin socket, and the commands find each of them.

# shellcheck source=tests/cli/common.sh
source "$(dirname "$0")/common.sh"
export XDG_RUNTIME_DIR=$WORK

# start NAME FLAG...
start() {
    "$TROUPE" node "--node.name=$1" --node.bind=127.0.0.1:0 --log.level=error "${@:2}" &
    NODES+=($!)
    run 0 "$TROUPE" ping --up --timeout 20000 --via "$1"
}

# reaches NAME FLAG...
reaches() {
    run 0 "$TROUPE" info --json "${@:2}"
    has OUT "\"name\":\"$1\""
}

run 0 "$TROUPE" ps --json
has OUT "[]"
start ann && ann=$!
start bob && bob=$!
start eve && eve=$!
run 0 "$TROUPE" ps
has OUT "$WORK/troupe.sock.3"
reaches eve --via "$(awk '$3 == "eve" {print $4}' <<<"$OUT")"
reaches bob --via "$bob"
reaches ann
run 3 "$TROUPE" info --via troupe
has ERR "unclear which node"
run 3 "$TROUPE" info --via nobody
has ERR "no node here matches --via nobody"
run 2 "$TROUPE" info --via ann --socket "$WORK/troupe.sock"

# A paused node and the socket of a killed node hide no other node.
halt "$ann"
reaches bob --via bob
kill -KILL "$ann"
ended 137 "$ann"
run 3 "$TROUPE" info
has ERR "troupe ps"
run 0 "$TROUPE" leave --via eve
ended 0 "$eve"

# No command goes on to the only node that is left.
reaches bob --via bob
run 3 "$TROUPE" ready
run 3 "$TROUPE" pub orders tea
run 3 "$TROUPE" leave
run 3 env "TROUPE_ADMIN_SOCKET=$WORK/troupe.sock" "$TROUPE" info
start joe
reaches joe

# ---- a guest that starts before its server
export XDG_RUNTIME_DIR=$WORK/guests
mkdir "$XDG_RUNTIME_DIR"
first=$XDG_RUNTIME_DIR/troupe.sock
start_node seed --node.bind=127.0.0.1:0
run 0 "$TROUPE" ping --socket "$WORK/seed.sock"
seeds=--cluster.seeds=${OUT%% *}
start worker "$seeds" --cluster.guest=true && worker=$!
start helper "$seeds" --cluster.guest=true
start stranger --cluster.name=other && stranger=$!
reaches worker
start killed && killed=$!
start server "$seeds" && server=$!
kill -KILL "$killed"
ended 137 "$killed"
reaches server
reaches worker --via worker
reaches worker --socket "$first"
TROUPE_ADMIN_SOCKET=$first reaches worker

# The server gets its commands while other nodes are paused, and after the guest has gone.
halt "$worker"
halt "$stranger"
reaches server
kill -CONT "$worker" "$stranger"
run 0 "$TROUPE" leave --via worker
ended 0 "$worker"
run 0 "$TROUPE" leave
ended 0 "$server"
run 3 "$TROUPE" leave

finish
