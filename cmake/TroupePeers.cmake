# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# What the benchmark compares Troupe with and what has to be built for that. `bench-peers` builds those
# programs whose libraries are there; nothing else needs them, so no other target does.

add_custom_target(bench-peers)

# Scripts, which only have to lie beside the benchmark.
configure_file("${PROJECT_SOURCE_DIR}/examples/orders/postgres.sh" troupe-bench-postgres COPYONLY)
configure_file("${PROJECT_SOURCE_DIR}/bench/peers/ws/server.js" troupe-bench-ws COPYONLY)

# The programs of `scripts/bench peers`: a harness, and a source for each system. Each links a shared library.
set(ZENOH_PREFIX "" CACHE PATH "Where zenoh-c is installed, for the peer benchmark")
set(TROUPE_RELEASES "" CACHE PATH "Has the source of each release, built in its folder 'optimized'")
add_custom_target(bench-topic-peers)

set(troupe_harness_peer bench/peers/topics/harness.c bench/alloc_count.c bench/histogram.c)
set(troupe_harness_node-peer bench/alloc_count.c)
set(troupe_harness_quiet bench/histogram.c)
set(troupe_harness_actors bench/peers/actors/loads.c)
set(troupe_harness_mix bench/peers/mix/mix.c)

# Adds the program troupe-HARNESS-SYSTEM. Further arguments are its libraries.
function(troupe_add_peer harness system source)
    set(name troupe-${harness}-${system})
    add_executable(${name} EXCLUDE_FROM_ALL bench/peers/${source} ${troupe_harness_${harness}})
    target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/bench")
    target_compile_options(${name} PRIVATE ${troupe_lto_options})
    target_link_options(${name} PRIVATE ${troupe_lto_options})
    target_link_libraries(${name} PRIVATE troupe_flags Threads::Threads m ${ARGN})
    add_dependencies(bench-topic-peers ${name})
endfunction()

# Adds that program for today's library, and for those of the listed releases that are built.
function(troupe_add_own_peers harness source)
    troupe_add_peer(${harness} troupe ${source} troupe_shared)
    foreach(version ${ARGN})
        set(release "${TROUPE_RELEASES}/${version}")
        set(name troupe-${harness}-${version})
        if(EXISTS "${release}/optimized/libtroupe.so")
            troupe_add_peer(${harness} ${version} ${source} "${release}/optimized/libtroupe.so")
            target_include_directories(${name} PRIVATE "${release}/include")
            target_compile_definitions(${name} PRIVATE $<$<VERSION_LESS:${version},0.3.0>:PEER_OLD_RELEASE>)
            # All releases have one soname, so the default search path would give the program today's library.
            set_target_properties(${name} PROPERTIES BUILD_RPATH "${release}/optimized")
        endif()
    endforeach()
endfunction()

troupe_add_own_peers(peer topics/troupe.c 0.1.0 0.2.0 0.3.0)
troupe_add_own_peers(node-peer topics/one_node.c 0.1.0 0.3.0)
troupe_add_own_peers(mix mix/troupe.c 0.3.0)
troupe_add_own_peers(quiet actors/quiet.c 0.3.0)
troupe_add_own_peers(actors actors/troupe.c 0.3.0)
if(TROUPE_TESTS)
    set_target_properties(troupe-mix-troupe PROPERTIES EXCLUDE_FROM_ALL OFF)
endif()
find_program(escript escript NO_CACHE)
if(escript)
    configure_file("${PROJECT_SOURCE_DIR}/bench/peers/actors/loads.erl" troupe-actors-erlang COPYONLY)
endif()
troupe_add_peer(peer tcp topics/tcp.c)
troupe_add_peer(peer zeromq topics/zeromq.c PkgConfig::TRP_ZMQ)
troupe_add_peer(mix zeromq mix/zeromq.c PkgConfig::TRP_ZMQ)
if(EXISTS "${TROUPE_RELEASES}/0.3.0/optimized/troupe-bench")
    file(CREATE_LINK "${TROUPE_RELEASES}/0.3.0/optimized/troupe-bench" "${PROJECT_BINARY_DIR}/troupe-bench-0.3.0" SYMBOLIC)
endif()
add_executable(troupe-bench-nats EXCLUDE_FROM_ALL bench/peers/nats/load.c)
target_link_libraries(troupe-bench-nats PRIVATE troupe_flags)
find_library(nats_library nats NO_CACHE)
if(nats_library)
    add_executable(troupe-bench-pull EXCLUDE_FROM_ALL bench/peers/nats/pull.c)
    target_link_libraries(troupe-bench-pull PRIVATE troupe_flags "${nats_library}")
    add_dependencies(troupe-bench-nats troupe-bench-pull)
    troupe_add_peer(peer nats topics/nats.c "${nats_library}")
    troupe_add_peer(mix nats mix/nats.c "${nats_library}")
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
    troupe_add_peer(peer zenoh topics/zenoh.c "${zenoh_library}")
    troupe_add_peer(mix zenoh mix/zenoh.c "${zenoh_library}")
    target_include_directories(troupe-mix-zenoh SYSTEM PRIVATE "${zenoh_headers}")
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

# Later releases of CAF have another API, and no atom.hpp.
find_library(caf_library caf_core NO_CACHE)
find_path(caf_headers caf/atom.hpp NO_CACHE)
if(caf_library AND caf_headers AND TARGET troupe-bench-cpp)
    add_executable(troupe-actors-caf EXCLUDE_FROM_ALL bench/peers/actors/caf.cpp ${troupe_harness_actors})
    set_target_properties(troupe-actors-caf PROPERTIES CXX_STANDARD 17 CXX_SCAN_FOR_MODULES OFF)
    target_compile_definitions(troupe-actors-caf PRIVATE _GNU_SOURCE)
    target_include_directories(troupe-actors-caf PRIVATE "${PROJECT_SOURCE_DIR}/bench" "${caf_headers}")
    target_compile_options(troupe-actors-caf PRIVATE ${troupe_lto_options})
    target_link_options(troupe-actors-caf PRIVATE ${troupe_lto_options})
    target_link_libraries(troupe-actors-caf PRIVATE "${caf_library}" Threads::Threads m)
    add_dependencies(bench-topic-peers troupe-actors-caf)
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
