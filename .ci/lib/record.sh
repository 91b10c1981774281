# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The record of a freeze: which stages have passed, and on which files.

readonly record=.ci/passed.tsv

# inputs_of STAGE: the files and folders that the stage reads. A stage that is not listed may read the whole tree.
inputs_of() {
    echo .ci CMakeLists.txt CMakePresets.json cmake include scripts src tools tests/support
    case $1 in
    sim) echo tests/simulator ;;
    flow) echo tests/simulator 'tests/compat/*/commit' ;;
    fuzz) echo tests/fuzz tests/contracts ;;
    growth) echo bench/instructions tests/simulator ;;
    release) echo bench tests/sim ;;
    footprint) echo bench/edges tests/footprint ;;
    entities) echo examples/orders tests/entities ;;
    core | compat) echo tests bench clients examples ;;
    memory | threads | arm64) # Some of their tests take programs, bytes or options from a page.
        echo tests bench clients deploy examples
        echo docs/guide/jetstream.md docs/operate/proxies.md docs/reference/options.md docs/reference/wire
        ;;
    *) echo . ;;
    esac
}

# hash_of STAGE: the hash of the stage's inputs. It fails if one of them has a change that is not committed.
hash_of() {
    local inputs
    read -ra inputs <<<"$(inputs_of "$1" | tr '\n' ' ') :!$record"
    [ -z "$(git status --porcelain --untracked-files=all -- "${inputs[@]}")" ] || return 1
    git ls-files --stage -- "${inputs[@]}" | git hash-object --stdin | cut -c 1-16
}

# is_recorded STAGE HASH
is_recorded() {
    grep -qsP "^$1\t$2\t" "$record"
}

# record_pass STAGE HASH SECONDS SEED: replaces the stage's line.
record_pass() {
    {
        echo '# Written by .ci/nightly --freeze. The columns are: stage, hash of its inputs, commit, seconds, seed.'
        {
            grep -svP "^(#|$1\t)" "$record" || true
            printf '%s\t%s\t%s\t%s\t%s\n' "$1" "$2" "$(git rev-parse --short HEAD)" "$3" "$4"
        } | LC_ALL=C sort
    } >build/passed.tsv
    mv build/passed.tsv "$record"
}
