/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/crowd.h"

#include <netinet/in.h>
#include <string.h>

#include "base/assert.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/random.h"

#define CROWD_NETWORK_SIZE 8u /* Bytes of an IPv6 address. */

typedef struct crowd_key {
    sa_family_t family;
    uint8_t bytes[CROWD_NETWORK_SIZE];
} crowd_key_t;

typedef struct crowd_entry {
    struct crowd_entry *next; /* Among the spare ones. */
    crowd_key_t key;
    uint32_t count;
} crowd_entry_t;

/* ---- addresses ------------------------------------------------------------------------------- */

static bool crowd_key_of(const struct sockaddr *address, crowd_key_t *ret_key)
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
        memcpy(ret_key->bytes, bytes + CROWD_NETWORK_SIZE, CROWD_NETWORK_SIZE);
    } else {
        memcpy(ret_key->bytes, bytes, CROWD_NETWORK_SIZE);
    }
    return true;
}

static uint64_t crowd_hash(const trp_crowd_t *crowd, const crowd_key_t *key)
{
    return trp_hash_bytes(key->bytes, sizeof(key->bytes), crowd->seed ^ key->family);
}

static bool crowd_is(const void *peer, const void *key)
{
    const crowd_entry_t *entry = peer;
    const crowd_key_t *wanted = key;
    return entry->key.family == wanted->family &&
           memcmp(entry->key.bytes, wanted->bytes, sizeof(wanted->bytes)) == 0;
}

/* ---- counting -------------------------------------------------------------------------------- */

/* Addresses come and go with their connections: their entries are used again. */
static crowd_entry_t *crowd_entry_new(trp_crowd_t *crowd, const crowd_key_t *key)
{
    crowd_entry_t *entry = crowd->spare;
    if (entry != NULL) {
        crowd->spare = entry->next;
    } else {
        entry = trp_alloc(sizeof(*entry));
    }
    if (entry != NULL) {
        *entry = (crowd_entry_t){.key = *key};
    }
    return entry;
}

static void crowd_entry_put(trp_crowd_t *crowd, crowd_entry_t *entry)
{
    entry->next = crowd->spare;
    crowd->spare = entry;
}

static crowd_entry_t *crowd_add(trp_crowd_t *crowd, const crowd_key_t *key, uint64_t hash)
{
    if (trp_peer_table_reserve(&crowd->table) != TROUPE_OK) {
        return NULL;
    }
    crowd_entry_t *entry = crowd_entry_new(crowd, key);
    if (entry != NULL) {
        trp_peer_table_add(&crowd->table, hash, entry);
    }
    return entry;
}

static bool crowd_count(trp_crowd_t *crowd, const crowd_key_t *key)
{
    uint64_t hash = crowd_hash(crowd, key);
    crowd_entry_t *entry = trp_peer_table_find(&crowd->table, hash, crowd_is, key);
    entry = entry != NULL ? entry : crowd_add(crowd, key, hash);
    if (entry == NULL || entry->count >= crowd->max) {
        return false;
    }
    entry->count++;
    return true;
}

bool trp_crowd_enter(trp_crowd_t *crowd, const struct sockaddr *address)
{
    crowd_key_t key;
    if (crowd->max == 0 || !crowd_key_of(address, &key)) {
        return true;
    }
    pthread_mutex_lock(&crowd->mutex);
    bool is_in = crowd_count(crowd, &key);
    pthread_mutex_unlock(&crowd->mutex);
    return is_in;
}

void trp_crowd_leave(trp_crowd_t *crowd, const struct sockaddr *address)
{
    crowd_key_t key;
    if (crowd->max == 0 || !crowd_key_of(address, &key)) {
        return;
    }
    uint64_t hash = crowd_hash(crowd, &key);
    pthread_mutex_lock(&crowd->mutex);
    crowd_entry_t *entry = trp_peer_table_find(&crowd->table, hash, crowd_is, &key);
    TRP_ASSERT(entry != NULL && entry->count > 0);
    if (--entry->count == 0) {
        trp_peer_table_remove(&crowd->table, hash, entry);
        crowd_entry_put(crowd, entry);
    }
    pthread_mutex_unlock(&crowd->mutex);
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_crowd_init(trp_crowd_t *crowd, uint32_t max)
{
    memset(crowd, 0, sizeof(*crowd));
    (void)pthread_mutex_init(&crowd->mutex, NULL);
    (void)trp_random_system(&crowd->seed, sizeof(crowd->seed));
    crowd->max = max;
}

/* Whoever entered has left. */
void trp_crowd_fini(trp_crowd_t *crowd)
{
    TRP_ASSERT(crowd->table.len == 0);
    while (crowd->spare != NULL) {
        crowd_entry_t *entry = crowd->spare;
        crowd->spare = entry->next;
        trp_free(entry);
    }
    trp_peer_table_fini(&crowd->table);
    (void)pthread_mutex_destroy(&crowd->mutex);
}
