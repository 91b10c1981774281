# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 4.4)
project(troupe_lobby LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(lobby lobby.c)
target_link_libraries(lobby PRIVATE troupe::troupe)
set_target_properties(lobby PROPERTIES C_STANDARD 23 C_STANDARD_REQUIRED ON)

enable_testing()
find_program(TROUPE_TOOL troupe)
add_test(NAME lobby COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/../test_examples.py" lobby
         "${TROUPE_TOOL}" $<TARGET_FILE:lobby>)
