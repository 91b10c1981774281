#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Secrets and store URLs as people paste them: checked like other text, and never repeated.
# shellcheck disable=SC2016 # Placeholders must stay unexpanded.

# shellcheck source=/dev/null
. "$(dirname "$0")/common.sh"
unset "${!PG@}"
cd "$WORK" || exit 1
umask 027
readonly SECRET=Hunter2x
readonly URL="postgresql://ann:$SECRET@/shop?host=$WORK" # No server has its socket in that folder.
readonly MONITOR=--monitor.address=127.0.0.1:0

# says CODE TEXT ARGUMENT...
says() {
    run "$1" "$TROUPE" node --check "${@:3}"
    has ERR "$2"
    lacks ERR "$SECRET"
}

# file_says CODE TEXT CONTENT
file_says() {
    printf '%b\n' "$3" >t.yaml
    says "$1" "$2" --config t.yaml
}

# ---- each secret option
secrets=$("$TROUPE" node --help | sed -n 's/^  --\(.*\)=secret$/\1/p')
has secrets store.url
for key in $secrets; do
    code=2
    [ "$key" != monitor.token ] || code=0
    says $code "$key: the secret has a placeholder" "--$key=\${$SECRET}"
    says $code "$key: the secret begins with a quote" "--$key='$SECRET'"
    says 2 "${key}_file: the path (not shown" $MONITOR "--${key}_file=$SECRET"
    says 2 "${key}_file: $WORK/missing" $MONITOR "--${key}_file=$WORK/missing"
    says 2 "too many arguments, at number 3" "--$key=" $SECRET
    for glue in '' ' ' :; do
        says 2 "$key..." "--$key$glue$SECRET"
        file_says 2 "unknown key" "{$key$glue$SECRET}"
    done
    file_says 2 "quote a value that begins with *" "$key: *$SECRET"
    file_says 0 "quote a value that begins with !" "$key: !$SECRET"
    file_says 2 "quote a value that has a comma" "{$key: a,$SECRET}"
    run 2 "$TROUPE" "--$key=$SECRET" node
    lacks ERR $SECRET
    run 2 "$TROUPE_BUILD_DIR/tests/troupe-orders" "--$key=" $SECRET
    has ERR "argument 2: expected"
done
file_says 0 "the tag at its start" "monitor.token: !$SECRET a"
echo "\${$SECRET}" >token
says 0 "monitor.token_file: the secret has a placeholder" $MONITOR --monitor.token_file=token
says 0 "token_file: the secret has a placeholder" --services.addresses=a.b=troupe+tcp://127.0.0.1:1,a.b.token_file=token

says 2 "as --store.url=VALUE" "--store.url o.db"

# ---- a private key or a token in place of its file
touch c.pem Token
body=$SECRET$(printf %056d 0)
pem="-----BEGIN PRIVATE KEY-----\n$body\n-----END PRIVATE KEY-----"
client=--services.addresses=a.b=troupe+tls://127.0.0.1:1,a.b.certificate_file=c.pem,a.b
for text in "$pem" "$(printf %b "$pem")" "$body"; do
    TROUPE_MONITOR_KEY_FILE=$text says 2 "not shown" $MONITOR --monitor.certificate_file=c.pem
    says 2 "not shown" $MONITOR "--monitor.certificate_file=$text" --monitor.key_file=c.pem
    says 2 "not shown" --endpoint.address=127.0.0.1:0 --endpoint.certificate_file=c.pem "--endpoint.key_file=$text"
    says 0 "not shown" "$client.key_file=$text"
    run 2 "$TROUPE" call a.b.c --at troupe+tls://127.0.0.1:1 --certificate-file c.pem --key-file "$text"
    has ERR "--key-file: the path (not shown"
    lacks ERR $SECRET
done
for flag in --monitor.{token,key}_file "$client.key_file"; do
    run 0 "$TROUPE" config --changed "$flag=$SECRET"
    has OUT "***"
    lacks OUT $SECRET
    run 0 "$TROUPE" config --changed --json "$flag=Token"
    has OUT Token
done

# ---- a secret inside another value
for key in node.bind cluster.seeds gateway.trusted_proxies log.level config; do
    says 2 "postgresql:***" "--$key=$URL"
done
says 2 "services.addresses" "--services.addresses=$URL"
says 2 "token=***" "$MONITOR --monitor.token=$SECRET"
file_says 2 "token:***" "monitor:\n  address: 127.0.0.1:0\n    token:$SECRET"

# ---- forms of store.url
says 2 "not in libpq's form" "--store.url=Host=db;Password=$SECRET"
says 2 "not in libpq's form" "--store.url=Data Source=orders.db"
says 2 "the URL has a comment" "--store.url=orders.db # the store"
says 2 "in memory" --store.url=:memory:
says 2 "parameters" "--store.url=$WORK/orders.db?mode=rwc"
for url in sqlite:orders.db sqlite:///orders.db 'file:orders.db?mode=rwc'; do
    says 2 "has a prefix" "--store.url=$url"
done
for url in '<your-url>' DATABASE_URL undefined; do
    says 2 "the URL is a placeholder" "--store.url=$url"
done
says 2 "still in base64" "--store.url=$(base64 -w0 <<<"$URL")"
says 0 "names a new SQLite file" --store.url=orders
says 2 "unknown parameter schema" "--store.url=$URL&schema=public&sslmode=require"
says 2 "unknown parameter after the password" "--store.url=$URL&password=a&$SECRET=b"
says 2 "invalid value for the parameter sslmode" "--store.url=$URL&sslmode=required"
says 2 "invalid value for the parameter sslmode" "--store.url=host=$WORK sslmode=$SECRET"
says 2 "percent-encoding" "--store.url=postgresql://ann:1?$SECRET=a@/shop"
for line in $SECRET a/b.$SECRET null 'url: o.db' STORE_URL=o.db; do
    echo "$line" >url
    says 2 "such as ./orders.db" --store.url_file=url
done
for line in o.db ./orders Token; do
    echo $line >url
    says 0 "" --store.url_file=url
done

# ---- store.url_file, with libpq's pairs in it
printf '\xef\xbb\xbfhost=%s password=%s\r\n' "$WORK" $SECRET >url
start_node pairs --store.url_file=url --store.url=unused.db
wait_line pairs.log "store.unavailable.*PGSQL"
run 1 grep $SECRET pairs.log pairs.out
TROUPE_STORE_URL_FILE=url says 2 "in memory" --store.url=:memory:
TROUPE_STORE_URL=:memory: says 0 "" --store.url_file=url
echo "$URL" >>url
says 2 "url:2: the file must hold one line" --store.url_file=url
chmod 644 url
says 2 "is open to other users" --store.url_file=url

# ---- a store that release 0.2.0 created under such a name
for name in '${DATABASE_URL}' 'dbname=shop'; do
    seq=0
    for url in "./$name" "$name"; do
        start_node old "--store.url=$url"
        run 0 "$TROUPE" pub --durable orders tea --socket old.sock --timeout 20s
        has OUT "stored as $((++seq))"
        kill "$PID"
        ended 0 "$PID"
    done
    wait_line old.out "a file of that name exists"
done

# ---- what a web page or an editor leaves in a file
file_says 2 "t.yaml:3: has a no-break space" '# a\xc2\xa0b\ncluster:\n\xc2\xa0 name: shop'
file_says 0 "has a no-break space" 'cluster.roles:\n  -\xc2\xa0web'
file_says 2 "t.yaml:2: has a comment" '{"node": {"name": "a //b"},\n  // the name\n  "cluster": {"name": "shop"}}'
file_says 2 "t.yaml:1: has a comment" '{"node": {"name": "a" /* b */}}'

finish
