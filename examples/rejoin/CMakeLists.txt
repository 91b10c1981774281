# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 3.16)
project(troupe_rejoin LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(rejoin rejoin.c)
target_link_libraries(rejoin PRIVATE troupe::troupe)
set_target_properties(rejoin PROPERTIES C_STANDARD 11 C_STANDARD_REQUIRED ON)

enable_testing()
add_test(NAME rejoin COMMAND rejoin)
set_tests_properties(rejoin PROPERTIES PASS_REGULAR_EXPRESSION "Node 2 was told to leave.")
