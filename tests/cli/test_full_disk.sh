#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A SQLite store on a small file system of its own, which fills up.

if [ -z "${FULL_DISK_IS_INSIDE:-}" ]; then
    unshare -rm true || exit 77
    FULL_DISK_IS_INSIDE=1 exec unshare -rm bash "$0"
fi
# shellcheck source=tests/cli/common.sh
. "$(dirname "$0")/common.sh"
readonly AT=(--socket "$WORK/a.sock" --timeout 20000)
readonly DISK=$WORK/disk
mkdir "$DISK"
mount -t tmpfs -o size=8m none "$DISK" || exit 77
trap 'umount -l "$DISK"; cleanup' EXIT
head -c 1000000 /dev/zero >"$WORK/large"
publish() { run "$1" "$TROUPE" pub --durable --type troupe.blob --file "$WORK/large" orders "${AT[@]}"; }

start_node a "--store.url=$DISK/store.db"
publish 0
publish 0
run 1 cp /dev/zero "$DISK/first"
truncate -s -64K "$DISK/first"
run 1 "$TROUPE" backup "$DISK/copy.db" "${AT[@]}"
run 1 compgen -G "$DISK/copy*"
publish 1
has ERR "the store is full"
kill -TERM "$PID"
ended 0 "$PID"

run 1 cp /dev/zero "$DISK/second"
start_node a "--store.url=$DISK/store.db"
run 0 "$TROUPE" durable orders purge --yes "${AT[@]}"
kill -TERM "$PID"
ended 0 "$PID"

finish
