# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The nightly stages with other compilers, tools and peers than Debian 12 has.

# conda_install NAME PACKAGE...: into build/conda/NAME. Delete that folder to get newer versions.
conda_install() {
    [ ! -e "build/conda/$1/complete" ] || return 0
    if ! command -v micromamba >/dev/null; then
        echo "micromamba is not installed. This stage needs it to install from conda-forge: ${*:2}"
        return 1
    fi
    rm -rf "build/conda/$1"
    quietly micromamba create --yes --prefix "$PWD/build/conda/$1" --override-channels --channel conda-forge "${@:2}"
    touch "build/conda/$1/complete"
}

stage_nats() {
    tests/nats/unpack_newest.sh build/nats-newest
    configure quick build/quick
    build_targets build/quick troupe troupe-nats-actors troupe-nats-client troupe-greeter
    TROUPE_TEST_NATS_ROOT=$PWD/build/nats-newest tests build/quick -R '^nats\.(clients|guide|jetstream)$'
}

stage_python() {
    conda_install python 'python>=3.15' numpy # Other packages lag behind, so their cases skip.
    configure_and_build asan build/asan troupec troupe-python troupe-python-peer troupe-camera
    tests build/asan -L '^python$'
    build/conda/python/bin/python --version
    TROUPE_TEST_NEEDS_ALL='' TROUPE_TEST_PYTHON=$PWD/build/conda/python/bin/python tests build/asan -L '^python$'
}

stage_otel() {
    conda_install otel otel-tui
    configure quick build/quick
    build_targets build/quick troupe troupe_sqlite troupe-trace-relay
    TROUPE_TEST_OTEL_TUI=$PWD/build/conda/otel/bin/otel-tui TROUPE_TEST_CASES=otel_tui tests build/quick -R '^trace\.node$'
}

use_openssl_4() {
    conda_install openssl 'openssl>=4'
    export PKG_CONFIG_PATH=$PWD/build/conda/openssl/lib/pkgconfig
    echo "OpenSSL $(pkg-config --modversion libssl)"
}

# build_with NAME C_COMPILER CXX_COMPILER FLAGS [CMAKE_OPTION...]: builds everything in build/NAME with compilers from
# build/conda/NAME, against the system's C library and packages.
build_with() {
    local bin=$PWD/build/conda/$1/bin system
    system=$(cc -print-multiarch)
    local flags="$4 --sysroot=/ -idirafter /usr/include/$system -B/usr/lib/$system"
    "$bin/$2" --version | sed -n 1p
    configure strict "build/$1" "-DCMAKE_C_COMPILER=$bin/$2" "-DCMAKE_CXX_COMPILER=$bin/$3" \
        "-DCMAKE_C_FLAGS=$flags" "-DCMAKE_CXX_FLAGS=$flags" \
        "-DCMAKE_EXE_LINKER_FLAGS=-Wl,-rpath-link,/usr/lib/$system" "${@:5}"
    quietly ninja -C "build/$1" -j "$(nproc)" -k 0
}

# build_with_gcc NAME [VERSION]
build_with_gcc() {
    conda_install "$1" "gcc${2:+=$2}" "gxx${2:+=$2}"
    build_with "$1" gcc g++ ''
}

stage_gcc() {
    use_openssl_4
    build_with_gcc gcc
    tests build/gcc -L '^unit$'
}

stage_gcc_13() {
    build_with_gcc gcc-13 13
}

stage_gcc_14() {
    build_with_gcc gcc-14 14
}

stage_gcc_15() {
    build_with_gcc gcc-15 15
}

stage_clang() {
    use_openssl_4
    conda_install clang clang clangxx
    # clang's warnings do not depend on the optimizer, so this build goes without it.
    build_with clang clang clang++ '--no-default-config -DNDEBUG' -DCMAKE_BUILD_TYPE=None
}

# Unpacks Debian 11's bison into build/bison. apt keeps a separate state there.
unpack_old_bison() (
    [ ! -e build/bison/usr/bin/bison ] || return 0
    mkdir -p build/bison/lists/partial
    cd build/bison || return
    echo 'deb http://deb.debian.org/debian bullseye main' >sources.list
    local apt=(apt-get -o "Dir::Etc::sourcelist=$PWD/sources.list" -o Dir::Etc::sourceparts=-
        -o "Dir::State::lists=$PWD/lists" -o "Dir::Cache=$PWD")
    quietly "${apt[@]}" update
    quietly "${apt[@]}" download bison/bullseye
    dpkg-deb --extract bison_*.deb .
)

stage_portable() {
    bootstrap --portable
    conda_install oldest cmake=3.22
    conda_install newest 'cmake>=4' actionlint
    unpack_old_bison
    build/conda/newest/bin/actionlint
    local age
    for age in oldest newest; do
        quietly "build/conda/$age/bin/cmake" --preset release -B "build/cmake-$age" -G Ninja -Werror=dev -DTROUPE_TESTS=ON
    done
    export TROUPE_SOURCE_DIR=$PWD TROUPE_TOOL=unused
    PATH=$PWD/build/conda/oldest/bin:$PWD/build/bison/usr/bin:$PATH BISON_PKGDATADIR=$PWD/build/bison/usr/share/bison \
        CC=gcc-11 TROUPE_TEST_FULL=1 bash tests/install/test_subproject.sh
    PATH=$PWD/build/conda/newest/bin:$PATH CC=clang TROUPE_TEST_FULL=1 bash tests/install/test_subproject.sh
}
