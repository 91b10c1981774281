# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

cmake_minimum_required(VERSION 3.16)
project(troupe_hubclient LANGUAGES C)
find_package(troupe REQUIRED)

add_executable(hubclient hubclient.c)
troupe_contract(hubclient talk.troupe)
target_link_libraries(hubclient PRIVATE troupe::troupe)
set_target_properties(hubclient PROPERTIES C_STANDARD 11 C_STANDARD_REQUIRED ON)

enable_testing()
add_test(NAME hubclient COMMAND hubclient)
set_tests_properties(hubclient PROPERTIES PASS_REGULAR_EXPRESSION "1 bob: hello.*2 bob: are you there")
