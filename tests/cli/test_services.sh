# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# Calling services, looking at them and at what passes, through the node that serves them and through another member.

. "$(dirname "$0")/common.sh"

B=(--socket "$WORK/bank.sock")

"${TROUPE_BANK:?the path of the example}" "--admin.socket=$WORK/bank.sock" >"$WORK/bank.out" 2>"$WORK/bank.log" &
BANK=$!
NODES+=("$BANK")
run 0 "$TROUPE" ready --wait 20s "${B[@]}"

# ---- looking
run 0 "$TROUPE" services "${B[@]}"
has OUT "bank.teller"
has OUT "caller"
run 0 "$TROUPE" services --json "${B[@]}"
has OUT '"service":"bank.teller"'
run 1 "$TROUPE" services bank.tellre "${B[@]}"
has ERR "nobody serves bank.tellre; did you mean bank.teller?"
run 1 "$TROUPE" services unheard.of "${B[@]}"
has ERR '`troupe services` shows what is served'

# What it shows is a contract, and the same one.
run 0 "$TROUPE" services bank.teller "${B[@]}"
has OUT "3 withdraw(money) -> money raises stranger, no_funds;"
cp "$WORK/out" "$WORK/shown.troupe"
run 0 "${TROUPEC:?}" fmt --check "$WORK/shown.troupe"
run 0 "$TROUPEC" check "$TROUPE_SOURCE_DIR/examples/bank/bank.troupe" "$WORK/shown.troupe"
has OUT "nothing changed"

# ---- calling; a key names the session
A=(--key ann "${B[@]}")
run 1 "$TROUPE" call bank.teller.deposit '{"cents": 1}' "${A[@]}"
has ERR "bank.teller.deposit raised bank.stranger {}"
run 0 "$TROUPE" call bank.teller.sign_in '{"name": "Ann"}' "${A[@]}"
[ "$OUT" = '{"cents":10000}' ] || fail "the reply is $OUT"
run 0 "$TROUPE" call bank.teller.withdraw '{"cents": 7000}' --json "${A[@]}"
[ "$OUT" = '{"reply":{"cents":3000}}' ] || fail "the reply is $OUT"
run 1 "$TROUPE" call bank.teller.withdraw '{"cents": 7000}' --json "${A[@]}"
has OUT '"raised":"bank.no_funds","data":{"missing":4000}'
run 1 "$TROUPE" call bank.teller.withdraw '{"cents": 7000}' "${B[@]}"
has ERR "raised bank.stranger"
echo '{"cents": 5}' >"$WORK/body"
"$TROUPE" call bank.teller.deposit - "${A[@]}" <"$WORK/body" >"$WORK/out" || fail "a message from standard input fails"
grep -qx '{"cents":3005}' "$WORK/out" || fail "the reply is $(cat "$WORK/out")"

# ---- what is wrong, and where
run 2 "$TROUPE" call bank.teller.witdraw "${B[@]}"
has ERR "bank.teller has no method witdraw; did you mean withdraw?"
run 2 "$TROUPE" call bank.teller.withdraw "${B[@]}"
has ERR "this is no bank.money: cents"
run 2 "$TROUPE" call bank.teller.withdraw '{"cents": "many"}' "${B[@]}"
has ERR "cents"
run 2 "$TROUPE" call bank.teller.withdraw '{"cents": 1, "currency": "eur"}' "${B[@]}"
has ERR "currency"
run 2 "$TROUPE" call bank.teller.sign_in "{\"name\": \"$(printf '%033d' 0)\"}" "${B[@]}"
has ERR "name: 33 bytes, at most 32"
run 2 "$TROUPE" call bank.teller.withdraw '{"cents": 1' "${B[@]}"
run 2 "$TROUPE" call withdraw "${B[@]}"
has ERR "say SERVICE.METHOD"
run 1 "$TROUPE" call bank.tellre.withdraw --json "${B[@]}"
has OUT '{"error":"TROUPE_ENOENT","text":"nobody serves bank.tellre; did you mean bank.teller?"}'
run 2 "$TROUPE" call bank.teller.withdraw '{"cents": 1}' --header nothing "${B[@]}"
has ERR "headers are NAME=VALUE"
run 1 "$TROUPE" call bank.teller.withdraw '{"cents": 1}' --servant /user/nobody "${B[@]}"
has ERR "no such actor"
run 3 "$TROUPE" call bank.teller.withdraw --socket "$WORK/none.sock"

# ---- what passes
run 0 "$TROUPE" stats "${B[@]}"
has OUT "bank.teller.withdraw"
has OUT "P99 us"
has OUT "CALLED"
has OUT "bank.teller.withdraw failed, TROUPE_ERAISED:"
run 0 "$TROUPE" stats --json "${B[@]}"
has OUT '"method":"bank.teller.sign_in","calls":1,"errors":0'
run 1 "$TROUPE" dump bank.nothing "${B[@]}"
has ERR "this node neither serves nor calls it"
run 0 "$TROUPE" dump bank.teller "${B[@]}"
run 0 "$TROUPE" dump bank.teller --off "${B[@]}"

kill -TERM "$BANK"
ended 0 "$BANK"

# ---- streams: a reply a line, until there are enough, or nobody reads
Q=(--socket "$WORK/ticker.sock")
"${TROUPE_TICKER:?the path of the example}" "--admin.socket=$WORK/ticker.sock" >"$WORK/ticker.out" 2>&1 &
TICKER=$!
NODES+=("$TICKER")
run 0 "$TROUPE" ready --wait 20s "${Q[@]}"
run 0 "$TROUPE" call market.feed.watch '{"name": "TRP"}' --count 3 "${Q[@]}"
[ "$(wc -l <"$WORK/out")" -eq 3 ] || fail "not three quotes: $OUT"
has OUT '{"name":"TRP","cents":10001}'
wait_line "$WORK/ticker.out" "nobody listens to TRP any more"
"$TROUPE" call market.feed.watch '{"name": "GONE"}' "${Q[@]}" >"$WORK/gone" &
LISTENER=$!
wait_line "$WORK/gone" GONE
kill "$LISTENER"
wait_line "$WORK/ticker.out" "nobody listens to GONE any more"

# A node that stops doesn't wait for who listens.
"$TROUPE" call market.feed.watch '{"name": "LAST"}' "${Q[@]}" >"$WORK/last" 2>&1 &
LISTENER=$!
wait_line "$WORK/last" LAST
kill -TERM "$TICKER"
ended 0 "$TICKER"
wait "$LISTENER" && fail "a stream that was cut ends well"

# ---- by an endpoint, without a node
mkfifo "$WORK/input"
"$TROUPE_BUILD_DIR/tests/troupe-shift-new" serve "$WORK/shift.sock" <"$WORK/input" \
    >"$WORK/shift.out" 2>"$WORK/shift.log" &
SHIFT=$!
NODES+=("$SHIFT")
exec 4>"$WORK/input"
wait_line "$WORK/shift.out" "troupe+tcp://"
E=(--at "$(sed 's/.* //' "$WORK/shift.out")")
run 0 "$TROUPE" call shift.preset_desk.echo '{"id": 3}' "${E[@]}"
[ "$OUT" = '{"id":3,"weight":7}' ] || fail "the reply is $OUT"
run 0 "$TROUPE" call shift.grown_desk.more --json "${E[@]}"
[ "$OUT" = '{"reply":null}' ] || fail "the receipt is $OUT"
run 0 "$TROUPE" call shift.silent_desk.echo '{"id": 3}' "${E[@]}"
run 2 "$TROUPE" call shift.preset_desk.echo '{"di": 3}' "${E[@]}"
run 2 "$TROUPE" call shift.preset_desk.ohce '{"id": 3}' "${E[@]}"
run 1 "$TROUPE" call shift.nothing.echo '{"id": 3}' --timeout 60000 "${E[@]}"
has ERR "nobody serves it"
run 1 "$TROUPE" call shift.nothing.echo '{"id": 3}' --json --timeout 60000 "${E[@]}"
has OUT '{"error":"TROUPE_ENOENT","text":'
run 0 "$TROUPE" services "${E[@]}"
has OUT "shift.preset_desk"
has OUT "single"
run 0 "$TROUPE" services --json "${E[@]}"
has OUT '"service":"shift.preset_desk"'
run 0 "$TROUPE" services shift.preset_desk "${E[@]}"
has OUT "service preset_desk"
cp "$WORK/out" "$WORK/shown.troupe"
run 0 "$TROUPEC" fmt --check "$WORK/shown.troupe"
run 1 "$TROUPE" services shift.nothing "${E[@]}"
has ERR "nobody serves it"
run 2 "$TROUPE" services shift.preset_desk --servant /user/desk "${E[@]}"

# ---- through another member, which serves nothing itself
HOME_ADDRESS=$(sed 's/ .*//' "$WORK/shift.out")
start_node member --node.bind=127.0.0.1:0 --cluster.name=shift "--cluster.seeds=$HOME_ADDRESS"
MEMBER=$PID
M=(--socket "$WORK/member.sock")
for _ in $(seq 200); do
    "$TROUPE" services "${M[@]}" | grep -q same_desk && break
    sleep 0.05
done
run 0 "$TROUPE" services "${M[@]}"
has OUT "$HOME_ADDRESS"
run 0 "$TROUPE" call shift.preset_desk.echo '{"id": 5}' "${M[@]}"
[ "$OUT" = '{"id":5,"weight":7}' ] || fail "the reply is $OUT"
run 1 "$TROUPE" dump shift.same_desk "${M[@]}"
has ERR "neither serves nor calls it"

# A node that only calls shows its calls, too.
run 0 "$TROUPE" dump shift.preset_desk "${M[@]}"
run 0 "$TROUPE" call shift.preset_desk.echo '{"id": 51}' "${M[@]}"
wait_line "$WORK/member.log" "called .*method=echo.*request=.*51"
wait_line "$WORK/member.log" "result .*method=echo.*reply=.*51"

# A call to a node that is stopped has one time-out for all that it needs: it is over before another one's.
LATER_MS=$((4000 * ${TROUPE_TEST_SLOW:-1}))
halt "$MEMBER"
"$TROUPE" members --timeout "$LATER_MS" "${M[@]}" >"$WORK/members" 2>&1 &
LATER=$!
run 4 "$TROUPE" call shift.preset_desk.echo '{"id": 5}' --timeout 100 "${M[@]}"
run 4 "$TROUPE" services shift.preset_desk --timeout 100 "${M[@]}"
kill -0 "$LATER" || fail "the calls took longer than they were allowed"
kill -CONT "$MEMBER"
wait "$LATER"
kill -TERM "$MEMBER"
ended 0 "$MEMBER"

# What passes can be read in the log, while it is asked for.
run 0 "$TROUPE" dump shift.same_desk --socket "$WORK/shift.sock"
[ -z "$ERR" ] || fail "it complains: $ERR"
run 0 "$TROUPE" call shift.same_desk.echo '{"id": 41}' "${E[@]}"
wait_line "$WORK/shift.log" "method=echo.*request=.*41"
wait_line "$WORK/shift.log" "method=echo.*reply=.*41"
run 0 "$TROUPE" dump shift.same_desk --off --socket "$WORK/shift.sock"
run 0 "$TROUPE" call shift.same_desk.echo '{"id": 42}' "${E[@]}"
CHECKS=$((CHECKS + 1))
grep -q "request=.*42" "$WORK/shift.log" && fail "it is still written to the log"
exec 4>&-
ended 0 "$SHIFT"
run 3 "$TROUPE" call shift.same_desk.echo '{"id": 3}' --timeout 1000 "${E[@]}"
run 2 "$TROUPE" call shift.same_desk.echo '{"id": 3}' --at nonsense
run 3 "$TROUPE" services --timeout 1000 "${E[@]}"
run 2 "$TROUPE" services --at nonsense

finish
