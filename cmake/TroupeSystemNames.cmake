# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Writes the tables of tools/troupec/system_names.c. The names come from the compiler's own headers, so the project
# keeps no copy of thousands of names.

function(troupe_system_table path names)
    list(REMOVE_DUPLICATES names)
    list(SORT names)
    list(JOIN names "\",\n\"" text)
    file(CONFIGURE OUTPUT "${path}" CONTENT "\"\",\n\"@text@\",\n" @ONLY)
endfunction()

function(troupe_system_names headers_file folder)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${headers_file}")
    file(STRINGS "${headers_file}" lines REGEX "^[a-z]")
    string(REGEX REPLACE "([^ ;]+)[ ;]*" "#if __has_include(<\\1>)\n#include <\\1>\n#endif\n" source "${lines}")
    file(WRITE "${folder}/system_headers.h" "${source}")
    separate_arguments(flags NATIVE_COMMAND "${CMAKE_C_COMPILER_ARG1} ${CMAKE_C_FLAGS}")
    if(CMAKE_SYSROOT)
        list(APPEND flags "--sysroot=${CMAKE_SYSROOT}")
    endif()
    execute_process(COMMAND "${CMAKE_C_COMPILER}" ${flags} -w -D_GNU_SOURCE -E -P -dD "${folder}/system_headers.h"
                    OUTPUT_VARIABLE text RESULT_VARIABLE result)
    if(NOT result EQUAL 0)
        message(WARNING "The system headers cannot be read, so troupec will miss names that collide with them")
    endif()
    # These characters have a meaning in CMake's lists.
    string(REGEX REPLACE "[][;\\\\]" "!" text "${text}")

    # A generated tag or macro has two words or more, and any other name has three or more. Other names of two words
    # are mostly members, such as `st_size`, and collide with nothing. In C++ a tag also collides with a type.
    string(REGEX MATCHALL "(#define |struct |union |enum )?[A-Za-z0-9_]+" names "${text}")
    list(FILTER names INCLUDE REGEX " [a-z].*_|^[a-z].*_(t$|.*_)|(^| )[A-Z].*_")
    list(TRANSFORM names REPLACE "^.* " "")
    troupe_system_table("${folder}/system_names.inc" "${names}")

    # Functions and tags of any length, which a C++ namespace collides with.
    string(REGEX MATCHALL "(struct|union|enum) [a-z][a-z0-9_]*|[ *][a-z][a-z0-9_]* \\(" globals "${text}")
    list(TRANSFORM globals REPLACE "^[a-z]*[ *]([a-z0-9_]+).*$" "\\1")
    troupe_system_table("${folder}/system_globals.inc" "${globals}")

    # Lower-case macros without parameters, unless they expand to one identifier.
    string(REGEX MATCHALL "#define [a-z][a-z0-9_]* [^\n]*" macros "${text}")
    list(FILTER macros EXCLUDE REGEX "^#define [^ ]+ [A-Za-z_][A-Za-z0-9_]* *$")
    list(TRANSFORM macros REPLACE "^#define ([^ ]+) .*$" "\\1")
    troupe_system_table("${folder}/system_member_macros.inc" "${macros}")
endfunction()
