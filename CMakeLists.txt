# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Troupe: the library, its tools, benchmark and tests. Sources are found by folder, so that a new file
# needs no edit here; a folder that has no sources yet is passed over.

cmake_minimum_required(VERSION 3.25)

file(STRINGS include/troupe/version.h version_lines
     REGEX "^#define TROUPE_VERSION_(MAJOR|MINOR|PATCH) [0-9]+$")
string(REGEX REPLACE "[^0-9;]" "" version_numbers "${version_lines}")
list(JOIN version_numbers "." troupe_version)

project(troupe VERSION ${troupe_version} LANGUAGES C
        DESCRIPTION "Clusters of actors with publish/subscribe")

include(CMakeDependentOption)
option(TROUPE_HUB "Build the hub" ON)
cmake_dependent_option(TROUPE_REDIS "Build the hub's Redis backplane (hiredis)" ON TROUPE_HUB OFF)
option(TROUPE_NATS "Build the listener for NATS clients (libcrypt)" ON)
option(TROUPE_YAML "Read configuration files (libfyaml)" ON)
option(TROUPE_DEFLATE "Compress WebSocket messages (zlib)" ON)
option(TROUPE_SQLITE "Build the store's engine for SQLite" ON)
option(TROUPE_POSTGRES "Build the store's engine for PostgreSQL (libpq)" ON)
cmake_dependent_option(TROUPE_TESTS "Build the tests, which need the whole library" ${PROJECT_IS_TOP_LEVEL}
                       "TROUPE_REDIS;TROUPE_NATS;TROUPE_YAML;TROUPE_DEFLATE;TROUPE_SQLITE;TROUPE_POSTGRES" OFF)
option(TROUPE_TOOLS "Build the command line and the benchmark" ${PROJECT_IS_TOP_LEVEL})
option(TROUPE_WERROR "Treat warnings as errors" OFF)
option(TROUPE_LTO "Optimize across files" OFF)
option(TROUPE_COVERAGE "Count executed lines" OFF)
option(TROUPE_FUZZ "Build the fuzzers with libFuzzer (clang)" OFF)
set(TROUPE_ROOMS "." CACHE STRING "Rooms of src/ to build, for work on a part: base;contract;actor;net/link")
set(TROUPE_SANITIZE "" CACHE STRING "Sanitizers: address,undefined or thread")

list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/cmake")
include(GNUInstallDirs)
include(TroupeCompiler)
include(TroupeDependencies)
include(TroupeDashboard)
include(TroupeLibrary)
include(TroupeStore)
if(TROUPE_ROOMS STREQUAL ".")
    include(TroupeSim)
endif()
include(TroupeContractCompiler)
if(TROUPE_TOOLS)
    include(TroupeTools)
    include(TroupeManuals)
endif()
if(TROUPE_TESTS)
    enable_testing()
    include(TroupeTests)
endif()
if(PROJECT_IS_TOP_LEVEL)
    include(TroupeInstall)
elseif(NOT TROUPE_TOOLS AND NOT TROUPE_TESTS)
    # A subproject builds only the targets that the outer project depends on.
    set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()
