#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A guest remembers its servers, and never overwrites a peers file that may be a server's.

# shellcheck source=tests/cli/common.sh
source "$(dirname "$0")/common.sh"

# visit SEED FILE: a guest joins and leaves.
visit() {
    start_node guest --cluster.guest=true "--cluster.seeds=$1" "--cluster.peers_file=$WORK/$2"
    kill "$PID"
    ended 0 "$PID"
}

start_node server --node.bind=127.0.0.1:0
address=$("$TROUPE" info --socket "$WORK/server.sock" | sed -n 's/^address *//p')
moved=127.0.0.1:1

visit "$address" own
visit "$moved" own
run 0 grep -qx "$address" "$WORK/own"
run 1 test -e "$WORK/own.guest"

# A guest of 0.6.0 did not mark its file.
grep -v guest "$WORK/own" >"$WORK/old"
visit "$moved" old

printf '%s\n' 127.0.0.1:2 "# cluster 0c0ffee00c0ffee0" "# lost-split self 127.0.0.1:3" >"$WORK/shared"
cp "$WORK/shared" "$WORK/before"
visit "$address" shared
visit "$moved" shared
run 0 cmp "$WORK/before" "$WORK/shared"
run 1 grep -q lost-split "$WORK/shared.guest"

# A server takes over the file of a guest that is still running.
start_node early --cluster.guest=true "--cluster.seeds=$address" "--cluster.peers_file=$WORK/taken"
early=$PID
wait_line "$WORK/taken" "$address"
start_node second --node.bind=127.0.0.1:0 "--cluster.seeds=$address" "--cluster.peers_file=$WORK/taken"
kill "$PID"
ended 0 "$PID"
ln "$WORK/taken" "$WORK/written"
kill "$early"
ended 0 "$early"
run 0 test "$WORK/taken" -ef "$WORK/written"

finish
