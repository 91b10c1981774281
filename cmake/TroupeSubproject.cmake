# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Troupe below add_subdirectory or FetchContent.

if(NOT TROUPE_TOOLS AND NOT TROUPE_TESTS)
    # Only the targets that the outer project depends on are built.
    set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()

# The outer project may have a base/log.h of its own. As system folders, its folders are searched after Troupe's.
get_directory_property(outer_folders INCLUDE_DIRECTORIES)
include_directories(SYSTEM ${outer_folders})

# The codecs must recognize NaN and infinity, also if the outer project uses -ffast-math or -Ofast.
add_compile_options(-fno-fast-math)

set(troupe_JS_DIR "${PROJECT_SOURCE_DIR}/clients/js" CACHE INTERNAL "For troupe_page")

# GNUInstallDirs would fill the cache, and so move the outer project's libraries from lib to lib64.
set(kinds BINDIR LIBDIR INCLUDEDIR DATADIR MANDIR)
set(defaults bin lib include share share/man)
foreach(kind default IN ZIP_LISTS kinds defaults)
    if(NOT CMAKE_INSTALL_${kind})
        set(CMAKE_INSTALL_${kind} ${default})
    endif()
    cmake_path(APPEND CMAKE_INSTALL_FULL_${kind} "${CMAKE_INSTALL_PREFIX}" "${CMAKE_INSTALL_${kind}}")
endforeach()

# Installs those of the shared libraries that were built. CMake ignores the install rules of a folder that is excluded
# from `all`, so the rule goes to the end of the top folder. There, the outer project's library folder is known too.
function(troupe_install_with_outer_project)
    set(rule TARGETS ${ARGN} LIBRARY OPTIONAL NAMELINK_SKIP)
    if(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME) # By the end of the top folder, it may have another value.
        list(APPEND rule COMPONENT ${CMAKE_INSTALL_DEFAULT_COMPONENT_NAME})
    endif()
    cmake_language(EVAL CODE "cmake_language(DEFER DIRECTORY [[${CMAKE_SOURCE_DIR}]] CALL install ${rule})")
endfunction()
