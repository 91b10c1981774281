# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The command line of troupec: files, exit codes, imports, what depends on what.

. "$(dirname "$0")/../cli/common.sh"

here=$(cd "$(dirname "$0")" && pwd)
T=${TROUPEC:?}
cd "$WORK" || exit 1

# ---- arguments
run 2 "$T"
run 0 "$T" --help
has OUT "troupec check"
run 0 "$T" --version
run 2 "$T" chekc x
has ERR "but check"
run 2 "$T" c
has ERR "usage: troupec c"
run 2 "$T" json a b
has ERR "too many arguments, at b"
run 2 "$T" json --out x a
has ERR "--out can't be given"
run 2 "$T" c a --out
has ERR "--out wants a value"

# ---- Python
run 2 "$T" py
run 2 "$T" py a --topic news
run 3 "$T" py --out nowhere "$here/bank.troupe"
has ERR "nowhere/bank_troupe.py can't be written"
mkdir modules
echo 'contract shop;' >modules/2nd-shop.troupe
run 3 "$T" py modules/missing.troupe modules/2nd-shop.troupe
run 0 test -e modules/shop_troupe.py

# ---- TypeScript
run 2 "$T" ts a --methods open
has ERR "--methods can't be given here"
run 2 "$T" ts a --topic news --methods open
run 2 "$T" ts a --service teller --name a --name b
run 2 "$T" c a --service teller
mkdir types
run 3 "$T" ts --out types "$here/bank.troupe" --service entry --service teller --methods "open shut" \
    --service teller --topic news --message quote
has ERR "there is no service \`entry\`"
has ERR "\`teller\` has no method \`shut\`"
has ERR "\`teller.quotes\` is a stream"
has ERR "there is no message \`quote\`"
run 1 test -e types/bank.troupe.d.ts
run 0 "$T" ts --out types --depfile types/bank.d "$here/bank.troupe"
run 0 cat types/bank.d
has OUT "types/bank.troupe.d.ts:"
has OUT "market.troupe"
run 2 "$T" ts --out types "$here/bank.troupe" --topic a --message account --reply entry
has ERR "--reply needs --nats"
run 2 "$T" ts --nats --out types "$here/bank.troupe" --topic a
has ERR "each --topic needs --message"
run 2 "$T" ts --nats --out types "$here/bank.troupe" --service teller --name desk
has ERR "do not go with --nats"
run 3 "$T" ts --nats --out types "$here/bank.troupe" --topic a --message account --reply none
has ERR "there is no message \`none\`"
run 1 test -e types/bank.troupe.mts

# ---- files
run 3 "$T" check none.troupe
has ERR "none.troupe can't be read: No such file or directory"
run 3 "$T" check "$WORK"
has ERR "can't be read"
run 3 "$T" c --out "$WORK/none" "$here/kinds.troupe"
has ERR "can't be written: No such file or directory"
run 3 "$T" c --depfile none/d --out "$WORK" "$here/kinds.troupe"
has ERR "none/d can't be written"
head -c 1048577 /dev/zero | tr '\0' ' ' >large.troupe
run 3 "$T" check large.troupe
has ERR "it is larger than 1 MiB"

# ---- formatting
printf 'contract  a ;message b{1 c:u8;}' >a.troupe
run 1 "$T" fmt --check a.troupe
has OUT a.troupe
run 0 "$T" fmt a.troupe
run 0 "$T" fmt --check a.troupe "$here"/*.troupe
lacks OUT troupe
CHECKS=$((CHECKS + 1))
[ "$(cat a.troupe)" = 'contract a;
message b { 1 c: u8; }' ] || fail "a.troupe was not formatted"
CHECKS=$((CHECKS + 1))
[ "$(printf 'contract a;enum b{1 c;}' | "$T" fmt -)" = 'contract a;
enum b { 1 c; }' ] || fail "nothing came through"
printf 'contract a' >b.troupe
run 3 "$T" fmt b.troupe
has ERR "b.troupe:1:11: error: a \`;\` is missing here"

# ---- imports
mkdir -p deep/er shared
printf 'contract one;\nimport "er/two.troupe";\nimport "three.troupe";\nmessage m { 1 a: two.m; 2 b: three.m?; }\n' >deep/one.troupe
printf 'contract two;\nimport "three.troupe";\nmessage m { 1 a: three.m; }\n' >deep/er/two.troupe
printf 'contract three;\nmessage m { 1 a: u8; }\n' >shared/three.troupe
run 3 "$T" check deep/one.troupe
has ERR "this can't be imported: there is no such file"
run 0 "$T" check --import shared deep/one.troupe
run 0 "$T" c --import shared --out . --depfile one.d deep/one.troupe
has OUT ""
for file in deep/one.troupe deep/er/two.troupe shared/three.troupe; do
    CHECKS=$((CHECKS + 1))
    grep -qF "$WORK/$file" one.d || fail "one.d lacks $file"
done
CHECKS=$((CHECKS + 1))
grep -q '#include "er/two.troupe.h"' one.troupe.h || fail "one.troupe.h does not include er/two.troupe.h"
# The same bytes leave the file alone, and nothing is built again.
touch -d '2001-01-01' one.troupe.h
run 0 "$T" c --import shared --out . deep/one.troupe
CHECKS=$((CHECKS + 1))
[ one.troupe.h -ot one.troupe ] || [ "$(date -r one.troupe.h +%Y)" = 2001 ] || fail "one.troupe.h was written again"

# ---- circles
printf 'contract a;\nimport "b2.troupe";\n' >a2.troupe
printf 'contract b;\nimport "a2.troupe";\n' >b2.troupe
run 3 "$T" check a2.troupe
has ERR "b2.troupe:2:8: error: this import leads in a circle"
has ERR "hint: a2.troupe -> b2.troupe -> a2.troupe: put what both need into a third contract"
{
    echo 'contract m0;'
    for i in $(seq 1 70); do
        echo "import \"m$i.troupe\";"
        echo "contract m$i;" >"m$i.troupe"
    done
} >m0.troupe
run 3 "$T" check m0.troupe
has ERR "more than 64 files are imported"
printf 'contract same;\nimport "same2.troupe";\n' >same.troupe
printf 'contract same;\n' >same2.troupe
run 3 "$T" check same.troupe
has ERR "another contract that goes with this one is called \`same\`, too"

# ---- a service that leads to more than a description can hold
awk 'BEGIN {
    print "contract this_is_a_long_name_which_all_types_begin_with;\nmessage m {}"
    for (i = 0; i < 300; i++) {
        printf "message m%d {", i
        for (j = 1; j <= 250; j++) printf "%d f%d: m?;", j, j
        print "}"
    }
    print "service s {"
    for (i = 0; i < 300; i++) printf "%d c%d(m%d);", i + 1, i, i
    print "}"
}' >huge.troupe
run 0 "$T" check huge.troupe
run 3 "$T" c huge.troupe
has ERR "error: \`s\` can't be described"

# ---- versions
run 0 "$T" check "$here/bank.troupe" "$here/bank.troupe"
has OUT "can be rolled over: yes, nothing changed"
printf 'contract a;\nmessage b { 1 c: u8; }\n' >old.troupe
printf 'contract a;\nmessage b { 1 c: u8; 2 d: u8?; }\n' >new.troupe
run 0 "$T" check old.troupe new.troupe
has OUT "can be rolled over: yes, these changes break nothing:"
has OUT "a.b, field 2 d"
has OUT "can be rolled back: yes, with limits for stored data:"
for verdict in 'id yes, with limits' 'count only at the risk of losing stored fields'; do
    printf 'contract a;\nmessage b { 1 c: u8; }\nmessage e { 1 %s: u32; 2 b: b; 3 all: [e]; }\n' "${verdict%% *}" >list.troupe
    sed 's/c: u8;/& 2 d: u8?;/' list.troupe >new.troupe
    run 0 "$T" check list.troupe new.troupe
    has OUT "can be rolled back: ${verdict#* }"
done
printf 'contract a;\nmessage b { 1 c: u16; }\n' >new.troupe
run 0 "$T" check old.troupe new.troupe
has OUT "can be rolled back: only until an entity has stored the new data:"
has OUT "cannot load"
printf 'contract a;\nmessage b { 1 c: text; 2 d: u8?; }\n' >new.troupe
run 1 "$T" check old.troupe new.troupe
has OUT "can be rolled over: no, because"
has OUT "a.b, field 1 c"
has OUT "what else changed breaks nothing:"
printf 'contract a;\nenum e { 1 x; }\nmessage b { 1 c: u8 = 1; 2 t: text(8); 3 o: u8?; 9 e: e; }\nerror 1 f {}\n%s\n' \
    'service s { 1 m(b); }' >base.troupe
while IFS='|' read -r edit verdict step place; do
    sed "$edit" base.troupe >next.troupe
    run 0 "$T" check base.troupe next.troupe
    has OUT "can be rolled over: yes, $verdict"
    sed -n '/^order of deploys:/,/^can be rolled back/p' out >order
    run 0 grep -F "$step" order
    run 0 grep -Fx "        $place" order
done <<'EOF'
s/1 m(b);/& 2 n();/|in the order below:|and then call them|a.s, method 2 n
$a service z { 1 m(); }|in the order below:|and then call them|a.z
s/1 x;/& 2 y;/|in the order below:|then send or store the new values|a.e, value 2 y
s/text(8)/text(9)/|in the order below:|then send or store the new values|a.b, field 2 t
s/c: u8/c: u16/|in the order below:|then send or store the new values|a.b, field 1 c
s/m(b)/& raises f/|in the order below:|then send or store the new values|a.s, method 1 m
s/m(b)/& permit "p"/|in the order below:|give every caller these permissions|a.s, method 1 m
s/ = 1//|in the order below:|put these fields into all|a.b, field 1 c
s/3 o: u8?;/& 4 p: u8?;/|these changes break nothing:|an old program drops them|a.b, field 4 p
s/3 o: u8?;//|these changes break nothing:|do without these|a.b, field 3 o
s/2 t:/2 u:/|in the order below, unless JSON|keep the old name|a.b, field 2 u
EOF
run 3 "$T" check old.troupe b.troupe
run 1 "$T" check <(cat old.troupe) new.troupe
printf 'contract a revision 2;\nmessage b { 1 c: u16; }\n' >old.troupe
printf 'contract a revision 2;\nmessage b { 1 c: u8; }\n' >new.troupe
run 1 "$T" check old.troupe new.troupe
has OUT 'hint: raise the revision, `contract a revision 3;`'
run 0 "$T" check new.troupe old.troupe
printf 'contract a revision 3;\nmessage b { 1 c: u8; }\n' >new.troupe
run 1 "$T" check new.troupe old.troupe
has OUT "a.b, field 1 c u16 became u8"
has OUT "note: the first file has the higher revision"
run 0 "$T" json new.troupe
has OUT '"revision": 3'
printf 'contract a revision 0;\n' >new.troupe
run 3 "$T" check new.troupe
has ERR "a whole number from 1 to 65535 is wanted"

# ---- text as people save it, and as it reaches the C compiler
printf '\xef\xbb\xbfcontract odd;\r\n/// a *\\\r/ b ??/\r\nmessage m { 1 a: text = "*/*\xe2\x80\xae"; }' >odd.troupe
run 0 "$T" c odd.troupe
run 0 cc -std=c11 -Wall -Werror -fsyntax-only -I "$here/../../include" odd.troupe.c
iconv -f UTF-8 -t UTF-16LE odd.troupe >wide.troupe
run 0 "$T" check odd.troupe wide.troupe
cp odd.troupe 'a"b.troupe'
run 3 "$T" c 'a"b.troupe'
has ERR "C can't include a file of this name"
echo 'contract i; import "a\"b.troupe";' >quote.troupe
run 3 "$T" check quote.troupe
has ERR "C can't include a path with a quote, a backslash, a trigraph or a control character"

# ---- messages that lead to each other share a hash, and no others do
echo 'contract ring; message a { 1 n: b?; } message b { 1 n: [a]; 2 c: c; } message c { 1 n: u8; }
      message d { 1 n: a?; }' >ring.troupe
run 0 "$T" c ring.troupe
OUT=$(grep '\.hash =' ring.troupe.c | uniq -c | awk '{ printf "%s", $1 }')
has OUT 211

finish
