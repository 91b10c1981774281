# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The nightly stages that install Troupe as users do.

sudo=()
[ "$(id -u)" -eq 0 ] || sudo=(sudo)
readonly clean_root=("${sudo[@]}" tests/install/clean_root.sh)

bootstrap_root() {
    [ ! -e "build/roots/$1/complete" ] || return 0
    quietly "${clean_root[@]}" create "build/roots/$1/root" "$1"
    quietly "${sudo[@]}" env "PATH=$PATH" scripts/toolchain "$PWD/build/roots/$1/root"
    touch "build/roots/$1/complete"
}

# fresh_root CODENAME FOLDER: a copy of a minimal system, which is made only once. Delete build/roots to renew them.
fresh_root() {
    with_lock "build/roots/$1" bootstrap_root "$1"
    "${sudo[@]}" rm -rf --one-file-system "$2"
    "${sudo[@]}" cp -a "build/roots/$1/root" "$2"
}

# root_with_packages FOLDER: their files and their tests are in /srv, but nothing is installed.
root_with_packages() {
    fresh_root "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$1"
    tar -c README.md docs/operate/store.md tests/install deploy | "${sudo[@]}" tar -x -C "$1/srv"
    "${sudo[@]}" cp build/package/*.deb "$1/srv"
}

packages_work_in_a_clean_root() {
    local root=$PWD/build/package-root
    root_with_packages "$root"
    quietly "${clean_root[@]}" run "$root" /srv/tests/install/installed_packages.sh
    "${sudo[@]}" rm -rf --one-file-system "$root"
}

packages_upgrade_under_systemd() {
    local root=$PWD/build/package-root
    root_with_packages "$root"
    "${sudo[@]}" cp -r "build/package-$(last_release)" "$root/srv/old"
    quietly "${clean_root[@]}" run "$root" /srv/tests/install/upgraded_packages.sh prepare
    "${clean_root[@]}" boot "$root" /srv/tests/install/upgraded_packages.sh
    "${sudo[@]}" rm -rf --one-file-system "$root"
}

# package_release VERSION: unless that is done, puts its unoptimized packages into build/package-VERSION.
package_release() {
    local folder=build/package-$1
    [ ! -d "$folder" ] || return 0
    rm -rf "$folder-source"
    git clone --quiet --shared --no-checkout . "$folder-source"
    git -C "$folder-source" checkout --quiet --detach "$(cat "tests/compat/$1/commit")"
    DEB_BUILD_OPTIONS=noopt quietly "$folder-source/scripts/package"
    install -D -m 644 -t "$folder" "$folder-source"/build/package/*.deb
    rm -rf "$folder-source"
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
    package_release "$(last_release)"
    scripts/package
}

stage_package() {
    lintian --fail-on error build/package/*.changes
    packages_work_in_a_clean_root
    packages_upgrade_under_systemd
    the_smallest_build_works_by_fetch_content
}

# root_with_glibc_2_28 FOLDER: Debian's mirrors have no release that old. This root has the C library of conda-forge's
# sysroot, the C++ library of gcc 7, and conda-forge's programs. Its devices, locale and users are Debian's.
root_with_glibc_2_28() {
    local conda=(micromamba create --yes --override-channels --channel conda-forge)
    local sysroot=build/portable/tools/x86_64-conda-linux-gnu/sysroot
    "${sudo[@]}" rm -rf --one-file-system "$1"
    mkdir -p "$1"/{etc,lib64,mnt,opt,proc,root,srv,sys,tmp}
    quietly "${conda[@]}" --prefix "$1/usr" --relocate-prefix /usr python bash coreutils diffutils gawk grep gzip sed \
        tar util-linux
    quietly "${conda[@]}" --prefix "$1/opt/compiler" --relocate-prefix /opt/compiler gcc=16 sysroot_linux-64=2.28 \
        cmake=4.4 make pkg-config
    conda_install gcc-7-libraries libstdcxx-ng=7 libgcc-ng=7
    cp -a "$sysroot"/lib64/*.so* build/conda/gcc-7-libraries/lib/lib{stdc++,gcc_s}.so* "$1/lib64"
    cp "$sysroot"/usr/bin/{getconf,ldd} "$1/usr/bin"
    ln -s usr/bin "$1/bin"
    ln -s bash "$1/usr/bin/sh"
    "${sudo[@]}" cp -a build/roots/trixie/root/dev "$1"
    cp -r build/roots/trixie/root/usr/lib/locale "$1/usr/lib"
    "${sudo[@]}" cp build/roots/trixie/root/etc/{group,hosts,passwd} "$1/etc"
}

# the_portable_files_work_in FOLDER: a failure keeps the root.
the_portable_files_work_in() {
    tar -c build/portable/dist README.md deploy docs/{guide/python,operate/install}.md scripts/lib/loopback.py \
        tests/{docs,install,support} | "${sudo[@]}" tar -x -C "$1/srv"
    "${clean_root[@]}" run "$1" /srv/tests/install/installed_portable.sh
    "${sudo[@]}" rm -rf --one-file-system "$1"
}

# auditwheel names the oldest manylinux that the wheel suits, and none if the wheel lacks a library.
the_wheel_deserves_its_tag() {
    local wheel=(build/portable/dist/*.whl) verdict needed claimed
    verdict=$(build/conda/auditwheel/bin/auditwheel show "${wheel[0]}" | tr '\n' ' ')
    echo "${verdict%%. *}"
    needed=$(grep -oP 'following platform tag: "manylinux_2_\K\d+' <<<"$verdict")
    claimed=$(grep -oP 'manylinux_2_\K\d+' <<<"${wheel[0]}")
    [ "$needed" -le "$claimed" ]
}

build_for_tarball() {
    bootstrap --root
    quietly scripts/portable
    conda_install auditwheel auditwheel
    fresh_root trixie build/tarball-trixie
    root_with_glibc_2_28 "$PWD/build/tarball-glibc-2.28"
}

stage_tarball() {
    the_wheel_deserves_its_tag
    # The headers of an older glibc give some calls other names, which the simulator must also replace.
    TROUPE_SOURCE_DIR=. TROUPE_BUILD_DIR=build/portable/build bash tests/simulator/test_symbols.sh
    python3 scripts/lib/loopback.py python3 tests/install/installed_tarball.py --host
    the_portable_files_work_in build/tarball-glibc-2.28
    the_portable_files_work_in build/tarball-trixie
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
    fresh_root "$1" "build/root-$1"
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
    TROUPE_BUILD_DIR=build/strict timeout 600 python3 tests/install/deployments.py
}
