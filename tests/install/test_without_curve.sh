# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# With a libzmq that was built without CURVE, the errors name libzmq and not the key.

# shellcheck source=../cli/common.sh
. "$(dirname "$0")/../cli/common.sh"

printf 'int zmq_curve_%s(void) { return -1; }\n' keypair public >"$WORK/curve.c"
run 0 cc -shared -o "$WORK/curve.so" "$WORK/curve.c"
run 0 "$TROUPE" keygen --out "$WORK/node.key"
without_curve=(env "LD_PRELOAD=$WORK/curve.so" ASAN_OPTIONS=verify_asan_link_order=0 "$TROUPE")
run 1 "${without_curve[@]}" keygen
has ERR "without CURVE"
run 2 "${without_curve[@]}" node --check "--security.secret_key_file=$WORK/node.key"
has ERR "without CURVE"

finish
