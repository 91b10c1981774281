# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 4.4)
project(troupe_ticker LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(ticker ticker.c)
troupe_contract(ticker market.troupe)
target_link_libraries(ticker PRIVATE troupe::troupe)
set_target_properties(ticker PROPERTIES C_STANDARD 23 C_STANDARD_REQUIRED ON)

add_executable(ticker-watcher watcher.c)
troupe_contract(ticker-watcher market.troupe)
target_link_libraries(ticker-watcher PRIVATE troupe::troupe)
set_target_properties(ticker-watcher PROPERTIES C_STANDARD 23 C_STANDARD_REQUIRED ON)

enable_testing()
find_program(TROUPE_TOOL troupe)
add_test(NAME ticker COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/../test_examples.py" ticker
         "${TROUPE_TOOL}" $<TARGET_FILE:ticker> $<TARGET_FILE:ticker-watcher>)
