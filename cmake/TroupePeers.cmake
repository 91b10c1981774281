# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# What the benchmark compares Troupe with and what has to be built for that. `bench-peers` builds those
# programs whose libraries are there; nothing else needs them, so no other target does.

add_custom_target(bench-peers)

# Scripts, which only have to lie beside the benchmark.
configure_file("${PROJECT_SOURCE_DIR}/examples/orders/postgres.sh" troupe-bench-postgres COPYONLY)
configure_file("${PROJECT_SOURCE_DIR}/bench/peers/ws/server.js" troupe-bench-ws COPYONLY)

# The programs of `scripts/bench peers`: one harness, and a transport for each system. Each links a shared library.
set(ZENOH_PREFIX "" CACHE PATH "Where zenoh-c is installed, for the peer benchmark")
set(TROUPE_RELEASES "" CACHE PATH "Has the source of each release, built in its folder 'optimized'")
add_custom_target(bench-topic-peers)

function(troupe_add_topic_peer system transport)
    set(name troupe-peer-${system})
    add_executable(${name} EXCLUDE_FROM_ALL bench/peers/topics/${transport}.c bench/peers/topics/harness.c
                                            bench/alloc_count.c bench/histogram.c)
    target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/bench")
    target_compile_options(${name} PRIVATE ${troupe_lto_options})
    target_link_options(${name} PRIVATE ${troupe_lto_options})
    target_link_libraries(${name} PRIVATE troupe_flags Threads::Threads ${ARGN})
    add_dependencies(bench-topic-peers ${name})
endfunction()

# All releases have one soname, so the default search path would give the program today's library.
function(troupe_use_release target release)
    target_include_directories(${target} PRIVATE "${release}/include")
    set_target_properties(${target} PROPERTIES BUILD_RPATH "${release}/optimized")
endfunction()

troupe_add_topic_peer(troupe troupe troupe_shared)
troupe_add_topic_peer(zeromq zeromq PkgConfig::TRP_ZMQ)
troupe_add_topic_peer(tcp tcp)
foreach(version 0.1.0 0.2.0)
    set(release "${TROUPE_RELEASES}/${version}")
    if(EXISTS "${release}/optimized/libtroupe.so")
        troupe_add_topic_peer(${version} troupe "${release}/optimized/libtroupe.so")
        troupe_use_release(troupe-peer-${version} "${release}")
        target_compile_definitions(troupe-peer-${version} PRIVATE PEER_OLD_RELEASE)
    endif()
endforeach()
# The loads within one node have a program of their own.
function(troupe_add_node_peer system)
    add_executable(troupe-node-peer-${system} EXCLUDE_FROM_ALL bench/peers/topics/one_node.c bench/alloc_count.c)
    target_include_directories(troupe-node-peer-${system} PRIVATE "${PROJECT_SOURCE_DIR}/bench")
    target_link_libraries(troupe-node-peer-${system} PRIVATE troupe_flags Threads::Threads ${ARGN})
    add_dependencies(bench-topic-peers troupe-node-peer-${system})
endfunction()
troupe_add_node_peer(troupe troupe_shared)
if(TARGET troupe-peer-0.1.0)
    troupe_add_node_peer(0.1.0 "${TROUPE_RELEASES}/0.1.0/optimized/libtroupe.so")
    troupe_use_release(troupe-node-peer-0.1.0 "${TROUPE_RELEASES}/0.1.0")
endif()
add_executable(troupe-bench-nats EXCLUDE_FROM_ALL bench/peers/nats/load.c)
target_link_libraries(troupe-bench-nats PRIVATE troupe_flags)
find_library(nats_library nats NO_CACHE)
if(nats_library)
    troupe_add_topic_peer(nats nats "${nats_library}")
endif()
find_program(nats_server nats-server PATHS /usr/sbin NO_CACHE)
if(nats_library AND nats_server)
    add_executable(troupe-bench-jetstream EXCLUDE_FROM_ALL bench/peers/jetstream.c bench/worker.c bench/say.c)
    target_include_directories(troupe-bench-jetstream PRIVATE "${PROJECT_SOURCE_DIR}/bench")
    target_compile_definitions(troupe-bench-jetstream PRIVATE "JETSTREAM_SERVER=\"${nats_server}\"")
    target_link_libraries(troupe-bench-jetstream PRIVATE troupe_flags "${nats_library}")
    add_dependencies(troupe-bench troupe-bench-jetstream)
endif()
find_library(zenoh_library zenohc HINTS "${ZENOH_PREFIX}/lib" NO_CACHE)
find_path(zenoh_headers zenoh.h HINTS "${ZENOH_PREFIX}/include" NO_CACHE)
if(zenoh_library AND zenoh_headers)
    troupe_add_topic_peer(zenoh zenoh "${zenoh_library}")
    target_include_directories(troupe-peer-zenoh SYSTEM PRIVATE "${zenoh_headers}")
endif()

# <troupe/troupe.hpp> beside the C API.
include(CheckLanguage)
check_language(CXX)
if(NOT CMAKE_CXX_COMPILER)
    return()
endif()
if(TARGET troupe_shared AND NOT CMAKE_CROSSCOMPILING)
    enable_language(CXX)
    add_executable(troupe-bench-cpp EXCLUDE_FROM_ALL bench/cpp/tell.cpp)
    set_target_properties(troupe-bench-cpp PROPERTIES CXX_STANDARD 20 CXX_SCAN_FOR_MODULES OFF)
    target_link_libraries(troupe-bench-cpp PRIVATE troupe_shared)
    if(TROUPE_TESTS AND NOT TROUPE_SANITIZE)
        set_target_properties(troupe-bench-cpp PROPERTIES EXCLUDE_FROM_ALL OFF)
    endif()
endif()

# pkg-config takes seconds for gRPC, and pkg_check_modules would call it twenty times.
if(TROUPE_QUICK OR TROUPE_SANITIZE)
    return()
elseif(NOT TRP_GRPC_FLAGS)
    execute_process(COMMAND "${PKG_CONFIG_EXECUTABLE}" --cflags --libs grpc++ protobuf OUTPUT_VARIABLE flags ERROR_QUIET)
    separate_arguments(flags UNIX_COMMAND "${flags}")
    list(REMOVE_DUPLICATES flags)
    list(FILTER flags EXCLUDE REGEX "^-Wl,")
    set(TRP_GRPC_FLAGS "${flags}" CACHE INTERNAL "")
endif()
find_program(TROUPE_PROTOC protoc)
find_program(TROUPE_GRPC_PLUGIN grpc_cpp_plugin)
if(NOT TRP_GRPC_FLAGS OR NOT TROUPE_PROTOC OR NOT TROUPE_GRPC_PLUGIN)
    message(STATUS "troupe-bench-grpc is left out: gRPC for C++ or its compiler is missing")
    return()
endif()
enable_language(CXX)

set(peer_folder "${PROJECT_SOURCE_DIR}/bench/peers/grpc")
set(peer_generated "${PROJECT_BINARY_DIR}/generated/grpc")
set(peer_sources load.pb.cc load.pb.h load.grpc.pb.cc load.grpc.pb.h)
list(TRANSFORM peer_sources PREPEND "${peer_generated}/")
file(MAKE_DIRECTORY "${peer_generated}")
add_custom_command(
    OUTPUT ${peer_sources}
    COMMAND "${TROUPE_PROTOC}" "--proto_path=${peer_folder}" "--cpp_out=${peer_generated}"
            "--grpc_out=${peer_generated}" "--plugin=protoc-gen-grpc=${TROUPE_GRPC_PLUGIN}"
            "${peer_folder}/load.proto"
    DEPENDS "${peer_folder}/load.proto"
    VERBATIM)

add_executable(troupe-bench-grpc EXCLUDE_FROM_ALL
               "${peer_folder}/main.cpp" "${peer_folder}/server.cpp" "${peer_folder}/client.cpp"
               bench/worker.c bench/say.c ${peer_sources})
target_compile_features(troupe-bench-grpc PRIVATE cxx_std_17)
target_compile_definitions(troupe-bench-grpc PRIVATE _GNU_SOURCE)
set(flags ${TRP_GRPC_FLAGS})
list(FILTER flags INCLUDE REGEX "^-[DI]")
target_compile_options(troupe-bench-grpc PRIVATE -Wall -Wextra ${flags})
target_include_directories(troupe-bench-grpc PRIVATE "${PROJECT_SOURCE_DIR}/bench")
target_include_directories(troupe-bench-grpc SYSTEM PRIVATE "${peer_generated}")
target_link_libraries(troupe-bench-grpc PRIVATE ${TRP_GRPC_FLAGS})
add_dependencies(bench-peers troupe-bench-grpc)
