# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Contracts that are wrong, and what is said of them: wrong/NAME.troupe and wrong/NAME.txt. Each thing that the
# compiler can complain about has an example there. With --renew as its argument the texts are written anew:
#
#     TROUPEC=build/release/troupec bash tests/contracts/test_wrong.sh --renew

. "$(dirname "$0")/../cli/common.sh"

folder=$(cd "$(dirname "$0")" && pwd)
cd "$folder/wrong" || exit 1
for contract in *.troupe; do
    name=${contract%.troupe}
    run 3 "${TROUPEC:?}" check "$contract"
    [ "${1:-}" = --renew ] && cp "$WORK/err" "$name.txt"
    CHECKS=$((CHECKS + 1))
    diff -u "$name.txt" "$WORK/err" || fail "$name: other words than in $name.txt"
    CHECKS=$((CHECKS + 1))
    [ -z "$OUT" ] || fail "$name: something on standard output"
done

# What can be said: the longest part of each text that is not filled in. These can't be brought about by a file: the
# first is said to a fuzzer, the second without memory.
excused="nothing can be imported here|these can't be compared"
sources=$folder/../../tools/troupec
cat "$sources"/*.[cly] | tr '\n' ' ' |
    grep -oE '(trc_report_error|preset_complain|word_complain)\([^"]*"([^"\\]|\\.)*"' |
    sed 's/^[^"]*"//; s/"$//' | grep -vE "$excused" | sort -u >"$WORK/texts"
while read -r text; do
    pattern=$(sed 's/%[-.*0-9]*[lz]*[a-z]/\n/g' <<<"$text" | awk 'length > length(best) {best = $0} END {print best}' |
        sed 's/^[^a-z]*//; s/[^a-z]*$//')
    CHECKS=$((CHECKS + 1))
    cat ./*.txt ../test_*.sh | grep -qF -- "$pattern" || fail "no example of: $text"
done <"$WORK/texts"

finish
