# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `troupec`, the compiler of contracts. Its scanner and parser are made by flex and bison; all but its
# main function is an object library, which tests and a fuzzer take in, too.

include(TroupeContract)
include(TroupeSystemNames)

# The library alone builds without flex and bison.
if(NOT FLEX_FOUND OR NOT BISON_FOUND)
    return()
endif()

set(troupec_folder "${PROJECT_SOURCE_DIR}/tools/troupec")
set(troupec_generated "${PROJECT_BINARY_DIR}/generated/troupec")
file(MAKE_DIRECTORY "${troupec_generated}")
troupe_system_names("${troupec_folder}/system_headers.txt" "${troupec_generated}")
flex_target(troupec_scanner "${troupec_folder}/scan.l" "${troupec_generated}/scan.c")
bison_target(troupec_parser "${troupec_folder}/parse.y" "${troupec_generated}/parse.c"
             COMPILE_FLAGS "-Wall ${troupe_werror}")

file(GLOB troupec_sources CONFIGURE_DEPENDS "${troupec_folder}/*.c")
list(FILTER troupec_sources EXCLUDE REGEX "/main\\.c$")
add_library(troupec_objects OBJECT ${troupec_sources} "${troupec_generated}/scan.c"
                                   "${troupec_generated}/parse.c")
target_include_directories(troupec_objects PUBLIC "${troupec_folder}" "${PROJECT_SOURCE_DIR}/src"
                                                  "${PROJECT_SOURCE_DIR}/include")
target_include_directories(troupec_objects PRIVATE "${troupec_generated}")
target_link_libraries(troupec_objects PRIVATE troupe_flags)

# ccache does not see the files of #embed. A definition that changes with the file keeps it from reusing an old object.
set(troupec_client "${troupec_folder}/nats_client.mts.in")
file(SHA256 "${troupec_client}" troupec_client_hash)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${troupec_client}")
set_property(SOURCE "${troupec_folder}/generate_ts.c" APPEND PROPERTY COMPILE_DEFINITIONS
                                                                      "TRC_CLIENT_HASH=${troupec_client_hash}")

add_executable(troupec "${troupec_folder}/main.c" $<TARGET_OBJECTS:troupec_objects>)
add_executable(troupe::troupec ALIAS troupec)
target_include_directories(troupec PRIVATE "${troupec_folder}" "${PROJECT_SOURCE_DIR}/src")
# It needs none of the libraries that a node needs.
target_link_options(troupec PRIVATE -Wl,--as-needed)
target_link_libraries(troupec PRIVATE troupe_flags troupe_static ${troupe_dependencies} m)
if(TROUPE_TOOLS)
    install(TARGETS troupec EXPORT troupe-tools RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")
endif()
