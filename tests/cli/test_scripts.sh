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

# ---- the gate and the nightly run, in a tree whose programs only log their calls
mkdir -p "$WORK/tree/scripts"
cp -r "$SCRIPTS/../.ci" "$WORK/tree"
cp -r "$SCRIPTS/lib" "$WORK/tree/scripts"
fake step 'echo "${0##*/} full=${TROUPE_TEST_FULL:-0} seed=${TROUPE_TEST_SEED:-fixed} $*" >>"$CI_LOG"' \
    'failures=0 result=run' \
    'case "${0##*/} $*" in $CI_FAILING) failures=1 result=fail ;; esac' \
    'while [ $# -gt 1 ]; do' \
    '    case $1 in' \
    '    -B) mkdir -p "$2" ;;' \
    '    --output-junit) [ -z "$CI_SKIP" ] || echo "$CI_SKIP" >"${2%/*}/skipped.txt"' \
    '        echo "<testsuite tests=\"1\" failures=\"$failures\" disabled=\"0\" skipped=\"0\">' \
    '        <testcase name=\"unit.it\" status=\"$result\"/></testsuite>" >"$2" ;;' \
    '    esac' \
    '    shift' \
    'done' \
    'echo "7 passed, $failures failed"' \
    'exit $failures'
for step in fakes/cmake fakes/ctest fakes/gcovr tree/scripts/{bench,bootstrap,check,demo,test}; do
    cp "$WORK/fakes/step" "$WORK/$step"
done

# ci CODE FAILING SCRIPT [STAGE...]: the calls that match the pattern FAILING fail. CALLS has all calls.
ci() {
    : >"$WORK/log"
    run "$1" env -u TROUPE_TEST_SLOW -u LD_LIBRARY_PATH TROUPE_TEST_FULL=1 TROUPE_TEST_SEED=42 \
        CI_LOG="$WORK/log" CI_FAILING="$2" PATH="$WORK/fakes:$PATH" bash "$WORK/tree/.ci/$3" "${@:4}"
    CALLS=$(cat "$WORK/log")
}

ci 0 none run
[ "${OUT##*$'\n'}" = "7 passed, 0 failed" ] || fail "the gate does not end with the line of scripts/test"
has CALLS "ctest full=0 seed=fixed --test-dir build/asan"
has CALLS "-DTROUPE_CORE_ONLY=ON"
has CALLS "ctest full=0 seed=fixed --test-dir build/core"
has CALLS "demo full=0 seed=fixed --release"
has CALLS "demo full=0 seed=fixed --clients"
lacks CALLS "seed=42"
for failing in 'test *' 'check *' 'bench *' 'demo *' 'cmake --build build/'{asan,core,release}'*' 'ctest *'; do
    ci 1 "$failing" run
done

CI_SKIP="a_case: it needs root" ci 0 none run
has OUT "1 skipped"
CI_SKIP="a_case: socat is not installed" ci 1 none run
has OUT "needs all programs: a_case: socat"

cp "$WORK/fakes/step" "$WORK/tree/scripts/sim"
mkdir -p "$WORK/tree/tests/"{footprint,install}
cp "$WORK/fakes/step" "$WORK/tree/tests/install/sanitized_examples.sh"
touch "$WORK/tree/tests/footprint/footprint.py"
TROUPE_NIGHTLY_MINUTES=8 ci 0 none nightly
has OUT "memory           not run"
has OUT "3 passed, 0 failed"

ci 0 none nightly memory full-sanitizers
has CALLS "ctest full=0 seed=42 --test-dir build/coverage"
for preset in asan tsan; do
    has CALLS "cmake full=1 seed=42 --preset $preset"
    has CALLS "ctest full=1 seed=42 --test-dir build/$preset"
done
has OUT "2 passed, 0 failed"

ci 1 'ctest *-L ^unit$' nightly threads analysis
has OUT "TROUPE_TEST_SEED=42 ctest --test-dir build/tsan --output-on-failure -R '^unit.it\$'"
has OUT "replay: TROUPE_TEST_SEED=42 .ci/nightly threads"
has CALLS "cluster\\.actors"
has OUT "1 passed, 1 failed"
ci 1 'cmake --build*' nightly threads
lacks CALLS ctest
ci 1 'gcovr *' nightly memory
ci 2 none nightly nonsense

# ---- tests run with only loopback, as the same user
if unshare -rn true; then
    run 0 python3 "$SCRIPTS/lib/loopback.py" sh -c 'id -u; sed -n "s/:.*//p" /proc/net/dev; readlink /proc/self/ns/net'
    has OUT "$(id -u)"
    has OUT " lo"
    lacks OUT "$(readlink /proc/self/ns/net)"
fi

# ---- packages take one line, and a failure shows its cause
fake sudo 'shift; exec "$@"'
fake pkg-config "[ \$2 != libfyaml ] || [ -e '$WORK/fakes/installed' ]"
fake apt-get 'echo "E: no mirror"; exit 100'
run 1 env PATH="$WORK/fakes:$PATH" bash "$WORK/bootstrap" --build
has ERR "E: no mirror"
fake apt-get "echo Unpacking; echo pmstatus:a:50.0:b; touch '$WORK/fakes/installed'"
fake cmake 'echo "cmake version 3.25.1"'
run 0 env PATH="$WORK/fakes:$PATH" bash "$WORK/bootstrap" --build
[[ $OUT =~ ^"Installing missing packages (1): done after "[0-9]+" s"$ ]] || fail "bootstrap prints: $OUT"
for step in --preset --build; do
    fake cmake 'echo "cmake version 3.25.1"' "[ \$1 != $step ] || { echo 'CMake Error: the cause'; seq 100; exit 1; }"
    run 1 env PATH="$WORK/fakes:$PATH" TROUPE_BUILD_DIR="$WORK" "$SCRIPTS/demo"
    has ERR "CMake Error: the cause"
done

# ---- a server that is installed for the tests does not keep running, also after a failure; others are left alone
fake service "echo \"\$*\" >>'$WORK/services'"
cp "$WORK/fakes/service" "$WORK/fakes/systemctl"
sed 's#/usr/sbin/pgbouncer#/absent#; s#|redis-server|#|sh|#; s#/usr/lib/postgresql/\*/bin/initdb#/#' "$SCRIPTS/bootstrap" >"$WORK/bootstrap"
for status in 0 100; do
    fake apt-get "[ \$1 = update ] || exit $status"
    : >"$WORK/services"
    run 1 env PATH="$WORK/fakes:$PATH" bash "$WORK/bootstrap" --test
    run 0 diff "$WORK/services" <(printf '%s\n' "pgbouncer stop" "disable pgbouncer")
done

# ---- if packages cannot be installed, CMake decides what is built
fake pkg-config '[ $2 != libpq ]'
fake cmake 'echo "-- Troupe leaves out $PART (needs more)"' '[ $1 != --build ]'
for script in demo test; do
    run 1 env PATH="$WORK/fakes:$PATH" PART="an engine" TROUPE_BUILD_DIR="$WORK/a build" "$SCRIPTS/$script"
    has OUT "Troupe leaves out an engine (needs more)"
    has ERR "The build failed"
done
run 1 env PATH="$WORK/fakes:$PATH" PART="the tests" TROUPE_BUILD_DIR="$WORK/a build" "$SCRIPTS/test"
has OUT "Troupe leaves out the tests (needs more)"
lacks ERR "The build failed"

# ---- which C files count as recently changed
if is_installed git "recently changed files"; then
    mkdir -p "$WORK/history/src" "$WORK/history/scripts/lint"
    cd "$WORK/history" || exit 1
    commit() {
        git add -A && git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm change
    }
    recent() {
        run 0 bash -c 'set -euo pipefail; source "$0" && recent_c_files | xargs' "$SCRIPTS/lib/lint.sh"
    }
    echo src/exempt.c >scripts/lint/exempt.txt
    for number in $(seq 100); do
        echo "$number" >"src/$number.c"
    done
    git init -q && commit
    recent
    [ "$(wc -w <<<"$OUT")" -eq 80 ] || fail "a first commit has these recent files: $OUT"
    for number in $(seq 30); do
        echo "$number" >notes && commit
    done
    echo new | tee src/added.c >src/exempt.c && commit
    mv src/1.c src/moved.c && echo changed >src/2.c && commit
    echo changed >src/3.c
    recent
    [ "$OUT" = "src/added.c src/3.c src/2.c" ] || fail "the recent files are: $OUT"
fi

finish
