#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupe node --check` refuses what is certain to fail at the start, and names the options.

# shellcheck source=tests/cli/common.sh
source "$(dirname "$0")/common.sh"

# refused TEXT FLAG...
refused() {
    run 2 "$TROUPE" node --check --security.insecure=true "${@:2}"
    has ERR "$1"
}

refused "node.bind and link.direct_port" --node.bind=127.0.0.1:7001 --link.direct=true --link.direct_port=7001
refused "node.bind and monitor.address" --node.bind=localhost:7001 --monitor.address=127.0.0.1:7001
refused "endpoint.address and monitor.address" --endpoint.address=127.0.0.1:7001 --monitor.address=0.0.0.0:7001
refused "endpoint.address: must be" --endpoint.address=a..invalid:7001
refused "admin.socket and log.file" "--admin.socket=$WORK/same" "--log.file=$WORK/same"
echo "some text that is no database" >"$WORK/text.db"
for path in "$WORK/text.db" "$WORK/missing/a.db" "$WORK"; do
    refused "store.url: " "--store.url=$path"
done

run 0 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop \
    -keyout "$WORK/shop.key" -out "$WORK/shop.pem"
endpoint=('--endpoint.address=*:7100' "--endpoint.certificate_file=$WORK/shop.pem" "--endpoint.key_file=$WORK/shop.key")
run 2 "$TROUPE" node --check "${endpoint[@]}"
has ERR "would offer all services to anybody; list them in endpoint.services"
for remedy in --endpoint.services=shop.search "--endpoint.ca_file=$WORK/shop.pem" --security.insecure=true; do
    run 0 "$TROUPE" node --check "${endpoint[@]}" "$remedy"
done

run 0 "$TROUPE" keygen --out "$WORK/key"
key=--security.secret_key_file=$WORK/key
refused "trusts no key" "$key" --node.bind=127.0.0.1:7002 --cluster.seeds=127.0.0.1:7001
lone=("$key" --node.bind=192.0.2.77:7001 --security.allowed_keys_file=/dev/null)
refused "trusts no key" "${lone[@]}" --cluster.seeds=192.0.2.77:7001,192.0.2.78:7001
run 0 "$TROUPE" node --check "${lone[@]}" --cluster.seeds=192.0.2.77:7001
run 0 "$TROUPE" node --check "${lone[@]}"
has ERR "warning: the node trusts no key"
run 0 "$TROUPE" node --check "$key" --node.bind=127.0.0.1:7001
has ERR "warning: the node trusts no key"
run 0 "$TROUPE" node --check "$key" --node.bind=192.0.2.77:7001 "--security.allowed_keys_file=$WORK/key.pub"
run 0 "$TROUPE" node --check "$key" "--security.allowed_keys_file=$WORK/key"
has ERR "warning: the secret key is among the allowed keys"
chmod 644 "$WORK/key.pub"
refused "holds the public key" "--security.secret_key_file=$WORK/key.pub"

guest=(--cluster.guest=true --cluster.seeds=127.0.0.1:7001)
refused "cluster.guest: a guest founds no cluster" --cluster.guest=true --node.bind=127.0.0.1:0
refused "cluster.guest: a guest cannot be a seed" "${guest[@]}" --node.bind=127.0.0.1:7001
refused "at most 15 roles" "${guest[@]}" --node.bind=127.0.0.1:0 "--cluster.roles=$(seq -s, 16)"
run 0 "$TROUPE" node --check "${guest[@]}" --node.bind=127.0.0.1:0 --cluster.split_brain=lease \
    "--store.url_file=$WORK/missing"

run 0 "$TROUPE" node --check --node.bind=127.0.0.1:7001 --link.direct_port=7001 --monitor.address=127.0.0.2:7001
run 0 "$TROUPE" node --check --node.bind=127.0.0.1:0 --monitor.address=127.0.0.1:0
run 0 "$TROUPE" node --check --security.insecure=true --node.bind=192.0.2.77:7001
if [ "$(cat /proc/sys/net/ipv4/ip_nonlocal_bind)" = 0 ]; then
    has ERR "warning: node.bind: 192.0.2.77 is no address of this machine"
    has OUT "good, but only for another machine"
    run 1 "$TROUPE" node --security.insecure=true --node.bind=192.0.2.77:7001 --link.direct=true --admin.socket=none
    has ERR "troupe: node.bind: 192.0.2.77 is no address of this machine"
    lacks ERR link.direct_port
    lacks ERR "an argument is not valid"
fi
run 0 "$TROUPE" node --check --config "$TROUPE_SOURCE_DIR/deploy/image.yaml"

run 2 "$TROUPE" node --bind=127.0.0.1:7001
has ERR "did you mean --node.bind?"

finish
