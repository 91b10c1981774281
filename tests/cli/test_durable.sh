# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupe pub --durable` and `troupe sub --consumer`, on SQLite and across a crash of the node.

. "$(dirname "$0")/common.sh"

at=(--socket "$WORK/a.sock")
start_node a "--store.url=$WORK/store.db"
run 0 "$TROUPE" pub "${at[@]}" --durable orders tea
has OUT "stored as 1"
printf 'milk\nrice\n' >"$WORK/lines"
run 0 "$TROUPE" pub "${at[@]}" --durable --lines --file "$WORK/lines" orders
has OUT "stored as 3"
run 0 "$TROUPE" sub "${at[@]}" --consumer billing --count 1 orders
has OUT "orders: tea"

kill -KILL "$PID"
ended 137 "$PID"
start_node a "--store.url=$WORK/store.db"
run 0 "$TROUPE" sub "${at[@]}" --consumer billing --count 2 --raw orders
has OUT $'milk\nrice'
lacks OUT tea
run 0 "$TROUPE" sub "${at[@]}" --consumer audit --count 1 --json orders
has OUT '"seq":1'
run 4 "$TROUPE" sub "${at[@]}" --consumer billing --timeout 100 orders

# The largest entry, of bytes that JSON writes as six characters. No other type of a plain node allows this size.
{ head -c $((1024 * 1024 - 3)) /dev/zero | tr '\0' '\1' && printf end; } >"$WORK/large"
run 0 "$TROUPE" pub "${at[@]}" --durable --type troupe.durable --file "$WORK/large" large
for format in "" --json --raw; do
    run 0 "$TROUPE" sub "${at[@]}" --consumer "reader$format" --count 1 ${format:+"$format"} large
    OUT=${OUT: -200}
    has OUT end
    lacks ERR "not shown whole"
done

run 1 "$TROUPE" pub "${at[@]}" --durable "$(printf 'x%.0s' {1..256})" tea
has ERR "1 to 255 bytes"
run 1 "$TROUPE" sub "${at[@]}" --consumer billing --pattern 'orders.*'
has ERR "no patterns"
kill -TERM "$PID"
ended 0 "$PID"

start_node b
run 4 "$TROUPE" pub --socket "$WORK/b.sock" --durable --timeout 100 orders tea
has ERR "store.url"

finish
