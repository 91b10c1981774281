# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# With TROUPE_QUICK, each module of src/ is compiled as one file, so its headers are read and its inline functions are
# optimized only once. Static names must therefore differ within a module.

# Tests replace the first. The second includes <linux/tcp.h>, and the third removes a macro of a public header.
set(troupe_single_sources src/base/memory.c src/net/link/socket/system.c src/node/config/node_options.c)

function(troupe_unite target)
    if(NOT TROUPE_QUICK)
        return()
    endif()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    get_target_property(sources ${target} SOURCES)
    foreach(source IN LISTS sources)
        cmake_path(NORMAL_PATH source OUTPUT_VARIABLE path)
        cmake_path(RELATIVE_PATH path BASE_DIRECTORY "${PROJECT_SOURCE_DIR}")
        if(path MATCHES "^(src|tools)/((net/|layers/)?[a-z]+)/" AND NOT path IN_LIST troupe_single_sources)
            string(MAKE_C_IDENTIFIER "${CMAKE_MATCH_2}" group)
            set_source_files_properties("${source}" PROPERTIES UNITY_GROUP ${group})
        endif()
    endforeach()
endfunction()
