# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# If OpenSSL offers no X25519, as under a strict FIPS policy, the errors name OpenSSL and not the key.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"

cat >"$WORK/openssl.cnf" <<END
openssl_conf = init
[init]
alg_section = algorithms
[algorithms]
default_properties = fips=yes
END
run 0 "$TROUPE" keygen --out "$WORK/node.key"
without_x25519=(env "OPENSSL_CONF=$WORK/openssl.cnf" "$TROUPE")
run 1 "${without_x25519[@]}" keygen
has ERR "offers no X25519"
run 2 "${without_x25519[@]}" node --check "--security.secret_key_file=$WORK/node.key"
has ERR "offers no X25519"

# A policy can also forbid what OpenSSL offers. The node must not start and then fail to connect.
for policy in "Protocol = -TLSv1.3" "CipherString = DEFAULT@SECLEVEL=4"; do
    printf '%s\n' "openssl_conf = init" "[init]" "ssl_conf = ssl" "[ssl]" "system_default = policy" "[policy]" \
        "$policy" >"$WORK/openssl.cnf"
    run 1 timeout 20 "${without_x25519[@]}" node --node.bind=127.0.0.1:0 "--security.secret_key_file=$WORK/node.key"
    has ERR "offers no X25519 or no TLS 1.3"
done

finish
