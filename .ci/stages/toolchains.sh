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
    configure_and_build asan build/asan troupec troupe-python troupe-python-peer troupe-camera troupe-orders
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

stage_gcc() {
    use_openssl_4
    conda_install gcc gcc gxx
    build_with gcc gcc g++ ''
    tests build/gcc -L '^unit$'
}

stage_clang() {
    use_openssl_4
    conda_install clang clang clangxx
    # clang's warnings do not depend on the optimizer, so this build goes without it.
    build_with clang clang clang++ '--no-default-config -DNDEBUG' -DCMAKE_BUILD_TYPE=None
}

stage_portable() {
    bootstrap --portable
    conda_install actionlint actionlint
    build/conda/actionlint/bin/actionlint
    quietly cmake --preset release -B build/cmake-warnings -G Ninja -Werror=author -DTROUPE_TESTS=ON
    CC=clang-22 TROUPE_SOURCE_DIR=$PWD TROUPE_TOOL=unused TROUPE_TEST_FULL=1 bash tests/install/test_subproject.sh
}
