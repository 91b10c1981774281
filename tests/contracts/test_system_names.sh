# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Generated code compiles after the system headers, or troupec names the cause.

. "$(dirname "$0")/../cli/common.sh"

root=$(cd "$(dirname "$0")/../.." && pwd)
T=${TROUPEC:?}
cd "$WORK" || exit 1
flags=(-D_GNU_SOURCE -Wall -Werror -fsyntax-only -I "$root/include")
grep '^[a-z]' "$root/tools/troupec/system_headers.txt" | tr ' ' '\n' |
    sed 's/.*/#if __has_include(<&>)\n#include <&>\n#endif/' >system.h

# ---- every lower-case macro of this machine as a field and as a method, unless troupec refuses the name
cc -D_GNU_SOURCE -dM -E system.h | sed -nE 's/^#define ([a-z](_?[a-z0-9])*)[ (].*/\1/p' >macros
write_members() {
    awk 'BEGIN { print "contract all; message m {" }
         NR % 200 == 0 { printf "} message m%d {\n", NR }
         { printf "%d %s: u8;\n", NR, $1; methods = methods NR " oneway " $1 "();\n" }
         END { print "} service s {\n" methods "}" }' macros >all.troupe
}
write_members
while "$T" check all.troupe 2>&1 | sed -nE 's/.*error: .([a-z0-9_]+). means something.*/\1/p' | grep . >refused; do
    grep -vxFf refused macros >rest
    mv rest macros
    write_members
done
run 0 "$T" c all.troupe
run 0 cc "${flags[@]}" -include system.h all.troupe.c

# ---- the macros work again after the header, and a macro that only renames still renames the member
cat >files.troupe <<'END'
contract files;
message entry { 1 st_mtime: u64; 2 h_addr: u32; 3 basename: text; }
message other { 1 st_mtime: [u64]; }
END
cat >user.c <<'END'
#include <libgen.h>
#include <netdb.h>
#include <sys/stat.h>
#include "files.troupe.h"
long of_system(struct stat *s, struct hostent *h) { return s->st_mtime + h->h_addr[0]; }
#undef st_mtime
#undef h_addr
size_t of_contract(files_entry_t *e) { return e->st_mtime + e->h_addr + e->basename.size; }
END
run 0 "$T" c files.troupe
has ERR "files.troupe:2:19: warning: a system header defines \`st_mtime\` as a macro"
lacks ERR "\`basename\`"
run 0 cc "${flags[@]}" user.c
echo 'contract quiet; import "files.troupe"; message user { 1 name: text; 2 major: files.entry; }' >quiet.troupe
run 0 "$T" c quiet.troupe
lacks ERR warning

# ---- a name at file scope gets a warning, and the code still compiles on its own
warns() {
    echo "contract $2" >one.troupe
    run 0 "$T" c one.troupe
    has ERR "warning: a system header also defines the C name \`$1\`"
    run 0 cc "${flags[@]}" one.troupe.c
}
warns pthread_mutex_t 'pthread; message mutex {}'
warns pthread_mutex_lock 'pthread; service mutex { 1 lock(); }'
warns sched_param 'sched; message param {}'
warns SIG_ERR 'sig; error 1 err {}'
warns SOCK_DGRAM 'sock; error 1 dgram {}'
warns CLOCK_MONOTONIC_RAW 'clock; enum monotonic { 1 raw; }'

# ---- a name that can never compile is refused
refuses() {
    echo "contract $2" >one.troupe
    run 3 "$T" c one.troupe
    has ERR "error: the C name \`$1\` is taken by a header that the generated code needs"
}
refuses max_align_t 'max; message align {}'
refuses uint_least8_t 'uint; enum least8 { 1 a; }'
refuses SIG_ATOMIC_MAX 'sig; enum atomic { 1 max; }'
refuses BANK_TROUPE_H 'bank; enum troupe { 1 h; }'
echo 'contract int; message fastest {} message fast8_t {}' >one.troupe
run 0 "$T" c one.troupe
run 0 cc "${flags[@]}" one.troupe.c

finish
