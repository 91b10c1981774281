# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The steps of docs/operate/store.md: backup, restore, and the move from SQLite to PostgreSQL, behind PgBouncer or TLS.

# shellcheck source=tests/cli/common.sh
. "$(dirname "$0")/common.sh"
unset "${!PG@}"
if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || [ ! -x /usr/sbin/pgbouncer ]; then
    echo "test_backup: postgresql or pgbouncer is not installed" | tee -a "$TROUPE_BUILD_DIR/skipped.txt"
    exit 77
fi
readonly AT=(--socket "$WORK/shop.sock" --timeout 20000)
readonly POSTGRES=$TROUPE_SOURCE_DIR/examples/orders/postgres.sh
SERVER=$(mktemp -d /tmp/troupe-postgres-XXXXXX) # The user `postgres` may be unable to reach TMPDIR.
trap 'cleanup; "$POSTGRES" stop "$SERVER"; rm -rf "$SERVER"' EXIT

# publish NUMBER: the next entry must get that number.
publish() {
    run 0 "$TROUPE" pub --durable orders tea "${AT[@]}"
    has OUT "stored as $1"
}

stop_node() {
    kill -TERM "$PID"
    ended 0 "$PID"
}

# ---- SQLite
start_node shop "--store.url=$WORK/shop.db"
seq 1200 | "$TROUPE" pub --durable --lines orders "${AT[@]}" >/dev/null
run 0 "$TROUPE" backup "$WORK/first.db" "${AT[@]}"
run 1 "$TROUPE" backup "$WORK/shop.db" "${AT[@]}"
has ERR "exists"
run 1 "$TROUPE" store import "$WORK/shop.db" "--store.url=$WORK/early.db"
has ERR "another process uses the file"
publish 1201
run 0 sqlite3 "$WORK/shop.db" BEGIN 'SELECT * FROM troupe_meta' ".backup $WORK/second.db"
publish 1202
stop_node
rm -f "$WORK"/shop.db{,-wal,-shm}
cp "$WORK/first.db" "$WORK/shop.db"
start_node shop "--store.url=$WORK/shop.db"
publish 1201
stop_node

run 1 "$TROUPE" node "--store.url=$WORK/second.db" --cluster.name=staging --admin.socket=none
has ERR 'belongs to the cluster "troupe"'
run 2 "$TROUPE" store adopt "--store.url=$WORK/second.db" --cluster.name=staging
run 0 "$TROUPE" store adopt --yes "--store.url=$WORK/second.db" --cluster.name=staging
start_node shop "--store.url=$WORK/second.db" --cluster.name=staging
publish 1202
stop_node

# ---- import only reads its file, and neither command takes a wrong file for a store
run 0 sqlite3 "$WORK/foreign.db" 'CREATE TABLE other (a)'
sha256sum "$WORK"/{first,second,foreign}.db >"$WORK/sums"
for name in foreign typo; do
    run 1 "$TROUPE" store import "$WORK/$name.db" "--store.url=$WORK/typo.db"
    run 1 "$TROUPE" store adopt --yes "--store.url=$WORK/$name.db"
done
run 0 "$TROUPE" store import "$WORK/first.db" "--store.url=$WORK/renamed.db" --cluster.name=staging
run 0 "$TROUPE" store import "$WORK/second.db" "--store.url=$WORK/kept.db"
for name in renamed kept; do
    run 0 sqlite3 "$WORK/$name.db" "SELECT body FROM troupe_cells WHERE key = CAST('cluster' AS BLOB)"
    has OUT staging
done
run 0 sha256sum -c "$WORK/sums"
run 1 test -e "$WORK/typo.db" -o -e "$WORK/second.db-wal"

# ---- PostgreSQL, with one session for all clients of the pooler
URL=$("$POSTGRES" start "$SERVER")
PORT=${URL##*:}
"$TROUPE" store schema >"$WORK/schema.sql"
run 0 psql -X -v ON_ERROR_STOP=1 -f "$WORK/schema.sql" "$URL"
run 0 "$TROUPE" store import "$WORK/shop.db" "--store.url=$URL"
run 1 "$TROUPE" store import "$WORK/shop.db" "--store.url=$URL"
has ERR "needs an empty one"
printf '%s\n' '[databases]' "postgres = host=127.0.0.1 port=${PORT%/*} user=troupe password=$(<"$SERVER/password")" \
    '[pgbouncer]' "unix_socket_dir = $SERVER" 'auth_type = any' 'pool_mode = transaction' 'default_pool_size = 1' \
    >"$SERVER/pooler.ini"
OWNER=()
[ "$(id -u)" -ne 0 ] || OWNER=(-u postgres)
/usr/sbin/pgbouncer "${OWNER[@]}" "$SERVER/pooler.ini" 2>"$WORK/pooler.log" &
NODES+=("$!")
wait_line "$WORK/pooler.log" "process up"
readonly POOLED="postgresql://troupe@/postgres?host=$SERVER&port=6432"
start_node shop "--store.url=$POOLED"
publish 1202
run 0 "$TROUPE" sub orders --consumer billing --count 1202 --raw "${AT[@]}"
has OUT 1200
run 0 psql -XAt -c "SELECT count(*) || ' left' FROM pg_settings WHERE source = 'session' AND name <> 'application_name'" \
    -c "SELECT count(*) || ' prepared' FROM pg_prepared_statements" "$POOLED"
has OUT $'0 left\n0 prepared'
run 1 "$TROUPE" backup "$WORK/third.db" "${AT[@]}"
has ERR pg_dump
run 1 "$TROUPE" store adopt --yes "--store.url=$URL" --cluster.name=staging
has ERR "a node uses the database"
# The record of the loss is slow, so that the node is told to stop while it writes that record.
run 0 psql -X -v ON_ERROR_STOP=1 "$URL" \
    -c "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.5); RETURN NEW; END'" \
    -c "CREATE TRIGGER slow BEFORE INSERT ON troupe_writers FOR EACH ROW EXECUTE FUNCTION slow()"
run 0 pg_dump -Fc -f "$WORK/shop.dump" "$URL"
publish 1203
run 0 psql -X -c 'CREATE DATABASE empty' "$URL"
run 0 pg_restore --clean --if-exists --single-transaction -d "${URL%/*}/empty" "$WORK/shop.dump"
run 0 pg_restore --clean --if-exists --single-transaction -d "$URL" "$WORK/shop.dump"
wait_line "$WORK/shop.log" store.commits_lost
stop_node
run 0 psql -XAt -c "SELECT encode(name, 'escape') FROM troupe_cells WHERE key = 'loss'" "$URL"
has OUT stopped
# This leaves an empty search_path in the pooler's session.
run 0 pg_restore --clean --if-exists --single-transaction -d "$POOLED" "$WORK/shop.dump"
run 0 psql -X -c 'DROP FUNCTION slow CASCADE' "$URL"
start_node shop "--store.url=$POOLED"
publish 1203
stop_node

# ---- a rotated password
run 0 psql -X -c "CREATE ROLE shop SUPERUSER LOGIN PASSWORD 'spring'" "$URL"
(umask 077 && echo "postgresql://shop:spring@${URL#*@}" >"$WORK/url")
start_node shop "--store.url_file=$WORK/url"
publish 1204
echo "postgresql://shop:summer@${URL#*@}" >"$WORK/url"
run 0 psql -X -c "ALTER ROLE shop PASSWORD 'summer'" \
    -c "SELECT pg_terminate_backend(pid, 20000) FROM pg_stat_activity WHERE usename = 'shop'" "$URL"
publish 1205
stop_node

# ---- behind a TLS proxy, with answers that end in the second half of a record
run 0 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -days 1 \
    -keyout "$WORK/key.pem" -out "$WORK/certificate.pem"
python3 "$TROUPE_SOURCE_DIR/tests/store/tls_proxy.py" "$WORK/certificate.pem" "$WORK/key.pem" "${PORT%/*}" \
    >"$WORK/proxy.log" &
NODES+=("$!")
wait_line "$WORK/proxy.log" "^port "
start_node shop "--store.url=${URL%:*}:$(cut -d ' ' -f 2 "$WORK/proxy.log")/postgres?sslmode=require"
for len in 2 5 7 10; do
    seq -f %06330g "$len" | "$TROUPE" pub --durable --lines "large$len" "${AT[@]}" >/dev/null
done
stop_node
start_node shop "--store.url=${URL%:*}:$(cut -d ' ' -f 2 "$WORK/proxy.log")/postgres?sslmode=require"
for len in 2 5 7 10; do
    run 0 "$TROUPE" sub "large$len" --consumer billing --count "$len" --raw "${AT[@]}"
done
stop_node

finish
