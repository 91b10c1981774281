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
fake cmake 'echo "cmake version 4.4.0"'
run 0 env PATH="$WORK/fakes:$PATH" bash "$WORK/bootstrap" --build
[[ $OUT =~ ^"Installing missing packages (1): done after "[0-9]+" s"$ ]] || fail "bootstrap prints: $OUT"
for step in --preset --build; do
    fake cmake 'echo "cmake version 4.4.0"' "[ \$1 != $step ] || { echo 'CMake Error: the cause'; seq 100; exit 1; }"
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
fake cmake '[ $1 != --version ] || exec echo 4.4.0' 'echo "-- Troupe leaves out $PART (needs more)"' '[ $1 != --build ]'
for script in demo test; do
    run 1 env PATH="$WORK/fakes:$PATH" PART="an engine" TROUPE_BUILD_DIR="$WORK/a build" "$SCRIPTS/$script"
    has OUT "Troupe leaves out an engine (needs more)"
    has ERR "The build failed"
done
run 1 env PATH="$WORK/fakes:$PATH" PART="the tests" TROUPE_BUILD_DIR="$WORK/a build" "$SCRIPTS/test"
has OUT "Troupe leaves out the tests (needs more)"
lacks ERR "The build failed"

finish
