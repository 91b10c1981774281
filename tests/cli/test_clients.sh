# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# What the commands say of a program whose node has clients, and what becomes of those when it is told to end.

. "$(dirname "$0")/common.sh"

S=(--socket "$WORK/chat.sock")

# A member to join, so that all ports can be free ones; and the example server, without TLS.
start_node seed --node.bind=127.0.0.1:0 --cluster.name=chat
SEED_PID=$PID
SEED=$("$TROUPE" info --socket "$WORK/seed.sock" | sed -n 's/^address *//p')
CHAT_ADMIN_SOCKET="$WORK/chat.sock" "${TROUPE_CHATSERVER:?the path of the example}" 127.0.0.1:0 - - 127.0.0.1:0 \
    "$SEED" >"$WORK/chat.out" 2>&1 &
CHAT=$!
NODES+=("$CHAT")
wait_line "$WORK/chat.out" "listening at "
ADDRESS=$(sed -n 's/^listening at //p' "$WORK/chat.out")

exec 3<>"/dev/tcp/127.0.0.1/${ADDRESS##*:}"
echo '{"type":"login","name":"ada"}' >&3
echo '{"type":"fly"}' >&3
REPLY=
while [[ $REPLY != *'"error"'* ]]; do
    IFS= read -r -t 20 REPLY <&3 || { fail "the server does not answer"; break; }
done

# ---- looking
run 0 "$TROUPE" sessions "${S[@]}"
has OUT "127.0.0.1:"
has OUT "$ADDRESS"
run 0 "$TROUPE" sessions "$ADDRESS" --json "${S[@]}"
has OUT '"client":"127.0.0.1:'
has OUT '"dropped":{}'
run 0 "$TROUPE" sessions --rates 50 "${S[@]}"
has OUT "DROPPED frames"
has OUT "OUT frames/s"
run 0 "$TROUPE" sessions 127.0.0.1:1 --json "${S[@]}"
has OUT "[]"
run 0 "$TROUPE" stats --rates 50 "${S[@]}"
has OUT "IN frames/s"
has OUT "FAILED handshakes"
has OUT "$ADDRESS protocol, unknown: 1"

# ---- the end: who is there is told so in order
kill -TERM "$CHAT"
CODE=0
while [ "$CODE" -eq 0 ]; do
    IFS= read -r -t 20 REPLY <&3
    CODE=$?
done
[ "$CODE" -eq 1 ] || fail "the connection does not end"
exec 3>&-
ended 0 "$CHAT"
kill -TERM "$SEED_PID"
ended 0 "$SEED_PID"

finish
