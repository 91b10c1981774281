# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Man pages and shell completion. The programs print them, so they cannot differ from --help.

if(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
    message(STATUS "Man pages and completion are left out: the programs cannot run without an emulator")
    return()
endif()

set(troupe_manuals "")
file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/manuals")

# Installs what the command in ARGN prints as FILE in DESTINATION.
function(troupe_add_manual file destination program)
    set(output "${PROJECT_BINARY_DIR}/manuals/${file}")
    add_custom_command(
        OUTPUT "${output}"
        COMMAND ${ARGN} > "${output}.new"
        COMMAND "${CMAKE_COMMAND}" -E rename "${output}.new" "${output}"
        DEPENDS ${program} "${PROJECT_SOURCE_DIR}/cmake/help-to-man.sh"
        VERBATIM)
    install(FILES "${output}" DESTINATION "${destination}")
    set(troupe_manuals ${troupe_manuals} "${output}" PARENT_SCOPE)
endfunction()

set(man1 "${CMAKE_INSTALL_MANDIR}/man1")
troupe_add_manual(troupe.1 "${man1}" troupe troupe help --man)
troupe_add_manual(troupe "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" troupe troupe help --bash)
troupe_add_manual(_troupe "${CMAKE_INSTALL_DATADIR}/zsh/site-functions" troupe troupe help --zsh)

set(summary_troupec "compile contracts of Troupe to C, C++, Python and TypeScript")
set(summary_troupe-bench "measure the speed of Troupe")
foreach(program troupec troupe-bench)
    if(TARGET ${program})
        troupe_add_manual(
            ${program}.1 "${man1}" ${program} bash "${PROJECT_SOURCE_DIR}/cmake/help-to-man.sh" ${program}
            ${PROJECT_VERSION} "${summary_${program}}" ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:${program}>)
    endif()
endforeach()
add_custom_target(troupe-manuals ALL DEPENDS ${troupe_manuals})
