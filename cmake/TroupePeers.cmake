# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# What the benchmark compares Troupe with and what has to be built for that. `bench-peers` builds those
# programs whose libraries are there; nothing else needs them, so no other target does.

add_custom_target(bench-peers)

# A script, which only has to lie beside the benchmark.
configure_file("${PROJECT_SOURCE_DIR}/bench/peers/ws/server.js" troupe-bench-ws COPYONLY)

pkg_check_modules(GRPCPP QUIET IMPORTED_TARGET grpc++ protobuf)
find_program(TROUPE_PROTOC protoc)
find_program(TROUPE_GRPC_PLUGIN grpc_cpp_plugin)
if(NOT GRPCPP_FOUND OR NOT TROUPE_PROTOC OR NOT TROUPE_GRPC_PLUGIN)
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
target_compile_options(troupe-bench-grpc PRIVATE -Wall -Wextra)
target_include_directories(troupe-bench-grpc PRIVATE "${PROJECT_SOURCE_DIR}/bench")
target_include_directories(troupe-bench-grpc SYSTEM PRIVATE "${peer_generated}")
target_link_libraries(troupe-bench-grpc PRIVATE PkgConfig::GRPCPP)
add_dependencies(bench-peers troupe-bench-grpc)
