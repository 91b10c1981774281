# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs within `cmake --install`, so that a build needs no Python, and is not repeated when a page changes.

# Installs the manual with its generated API pages, and replaces the pages of the installed examples by copies whose
# links lead to it. Without Python, it installs the pages of docs/ as they are.
function(troupe_install_manual source destination)
    if(NOT EXISTS "${source}/docs")
        return()
    endif()
    if(NOT IS_ABSOLUTE "${destination}")
        set(destination "${CMAKE_INSTALL_PREFIX}/${destination}")
    endif()
    # Not in the build folder, where `sudo cmake --install` would leave files that belong to root.
    execute_process(COMMAND mktemp -d OUTPUT_VARIABLE scratch OUTPUT_STRIP_TRAILING_WHITESPACE
                    COMMAND_ERROR_IS_FATAL ANY)
    execute_process(COMMAND python3 -B -X utf8 "${source}/scripts/lib/manual.py" "${scratch}"
                    RESULT_VARIABLE status ERROR_VARIABLE errors)
    if(NOT status EQUAL 0)
        message(WARNING "The manual is installed without its API pages, and its links that leave docs/ lead nowhere. "
                        "Generating it needs Python 3.9 or later, and has failed: ${status}\n${errors}")
        file(INSTALL "${source}/docs/" DESTINATION "${destination}/manual")
    else()
        file(GLOB folders "${scratch}/*")
        file(INSTALL ${folders} DESTINATION "${destination}")
    endif()
    file(REMOVE_RECURSE "${scratch}")
    set(CMAKE_INSTALL_MANIFEST_FILES "${CMAKE_INSTALL_MANIFEST_FILES}" PARENT_SCOPE)
endfunction()
