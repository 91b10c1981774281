# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The libraries that Troupe stands on; docs/internals/dependencies.md says why each. scripts/bootstrap installs
# their packages.

find_package(PkgConfig REQUIRED)
# From its cache, CMake 3.25 gives libzmq's -isystem flags in another form, and a second configure would rebuild all.
unset(ZMQ_FOUND CACHE)
pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET libzmq>=4.3)
# The C library of MessagePack goes by three names.
pkg_search_module(MSGPACK REQUIRED IMPORTED_TARGET msgpack-c msgpackc msgpack)
# Debian 13's module has an include folder that is relative to its prefix, and CMake refuses that.
list(TRANSFORM MSGPACK_INCLUDE_DIRS PREPEND "${MSGPACK_PREFIX}/" REGEX "^[^/]" OUTPUT_VARIABLE folders)
set_property(TARGET PkgConfig::MSGPACK PROPERTY INTERFACE_INCLUDE_DIRECTORIES "")
foreach(folder IN LISTS folders)
    if(IS_DIRECTORY "${folder}")
        target_include_directories(PkgConfig::MSGPACK INTERFACE "${folder}")
    endif()
endforeach()
# YAML for the node's configuration, JSON for the admin socket and the tools, TLS and hashes.
pkg_check_modules(FYAML IMPORTED_TARGET libfyaml)
pkg_check_modules(CJSON IMPORTED_TARGET libcjson)
pkg_check_modules(CRYPTO IMPORTED_TARGET libcrypto>=3.0)
pkg_check_modules(SSL IMPORTED_TARGET libssl>=3.0)

pkg_check_modules(ZLIB IMPORTED_TARGET zlib)
pkg_check_modules(LLHTTP QUIET IMPORTED_TARGET libllhttp)
pkg_check_modules(HIREDIS IMPORTED_TARGET hiredis>=0.14)
if(HIREDIS_FOUND)
    # Its module would change off_t, and put headers as plain as read.h on the path of every source.
    set_target_properties(
        PkgConfig::HIREDIS PROPERTIES INTERFACE_COMPILE_OPTIONS ""
                                      INTERFACE_INCLUDE_DIRECTORIES "${HIREDIS_PREFIX}/include")
endif()
find_path(UTHASH_INCLUDE_DIR uthash.h REQUIRED)

# For a consumer of the static library: what it must link and what troupe.pc requires privately.
# MessagePack is named by its flags, so that its include folder does not reach a consumer.
set(troupe_private_modules libzmq)
set(troupe_private_libraries zmq ${MSGPACK_LIBRARIES})
set(troupe_dependencies PkgConfig::ZMQ PkgConfig::MSGPACK)

# The others are linked if a source of the library asks for them.
set(troupe_all_sources "")
foreach(room IN LISTS TROUPE_ROOMS)
    file(GLOB_RECURSE room_sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/src/${room}/*.c")
    list(APPEND troupe_all_sources ${room_sources})
endforeach()
list(FILTER troupe_all_sources EXCLUDE REGEX "/testkit/(store/)?[^/]*$") # That is libtroupe-sim (TroupeSim.cmake).
list(FILTER troupe_all_sources EXCLUDE REGEX "/store/(engine\\.c|(sqlite|postgres)/[^/]*)$") # TroupeStore.cmake
if(NOT TROUPE_HUB)
    # The checkout itself may lie below a folder src/hub, so the files are listed instead of matched.
    file(GLOB_RECURSE hub_sources "${PROJECT_SOURCE_DIR}/src/./hub/*.c" "${PROJECT_SOURCE_DIR}/src/hub/*.c")
    list(REMOVE_ITEM troupe_all_sources ${hub_sources})
elseif(NOT TROUPE_REDIS)
    list(FILTER troupe_all_sources EXCLUDE REGEX "/hub/backplane/redis[^/]*$")
endif()
if(NOT TROUPE_NATS)
    list(FILTER troupe_all_sources EXCLUDE REGEX "/nats/[^/]*$")
endif()
function(troupe_uses_header header ret_uses)
    set(uses FALSE)
    foreach(source IN LISTS troupe_all_sources)
        file(STRINGS "${source}" lines REGEX "^#include <${header}>")
        if(lines)
            set(uses TRUE)
        endif()
    endforeach()
    set(${ret_uses} ${uses} PARENT_SCOPE)
endfunction()

macro(troupe_add_optional header module prefix library)
    troupe_uses_header("${header}" uses)
    if(uses)
        if(NOT ${prefix}_FOUND)
            message(FATAL_ERROR "${module} is missing: run scripts/bootstrap")
        endif()
        list(APPEND troupe_private_modules ${module})
        list(APPEND troupe_private_libraries ${library})
        list(APPEND troupe_dependencies PkgConfig::${prefix})
    endif()
endmacro()

if(TROUPE_YAML)
    troupe_add_optional("libfyaml\\.h" libfyaml FYAML fyaml)
endif()
troupe_add_optional("cjson/cJSON\\.h" libcjson CJSON cjson)
troupe_add_optional("openssl/ssl\\.h" libssl SSL ssl)
troupe_add_optional("openssl/.*\\.h" libcrypto CRYPTO crypto)
if(TROUPE_DEFLATE)
    troupe_add_optional("zlib\\.h" zlib ZLIB z)
endif()
if(TROUPE_NATS)
    pkg_check_modules(CRYPT REQUIRED libcrypt) # Only its header: the library is loaded at run time.
endif()
troupe_add_optional("hiredis/hiredis\\.h" hiredis HIREDIS hiredis)

# Debian 12 has llhttp as sources only, in the package that its Node.js is built with.
if(LLHTTP_FOUND)
    troupe_add_optional("llhttp\\.h" libllhttp LLHTTP llhttp)
else()
    find_path(LLHTTP_SOURCE_DIR llhttp.c PATHS /usr/share/llhttp)
    find_path(LLHTTP_HEADER_DIR llhttp.h PATHS /usr/share/include/llhttp)
    if(NOT LLHTTP_SOURCE_DIR OR NOT LLHTTP_HEADER_DIR)
        message(FATAL_ERROR "llhttp is missing: run scripts/bootstrap")
    endif()
    file(GLOB llhttp_sources "${LLHTTP_SOURCE_DIR}/*.c")
    # Its functions get our prefix, so that a program can link the static library beside its own llhttp.
    set(llhttp_names "")
    foreach(source IN LISTS llhttp_sources)
        file(READ "${source}" text)
        string(REGEX MATCHALL "llhttp_[a-z0-9_]+\\(" names "${text}")
        list(APPEND llhttp_names ${names})
    endforeach()
    list(REMOVE_DUPLICATES llhttp_names)
    list(TRANSFORM llhttp_names REPLACE "(.+)\\(" "#define \\1 trp_\\1\n")
    string(CONCAT llhttp_names ${llhttp_names})
    set(llhttp_renames "${PROJECT_BINARY_DIR}/generated/llhttp_names.h")
    file(CONFIGURE OUTPUT "${llhttp_renames}" CONTENT "${llhttp_names}")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${llhttp_sources})
    set_source_files_properties(
        ${llhttp_sources} "${PROJECT_SOURCE_DIR}/src/net/gateway/websocket/http.c"
        PROPERTIES COMPILE_FLAGS "-isystem ${LLHTTP_HEADER_DIR} -DLLHTTP_STRICT_MODE=1 -include \"${llhttp_renames}\"")
    set_source_files_properties(${llhttp_sources} PROPERTIES COMPILE_OPTIONS "-w;-O1;-fno-lto")
    list(APPEND troupe_all_sources ${llhttp_sources})
endif()
