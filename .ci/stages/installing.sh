# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The nightly stages that install Troupe as users do.

sudo=()
[ "$(id -u)" -eq 0 ] || sudo=(sudo)
readonly clean_root=("${sudo[@]}" tests/install/clean_root.sh)

packages_work_in_a_clean_root() {
    local root=$PWD/build/package-root
    quietly "${clean_root[@]}" create "$root"
    tar -c -C build/package/source README.md tests/install deploy |
        "${sudo[@]}" tar -x -C "$root/srv"
    "${sudo[@]}" cp build/package/*.deb "$root/srv"
    quietly "${clean_root[@]}" run "$root" /srv/tests/install/installed_packages.sh
    "${sudo[@]}" rm -rf --one-file-system "$root"
}

the_wheel_works_in_a_root_with_only_python() {
    local root=$PWD/build/wheel-root
    quietly "${clean_root[@]}" create "$root"
    tar -c build/package/*.whl docs/guide/python.md scripts/lib/loopback.py tests/{docs,install,support} |
        "${sudo[@]}" tar -x -C "$root/srv"
    "${clean_root[@]}" run "$root" /srv/tests/install/installed_wheel.sh
    "${sudo[@]}" rm -rf --one-file-system "$root"
}

# auditwheel names the oldest manylinux that the wheel suits, and none if the wheel lacks a library.
the_wheel_deserves_its_tag() {
    local wheel=(build/package/*.whl) verdict needed claimed
    conda_install auditwheel auditwheel
    verdict=$(build/conda/auditwheel/bin/auditwheel show "${wheel[0]}" | tr '\n' ' ')
    echo "${verdict%%. *}"
    needed=$(grep -oP 'following platform tag: "manylinux_2_\K\d+' <<<"$verdict")
    claimed=$(grep -oP 'manylinux_2_\K\d+' <<<"${wheel[0]}")
    [ "$needed" -le "$claimed" ]
}

the_smallest_build_works_by_fetch_content() {
    local log=${logs:?}/package-smallest.log
    tests/install/first_program.sh fetched -G Ninja -DTROUPE_WERROR=ON -DTROUPE_HUB=OFF -DTROUPE_YAML=OFF \
        -DTROUPE_NATS=OFF -DTROUPE_DEFLATE=OFF -DTROUPE_SQLITE=OFF -DTROUPE_POSTGRES=OFF >"$log" 2>&1 ||
        { tail -n 40 "$log" && return 1; }
    tail -n 1 "$log" | grep -vE 'libhiredis|libfyaml'
}

build_for_package() {
    bootstrap --package-test
    scripts/package
}

stage_package() {
    lintian --fail-on error build/package/*.changes
    packages_work_in_a_clean_root
    the_wheel_works_in_a_root_with_only_python
    the_wheel_deserves_its_tag
    the_smallest_build_works_by_fetch_content
}

# pip_installs SOURCE TROUPE: with the system's setuptools, so that no package index is needed.
pip_installs() {
    local venv=$PWD/build/pip-venv
    /usr/bin/python3 -m venv --clear --system-site-packages --without-pip "$venv"
    quietly "$venv/bin/python" -m pip install --no-index --no-build-isolation --no-cache-dir --ignore-installed "$1"
    [ -z "$(find "$venv/bin" -name 'troupe*')" ] # This build has no programs, so it must not hide the installed ones.
    python3 scripts/lib/loopback.py tests/install/python_package.sh "$venv/bin/python" "$2"
}

stage_pip() {
    configure_and_build quick build/quick troupe
    pip_installs ./clients/python "$PWD/build/quick/troupe"
    pip_installs "git+file://$PWD#subdirectory=clients/python" "$PWD/build/quick/troupe"
}

# create_root CODENAME: a fresh root with a clone of the last commit.
create_root() {
    bootstrap --root
    quietly "${clean_root[@]}" create "build/root-$1" "$1"
    quietly "${clean_root[@]}" clone "build/root-$1"
}

# in_root CODENAME COMMAND...: runs the commands as a user with sudo. A failure keeps the root.
in_root() {
    local root=$PWD/build/root-$1 command
    for command in "${@:2}"; do
        heading "$1: $command"
        "${clean_root[@]}" user "$root" sh -c "$command" </dev/null && continue
        fail_later
        echo "replay: ${clean_root[*]} user $root sh -c '$command'"
    done
    [ "${has_failed:?}" = yes ] || "${sudo[@]}" rm -rf --one-file-system "$root"
}

build_for_debian_12() {
    create_root bookworm
}

stage_debian_12() {
    in_root bookworm scripts/demo scripts/test
}

build_for_debian_13() {
    create_root trixie
}

# The stage `package` makes the optimized packages.
stage_debian_13() {
    in_root trixie scripts/demo scripts/test 'DEB_BUILD_OPTIONS=noopt scripts/package'
}

stage_deploy() {
    bootstrap --deploy
    configure_and_build strict build/strict troupe
    TROUPE_BUILD_DIR=build/strict timeout 600 python3 tests/deploy/deployments.py
}
