/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/listener/address_limit.h"

#include <netinet/in.h>
#include <string.h>

#include "base/assert.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/random.h"

#define ADDRESS_LIMIT_NETWORK_SIZE 8u /* Bytes of an IPv6 address. */

typedef struct address_limit_key {
    sa_family_t family;
    uint8_t bytes[ADDRESS_LIMIT_NETWORK_SIZE];
} address_limit_key_t;

typedef struct address_limit_entry {
    struct address_limit_entry *next; /* Among the spare ones. */
    address_limit_key_t key;
    uint32_t count;
} address_limit_entry_t;

/* ---- addresses ------------------------------------------------------------------------------- */

static bool address_limit_key_of(const struct sockaddr *address, address_limit_key_t *ret_key)
{
    static const uint8_t mapped[12] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
    memset(ret_key, 0, sizeof(*ret_key));
    ret_key->family = address->sa_family;
    if (address->sa_family == AF_INET) {
        const struct sockaddr_in *in = (const void *)address;
        memcpy(ret_key->bytes, &in->sin_addr, sizeof(in->sin_addr));
        return true;
    }
    if (address->sa_family != AF_INET6) {
        return false;
    }
    const struct sockaddr_in6 *in6 = (const void *)address;
    const uint8_t *bytes = in6->sin6_addr.s6_addr;
    if (memcmp(bytes, mapped, sizeof(mapped)) == 0) {
        ret_key->family = AF_INET;
        memcpy(ret_key->bytes, bytes + sizeof(mapped), sizeof(struct in_addr));
    } else if (IN6_IS_ADDR_LINKLOCAL(&in6->sin6_addr)) { /* All of a link have the same network. */
        ret_key->family = AF_UNSPEC;
        memcpy(ret_key->bytes, bytes + ADDRESS_LIMIT_NETWORK_SIZE, ADDRESS_LIMIT_NETWORK_SIZE);
    } else {
        memcpy(ret_key->bytes, bytes, ADDRESS_LIMIT_NETWORK_SIZE);
    }
    return true;
}

static uint64_t address_limit_hash(const trp_address_limit_t *crowd, const address_limit_key_t *key)
{
    return trp_hash_bytes(key->bytes, sizeof(key->bytes), crowd->seed ^ key->family);
}

static bool address_limit_is(const void *peer, const void *key)
{
    const address_limit_entry_t *entry = peer;
    const address_limit_key_t *wanted = key;
    return entry->key.family == wanted->family &&
           memcmp(entry->key.bytes, wanted->bytes, sizeof(wanted->bytes)) == 0;
}

/* ---- counting -------------------------------------------------------------------------------- */

/* Addresses come and go with their connections: their entries are used again. */
static address_limit_entry_t *address_limit_entry_new(trp_address_limit_t *crowd,
                                                      const address_limit_key_t *key)
{
    address_limit_entry_t *entry = crowd->spare;
    if (entry != NULL) {
        crowd->spare = entry->next;
    } else {
        entry = trp_alloc(sizeof(*entry));
    }
    if (entry != NULL) {
        *entry = (address_limit_entry_t){.key = *key};
    }
    return entry;
}

static void address_limit_entry_put(trp_address_limit_t *crowd, address_limit_entry_t *entry)
{
    entry->next = crowd->spare;
    crowd->spare = entry;
}

static address_limit_entry_t *address_limit_add(trp_address_limit_t *crowd,
                                                const address_limit_key_t *key, uint64_t hash)
{
    if (trp_peer_table_reserve(&crowd->table) != TROUPE_OK) {
        return NULL;
    }
    address_limit_entry_t *entry = address_limit_entry_new(crowd, key);
    if (entry != NULL) {
        trp_peer_table_add(&crowd->table, hash, entry);
    }
    return entry;
}

static bool address_limit_count(trp_address_limit_t *crowd, const address_limit_key_t *key)
{
    uint64_t hash = address_limit_hash(crowd, key);
    address_limit_entry_t *entry = trp_peer_table_find(&crowd->table, hash, address_limit_is, key);
    entry = entry != NULL ? entry : address_limit_add(crowd, key, hash);
    if (entry == NULL || entry->count >= crowd->max) {
        return false;
    }
    entry->count++;
    return true;
}

bool trp_address_limit_enter(trp_address_limit_t *crowd, const struct sockaddr *address)
{
    address_limit_key_t key;
    if (crowd->max == 0 || !address_limit_key_of(address, &key)) {
        return true;
    }
    pthread_mutex_lock(&crowd->mutex);
    bool is_in = address_limit_count(crowd, &key);
    pthread_mutex_unlock(&crowd->mutex);
    return is_in;
}

void trp_address_limit_leave(trp_address_limit_t *crowd, const struct sockaddr *address)
{
    address_limit_key_t key;
    if (crowd->max == 0 || !address_limit_key_of(address, &key)) {
        return;
    }
    uint64_t hash = address_limit_hash(crowd, &key);
    pthread_mutex_lock(&crowd->mutex);
    address_limit_entry_t *entry = trp_peer_table_find(&crowd->table, hash, address_limit_is, &key);
    TRP_ASSERT(entry != NULL && entry->count > 0);
    if (--entry->count == 0) {
        trp_peer_table_remove(&crowd->table, hash, entry);
        address_limit_entry_put(crowd, entry);
    }
    pthread_mutex_unlock(&crowd->mutex);
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_address_limit_init(trp_address_limit_t *crowd, uint32_t max)
{
    memset(crowd, 0, sizeof(*crowd));
    (void)pthread_mutex_init(&crowd->mutex, NULL);
    (void)trp_random_system(&crowd->seed, sizeof(crowd->seed));
    crowd->max = max;
}

/* Whoever entered has left. */
void trp_address_limit_fini(trp_address_limit_t *crowd)
{
    TRP_ASSERT(crowd->table.len == 0);
    while (crowd->spare != NULL) {
        address_limit_entry_t *entry = crowd->spare;
        crowd->spare = entry->next;
        trp_free(entry);
    }
    trp_hash_table_fini(&crowd->table);
    (void)pthread_mutex_destroy(&crowd->mutex);
}
