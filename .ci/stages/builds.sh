# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The nightly stages that test other builds than the gate's.

stage_gate() {
    .ci/run
}

build_for_optimized() {
    configure_and_build strict build/strict
}

stage_optimized() {
    unset TROUPE_TEST_JOBS
    tests build/strict
}

build_for_core() {
    configure_and_build strict build/strict troupe troupe-keyed
    configure strict build/core -DCMAKE_BUILD_TYPE=None -DTROUPE_CORE_ONLY=ON "-DTROUPE_WHOLE_BUILD=$PWD/build/strict"
    build_targets build/core core-tests
}

stage_core() {
    TROUPE_TEST_JOBS=8 tests build/core
}

build_for_release() (
    ulimit -t 180 # The limit ends a compiler that inlines without bound.
    configure_and_build release build/release troupe troupe-bench troupe_shared
)

stage_release() {
    scripts/demo --release --clients 1 --runs 1
}

build_for_arm64() {
    bootstrap --arm64
    configure_and_build arm64 build/arm64 unit-tests test_simulator_testkit
}

stage_arm64() {
    TROUPE_TEST_SLOW=4 tests build/arm64 -L '^unit$'
    # The simulator is very slow under an emulator, and only its switch between threads depends on the processor.
    TROUPE_TEST_SLOW=4 tests build/arm64 -R '^simulator\.testkit$'
}

# CMake reads TROUPE_TEST_FULL too, for the tests' time limits.
stage_full() {
    export TROUPE_TEST_FULL=1
    unset TROUPE_TEST_JOBS
    configure release build/release -DTROUPE_WERROR=ON
    build_targets build/release
    tests build/release
}

stage_analysis() {
    scripts/check analyzer
}

stage_full_analysis() {
    scripts/check --all analyzer tidy_cpp
}
