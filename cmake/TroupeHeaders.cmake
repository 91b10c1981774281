# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Every header compiles alone, in any order. The public ones also compile as C11 and as C++11, because a program chooses
# its own standard. An inner header that has a source of its own name is checked there, since a source includes its own
# header first (scripts/lib/house.py).

include(CheckLanguage)
check_language(CXX)
if(CMAKE_CXX_COMPILER AND NOT TROUPE_SANITIZE AND NOT TROUPE_COVERAGE AND NOT CMAKE_CROSSCOMPILING)
    enable_language(CXX)
    set(headers_have_cxx ON)
endif()

file(GLOB public_headers CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/include/troupe/*.h")
set(inner_headers "")
foreach(module IN LISTS troupe_module_folders)
    file(GLOB_RECURSE module_headers CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/${module}/*.h")
    foreach(header IN LISTS module_headers)
        string(REGEX REPLACE "h$" "c" own_source "${header}")
        if(NOT EXISTS "${own_source}")
            list(APPEND inner_headers "${header}")
        endif()
    endforeach()
endforeach()

# Twice the same header, and a declaration, because an empty file is no C.
function(troupe_header_source header base extension ret_source)
    file(RELATIVE_PATH path "${base}" "${header}")
    string(MAKE_C_IDENTIFIER "${path}" identifier)
    set(source "${PROJECT_BINARY_DIR}/headers/${identifier}.${extension}")
    file(CONFIGURE OUTPUT "${source}"
         CONTENT "#include \"${path}\"\n#include \"${path}\"\nextern int ${identifier};\n")
    set(${ret_source} "${source}" PARENT_SCOPE)
endfunction()

set(header_sources "")
foreach(header IN LISTS public_headers)
    troupe_header_source("${header}" "${PROJECT_SOURCE_DIR}/include" c source)
    list(APPEND header_sources "${source}")
endforeach()
add_library(troupe_headers_c11 OBJECT ${header_sources})
target_include_directories(troupe_headers_c11 PRIVATE "${PROJECT_SOURCE_DIR}/include")
target_link_libraries(troupe_headers_c11 PRIVATE troupe_flags)
set_target_properties(troupe_headers_c11 PROPERTIES C_STANDARD 11)

foreach(header IN LISTS inner_headers)
    troupe_header_source("${header}" "${PROJECT_SOURCE_DIR}/src" c source)
    list(APPEND header_sources "${source}")
endforeach()
add_library(troupe_headers OBJECT ${header_sources})
target_link_libraries(troupe_headers PRIVATE troupe_testing)

if(headers_have_cxx)
    set(header_sources "")
    foreach(header IN LISTS public_headers)
        troupe_header_source("${header}" "${PROJECT_SOURCE_DIR}/include" cpp source)
        list(APPEND header_sources "${source}")
    endforeach()
    add_library(troupe_headers_cxx OBJECT ${header_sources})
    target_include_directories(troupe_headers_cxx PRIVATE "${PROJECT_SOURCE_DIR}/include")
    set_target_properties(troupe_headers_cxx PROPERTIES CXX_STANDARD 11)
    target_compile_options(troupe_headers_cxx PRIVATE -Wall -Wextra -Wpedantic ${troupe_werror})

    # All headers as C++23, with the initializer macros, which warn only where a program uses them.
    set(content "#include <troupe/troupe.h>\n")
    foreach(header IN LISTS public_headers)
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${header}")
        file(READ "${header}" text)
        string(REGEX MATCHALL "#define TROUPE_[A-Z_]+_INIT " initializers "${text}")
        list(REMOVE_DUPLICATES initializers)
        foreach(initializer IN LISTS initializers)
            string(REGEX REPLACE "#define (.*)_INIT " "\\1" name "${initializer}")
            string(TOLOWER "${name}" type)
            string(APPEND content "${type}_t a_${type} = ${name}_INIT;\n")
        endforeach()
    endforeach()
    file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/headers/cxx23.cpp" CONTENT "${content}")
    add_library(troupe_headers_cxx23 OBJECT "${PROJECT_BINARY_DIR}/headers/cxx23.cpp")
    target_include_directories(troupe_headers_cxx23 PRIVATE "${PROJECT_SOURCE_DIR}/include")
    set_target_properties(troupe_headers_cxx23 PROPERTIES CXX_STANDARD 23 CXX_EXTENSIONS OFF)
    target_compile_options(troupe_headers_cxx23 PRIVATE -Wall -Wextra -pedantic -Wshadow
                                                        ${troupe_werror})
endif()
