# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The record of a freeze: which stages have passed, and on which files.

readonly record=.ci/passed.tsv

# inputs_of STAGE: the files and folders that the stage reads. A stage that is not listed may read the whole tree.
inputs_of() {
    [ "$1" != model ] || { echo .ci scripts spec && return; }
    echo .ci CMakeLists.txt CMakePresets.json clients/dashboard cmake include scripts src tools tests/support
    case $1 in
    sim) echo tests/simulator ;;
    flow) echo tests/simulator 'tests/compat/*/commit' ;;
    fuzz) echo tests/fuzz tests/contracts ;;
    growth) echo bench/instructions tests/simulator ;;
    release) echo bench tests/gossip ;;
    tarball) # Its tests type the commands of these pages. The other pages are only copied.
        echo bench clients deploy examples tests/docs tests/install tests/gossip tests/simulator/test_symbols.sh
        echo LICENSE NOTICE README.md docs/guide/python.md docs/operate/install.md
        ;;
    footprint) echo bench/edges tests/soak ;;
    entities) echo examples/orders tests/soak ;;
    analysis | core | compat) echo .clang-tidy tests bench clients examples ;;
    memory | threads | arm64) # Some of their tests take programs, bytes or options from a page.
        echo tests bench clients deploy examples
        echo docs/guide/hub.md docs/guide/nats.md docs/reference/options.md spec
        ;;
    *) echo . ;;
    esac
}

# git_on_inputs STAGE GIT_ARGUMENT...: limits the command to the stage's inputs.
git_on_inputs() {
    local inputs
    read -ra inputs <<<"$(inputs_of "$1" | tr '\n' ' ')"
    git "${@:2}" -- "${inputs[@]}" ":!$record"
}

# hash_of STAGE: the hash of the stage's inputs. It fails if one of them has a change that is not committed.
hash_of() {
    [ -z "$(git_on_inputs "$1" status --porcelain --untracked-files=all)" ] || return 1
    git_on_inputs "$1" ls-files --stage | git hash-object --stdin | cut -c 1-16
}

# is_untouched STAGE HASH MARK: whether the inputs have that hash, and none was written after the file MARK. An edit that
# was taken back may still be in a build.
is_untouched() {
    local file
    [ "$(hash_of "$1")" = "$2" ] || return 1
    while IFS= read -rd '' file; do
        [ ! "$file" -nt "$3" ] || return 1
    done < <(git_on_inputs "$1" ls-files -z)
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
