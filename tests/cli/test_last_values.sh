# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupe pub --retain` and `--clear`, and `troupe sub --last`.

. "$(dirname "$0")/common.sh"

at=(--socket "$WORK/a.sock")
start_node a --node.bind=127.0.0.1:0
run 0 "$TROUPE" info "${at[@]}" --json
guest=(--seeds "$(grep -o '127.0.0.1:[0-9]*' <<<"$OUT" | head -1)")

# ---- a late subscriber, on the node and as a guest
run 0 "$TROUPE" pub "${at[@]}" --retain px.tea 240
run 0 "$TROUPE" pub "${at[@]}" --retain px.tea 250 --header venue=kew
run 0 "$TROUPE" pub "${at[@]}" --retain px.rum 900
run 0 "$TROUPE" sub "${at[@]}" 'px.>' --last --once --headers
has OUT $'> venue: kew\npx.tea: 250'
has OUT "px.rum: 900"
lacks OUT 240
run 0 "$TROUPE" sub "${guest[@]}" px.rum --last --once --json
has OUT '"body":"900"'
lacks OUT caught_up

# ---- the marker is no message, and a guest can clear
"$TROUPE" sub "${at[@]}" 'px.>' --last --count 3 >"$WORK/screen" 2>&1 &
screen=$!
NODES+=("$screen")
wait_line "$WORK/screen" "caught up"
run 0 "$TROUPE" pub "${guest[@]}" --clear px.rum
ended 0 "$screen"
run 0 cat "$WORK/screen"
has OUT $'caught up\npx.rum is cleared'
run 0 "$TROUPE" sub "${at[@]}" 'px.>' --last --once
lacks OUT px.rum

# ---- a guest keeps its value for as long as it reads lines, and a silent one fails --once
mkfifo "$WORK/lines"
"$TROUPE" pub "${guest[@]}" --retain --lines px.gin <"$WORK/lines" &
feed=$!
NODES+=("$feed")
exec 7>"$WORK/lines"
printf '1\n2\n' >&7
"$TROUPE" sub "${at[@]}" px.gin --last >"$WORK/gin" 2>&1 7>&- &
NODES+=("$!")
wait_line "$WORK/gin" "px.gin: 2"
run 0 "$TROUPE" sub "${at[@]}" px.gin --last --once
has OUT "px.gin: 2"
halt "$feed"
run 1 "$TROUPE" sub "${at[@]}" 'px.>' --last --once
has OUT "px.tea: 250"
has ERR "may be missing"
kill -CONT "$feed"
exec 7>&-

# ---- wrong arguments
run 2 "$TROUPE" pub "${guest[@]}" --retain px.tea 1
has ERR "--via"
run 2 "$TROUPE" pub "${at[@]}" --retain --confirm px.tea 1
run 2 "$TROUPE" pub "${at[@]}" --clear px.tea 1
run 2 "$TROUPE" sub "${at[@]}" px.tea --once
run 2 "$TROUPE" sub "${at[@]}" px.tea --last --group g

finish
