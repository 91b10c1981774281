# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# What is sent from the command line arrives, and what is answered is printed: actors on another node, topics, time-outs.

. "$(dirname "$0")/common.sh"

# A node with an actor that answers text with the same text, and one that only listens.
start_node one --node.bind=127.0.0.1:0 --cluster.name=talk
ONE=$PID
S=(--socket "$WORK/one.sock")
SEED=$("$TROUPE" info "${S[@]}" | sed -n 's/^address *//p')
mkfifo "$WORK/orders"
"${TROUPE_PUPPET:?the path of the program}" --node.bind=127.0.0.1:0 --cluster.name=talk "--cluster.seeds=$SEED" \
    "--admin.socket=$WORK/puppet.sock" <"$WORK/orders" >"$WORK/said" 2>"$WORK/puppet.log" &
PUPPET=$!
NODES+=("$PUPPET")
exec 4>"$WORK/orders"
echo '1 spawn echo' >&4
echo '2 spawn deaf silent' >&4
wait_line "$WORK/said" '"id":2'
P=(--socket "$WORK/puppet.sock")
run 0 "$TROUPE" ping --up --timeout 20000 "${P[@]}"
HOME_ADDRESS=$("$TROUPE" info "${P[@]}" | sed -n 's/^address *//p')

# is OUT TEXT: that, and nothing else.
is() {
    CHECKS=$((CHECKS + 1))
    [ "${!1}" = "$2" ] || fail "$1 is \"${!1}\", not \"$2\""
}

# hex TEXT: its bytes, as the puppet tells them.
hex() {
    printf '%s' "$1" | od -An -v -tx1 | tr -d ' \n'
}

# ---- ask prints the answer: on the node itself, and from another one
run 0 "$TROUPE" ask /user/echo "how do you do" "${P[@]}"
is OUT "how do you do"
run 0 "$TROUPE" ask "troupe://talk@$HOME_ADDRESS/user/echo" "and you" "${S[@]}"
is OUT "and you"
run 0 "$TROUPE" ask /user/echo "say \"it\"" --json "${P[@]}"
is OUT '{"ok":true,"type":"troupe.text","body":"say \"it\""}'
printf 'a\0\377' >"$WORK/bytes"
"$TROUPE" ask /user/echo "${P[@]}" <"$WORK/bytes" >"$WORK/answer" || fail "bytes from standard input"
printf 'a\0\377\n' | cmp - "$WORK/answer" || fail "the answer has other bytes"
run 4 "$TROUPE" ask /user/deaf "do you hear" --timeout 100 "${P[@]}"

# ---- tell arrives
run 0 "$TROUPE" tell /user/deaf "to one" "${P[@]}"
wait_line "$WORK/said" "\"puppet\":\"deaf\",\"text_hex\":\"$(hex "to one")\""
run 0 "$TROUPE" tell "troupe://$HOME_ADDRESS/user/deaf" "from afar" "${S[@]}"
wait_line "$WORK/said" "\"puppet\":\"deaf\",\"text_hex\":\"$(hex "from afar")\""
run 0 "$TROUPE" tell '/user/*' "to all" "${P[@]}"
wait_line "$WORK/said" "\"puppet\":\"deaf\",\"text_hex\":\"$(hex "to all")\""
wait_line "$WORK/said" "\"puppet\":\"echo\",\"text_hex\":\"$(hex "to all")\""

# ---- pub waits as long as it is told to, whatever the time-out of an answer is
run 1 "$TROUPE" pub nobody hello --wait 2000 --timeout 100 "${S[@]}"
is OUT "taken by 0 subscribers on 0 nodes"
"$TROUPE" pub later hello --wait 60000 --timeout 1000 "${S[@]}" >"$WORK/pub" 2>&1 &
PUB=$!
run 0 "$TROUPE" sub later --count 1 --raw --timeout 20000 "${P[@]}"
is OUT hello
ended 0 "$PUB"
grep -q "taken by 1 subscribers on 1 nodes" "$WORK/pub" || fail "pub says: $(cat "$WORK/pub")"

# ---- sub ends when nothing came for --timeout, with --count and without
run 4 "$TROUPE" sub quiet --timeout 100 "${S[@]}"
has ERR "no message came for 100 ms"
run 4 "$TROUPE" sub quiet --count 1 --timeout 100 "${S[@]}"

# ---- a reader that pauses misses nothing
"$TROUPE" sub flood --raw --count 30000 --timeout 20000 "${P[@]}" >"$WORK/flood" 2>"$WORK/sub" &
SUB=$!
wait_line "$WORK/sub" subscribed
halt "$SUB"
echo "3 publish deaf $(hex flood) 30000" >&4
wait_line "$WORK/said" '"event":"sent","puppet":"deaf"'
kill -CONT "$SUB"
ended 0 "$SUB"

# ---- files, and lines without their ends, go through byte for byte, from node to node
printf 'one\n\n\0\377\r\nlast' >"$WORK/lines"
head -c 65536 /dev/zero | tr '\0' '\001' >"$WORK/file"
"$TROUPE" sub 'pipe.>' --pattern --no-newline --count 5 --timeout 20000 "${P[@]}" >"$WORK/piped" 2>"$WORK/sub2" &
SUB=$!
wait_line "$WORK/sub2" subscribed
"$TROUPE" pub pipe.lines --lines --confirm "${S[@]}" <"$WORK/lines" >/dev/null || fail "pub --lines"
run 0 "$TROUPE" pub pipe.file --file "$WORK/file" --type troupe.bytes "${S[@]}"
ended 0 "$SUB"
tr -d '\r\n' <"$WORK/lines" | cat - "$WORK/file" | cmp - "$WORK/piped" || fail "other bytes came out"
echo >>"$WORK/file"
run 1 "$TROUPE" pub pipe.file --file "$WORK/file" "${S[@]}"
has ERR "larger than its type allows"
run 1 "$TROUPE" pub pipe.file --file "$WORK/none" "${S[@]}"
has ERR "can't be read"
run 2 "$TROUPE" pub pipe.file body --file "$WORK/file" "${S[@]}"

# ---- a name with a wildcard is a pattern
"$TROUPE" sub 'orders.>' --raw --count 1 --timeout 20000 "${S[@]}" >"$WORK/matched" 2>/dev/null &
SUB=$!
run 0 "$TROUPE" pub orders.eu.created tea --confirm --wait 20000 "${S[@]}"
ended 0 "$SUB"
OUT=$(cat "$WORK/matched")
has OUT tea

# ---- headers go with a publish
"$TROUPE" sub mail --headers --count 2 --timeout 20000 "${P[@]}" >"$WORK/mail" 2>"$WORK/sub3" &
SUB=$!
wait_line "$WORK/sub3" subscribed
run 0 "$TROUPE" pub mail one --header a=1 --header 'b=x=y' "${S[@]}"
run 0 "$TROUPE" pub mail two --header c= "${S[@]}"
ended 0 "$SUB"
printf '> a: 1\n> b: x=y\nmail: one\n> c: \nmail: two\n' | cmp - "$WORK/mail" || fail "it got: $(cat "$WORK/mail")"
run 2 "$TROUPE" pub mail one --header nameless "${S[@]}"
has ERR "NAME=VALUE"
run 2 "$TROUPE" pub mail one --header a=1 --confirm "${S[@]}"

# ---- lines travel in batches, in order, and leave at once when the input pauses
{ seq 20000; echo; printf '%040000d\n' 0; seq 5; } >"$WORK/many"
"$TROUPE" sub many --raw --count 20008 --timeout 20000 "${P[@]}" >"$WORK/got" 2>"$WORK/sub4" &
SUB=$!
wait_line "$WORK/sub4" subscribed
mkfifo "$WORK/input"
"$TROUPE" pub many --lines "${S[@]}" <"$WORK/input" &
PUB=$!
exec 5>"$WORK/input"
printf 'first\n1' >&5
wait_line "$WORK/got" first
tail -c +2 "$WORK/many" >&5
exec 5>&-
ended 0 "$PUB"
ended 0 "$SUB"
echo first | cat - "$WORK/many" | cmp - "$WORK/got" || fail "other lines came out"
printf 'a\nb\n%070000d\nc\n' 0 >"$WORK/long"
run 1 "$TROUPE" pub many --lines --file "$WORK/long" "${S[@]}"
has ERR "stopped at line 3"

# ---- reply answers a request of another node: with its own body, with a given one, or with an error
# serve NAME ARGUMENTS...: starts `troupe reply`, whose process is $SUB.
serve() {
    "$TROUPE" reply "${@:2}" --timeout 20000 "${P[@]}" >"$WORK/$1" 2>"$WORK/$1.err" &
    SUB=$!
    wait_line "$WORK/$1.err" subscribed
}
run 1 "$TROUPE" request time now "${S[@]}"
has ERR "nobody is subscribed"
serve echoes time --group clocks --headers --count 2
run 0 "$TROUPE" request time now --header zone=utc --timeout 20000 "${S[@]}"
is OUT now
run 0 "$TROUPE" request time later --json --timeout 20000 "${S[@]}"
has OUT '"body":"later"'
ended 0 "$SUB"
printf '> zone: utc\ntime: now\ntime: later\n' | cmp - "$WORK/echoes" || fail "it got: $(cat "$WORK/echoes")"
serve signed time noon --header clock=north --count 1
run 0 "$TROUPE" request time now --headers --timeout 20000 "${S[@]}"
is OUT $'> clock: north\nnoon'
ended 0 "$SUB"
serve first 'vote.*' yes --pattern --count 1
FIRST=$SUB
serve second vote.now yes --count 1
run 0 "$TROUPE" request vote.now '' --count 2 --timeout 20000 "${S[@]}"
is OUT $'yes\nyes'
ended 0 "$FIRST"
ended 0 "$SUB"
serve busy shop --error EBUSY --count 1
run 1 "$TROUPE" request shop order --json --timeout 20000 "${S[@]}"
ended 0 "$SUB"
run 2 "$TROUPE" reply shop --error EBORED "${S[@]}"
has ERR "no error has that name"
"$TROUPE" sub silent --count 2 --timeout 20000 "${P[@]}" >/dev/null 2>"$WORK/sub5" &
SUB=$!
wait_line "$WORK/sub5" subscribed
run 4 "$TROUPE" request silent hello --timeout 100 "${S[@]}"
kill "$SUB"

# ---- topics are any bytes
for topic in 'two words' $'\377\376' $'two\nlines' '*' -x; do
    rm -f "$WORK/sub"
    "$TROUPE" sub --count 1 --timeout 20000 "${P[@]}" -- "$topic" >"$WORK/sub" 2>&1 &
    SUB=$!
    wait_line "$WORK/sub" subscribed
    run 0 "$TROUPE" topics --json "${S[@]}"
    [ "$OUT" != "[]" ] || fail "no topic is shown"
    run 0 "$TROUPE" pub --confirm "${S[@]}" -- "$topic" "to $topic"
    ended 0 "$SUB"
done
rm -f "$WORK/sub"
"$TROUPE" sub 6100ff --hex --count 1 --timeout 20000 "${P[@]}" >"$WORK/sub" 2>&1 &
SUB=$!
wait_line "$WORK/sub" subscribed
run 0 "$TROUPE" topics "${S[@]}"
has OUT 'a\x00\xff'
run 0 "$TROUPE" pub 6100ff hello --hex --confirm "${S[@]}"
ended 0 "$SUB"
grep -qF 'a\x00\xff: hello' "$WORK/sub" || fail "it got: $(cat "$WORK/sub")"
run 2 "$TROUPE" pub orders hello --hex "${S[@]}"
has ERR "isn't hexadecimal"
run 2 "$TROUPE" pub '' hello "${S[@]}"
has ERR "a topic has 1 to"

# ---- a reader with --drop slows nobody, gets the newest message, and is told what it has missed
rm -f "$WORK/sub"
"$TROUPE" sub prices --drop --raw "${P[@]}" >"$WORK/sub" 2>&1 &
SUB=$!
wait_line "$WORK/sub" subscribed
halt "$SUB"
seq 1 12000 >"$WORK/prices"
run 0 "$TROUPE" pub prices --lines --file "$WORK/prices" "${S[@]}"
kill -CONT "$SUB"
wait_line "$WORK/sub" '^12000$'
grep -q 'lost\|dropped' "$WORK/sub" || fail "no loss is reported"
run 0 "$TROUPE" stats "${P[@]}"
has OUT "subscriber too slow"
kill -TERM "$SUB"
wait "$SUB" || true

# ---- a member that has had enough, or is killed, leaves its jobs to the others
"$TROUPE" sub jobs --group g --raw --count 1 --timeout 20000 "${P[@]}" >"$WORK/brief" 2>"$WORK/sub5" &
BRIEF=$!
"$TROUPE" sub jobs --group g --raw "${P[@]}" >"$WORK/killed" 2>"$WORK/sub6" &
KILLED=$!
"$TROUPE" sub jobs --group g --raw --count 198 --timeout 20000 "${S[@]}" >"$WORK/steady" 2>"$WORK/sub7" &
SUB=$!
for log in sub5 sub6 sub7; do wait_line "$WORK/$log" subscribed; done
halt "$KILLED"
seq 200 >"$WORK/jobs"
run 0 "$TROUPE" pub jobs --lines --groups --file "$WORK/jobs" "${S[@]}"
ended 0 "$BRIEF"
kill -KILL "$KILLED"
ended 0 "$SUB"

exec 4>&-
ended 0 "$PUPPET"

# ---- a node that stops gives a reader its backlog first
"$TROUPE" sub backlog --raw "${S[@]}" >"$WORK/backlog" 2>"$WORK/sub8" &
SUB=$!
wait_line "$WORK/sub8" subscribed
halt "$SUB"
run 0 "$TROUPE" pub backlog --lines --file "$WORK/prices" "${S[@]}"
kill -CONT "$SUB"
kill -TERM "$ONE"
ended 0 "$ONE"
wait "$SUB" || true
cmp "$WORK/prices" "$WORK/backlog" || fail "it got $(wc -l <"$WORK/backlog") lines"

finish
