# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# `cmake --install`: headers, libraries, programs, the JavaScript client, a CMake package and pkg-config files.

include(CMakePackageConfigHelpers)

install(DIRECTORY "${PROJECT_SOURCE_DIR}/include/troupe" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}"
        FILES_MATCHING PATTERN "*.h" PATTERN "*.hpp")
if(NOT TROUPE_SANITIZE)
    install(TARGETS troupe_shared ${troupe_engines} EXPORT troupe-shared
            LIBRARY DESTINATION "${CMAKE_INSTALL_LIBDIR}")
endif()
install(TARGETS troupe_static EXPORT troupe-static
        ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
set(troupe_pc_files troupe.pc)
if(TARGET troupe_sim)
    list(APPEND troupe_pc_files troupe-sim.pc)
    install(TARGETS troupe_sim EXPORT troupe-static ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}")
endif()

set(troupe_package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/troupe")
if(NOT TROUPE_SANITIZE)
    install(EXPORT troupe-shared NAMESPACE troupe:: DESTINATION "${troupe_package_dir}")
endif()
install(EXPORT troupe-static NAMESPACE troupe:: DESTINATION "${troupe_package_dir}")
if(TROUPE_TOOLS AND TARGET troupec)
    install(EXPORT troupe-tools NAMESPACE troupe:: DESTINATION "${troupe_package_dir}")
    install(FILES "${PROJECT_SOURCE_DIR}/cmake/TroupeContract.cmake"
            DESTINATION "${troupe_package_dir}")
endif()
set(troupe_js_dir "${CMAKE_INSTALL_DATADIR}/troupe/js")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/clients/js/" DESTINATION "${troupe_js_dir}"
        PATTERN test EXCLUDE PATTERN node_modules EXCLUDE PATTERN README.md EXCLUDE) # The manual has that page.
install(FILES "${PROJECT_SOURCE_DIR}/cmake/TroupePage.cmake" DESTINATION "${troupe_package_dir}")
configure_package_config_file(
    "${PROJECT_SOURCE_DIR}/cmake/troupeConfig.cmake.in"
    "${PROJECT_BINARY_DIR}/troupeConfig.cmake" INSTALL_DESTINATION "${troupe_package_dir}"
    PATH_VARS troupe_js_dir)
write_basic_package_version_file("${PROJECT_BINARY_DIR}/troupeConfigVersion.cmake"
                                 COMPATIBILITY SameMajorVersion)
install(FILES "${PROJECT_BINARY_DIR}/troupeConfig.cmake"
              "${PROJECT_BINARY_DIR}/troupeConfigVersion.cmake"
        DESTINATION "${troupe_package_dir}")

if(IS_ABSOLUTE "${CMAKE_INSTALL_LIBDIR}")
    set(troupe_pc_prefix "${CMAKE_INSTALL_PREFIX}")
else()
    # Relative to the file itself: `cmake --install --prefix` may choose another place than configuring did.
    file(RELATIVE_PATH troupe_pc_prefix "/prefix/${CMAKE_INSTALL_LIBDIR}/pkgconfig" "/prefix")
    string(REGEX REPLACE "/$" "" troupe_pc_prefix "\${pcfiledir}/${troupe_pc_prefix}")
endif()
foreach(kind LIBDIR INCLUDEDIR BINDIR)
    cmake_path(APPEND troupe_pc_${kind} "\${prefix}" "${CMAKE_INSTALL_${kind}}") # An absolute folder stays as it is.
endforeach()
list(JOIN troupe_private_modules ", " troupe_pc_requires)
list(JOIN TRP_MSGPACK_LDFLAGS " " troupe_pc_libraries)
set(troupe_pc_static_requires "${troupe_pc_requires}")
set(troupe_pc_static_libraries "${troupe_pc_libraries}")
# On Debian, libzmq's static flags have "libprotokit.a" without a folder. Corrected flags then replace the module.
list(TRANSFORM TRP_ZMQ_STATIC_LDFLAGS REPLACE "^lib([^/]+)[.]a$" "-l\\1" OUTPUT_VARIABLE flags)
if(NOT flags STREQUAL TRP_ZMQ_STATIC_LDFLAGS)
    string(REGEX REPLACE "^libzmq(, )?" "" troupe_pc_static_requires "${troupe_pc_requires}")
    string(JOIN " " troupe_pc_static_libraries ${TRP_MSGPACK_LDFLAGS} ${flags})
endif()
foreach(file IN LISTS troupe_pc_files)
    configure_file("${PROJECT_SOURCE_DIR}/cmake/${file}.in" "${PROJECT_BINARY_DIR}/${file}" @ONLY)
    install(FILES "${PROJECT_BINARY_DIR}/${file}" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig")
endforeach()

# The manual links to these.
install(DIRECTORY "${PROJECT_SOURCE_DIR}/examples" "${PROJECT_SOURCE_DIR}/deploy" DESTINATION "${CMAKE_INSTALL_DOCDIR}"
        OPTIONAL USE_SOURCE_PERMISSIONS PATTERN node_modules EXCLUDE PATTERN "*.key" EXCLUDE
        PATTERN monitor.token EXCLUDE)
install(CODE "include([[${PROJECT_SOURCE_DIR}/cmake/InstallManual.cmake]])
              troupe_install_manual([[${PROJECT_SOURCE_DIR}]] [[${CMAKE_INSTALL_DOCDIR}]])")
if(EXISTS "${PROJECT_SOURCE_DIR}/LICENSE")
    install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION "${CMAKE_INSTALL_DOCDIR}")
endif()
