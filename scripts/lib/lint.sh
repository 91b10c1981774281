# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Read by scripts/check: which files are linted, and how. Runs in the top folder.

readonly test_files='(^|/)tests?/'

# linted_files REGEX: the files that match and are not exempt.
linted_files() {
    find . \( -path ./build -o -path ./clients/python/build -o \
        -path ./tests/fuzz/corpus -o -name golden -o -name node_modules -o \
        -name uplot -o -type d -name '.?*' ! -name .ci \) -prune -o -type f -printf '%P\n' |
        grep -E "$1" | grep -vxFf scripts/lint/exempt.txt | LC_ALL=C sort || true
}

# The C files that were added or changed since the last release, but not those that were only moved. A header stands for
# the source of the same name. Without that release's commit, every file counts as added.
new_c_files() {
    if has_release "$(last_release)"; then
        git ls-files --others --exclude-standard
        git diff --name-status --find-renames -l0 "$(cat "tests/compat/$(last_release)/commit")" |
            awk -F '\t' '$1 != "R100" {print $NF}'
    else
        linted_files '\.c$'
    fi | sed 's/\.h$/.c/' | grep -xFf <(linted_files '\.c$') | LC_ALL=C sort -u || true
}

lint_shell() {
    {
        linted_files '\.sh$'
        linted_files '(^|/)[^./]+$' | xargs -r awk 'FNR == 1 && /^#!.*[\/ ](ba)?sh$/ {print FILENAME} {nextfile}'
    } | xargs -r shellcheck
}

lint_python() {
    local status=0 mypy=(mypy --strict --cache-dir=build/mypy --no-error-summary)
    linted_files '\.py$' | xargs -r flake8 || status=1
    # One folder at a time, because scripts in different folders may have the same name.
    linted_files '\.py$' | sed -E "\\#$test_files|^clients/python/troupe/#d" |
        awk '{folder = $0; sub(/[^\/]*$/, "", folder); files[folder] = files[folder] " " $0} END {for (folder in files) print files[folder]}' |
        MYPYPATH=clients/python xargs -r -L 1 "${mypy[@]}" --follow-imports=silent || status=1
    [ ! -d clients/python ] || "${mypy[@]}" clients/python/troupe || status=1
    return $status
}

lint_javascript() {
    local status=0 tools=scripts/lint/node_modules files errors folder
    for folder in scripts/lint examples/nats examples/shop; do
        npm_install $folder || return
    done
    linted_files '\.[cm]?js$' |
        xargs -r "$tools/.bin/eslint" --config scripts/lint/eslint.config.js --max-warnings 0 || status=1
    # The shop's page needs generated types, so the test examples.shop checks it.
    mapfile -t files < <(linted_files '\.[cm]?[jt]s$' | sed -E "\\#$test_files|^examples/shop/page/#d")
    # tsc also reports on the exempt files that a new file imports. Those reports are dropped.
    errors=$("$tools/.bin/tsc" --noEmit --pretty false --allowJs --checkJs --strict --skipLibCheck --target es2025 \
        --module nodenext --typeRoots "$tools/@types" --types node "${files[@]}" 2>&1 |
        awk -F '(' 'NR == FNR {exempt[$0]; next} /^[^ ]/ {show = !($1 in exempt)} show' scripts/lint/exempt.txt -)
    [ -z "$errors" ] || { echo "$errors" && status=1; }
    return $status
}

# tidy_one FILE. clang-tidy exits with 0 after a warning, so its output decides.
tidy_one() {
    local output
    # With its default of 225000 nodes a function, the analyzer takes three times as long. For a file that the build does
    # not compile, such as an example, clang-tidy borrows the command of a similar file.
    if output=$(clang-tidy-22 --quiet -p build/tidy "--checks=$tidy_checks" "--header-filter=$tidy_headers" \
        "--extra-arg=-I$PWD/include" "--extra-arg=-I$PWD/build/tidy/${1%/*}" \
        --extra-arg=-Wno-ignored-optimization-argument --extra-arg=-Xclang \
        --extra-arg=-analyzer-config --extra-arg=-Xclang --extra-arg=max-nodes=75000 "$1" 2>&1) &&
        [[ $output != *warning:* && $output != *error:* ]]; then
        return 0
    fi
    echo "$output"
    return 1
}

# lint_c BUILD CHECKS FILE...: CHECKS changes the list in .clang-tidy.
lint_c() {
    local folder=$1 generated contract
    local -x tidy_checks=$2 tidy_headers
    shift 2
    [ $# -gt 0 ] || return 0
    if [[ " $* " =~ \ (bench|examples|tests|tools)/ ]]; then # These may include generated headers.
        mapfile -t generated < <(ninja -C "$folder" -t targets all | grep -oE '^contracts/[^:]*\.troupe\.h')
        build_targets "$folder" "${generated[@]}" || return
    fi
    mkdir -p build/tidy
    for contract in examples/*/*.troupe; do # The build compiles only some examples.
        if [[ " $* " = *" ${contract%/*}/"* ]]; then
            mkdir -p "build/tidy/${contract%/*}"
            "$folder/troupec" c --out "build/tidy/${contract%/*}" "$contract" || return
        fi
    done
    python3 scripts/lib/tidy_commands.py "$folder" >build/tidy/compile_commands.json || return
    tidy_headers="(src|include/troupe|tools)/.*$(linted_files '^(bench|clients|examples|tests)/.*\.h$' | sed 's/^/|/' | tr -d '\n')"
    export -f tidy_one
    # shellcheck disable=SC2016 # The inner shell expands it.
    printf '%s\n' "$@" | xargs -n 1 -P "$(nproc)" bash -c 'tidy_one "$0"'
}
