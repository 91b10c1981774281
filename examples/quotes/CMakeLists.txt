# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 3.16)
project(troupe_quotes LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(quotes quotes.c)
troupe_contract(quotes market.troupe)
target_link_libraries(quotes PRIVATE troupe::troupe)
set_target_properties(quotes PROPERTIES C_STANDARD 11 C_STANDARD_REQUIRED ON)

enable_testing()
add_test(NAME quotes COMMAND quotes)
set_tests_properties(quotes PROPERTIES PASS_REGULAR_EXPRESSION "TRP 10001.*nobody listens to TRP")
