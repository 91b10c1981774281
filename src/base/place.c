/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/place.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/hash.h"
#include "base/memory.h"

constexpr size_t PLACE_BOOT_SIZE = 36; /* A UUID. A sandbox may show an empty file instead. */

/* A name may stand for another address at the next start, and port 0 for another port. */
static bool place_is_fixed(const char *host, uint16_t port)
{
    if (port == 0) {
        return false;
    }

    struct in6_addr address;
    return strcmp(host, "*") == 0 || inet_pton(AF_INET, host, &address) == 1 ||
           inet_pton(AF_INET6, host, &address) == 1;
}

/* The kernel reuses the number of a namespace, but only after the last socket in it has closed. */
uint64_t trp_place_make_uid(uint64_t random, const char *host, uint16_t port, const char *advertised)
{
    struct stat network;
    if (!place_is_fixed(host, port) || stat(TRP_PLACE_NAMESPACE_PATH, &network) != 0) {
        return random;
    }

    TRP_CLEANUP(trp_free_p) char *boot = nullptr;
    size_t size = 0;
    if (trp_file_read(TRP_PLACE_BOOT_PATH, 2 * PLACE_BOOT_SIZE, &boot, &size) != TROUPE_OK || size < PLACE_BOOT_SIZE) {
        return random;
    }

    uint64_t place = trp_hash_bytes(boot, size, trp_hash_u64(network.st_ino));
    place = trp_hash_bytes(host, strlen(host), trp_hash_u64(place + port));
    place = trp_hash_bytes(advertised, strlen(advertised), place);
    return (place & TRP_PLACE_MASK) | (random & ~TRP_PLACE_MASK);
}
