# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupe backup` with a node that has a private folder, as /tmp is under the systemd unit.

if [ -z "${PRIVATE_FOLDER_IS_INSIDE:-}" ]; then
    unshare -rm true || exit 77
    PRIVATE_FOLDER_IS_INSIDE=1 exec unshare -rm bash "$0"
fi
# shellcheck source=tests/cli/common.sh
. "$(dirname "$0")/common.sh"
readonly AT=(--socket "$WORK/a.sock" --timeout 20000)
mkdir "$WORK/tmp"
# shellcheck disable=SC2016 # The inner shell expands them.
unshare -m sh -c 'mount -t tmpfs none "$0" && exec "$@"' "$WORK/tmp" \
    "$TROUPE" node "--admin.socket=$WORK/a.sock" "--store.url=$WORK/store.db" &
PID=$!
NODES+=("$PID")
run 0 "$TROUPE" ping --up "${AT[@]}"
run 0 "$TROUPE" pub --durable orders tea "${AT[@]}"

run 1 "$TROUPE" backup "$WORK/tmp/copy.db" "${AT[@]}"
has ERR "private folder"
run 1 test -e "/proc/$PID/root$WORK/tmp/copy.db"

# Behind this link, the command cannot tell beforehand. An older file must not pass for the backup.
ln -s "$WORK/tmp" "$WORK/link"
run 1 "$TROUPE" backup "$WORK/link/copy.db" "${AT[@]}"
has ERR "where you cannot see it"
touch "$WORK/tmp/old.db"
run 1 "$TROUPE" backup "$WORK/link/old.db" "${AT[@]}"
has ERR exists

run 0 "$TROUPE" backup "$WORK/copy.db" "${AT[@]}"
run 0 test -s "$WORK/copy.db"
kill -TERM "$PID"
ended 0 "$PID"

finish
