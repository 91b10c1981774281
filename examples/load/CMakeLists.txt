# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 3.16)
project(troupe_load LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(load load.c)
target_link_libraries(load PRIVATE troupe::troupe)
set_target_properties(load PROPERTIES C_STANDARD 11 C_STANDARD_REQUIRED ON)

enable_testing()
add_test(NAME load COMMAND load)
set_tests_properties(load PROPERTIES PASS_REGULAR_EXPRESSION "10 connections, [1-9][0-9]* answers")
