#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Prints a man page made from a program's --help, and from that of each command that it lists under "Commands:".
#
#     help-to-man.sh NAME VERSION SUMMARY [EMULATOR...] PROGRAM

set -euo pipefail
readonly name=$1 version=$2 summary=$3
shift 3

# A line with an indent of two is a term, and its description follows after two more spaces or on deeper lines.
to_roff() {
    sed -E -e 's/\\/\\e/g; s/-/\\-/g; s/'\''/\\(aq/g; s/([,|])([^ ])/\1\\:\2/g' \
        -e 's/^$/.PP/; t roff; :roff' \
        -e 's/^  ([^ ]+( [^ ]+)*)  +(.*)/.TP\n\\fB\1\\fR\n\\\&\3/; t' \
        -e 's/^  ([^ ].*)/.TP\n\\fB\1\\fR/; t' \
        -e 's/^ +([a-z]+: )/.br\n\1/; t' \
        -e '/^\.PP$/!s/^ */\\\&/'
}

help=$("$@" --help)
# groff 1.23 resets adjustment and hyphenation to AD and HY at each paragraph.
printf '.TH %s 1 "" "Troupe %s"\n.ds AD l\n.nr HY 0\n.ad l\n.nh\n' "${name^^}" "$version"
printf '.SH NAME\n%s \\- %s\n.SH DESCRIPTION\n' "${name//-/\\-}" "$summary"
to_roff <<<"$help"
sed -nE '/^Commands:/,/^$/s/^  ([a-z-]+) .*/\1/p' <<<"$help" | while read -r command; do
    echo ".SS ${name//-/\\-} $command"
    "$@" "$command" --help | to_roff
done
printf '.SH SEE ALSO\n.BR troupe (1)\n'
