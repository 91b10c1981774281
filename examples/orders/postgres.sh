#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs a PostgreSQL server from Debian's packages on 127.0.0.1, for examples and tests.
#
#     postgres.sh COMMAND DIR
#
#     start      creates the server in DIR, or starts it again; prints its URL, with a random port and password
#     stop       stops the server and its standby; the data stays
#     crash      kills the primary, so that the next `start` must recover
#     standby    adds a synchronous standby; prints a URL with both servers, which stays valid after failovers
#     promote    kills and deletes the primary, and promotes the standby; `standby` can then add a new one
#
# DIR must be empty or missing at first. PostgreSQL refuses to run as root, so root's servers run as the user
# `postgres`, who must be able to reach DIR. The servers write their logs to DIR/a.log and DIR/b.log.

set -euo pipefail
unset "${!PG@}" # Variables such as PGHOSTADDR would lead the tools to another server.

fail() {
    echo "postgres.sh: $*" >&2
    exit 1
}

# run PROGRAM ARGUMENT...: runs one of PostgreSQL's programs, and shows its output only if it fails.
run() {
    local output
    output=$("${as_owner[@]}" "$bin/$1" "${@:2}" 2>&1) || fail "$1 failed: $output"
}

sql() {
    PGPASSWORD=$(<password) "$bin/psql" -XAtq -h 127.0.0.1 -p "$(<"$(<primary).port")" -U troupe postgres -c "$1"
}

is_running() {
    "${as_owner[@]}" "$bin/pg_ctl" status -D "$1" >/dev/null 2>&1
}

other_server() {
    tr ab ba <primary
}

# A port that no socket has, below the range that the kernel gives to clients.
choose_port() {
    local port
    until port=$((10000 + RANDOM % 20000)) && ! grep -qs "$(printf ':%04X ' "$port")" /proc/net/tcp{,6}; do :; done
    echo "$port"
}

start_server() {
    [ -e "$1.port" ] || choose_port >"$1.port"
    is_running "$1" || (run pg_ctl start -D "$1" -l "$1.log" -o "-p $(<"$1.port")") ||
        fail "its log ends with:"$'\n'"$(tail -n 5 "$1.log")"
}

# stop_server NAME MODE
stop_server() {
    ! is_running "$1" || run pg_ctl stop -D "$1" -m "$2"
}

print_url() {
    local hosts
    hosts=$(sed 's/^/127.0.0.1:/' ./?.port | paste -sd ,)
    echo "postgresql://troupe:$(<password)@$hosts/postgres"
}

create() {
    [ -z "$(ls -A)" ] || fail "$PWD is not empty"
    chmod 700 .
    od -An -N16 -tx1 /dev/urandom | tr -d ' ' >password
    [ "$(id -u)" -ne 0 ] || chown postgres . password
    run initdb -D a -U troupe --pwfile password --auth scram-sha-256 --no-locale -E UTF8 --no-sync
    printf '%s\n' "listen_addresses = '127.0.0.1'" "unix_socket_directories = ''" "wal_keep_size = 1GB" \
        >>a/postgresql.conf
    echo a >primary
}

add_standby() {
    local standby deadline=$((SECONDS + 60))
    standby=$(other_server)
    [ ! -e "$standby" ] || fail "there is a standby already"
    PGPASSWORD=$(<password) run pg_basebackup -h 127.0.0.1 -p "$(<"$(<primary).port")" -U troupe -D "$standby" \
        --write-recovery-conf --checkpoint fast --no-sync --no-manifest
    start_server "$standby"
    # The copy does not have this setting, so it can commit alone once it is promoted.
    sql "ALTER SYSTEM SET synchronous_standby_names = '*'"
    sql "SELECT pg_reload_conf()" >/dev/null
    until [ "$(sql "SELECT sync_state FROM pg_stat_replication")" = sync ]; do
        [ "$SECONDS" -lt "$deadline" ] || fail "the standby does not catch up; see $PWD/$standby.log"
        sleep 0.05
    done
}

promote() {
    local standby
    standby=$(other_server)
    is_running "$standby" || fail "no standby runs"
    stop_server "$(<primary)" immediate
    run pg_ctl promote -D "$standby"
    rm -rf "./$(<primary)"
    echo "$standby" >primary
}

if [ $# -ne 2 ] || [[ ! $1 =~ ^(start|stop|crash|standby|promote)$ ]]; then
    sed -n '5,/^$/s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi
bin=$(printf '%s\n' /usr/lib/postgresql/*/bin/initdb | sort -V | tail -n 1)
[ -x "$bin" ] || fail "PostgreSQL is not installed: apt install postgresql"
bin=${bin%/*}
as_owner=()
[ "$(id -u)" -ne 0 ] || as_owner=(setpriv --reuid postgres --regid postgres --init-groups)
[ "$1" != start ] || mkdir -p -- "$2"
cd -- "$2"
[ "$1" = start ] || [ -s primary ] || fail "$PWD holds no server"

case $1 in
start)
    [ -s primary ] || create
    start_server "$(<primary)"
    [ ! -e "$(other_server)" ] || start_server "$(other_server)"
    print_url
    ;;
stop)
    stop_server "$(<primary)" fast
    stop_server "$(other_server)" fast
    ;;
crash) stop_server "$(<primary)" immediate ;;
standby)
    add_standby
    print_url
    ;;
promote) promote ;;
esac
