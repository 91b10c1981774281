# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Troupe below add_subdirectory or FetchContent.

if(NOT TROUPE_TOOLS AND NOT TROUPE_TESTS)
    # Only the targets that the outer project depends on are built.
    set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()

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
    cmake_language(EVAL CODE "cmake_language(DEFER DIRECTORY [[${CMAKE_SOURCE_DIR}]]
                                             CALL install TARGETS ${ARGN} LIBRARY OPTIONAL NAMELINK_SKIP)")
endfunction()
