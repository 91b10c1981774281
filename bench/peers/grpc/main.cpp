// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// troupe-bench-grpc: started by troupe-bench, twice.

#include <cstdio>
#include <cstring>

#include "peer.h"

int main(int argc, char **argv)
{
    const int orders_fd = 3;
    if (argc == 3 && std::strcmp(argv[2], BENCH_PEER_SERVER) == 0) {
        return bench_grpc_serve(orders_fd);
    }
    if (argc == 3 && std::strcmp(argv[2], BENCH_PEER_CLIENT) == 0) {
        return bench_grpc_call(orders_fd);
    }
    (void)std::fprintf(stderr, "troupe-bench-grpc: troupe-bench starts it\n");
    return 2;
}
