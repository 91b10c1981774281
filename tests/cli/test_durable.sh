# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupe pub --durable`, `troupe sub --consumer` and `troupe durable`, on SQLite and across a crash of the node.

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

# Ids and headers.
for _ in 1 2; do
    run 0 "$TROUPE" pub "${at[@]}" --durable --id order-7 --header zone=utc orders salt
    has OUT "stored as 4"
done
has OUT "a duplicate, already stored as 4"
run 0 "$TROUPE" pub "${at[@]}" --durable --id order-7 --json orders salt
has OUT '"seq":4,"duplicate":true'
run 1 "$TROUPE" pub "${at[@]}" --durable --id order-7 orders pepper
has ERR "a different entry has had this id in the last hour"
run 0 "$TROUPE" sub "${at[@]}" --consumer billing --count 1 --headers orders
has OUT "> zone: utc"
run 2 "$TROUPE" pub "${at[@]}" --id order-7 orders salt

# Showing and operating a topic.
durable() { run "$1" "$TROUPE" durable "${at[@]}" "${@:2}" </dev/null; }
durable 0 --json
has OUT '"consumers_len":2,"lag_max":3,"problem":""'
durable 0 orders --json
has OUT '"consumer":"audit","lag":3,"next_seq":2'
has OUT '"entries":4'
durable 0 orders read --seq 2 --count 2
has OUT $'2: milk\n3: rice'
lacks OUT salt
durable 0 orders dead
durable 0 orders resend --yes
for action in resend purge purge-dead delete "retain --age 7d" "seek --consumer audit --seq end"; do
    # shellcheck disable=SC2086 # The action has its flags.
    durable 2 orders $action
    has ERR "confirm with --yes"
done
durable 2 orders retain --age 7 --yes
durable 2 orders purge --consumer audit --yes
durable 2 orders shred
durable 1 ordres purge --yes
has ERR "no such durable topic"
durable 1 orders seek --consumer adit --seq 1 --yes
durable 0 orders seek --consumer audit --seq end --yes
durable 0 orders retain --age 7d --size 1MiB --yes
durable 0 orders purge --seq 3 --yes
durable 0 orders delete --consumer billing --yes
durable 0 orders --json
has OUT '"consumer":"audit","lag":0'
has OUT '"entries":1'
has OUT '"age_max_ms":604800000,"bytes_max":1048576'
lacks OUT billing
durable 0 orders
has OUT "IN FLIGHT"
durable 0 orders delete --yes
durable 1 orders
durable 0
lacks OUT orders

# The largest entry, of bytes that JSON writes as six characters. No other type of a plain node allows this size.
{ head -c $((1024 * 1024 - 3)) /dev/zero | tr '\0' '\1' && printf end; } >"$WORK/large"
run 0 "$TROUPE" pub "${at[@]}" --durable --type troupe.durable --file "$WORK/large" large
for format in "" --json --raw; do
    run 0 "$TROUPE" sub "${at[@]}" --consumer "reader$format" --count 1 ${format:+"$format"} large
    OUT=${OUT: -200}
    has OUT end
    lacks ERR "not shown whole"
done

run 2 "$TROUPE" pub "${at[@]}" --durable "$(printf 'x%.0s' {1..256})" tea
has ERR "1 to 255 bytes"
run 2 "$TROUPE" sub "${at[@]}" --consumer billing --pattern 'orders.*'
has ERR "no patterns"
run 1 bash -c '"$@" >/dev/full' - "$TROUPE" sub "${at[@]}" --consumer full --count 1 large
has ERR "standard output"

# A missing row stops only those who need it.
seq 4 | "$TROUPE" pub "${at[@]}" --durable --lines gap >/dev/null
run 0 sqlite3 "$WORK/store.db" '.timeout 20000' "DELETE FROM troupe_log WHERE key = CAST('gap' AS BLOB) AND seq IN (2, 4)"
run 0 "$TROUPE" sub "${at[@]}" --consumer billing --count 1 gap
run 4 "$TROUPE" sub "${at[@]}" --consumer billing --timeout 100 gap
wait_line "$WORK/a.log" "entry.unreadable topic=gap seq=2"
durable 0
has OUT "entry 2 is missing"
durable 1 gap read
has OUT "1: 1"
has ERR "missing"
durable 0 gap purge --seq 2 --yes
run 0 "$TROUPE" sub "${at[@]}" --consumer billing --count 1 gap
has OUT "gap: 3"
durable 0 gap purge --seq 3 --yes
durable 1 gap read
durable 0 gap purge --yes
durable 0
lacks OUT missing
run 1 grep entity.failed "$WORK/a.log"

durable 1 misspelt
run 0 "$TROUPE" entities --json "${at[@]}"
has OUT '"topic":"gap"'
lacks OUT misspelt

# The database goes back.
run 0 sqlite3 "$WORK/store.db" '.timeout 20000' "UPDATE troupe_writers SET turn = 1"
wait_line "$WORK/a.log" store.commits_lost
durable 1
has ERR "lost commits"
run 2 "$TROUPE" resume everything "${at[@]}"
has ERR "store or entities"
run 0 "$TROUPE" resume entities "${at[@]}"
run 0 "$TROUPE" resume store "${at[@]}"
wait_line "$WORK/a.log" store.resumed
run 0 "$TROUPE" pub "${at[@]}" --durable --timeout 20000 gap tea
kill -TERM "$PID"
ended 0 "$PID"

# Keys, delays, and the removal of finished entries.
start_node a "--store.url=$WORK/jobs.db"
run 0 "$TROUPE" pub "${at[@]}" --durable --key order-7 jobs first
run 0 "$TROUPE" pub "${at[@]}" --durable --delay 7d --id week jobs "next week"
has OUT "stored for later"
lacks OUT duplicate
run 0 "$TROUPE" pub "${at[@]}" --durable --delay 7d --id week jobs "next week"
has OUT "a duplicate, already stored for later"
run 0 "$TROUPE" pub "${at[@]}" --durable --delay 100ms --key order-7 jobs soon
run 0 "$TROUPE" sub "${at[@]}" --consumer work --count 2 --headers jobs
has OUT "> Troupe-Order-Key: order-7"
has OUT "jobs: soon"
for flags in "--key k" "--delay 1s" "--durable --delay 5" "--durable --delay 367d"; do
    # shellcheck disable=SC2086 # These are several words.
    run 2 "$TROUPE" pub "${at[@]}" $flags jobs wrong
done
run 2 "$TROUPE" pub "${at[@]}" --durable --key "$(printf 'k%.0s' {1..256})" jobs wrong
has ERR "a key has at most 255 bytes"
durable 2 jobs remove-finished
durable 2 jobs purge on --yes
durable 2 jobs remove-finished on
has ERR "The consumers are: work"
durable 0 jobs remove-finished on --yes
durable 0 jobs --json
has OUT '"delayed":1,"removes_finished":true'
durable 0 jobs remove-finished off
durable 0 jobs
# Scripts that count the columns of release 0.8 find each number in its old place.
OUT=$(tr -s ' ' <<<"$OUT")
has OUT "CONSUMER LAG NEXT IN FLIGHT RETRYING WAITING WINDOW TIMEOUT TRIES BACK-OFF BLOCKED"
durable 0
OUT=$(tr -s ' ' <<<"$OUT")
has OUT "TOPIC ENTRIES BYTES LAST DEAD CONSUMERS LAG DELAYED PROBLEM"

start_node b
run 4 "$TROUPE" pub --socket "$WORK/b.sock" --durable --timeout 100 orders tea
has ERR "store.url"
run 4 "$TROUPE" durable --socket "$WORK/b.sock" --timeout 100 orders
lacks ERR commit

finish
