# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupe topics PATTERN`, `topics --watch`, `durable TOPIC read --follow`, and `ask --key`.

. "$(dirname "$0")/common.sh"

at=(--socket "$WORK/a.sock")
start_node a "--store.url=$WORK/store.db"

# in_background NAME WORD...: runs a command until the end of the test. PID is its number.
in_background() {
    "$TROUPE" "${@:2}" "${at[@]}" >"$WORK/$1" 2>&1 &
    PID=$!
    NODES+=("$PID")
}

# ---- presence
in_background ann sub online.ann
ann=$PID
in_background all sub 'online.>'
wait_line "$WORK/ann" subscribed
wait_line "$WORK/all" subscribed
run 0 "$TROUPE" topics "${at[@]}" 'online.*' --json
has OUT '[{"topic":"online.ann","subscribers":1}]'
in_background watch topics --watch 'online.*' --count 2
watch=$PID
wait_line "$WORK/watch" "caught up"
kill "$ann"
ended 0 "$watch"
run 0 cat "$WORK/watch"
has OUT $'online.ann 1\ncaught up\nonline.ann 0'
run 2 "$TROUPE" topics "${at[@]}" 'online.a*'
has ERR "stand alone as a word"
run 2 "$TROUPE" topics "${at[@]}" --watch 'a.>.b'
run 2 "$TROUPE" topics "${at[@]}" --count 1
run 2 "$TROUPE" topics "${at[@]}" --types a
run 4 "$TROUPE" topics "${at[@]}" --watch nobody --timeout 100

# ---- following
in_background early durable flags read --follow --count 3
early=$PID
wait_line "$WORK/early" "caught up"
for value in a b c; do
    run 0 "$TROUPE" pub "${at[@]}" --durable flags "$value"
done
ended 0 "$early"
run 0 cat "$WORK/early"
has OUT $'1: a\n2: b\n3: c'
read_flags() { run "$1" "$TROUPE" durable "${at[@]}" flags read "${@:2}"; }
read_flags 0 --last 2
has OUT $'2: b\n3: c'
lacks OUT "1: a"
read_flags 0 --last 0
lacks OUT ":"
read_flags 0 --follow --count 1 --json
has OUT '"seq":1'
read_flags 4 --follow --seq end --timeout 300
lacks OUT ":"
run 0 "$TROUPE" durable "${at[@]}" flags purge --seq 2 --yes
read_flags 0 --follow --seq 2 --count 1
has OUT "3: c"
has ERR "1 entries expired"
read_flags 2 --last 1 --seq 1
run 2 "$TROUPE" durable "${at[@]}" flags dead --follow
run 1 "$TROUPE" durable "${at[@]}" flugs read --last 1

# ---- entities by kind and key; a durable topic is the only entity of a plain node, and refuses a text
run 1 "$TROUPE" ask "${at[@]}" troupe.topics --key flags hello --json
has ERR "protocol"
run 1 "$TROUPE" ask "${at[@]}" carts --key ann hello
has ERR "no member offers this kind"
run 2 "$TROUPE" ask "${at[@]}" carts hello
has ERR "needs --key"

start_node b
run 4 "$TROUPE" durable --socket "$WORK/b.sock" flags read --follow --timeout 300
has ERR "store.url"

finish
