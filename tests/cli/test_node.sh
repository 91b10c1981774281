# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# One node without links: what the commands say of it, how it ends, and what it refuses to do.

. "$(dirname "$0")/common.sh"

start_node one --log.level=debug --log.format=json
S=(--socket "$WORK/one.sock")

# ---- looking
[ "$(stat -c %a "$WORK/one.sock")" = 600 ] || fail "the admin socket is open to others"
run 0 "$TROUPE" ping "${S[@]}"
has OUT " up in "
run 0 "$TROUPE" ping --json --count 3 "${S[@]}"
has OUT '"state":"up"'
run 0 "$TROUPE" info --json "${S[@]}"
has OUT '"state":"up"'
run 0 "$TROUPE" tree "${S[@]}"
has OUT "/user "
has OUT "/system/lookup"
run 0 "$TROUPE" tree --limit 1 "${S[@]}"
has ERR "there are more; see --limit"
run 0 "$TROUPE" tree --limit 1 --json "${S[@]}"
has ERR "there are more; see --limit"
run 0 "$TROUPE" stats "${S[@]}"
has OUT "made + received = taken + handed over + dropped + in flight: holds"
run 0 "$TROUPE" stats --json "${S[@]}"
has OUT '"in_flight":0'
has OUT '"listeners":[],"connectors":[]'
run 0 "$TROUPE" stats --rates 10 "${S[@]}"
run 0 "$TROUPE" sessions --limit 5 "${S[@]}"
has OUT "CLIENT"
run 0 "$TROUPE" sessions 127.0.0.1:7000 --json "${S[@]}"
has OUT "[]"
run 1 "$TROUPE" members "${S[@]}"
has ERR "has no links"
run 1 "$TROUPE" links "${S[@]}"
run 1 "$TROUPE" down 127.0.0.1:1 "${S[@]}"
run 0 env "TROUPE_ADMIN_SOCKET=$WORK/one.sock" "$TROUPE" ping

# ---- topics
"$TROUPE" sub orders --count 2 --json "${S[@]}" >"$WORK/sub" 2>&1 &
SUB=$!
wait_line "$WORK/sub" subscribed
run 0 "$TROUPE" topics "${S[@]}"
has OUT "orders"
run 0 "$TROUPE" topics --json "${S[@]}"
has OUT '"topic":"orders","subscribers_here":1'
run 0 "$TROUPE" pub orders hello --confirm "${S[@]}"
has OUT "taken by 1 subscribers on 1 nodes"
printf 'a\0\377' >"$WORK/bytes"
"$TROUPE" pub orders - "${S[@]}" <"$WORK/bytes" || fail "bytes from standard input"
ended 0 "$SUB"
OUT=$(cat "$WORK/sub")
has OUT '"body":"hello"'
has OUT '"body_hex":"6100ff"'
run 1 "$TROUPE" pub nobody hello --confirm "${S[@]}"
run 0 "$TROUPE" pub nobody hello "${S[@]}"
run 4 "$TROUPE" sub quiet --count 1 --timeout 100 "${S[@]}"
"$TROUPE" sub 'orders.*.created' --pattern --count 1 --raw "${S[@]}" >"$WORK/pattern" 2>/dev/null &
PATTERN=$!
for _ in $(seq 400); do
    "$TROUPE" pub orders.eu.created new --confirm "${S[@]}" >/dev/null 2>&1 && break
    sleep 0.05
done
ended 0 "$PATTERN"
OUT=$(cat "$WORK/pattern")
has OUT new
run 2 "$TROUPE" sub 'or*.x' --pattern "${S[@]}"
has ERR "a pattern is words with dots between them"
run 1 "$TROUPE" pub orders x --type none.such "${S[@]}"
has ERR "no such message type"

# ---- actors
run 1 "$TROUPE" ask /user/none hello "${S[@]}"
has ERR "no such actor"
run 2 "$TROUPE" tell nonsense hello "${S[@]}"
has ERR "neither a path"
run 1 "$TROUPE" ask troupe://127.0.0.1:1/user/x hello "${S[@]}"
run 4 "$TROUPE" ask /system/lookup hello --timeout 100 "${S[@]}"
run 0 "$TROUPE" tell '/user/*' hello "${S[@]}"
run 0 "$TROUPE" tell '#0000000000000001.0000000000000001' hello "${S[@]}"

# ---- logs
run 0 "$TROUPE" log error "${S[@]}"
run 0 "$TROUPE" log debug --room link "${S[@]}"
run 2 "$TROUPE" log loud "${S[@]}"
run 2 "$TROUPE" log debug --room kitchen "${S[@]}"
run 0 "$TROUPE" log debug "${S[@]}"
grep -q '^{"time":' "$WORK/one.log" || grep -q '^{' "$WORK/one.log" || fail "the log isn't JSON"
mv "$WORK/one.log" "$WORK/one.log.1"
kill -HUP "$PID"
wait_line "$WORK/one.log" log.reopened

# ---- a second node can't take the first one's socket
run 1 "$TROUPE" node "--admin.socket=$WORK/one.sock" "--log.file=$WORK/two.log"
has ERR "in use by another process"
run 0 "$TROUPE" ping "${S[@]}"

# ---- SIGTERM ends it in order, and takes the socket away
kill -TERM "$PID"
ended 0 "$PID"
wait_line "$WORK/one.log" '"state":"stopped"'
[ ! -e "$WORK/one.sock" ] || fail "the socket is still there"
run 3 "$TROUPE" ping "${S[@]}"

# ---- so does SIGINT; and a node that was killed leaves nothing in the way
start_node one
kill -KILL "$PID"
wait "$PID" 2>/dev/null
start_node one
kill -INT "$PID"
ended 0 "$PID"

# ---- an operator lets it leave
start_node one
run 0 "$TROUPE" leave "${S[@]}"
ended 0 "$PID"

# start_with_client DRAIN_MS: a node with a new log, which has let in a client: descriptor 3.
start_with_client() {
    rm "$WORK/one.log"
    start_node one --endpoint.address=127.0.0.1:0 "--gateway.drain_ms=$1" --log.level=info
    wait_line "$WORK/one.log" listens
    DOOR=$(sed -n 's/.*listener=\([^ ]*\) text="\?listens.*/\1/p' "$WORK/one.log")
    exec 3<>"/dev/tcp/127.0.0.1/${DOOR##*:}"
    for _ in $(seq 200); do
        "$TROUPE" sessions --json "${S[@]}" | grep -q '"client"' && break
        sleep 0.05
    done
}

# ---- one that leaves already goes on doing so at the first signal; a client that says nothing holds it up
start_with_client 5000
run 0 "$TROUPE" leave "${S[@]}"
wait_line "$WORK/one.log" drains
kill -TERM "$PID"
ended 0 "$PID"
exec 3>&-

# ---- two in the same moment, as timeout(1) sends them, are one
start_with_client 300
kill -TERM "$PID"
kill -INT "$PID"
ended 0 "$PID"
exec 3>&-

# ---- the second signal ends it at once; one that comes within a second is still the first
start_with_client 5000
kill -TERM "$PID"
wait_line "$WORK/one.log" drains
while kill -TERM "$PID" 2>/dev/null; do
    sleep 0.1
done
ended 1 "$PID"
exec 3>&-
grep -q node.ended_at_once "$WORK/one.log" || fail "the log does not say that it ended at once"

# ---- a node that is stopped holds nobody up, not even when there are more than it has room for
start_node one
halt "$PID"
for _ in $(seq 20); do
    "$TROUPE" members --timeout 10 "${S[@]}" >/dev/null 2>&1 &
done
run 4 "$TROUPE" ping --timeout 100 "${S[@]}"
has ERR "the node did not answer in time"
run 4 "$TROUPE" ping --up --timeout 100 "${S[@]}"
run 4 "$TROUPE" sub quiet --timeout 100 "${S[@]}"
kill -CONT "$PID"
for _ in $(seq 200); do # Those who waited take all seats for a moment.
    "$TROUPE" ping "${S[@]}" 2>&1 | grep -q "too many clients" || break
    sleep 0.05
done
run 0 "$TROUPE" ping "${S[@]}"
kill -TERM "$PID"
ended 0 "$PID"

# ---- one without room for clients says so
# Nobody asks whether it is up: a seat is taken for a moment longer than its client is there.
"$TROUPE" node "--admin.socket=$WORK/one.sock" "--log.file=$WORK/full.log" --admin.clients_max=1 &
PID=$!
NODES+=("$PID")
wait_line "$WORK/full.log" state=up
"$TROUPE" sub quiet "${S[@]}" >"$WORK/crowd" 2>&1 &
SUB=$!
wait_line "$WORK/crowd" subscribed
run 1 "$TROUPE" info "${S[@]}"
has ERR "too many clients"
kill -TERM "$PID"
ended 0 "$PID"
ended 3 "$SUB"

# ---- a log that was closed goes nowhere, least of all to another node
"$TROUPE" node "--admin.socket=$WORK/mute.sock" --log.level=trace >&- 2>&- <&- &
PID=$!
NODES+=("$PID")
run 0 "$TROUPE" ping --up --timeout 20000 --socket "$WORK/mute.sock"
for fd in 1 2; do
    [ "$(readlink "/proc/$PID/fd/$fd")" = /dev/null ] || fail "descriptor $fd is $(readlink "/proc/$PID/fd/$fd")"
done
kill -TERM "$PID"
ended 0 "$PID"

finish
