# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 3.16)
project(troupe_bank LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(bank bank.c)
troupe_contract(bank bank.troupe)
target_link_libraries(bank PRIVATE troupe::troupe)
set_target_properties(bank PROPERTIES C_STANDARD 11 C_STANDARD_REQUIRED ON)

enable_testing()
add_test(NAME bank COMMAND bank)
set_tests_properties(
    bank PROPERTIES PASS_REGULAR_EXPRESSION "has 3000 left.*Ann lacks 4000.*Ben must sign in")
