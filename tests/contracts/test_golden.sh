# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# What is made of the contracts here is what stands in golden/, to the byte; and compilers have nothing to say about it.
# With --renew as its argument golden/ is written anew:
#
#     TROUPEC=build/release/troupec bash tests/contracts/test_golden.sh --renew

. "$(dirname "$0")/../cli/common.sh"

cd "$(dirname "$0")" || exit 1
for contract in *.troupe; do
    run 0 "${TROUPEC:?}" c --cpp --out "$WORK" "$contract"
    run 0 "$TROUPEC" json "$contract"
    cp "$WORK/out" "$WORK/$contract.json"
    run 0 "$TROUPEC" fmt --check "$contract"
    for file in "$contract.h" "$contract.hpp" "$contract.c" "$contract.json"; do
        [ "${1:-}" = --renew ] && cp "$WORK/$file" golden/
        CHECKS=$((CHECKS + 1))
        diff -u "golden/$file" "$WORK/$file" | head -n 40
        cmp -s "golden/$file" "$WORK/$file" || fail "$file is not as in golden/"
    done
done

run 0 "$TROUPEC" py --out "$WORK" bank.troupe
[ "${1:-}" = --renew ] && cp "$WORK/bank_troupe.py" golden/
run 0 diff -u golden/bank_troupe.py "$WORK/bank_troupe.py"

run 0 "$TROUPEC" ts --out "$WORK" bank.troupe --service teller --methods "open ping1 ping2 note" \
    --service bank.teller --methods "open ping2" --name desk --key-member id \
    --topic 'quotes.*.>' --message market.quote --topic news --topic 'accounts.>' --action changed --message account
[ "${1:-}" = --renew ] && cp "$WORK/bank.troupe.d.ts" golden/
run 0 diff -u golden/bank.troupe.d.ts "$WORK/bank.troupe.d.ts"

# As strictly as the library itself is compiled, by whatever compiler there is.
flags="-I../../include -Igolden -fsyntax-only ${TROUPE_TEST_WERROR:-} -Wall -Wextra -Wpedantic -Wshadow -Wconversion
    -Wsign-conversion -Wundef -Wcast-qual -Wpointer-arith -Wwrite-strings -Wformat=2 -Wvla"
clang=
is_installed clang-22 "generated code under clang" && clang=clang-22
for contract in *.troupe; do
    for compiler in cc $clang; do
        # shellcheck disable=SC2086
        run 0 "$compiler" -std=c11 -Wstrict-prototypes -Wmissing-prototypes $flags "golden/$contract.c"
    done
    echo "#include \"$contract.h\"" >"$WORK/user.cpp"
    for compiler in c++ ${clang:+clang++-22}; do
        # shellcheck disable=SC2086
        run 0 "$compiler" -std=c++17 $flags "$WORK/user.cpp"
    done
done

finish
