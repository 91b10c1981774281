# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# libtroupe-sim (troupe::sim): the objects of libtroupe, with their calls of the system and of ZeroMQ renamed, and
# src/testkit, which defines the new names. The library is not compiled again.

file(GLOB_RECURSE testkit_sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/testkit/*.c")
add_library(troupe_testkit OBJECT ${testkit_sources})
target_compile_options(troupe_testkit PRIVATE ${troupe_library_level})
target_include_directories(troupe_testkit PRIVATE ${troupe_private_includes} "${PROJECT_SOURCE_DIR}/include")
target_include_directories(troupe_testkit SYSTEM PRIVATE "${TRP_UTHASH_INCLUDE_DIR}")
target_link_libraries(troupe_testkit PRIVATE troupe_flags PkgConfig::TRP_ZMQ)

# Only machine code can be renamed, and the flags of a packager or an outer project may ask for link-time optimization.
# gcc then emits both forms, and SimLibrary.cmake drops the other. Older versions of clang cannot emit both.
string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
if(NOT PROJECT_IS_TOP_LEVEL OR CMAKE_CONFIGURATION_TYPES OR "${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${type}}" MATCHES "-flto"
   OR CMAKE_INTERPROCEDURAL_OPTIMIZATION OR CMAKE_INTERPROCEDURAL_OPTIMIZATION_${type})
    target_compile_options(troupe_objects PRIVATE $<IF:$<C_COMPILER_ID:GNU>,-ffat-lto-objects,-fno-lto>)
    target_compile_options(troupe_testkit PRIVATE -fno-lto)
endif()

set(troupe_sim_object "${PROJECT_BINARY_DIR}/sim/library.o")
add_custom_command(
    OUTPUT "${troupe_sim_object}"
    COMMAND
        "${CMAKE_COMMAND}" "-DLINKER=${CMAKE_LINKER}" "-DNM=${CMAKE_NM}" "-DOBJCOPY=${CMAKE_OBJCOPY}"
        "-DLIBRARY=$<TARGET_FILE:troupe_static>" "-DTESTKIT=$<TARGET_OBJECTS:troupe_testkit>"
        "-DOUTPUT=${troupe_sim_object}" -P "${PROJECT_SOURCE_DIR}/cmake/SimLibrary.cmake"
    DEPENDS troupe_static troupe_testkit $<TARGET_OBJECTS:troupe_testkit>
            "${PROJECT_SOURCE_DIR}/cmake/SimLibrary.cmake"
    COMMENT "Binding the library to the simulator"
    VERBATIM)

add_library(troupe_sim STATIC "${troupe_sim_object}" $<TARGET_OBJECTS:troupe_testkit>)
target_link_libraries(
    troupe_sim
    PUBLIC Threads::Threads
    INTERFACE "$<BUILD_INTERFACE:${troupe_dependencies}>" "$<INSTALL_INTERFACE:${troupe_exported_dependencies}>")
target_include_directories(troupe_sim INTERFACE "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
                                                "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
set_target_properties(troupe_sim PROPERTIES OUTPUT_NAME troupe-sim EXPORT_NAME sim)
add_library(troupe::sim ALIAS troupe_sim)
