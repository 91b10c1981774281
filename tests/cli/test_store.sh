#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Wrong values of store.url, and `troupe entities`.

# shellcheck source=tests/cli/common.sh
. "$(dirname "$0")/common.sh"
unset "${!PG@}"
readonly PASSWORD=s3cr3t
readonly SERVER="postgresql://ann:$PASSWORD@/shop?host=$WORK" # No server has its socket in that folder.
readonly AT=(--socket "$WORK/shop.sock")

# refused CODE URL REASON: the reason must also reach the user whose log is a file.
refused() {
    run "$1" "$TROUPE" node "--store.url=$2" --admin.socket=none "--log.file=$WORK/refused.log" --log.level=debug
    has ERR "store.url: "
    has ERR "$3"
    lacks ERR "$PASSWORD"
}

refused 2 "mysql${SERVER#postgresql}" "unknown scheme"
refused 2 "${SERVER/@/%zz@}" "malformed"
refused 1 "$WORK/missing/$PASSWORD.db" "No such file or directory"
seq 1000 >"$WORK/corrupt.db"
refused 1 "$WORK/corrupt.db" "not a database"
run 0 cmp "$WORK/corrupt.db" <(seq 1000)
run 2 "$TROUPE" node --check "--store.url=mysql${SERVER#postgresql}"
has ERR "unknown scheme"

# ---- a server beyond loopback. Its name is not valid, so nothing can be looked up.
readonly REMOTE="postgresql://ann:$PASSWORD@db..invalid/shop"
refused 2 "$REMOTE" "add sslmode=verify-full"
run 2 "$TROUPE" node --check "--store.url=$REMOTE" --security.insecure=true
has ERR "add sslmode=verify-full"
export HOME=$WORK/home
refused 2 "$REMOTE?sslmode=verify-full" ".postgresql/root.crt"
run 2 "$TROUPE" node --check "--store.url=$REMOTE?sslmode=verify-ca&sslrootcert=$WORK/missing.crt"
has ERR "root certificate file does not exist"
run 2 env PGSSLMODE=verify_full "$TROUPE" node --check "--store.url=$REMOTE"
has ERR "PGSSLMODE"
run 2 env PGSERVICEFILE=/dev/null "$TROUPE" node --check --store.url=service=missing
install -D /dev/null "$HOME/.postgresql/root.crt"
run 0 "$TROUPE" node --check "--store.url=$REMOTE?sslmode=verify-full"
run 0 env PGSSLMODE=prefer "$TROUPE" node --check "--store.url=$REMOTE"
run 2 env PGHOST=db..invalid "$TROUPE" node --check --store.url=postgresql:///shop
run 0 env PGHOST=db..invalid "$TROUPE" store schema
printf '%s\n' '[open]' host=db..invalid '[safe]' host=db..invalid sslmode=verify-full >"$WORK/services"
run 2 env "PGSERVICEFILE=$WORK/services" "$TROUPE" node --check --store.url=service=open
run 0 env "PGSERVICEFILE=$WORK/services" "$TROUPE" node --check --store.url=service=safe

# ---- a file that a node holds
umask 022
"$TROUPE_BUILD_DIR/tests/troupe-orders" "--store.url=$WORK/shop.db" "--admin.socket=$WORK/shop.sock" 2>"$WORK/shop.log" &
SHOP=$!
NODES+=("$SHOP")
run 0 "$TROUPE" ping --up --timeout 20000 "${AT[@]}"
refused 1 "$WORK/shop.db" "another process uses the file"
run 0 "$TROUPE" node --check "--store.url=$WORK/shop.db"

run 0 "$TROUPE" call shop.orders.place '{"cents": 5}' --key 7 --timeout 20000 "${AT[@]}"
run 0 "$TROUPE" entities "${AT[@]}"
has OUT "durable singleton"
run 0 "$TROUPE" entities --json "${AT[@]}"
has OUT '{"kind":"shop.orders","mode":"durable","nodes":1,"shards":1024,"shards_wanted":1024,"entities":1,'
has OUT '"store":{"state":"available",'
run 0 "$TROUPE" entities shop.orders 7 --json "${AT[@]}"
has OUT '"here":true'
run 0 "$TROUPE" entities scheduler --json "${AT[@]}"
has OUT '"shard":0,'
run 1 "$TROUPE" entities scheduler 7 "${AT[@]}"
has ERR "singleton"
run 1 "$TROUPE" entities shop.odrers 7 "${AT[@]}"
has ERR "no such kind"
run 1 "$TROUPE" entities shop.orders "$(printf '%0256d' 0)" "${AT[@]}"
has ERR "at most 255 bytes"

# ---- stored entities
run 0 "$TROUPE" call shop.orders.place '{"cents": 5}' --key 71 --timeout 20000 "${AT[@]}"
run 0 "$TROUPE" entities shop.orders 71 --keys --json "${AT[@]}"
has OUT '{"rows":[{"key":"71"}]}'
run 0 "$TROUPE" entities shop.orders --keys --limit 1 "${AT[@]}"
has OUT 7
has ERR "raise --limit"
run 0 "$TROUPE" entities shop.orders 7 --show "${AT[@]}"
has OUT "shop."
run 2 "$TROUPE" entities --keys "${AT[@]}"
run 2 "$TROUPE" entities shop.orders 7 --delete "${AT[@]}"
has ERR "confirm with --yes"
run 2 "$TROUPE" entities shop.orders --delete --yes "${AT[@]}"
run 0 "$TROUPE" entities shop.orders 7 --delete --yes --timeout 20000 "${AT[@]}"
run 0 "$TROUPE" entities shop.orders 7 --show "${AT[@]}"
lacks OUT "shop."
run 1 "$TROUPE" entities troupe.topics news --delete --yes --timeout 20000 "${AT[@]}"
has ERR "durable topics"
run 0 stat -c %a "$WORK"/shop.db{,-wal,-shm}
[ "$OUT" = $'600\n600\n600' ] || fail "the store's files have the modes $OUT"
kill -TERM "$SHOP"
ended 0 "$SHOP"
run 0 find "$WORK" -name 'shop.db*' -perm /077
lacks OUT shop.db
run 1 grep store.open_to_all "$WORK/shop.log"

# ---- a node without the program's kinds, on a file that all can read
chmod 644 "$WORK/shop.db"
start_node shop "--store.url=$WORK/shop.db"
wait_line "$WORK/shop.log" "store.open_to_all file=.*/shop.db mode=0644 .*chmod 600"
run 0 "$TROUPE" entities shop.orders --keys "${AT[@]}"
has OUT 71
run 1 "$TROUPE" entities shop.odrers --keys "${AT[@]}"
has ERR "no such kind"
kill -TERM "$PID"
ended 0 "$PID"

# ---- a newer schema
python3 -c 'import sqlite3, sys
sqlite3.connect(sys.argv[1]).executescript("UPDATE troupe_meta SET version = version + 1")' "$WORK/shop.db"
refused 1 "$WORK/shop.db" "has schema version"

# ---- a server that does not answer
start_node shop "--store.url=$SERVER" --log.level=debug
wait_line "$WORK/shop.log" "store.unavailable.*No such file or directory"
"$TROUPE" sub news --raw --count 1 --timeout 20000 "${AT[@]}" >"$WORK/heard" 2>&1 &
NODES+=("$!")
run 0 "$TROUPE" pub news hello --confirm --wait 20000 "${AT[@]}"
wait_line "$WORK/heard" hello
for command in info stats entities; do
    run 0 "$TROUPE" "$command" "${AT[@]}"
    lacks OUT "$PASSWORD"
done
has OUT "unavailable"
run 0 "$TROUPE" config "--store.url=$SERVER"
has OUT "store.url"
lacks OUT "$PASSWORD"
kill -TERM "$PID"
ended 0 "$PID"
run 1 grep -s "$PASSWORD" "$WORK"/*.log "$WORK/shop.out"

finish
