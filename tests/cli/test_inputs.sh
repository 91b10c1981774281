# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash

# Files as people save them, and what `troupe node --check` says of them.

# shellcheck source=/dev/null
. "$(dirname "$0")/common.sh"
cd "$WORK" || exit 1
check=("$TROUPE" node --check --node.bind 127.0.0.1:0)

# ---- keys
run 0 "$TROUPE" keygen --out key
{ printf '\xff\xfe' && printf '%s # a\r\n' "$(cat key)" | iconv -t UTF-16LE; } >wide
chmod 440 wide
{ printf '\xef\xbb\xbf' && cat key.pub; } >allowed
run 0 "${check[@]}" --security.secret_key_file wide --security.allowed_keys_file allowed
run 0 env "TROUPE_SECURITY_SECRET_KEY=$(cat key)"$'\n' "${check[@]}"
echo "not-a-key" >>allowed
run 2 "${check[@]}" --security.secret_key_file key --security.allowed_keys_file allowed
has ERR "allowed:2: has an entry"
run 2 "${check[@]}" --security.secret_key_file nowhere/key
has ERR "nowhere/key: there is no such file"

# ---- what stops a node fails the check, which creates nothing
run 2 "${check[@]}" --log.file nowhere/log
has ERR "nowhere/log can't be opened"
run 2 "${check[@]}" --admin.socket key
has ERR "admin.socket: key can't be created"
run 2 "${check[@]}" --endpoint.address 127.0.0.1:0 --endpoint.certificate_file key --endpoint.key_file key
has ERR "endpoint: key: no certificate can be read"
run 0 "${check[@]}" --log.file new.log
run 1 test -e new.log

# ---- a bad line of a seeds file is named, and the good ones count
start_node first --node.bind=127.0.0.1:0
run 0 "$TROUPE" info --socket first.sock --timeout 5s
printf '\xef\xbb\xbf%s  # first\r\nno-port' "$(awk '$1 == "address" { print $2 }' <<<"$OUT")" >seeds
run 0 "${check[@]}" --cluster.seeds_file seeds
has ERR 'warning: cluster.seeds_file: seeds:2: "no-port" is ignored'
start_node second --node.bind=127.0.0.1:0 --cluster.seeds_file=seeds
wait_line second.log "node.seeds_file.*seeds:2"

# ---- output stays text
run 0 "$TROUPE" config --changed --node.name $'a\e\xc2\x9b\xff'
has OUT 'a\x1b\xc2\x9b\xff'
has ERR "has a control character"
run 0 "$TROUPE" config --changed --json --node.name $'a\e\xc2\x9b\xff'
has OUT 'a\u001b\u009b\ufffd'
run 0 "$TROUPE" config --changed --json --node.name $'a\xe2\x80\xa8\xe2\x80\xae\xe2\x81\xa9b\xe2\x80'
has OUT 'a\u2028\u202e\u2069b\ufffd\ufffd'

finish
