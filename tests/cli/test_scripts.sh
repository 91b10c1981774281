# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# The scripts of the source tree tell what they do, and do nothing else then, wherever they are called from.

. "$(dirname "$0")/common.sh"
SCRIPTS=$(realpath "${TROUPE_SOURCE_DIR:?the source tree}/scripts")

# ---- help, by a path that means nothing in the top folder: a script that went on to its work is stopped
cd / || exit 1
for script in bootstrap check demo test; do
    run 0 timeout 20 "${SCRIPTS#/}/$script" --help
    has OUT "scripts/$script ["
    lacks OUT "SPDX"
    lacks OUT "set -euo"
done
for script in bootstrap check test; do
    run 2 timeout 20 "$SCRIPTS/$script" --nonsense
    has ERR "scripts/$script ["
done

# ---- the benchmark: a program that is there is used, and files are where the caller is
cd "$WORK" || exit 1
run 0 timeout 20 "$SCRIPTS/bench" --help
has OUT "scripts/bench figures [GROUP...]"
has OUT "gateway"
printf '#!/bin/sh\npwd\necho "$@"\n' >program
chmod 755 program
run 0 env TROUPE_BENCH=./program "$SCRIPTS/bench" actor --plot chart.svg
has OUT "$(pwd)"
has OUT "actor --plot chart.svg"

# ---- packages are missing, and we may not install them: what to run is said, and nothing is done
# fake NAME LINE...: a program of that name, found before the real one.
mkdir "$WORK/fakes"
fake() {
    local path=$WORK/fakes/$1
    shift
    printf '%s\n' '#!/bin/sh' "$@" >"$path"
    chmod 755 "$path"
}
fake pkg-config 'case $2 in msgpack* | libfyaml) exit 1 ;; esac'
fake sudo 'exit 1'
fake apt-get "touch '$WORK/fakes/installed'"
fake apt-cache '[ "$2" != libmsgpack-c-dev ]' # The older name of two.
chmod 777 "$WORK/fakes"
cp "$SCRIPTS/bootstrap" "$WORK" # Others may not look into the tree.
run 1 plain env PATH="$WORK/fakes:$PATH" bash "$WORK/bootstrap" --build
has ERR "As root, run:"
has ERR "apt-get update && apt-get install -y --no-install-recommends "
has ERR " libmsgpack-dev libfyaml-dev"
run 1 test -e "$WORK/fakes/installed"

# ---- the run of CI: with full counts all builds are configured and tested so, without them none
mkdir -p "$WORK/tree/build/fuzz/fuzz" "$WORK/tree/tests/fuzz" "$WORK/tree/scripts"
cp -r "$SCRIPTS/../.ci" "$WORK/tree"
cp -r "$SCRIPTS/lib" "$WORK/tree/scripts"
fake step 'echo "${0##*/} full=${TROUPE_TEST_FULL:-0} $*" >>"$CI_LOG"' \
    'while [ $# -gt 1 ]; do' \
    '    case $1 in' \
    '    -B) mkdir -p "$2" ;;' \
    '    --output-junit) echo "<testsuite tests=\"1\" failures=\"0\" disabled=\"0\" skipped=\"0\"></testsuite>" >"$2" ;;' \
    '    esac' \
    '    shift' \
    'done' \
    'echo "1 passed, 0 failed"'
for step in fakes/cmake fakes/ctest fakes/gcovr tree/scripts/bootstrap tree/scripts/check tree/scripts/test \
    tree/build/fuzz/fuzz/fuzz_it; do
    cp "$WORK/fakes/step" "$WORK/$step"
done
for full in 1 0; do
    run 0 env -u TROUPE_TEST_FULL TROUPE_CI_FULL=$full CI_LOG="$WORK/log$full" PATH="$WORK/fakes:$PATH" \
        bash "$WORK/tree/.ci/run"
    run 0 cat "$WORK/log$full"
    for preset in coverage tsan; do
        has OUT "cmake full=$full --preset $preset"
        has OUT "ctest full=$full --test-dir build/$preset"
    done
    lacks OUT "ctest full=$((1 - full))"
done

finish
