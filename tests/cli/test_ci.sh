# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# The gate, the nightly run and the freeze, in a repository whose programs only log their calls.

# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"
source=${TROUPE_SOURCE_DIR:?the source tree}
is_installed git "the gate's scripts" || exit 77

mkdir -p "$WORK/fakes" "$WORK/tree/"{docs,scripts,src,tests/{install,simulator/random,soak}}
cd "$WORK/tree" || exit 1
cp -r "$source/.ci" "$source/.gitignore" .
cp -r "$source/scripts/lib" scripts
rm -f .ci/passed.tsv

# A call that matches the pattern CI_FAILING fails. One that matches CI_HOOKED first runs the command CI_HOOK.
cat >"$WORK/step" <<'END'
#!/bin/sh
echo "${0##*/} full=${TROUPE_TEST_FULL:-0} seed=${TROUPE_TEST_SEED:-fixed} $*" >>"$CI_LOG"
failures=0 result=run
case "${0##*/} $*" in $CI_FAILING) failures=1 result=fail ;; esac
case "${0##*/} $*" in $CI_HOOKED) eval "$CI_HOOK" ;; esac
while [ $# -gt 1 ]; do
    if [ "$1" = --output-junit ]; then
        [ -z "$CI_SKIP" ] || echo "$CI_SKIP" >"${2%/*}/skipped.txt"
        echo "<testsuite tests=\"1\" failures=\"$failures\" disabled=\"0\" skipped=\"0\">
        <testcase name=\"unit.it\" status=\"$result\"/></testsuite>" >"$2"
    fi
    shift
done
[ "${0##*/}" != test ] || echo "7 passed, $failures failed"
exit $failures
END
chmod +x "$WORK/step"
for step in ../fakes/{cmake,ctest,gcovr} scripts/{bench,bootstrap,check,demo,sim,test} tests/install/sanitized_examples.sh; do
    cp "$WORK/step" "$step"
done
touch docs/page.md src/node.c tests/soak/{books,faults}.py tests/soak/footprint.py tests/simulator/random/plan.c

commit() {
    git add -A && git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm change
}
git init -q && commit

# ci CODE FAILING SCRIPT [ARGUMENT...]: the calls that match the pattern FAILING fail. CALLS has all calls.
ci() {
    : >"$WORK/log"
    run "$1" env -u TROUPE_TEST_SLOW -u LD_LIBRARY_PATH TROUPE_TEST_FULL=1 TROUPE_TEST_SEED=42 \
        CI_LOG="$WORK/log" CI_FAILING="$2" PATH="$WORK/fakes:$PATH" bash ".ci/$3" "${@:4}"
    # shellcheck disable=SC2034 # `has` reads it by its name.
    CALLS=$(cat "$WORK/log")
}

ends_with() {
    [ "${OUT##*$'\n'}" = "$1" ] || fail "the last line is not '$1': $OUT"
}

# ---- the gate begins with the static checks, and has fixed seeds
ci 0 none run
ends_with "9 passed, 0 failed"
order=$(grep -v '^cmake ' "$WORK/log" | cut -d ' ' -f 1 | xargs)
[ "$order" = "bootstrap bootstrap check demo test ctest ctest check bench" ] || fail "the gate calls: $order"
has CALLS "ctest full=0 seed=fixed --test-dir build/asan"
lacks CALLS "seed=42"

# ---- any failure fails the gate, and the other parts still run
for failing in 'bootstrap *' 'check ' 'demo *' 'test *' 'ctest *gate*' 'cmake --build build/asan*' 'check symbols' 'bench *'; do
    ci 1 "$failing" run
    has CALLS "bench full=0 seed=fixed instructions"
    [[ $OUT = *" passed, 1 failed" ]] || fail "a failure of '$failing' is not counted once: $OUT"
done
has OUT "replay: .ci/run instructions"

# ---- one part runs alone
ci 0 none run asan
ends_with "1 passed, 0 failed"
lacks CALLS "check "
lacks CALLS "build/strict"
ci 2 none run nonsense

# ---- a second run in the same tree would overwrite the results of the first
CI_HOOKED='check ' CI_HOOK="CI_FAILING=none CI_HOOKED=none bash .ci/run demo; echo \$? >'$WORK/second'" ci 1 'demo *' run demo static
run 0 grep -qx 2 "$WORK/second"

CI_SKIP="a_case: it needs root" ci 0 none run slow
has OUT "1 skipped"
CI_SKIP="a_case: socat is not installed" ci 1 none run slow
has OUT "needs all programs: a_case: socat"

# ---- the nightly run
ci 0 none nightly optimized core release growth analysis
has CALLS "ctest full=0 seed=42 --test-dir build/strict"
has CALLS "-DTROUPE_CORE_ONLY=ON"
has CALLS "ctest full=0 seed=42 --test-dir build/core"
has CALLS "demo full=0 seed=42 --release"
has CALLS "growth --full"
has CALLS "analyzer"
[ "$(grep -c -- '--build build/core' "$WORK/log")" -eq 1 ] || fail "a stage is built twice: $CALLS"

ci 0 none nightly coverage full-sanitizers
has CALLS "ctest full=0 seed=42 --test-dir build/coverage"
for preset in asan tsan; do
    has CALLS "cmake full=1 seed=42 --preset $preset"
    has CALLS "ctest full=1 seed=42 --test-dir build/$preset"
done
ends_with "2 passed, 0 failed"

ci 1 'ctest *-L ^unit$' nightly threads analysis
has OUT "TROUPE_TEST_SEED=42 ctest --test-dir build/tsan --output-on-failure -R '^unit.it\$'"
has OUT "replay: TROUPE_TEST_SEED=42 .ci/nightly threads"
has CALLS "cluster\\.actors"
ends_with "1 passed, 1 failed"
ci 1 'cmake --build*' nightly analysis threads
lacks CALLS ctest
ci 1 'gcovr *' nightly coverage
ci 2 none nightly nonsense
run 1 test -e .ci/passed.tsv

# ---- a stage that waits runs beside the others, and its failure counts
mkfifo "$WORK/meeting"
CI_HOOKED='*' CI_HOOK="case \$* in *troupe-ledger*) timeout 60 sh -c 'echo >$WORK/meeting' ;; analyzer*) timeout 60 cat '$WORK/meeting' || exit 1 ;; esac" \
    ci 1 'cmake *troupe-ledger*' nightly entities analysis
has OUT "replay: TROUPE_TEST_SEED=42 .ci/nightly entities"
ends_with "1 passed, 1 failed"

# ---- a freeze repeats only the stages that have not passed on the same files
freeze() {
    ci "$1" "$2" nightly --freeze gate entities growth release
}
freeze 1 'demo --release*'
ends_with "3 passed, 1 failed"
freeze 0 none
ends_with "1 passed, 0 failed"
commit
git clone -q . ../clone && cd ../clone || exit 1
freeze 0 none
ends_with "0 passed, 0 failed"
has OUT "growth           has passed on the same files"

# repeats_after FILE STAGES: a change of the file repeats exactly those stages.
repeats_after() {
    echo >>"$1" && commit
    freeze 0 none
    [ "$(awk '$2 == "ok" && $1 ~ /^(gate|entities|growth|release)$/ {print $1}' <<<"$OUT" | xargs)" = "$2" ] ||
        fail "after a change of $1: $OUT"
}
repeats_after docs/page.md gate
repeats_after tests/simulator/random/plan.c "gate growth"
repeats_after src/node.c "gate entities growth release"

# ---- a stage's inputs exist, because a stale path would hide every later change of those files
for stage in $(sed -n 's/^stage_\(.*\)() .*/\1/p' .ci/stages/*.sh | tr _ -); do
    for path in $(bash -c '. .ci/lib/record.sh && inputs_of "$0"' "$stage" | sed 's/[*]/0.1.0/'); do
        [ -e "$source/$path" ] || fail "$stage reads $path, which does not exist"
    done
done

# ---- a pass counts only for files that are committed, and that stay as they are
touch src/new.c
freeze 2 none
has ERR "not committed"
commit
CI_HOOKED='bench growth*' CI_HOOK='echo >>src/new.c' ci 1 none nightly --freeze growth
git checkout -q src
CI_HOOKED='bench growth*' CI_HOOK='echo >>src/new.c; git checkout -q src' ci 1 none nightly --freeze growth
ci 0 none nightly --freeze growth
ends_with "1 passed, 0 failed"

# ---- every C file that is new since the last release is linted, however many commits ago it came
new_files() {
    run 0 bash -c 'set -euo pipefail; . scripts/lib/releases.sh; . scripts/lib/lint.sh; new_c_files | xargs'
}
mkdir -p scripts/lint tests/compat/0.9.0 tests/compat/0.10.0
echo src/exempt.c >scripts/lint/exempt.txt
for name in same moved edited header; do
    echo "$name" >"src/$name.c"
done
commit
git rev-parse HEAD~1 >tests/compat/0.9.0/commit
git rev-parse HEAD >tests/compat/0.10.0/commit
echo new | tee src/added.c src/header.h >src/exempt.c && commit
for number in $(seq 40); do
    echo "$number" >docs/page.md && commit
done
mv src/moved.c src/renamed.c && commit
echo changed | tee src/edited.c >src/untracked.c
new_files
[ "$OUT" = "src/added.c src/edited.c src/header.c src/untracked.c" ] || fail "the new files are: $OUT"
echo 0000000000000000000000000000000000000001 >tests/compat/0.10.0/commit
new_files
has OUT "src/same.c"

finish
