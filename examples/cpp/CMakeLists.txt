# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 3.16)
project(troupe_cpp LANGUAGES C CXX)
find_package(troupe REQUIRED)

add_executable(counter counter.cpp)
add_executable(lexicon lexicon.cpp)
troupe_contract(lexicon lexicon.troupe)
foreach(program counter lexicon)
    target_link_libraries(${program} PRIVATE troupe::troupe)
    set_target_properties(${program} PROPERTIES CXX_STANDARD 17 CXX_STANDARD_REQUIRED ON)
endforeach()

# The two above use the C API from C++17. This one uses <troupe/troupe.hpp>.
add_executable(desk desk.cpp)
troupe_contract(desk lexicon.troupe CPP)
target_link_libraries(desk PRIVATE troupe::troupe)

enable_testing()
add_test(NAME cpp-desk COMMAND desk)
set_tests_properties(cpp-desk PROPERTIES PASS_REGULAR_EXPRESSION "one who acts.*thread is unknown")
add_test(NAME cpp COMMAND counter)
set_tests_properties(cpp PROPERTIES PASS_REGULAR_EXPRESSION "counted 500500")
add_test(NAME cpp-lexicon COMMAND lexicon)
set_tests_properties(
    cpp-lexicon PROPERTIES PASS_REGULAR_EXPRESSION
                           "acts, player, performer.*thread is none of 2 words.*.actor..troupe.")
