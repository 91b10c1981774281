# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# Calling services by an endpoint that wants to see a certificate.

. "$(dirname "$0")/common.sh"

is_installed openssl "calls over TLS" || finish

# paper NAME SUBJECT: a certificate of the authority.
paper() {
    openssl req -newkey rsa:2048 -nodes -subj "/CN=$2" -keyout "$WORK/$1.key" -out "$WORK/$1.csr" 2>/dev/null &&
        openssl x509 -req -in "$WORK/$1.csr" -CA "$WORK/ca.pem" -CAkey "$WORK/ca.key" -CAcreateserial -days 2 \
            -extfile <(echo "subjectAltName=DNS:$2") -out "$WORK/$1.pem" 2>/dev/null || fail "no certificate for $2"
}
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=authority -days 2 -keyout "$WORK/ca.key" -out "$WORK/ca.pem" 2>/dev/null
paper server desk.example
paper client ann

mkfifo "$WORK/input"
"$TROUPE_BUILD_DIR/tests/troupe-shift-new" serve <"$WORK/input" >"$WORK/shift.out" 2>"$WORK/shift.log" &
SHIFT=$!
NODES+=("$SHIFT")
exec 4>"$WORK/input"
wait_line "$WORK/shift.out" "troupe+tcp://"
start_node door --node.bind=127.0.0.1:0 --cluster.name=shift "--cluster.seeds=$(sed 's/ .*//' "$WORK/shift.out")" \
    --endpoint.address=127.0.0.1:0 "--endpoint.certificate_file=$WORK/server.pem" "--endpoint.key_file=$WORK/server.key" \
    "--endpoint.ca_file=$WORK/ca.pem"
DOOR=$PID
run 0 "$TROUPE" stats --json --socket "$WORK/door.sock"
PORT=$(echo "$OUT" | grep -o '127\.0\.0\.1:[0-9]*' | head -1)
for _ in $(seq 200); do
    "$TROUPE" services --socket "$WORK/door.sock" | grep -q same_desk && break
    sleep 0.05
done

AT=(--at "troupe+tls://$PORT" --server-name desk.example)
PAPERS=(--ca-file "$WORK/ca.pem" --certificate-file "$WORK/client.pem" --key-file "$WORK/client.key")
run 0 "$TROUPE" services "${AT[@]}" "${PAPERS[@]}"
has OUT "shift.same_desk"
run 0 "$TROUPE" services shift.same_desk "${AT[@]}" "${PAPERS[@]}"
has OUT "service same_desk"
run 0 "$TROUPE" call shift.same_desk.echo '{"id": 3}' "${AT[@]}" "${PAPERS[@]}"
has OUT '{"id":3'

# Either side may refuse the other.
run 1 "$TROUPE" call shift.same_desk.echo '{"id": 3}' "${AT[@]}" --timeout 20000
has ERR "TLS"
run 1 "$TROUPE" call shift.same_desk.echo '{"id": 3}' "${AT[@]}" "${PAPERS[@]}" --server-name elsewhere --timeout 20000
has ERR "TLS"
"$TROUPE" call shift.same_desk.echo '{"id": 3}' "${AT[@]}" --ca-file "$WORK/ca.pem" --timeout 2000 >"$WORK/out" 2>&1 &&
    fail "who shows no certificate may call"

# What is wrong is said before anybody is called.
run 2 "$TROUPE" call shift.same_desk.echo "${AT[@]}" --ca-file "$WORK/none.pem"
has ERR "--ca-file: $WORK/none.pem: No such file"
run 2 "$TROUPE" call shift.same_desk.echo "${AT[@]}" --key-file "$WORK/client.key"
has ERR "need each other"
run 2 "$TROUPE" call shift.same_desk.echo --at "troupe+tcp://$PORT" --ca-file "$WORK/ca.pem"
has ERR "--ca-file is of use with --at troupe+tls://host:port only"
run 2 "$TROUPE" services --ca-file "$WORK/ca.pem" --socket "$WORK/door.sock"

kill -TERM "$DOOR"
ended 0 "$DOOR"
exec 4>&-
ended 0 "$SHIFT"

finish
