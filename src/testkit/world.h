/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of the simulated world. The replaced functions have no argument that could carry it, so
 * it is global.
 *
 *     world --> host --> process --> fibers (its threads), ZeroMQ sockets
 *                 |--> routes to the other hosts
 *                 '--> files, clock, name service: these outlive a process
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_WORLD_H
#define TROUPE_TESTKIT_WORLD_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/store.h>
#include <troupe/testkit.h>

#include "base/hash.h"
#include "base/list.h"
#include "base/random.h"

#define TRP_WORLD_START_NS UINT64_C(3600000000000)     /* Code may take a time of 0 for "never". */
constexpr uint32_t TRP_WORLD_FIRST_IP = 0x0a000001;    /* 10.0.0.1 is host 0, until it moves. */
constexpr uint32_t TRP_WORLD_BALANCER_IP = 0x0a010001; /* 10.1.0.1 passes each connection to a random host. */
constexpr uint32_t TRP_WORLD_PRIVATE_IP = 0xac110002;  /* Every host behind NAT has 172.17.0.2. */

/* One direction between two hosts. */
typedef struct trp_world_route {
    uint64_t delay_ns;
    uint64_t bytes_per_s; /* The bandwidth of each connection; 0: no limit. */
    bool is_cut;
    uint8_t firewall; /* A troupe_sim_firewall_t, for the connections that the sender makes. */
    /* The sender's name server says that the receiver's name does not exist. */
    bool is_name_missing;
    uint32_t stale_ip; /* The address that this server last knew for the name; 0: none. */
} trp_world_route_t;

typedef struct trp_world_host {
    uint32_t index;
    /* Each two machines are network namespaces of one kernel. So only the boot id and the namespace together tell them
     * apart. */
    uint32_t machine;
    uint32_t ip;               /* 0: the machine is gone. */
    bool is_behind_nat;        /* `ip` is that of its router. */
    bool is_unlisted;          /* Neither the name service nor the balancer knows it. */
    bool is_replaced;          /* Its next process runs on a new machine. */
    uint64_t wake_delay_ns;    /* A thread waits up to so long for a processor. */
    trp_world_route_t *routes; /* By the index of the receiver. */
    trp_list_t files;
    /* The host's clock showed `clock_ns` at the world's time `clock_set_ns`, and drifts since. */
    uint64_t clock_ns;
    uint64_t clock_set_ns;
    int32_t drift_ppm;
    uint64_t lookup_delay_ns;
    bool lookup_fails;
    bool has_stale_names; /* Lookups answer with `stale_ip` of the routes. */
    uint64_t store_delay_ns;
    uint32_t store_answers_to_lose;
    bool store_is_out;
    troupe_store_t *store_copy; /* The store that the host reaches in place of the world's database, or NULL. */
} trp_world_host_t;

typedef struct trp_process {
    trp_world_host_t *host;
    bool is_frozen;  /* Paused or crashed: its fibers do not run. */
    bool is_crashed; /* It has no network. */
    trp_list_t held; /* Fibers that became ready while it was frozen. */
} trp_process_t;

typedef struct trp_world {
    uint64_t now;
    uint64_t busy_ns; /* The part of `now` that threads were charged for reading the clock. */
    trp_random_t random;
    trp_world_host_t *hosts; /* NULL: there is no simulation. */
    uint32_t hosts_len;
    troupe_store_t *store;        /* The database of all hosts, or NULL. */
    troupe_store_t *store_backup; /* Or NULL. */
    uint64_t wall_ahead_s;        /* A step of all wall clocks. */
    bool store_is_full;
    trp_list_t late_commits; /* Batches that are still on their way to it. */
    uint64_t switches;
    uint64_t bytes_sent;
    uint64_t trace_hash;
    uint64_t bytes_hash;
} trp_world_t;

extern trp_world_t trp_world;

void trp_world_open(uint64_t seed, uint32_t hosts_len);
void trp_world_close(void);

/* Prints why the simulation cannot go on, and aborts. */
[[noreturn]] void trp_world_abort(const char *reason);

/* Zeroed memory. Aborts if there is none. */
void *trp_world_alloc(size_t size);
/* Makes room for one more pointer in an array that has `len` of them. */
void *trp_world_grow(void *array, size_t len, size_t *capacity);

/* The host's monotonic clock. NULL stands for the test itself, which has the world's clock. */
uint64_t trp_world_clock(const trp_world_host_t *host);
/* The world's time at which the host's clock shows `clock_ns`, if its drift stays as it is. */
uint64_t trp_world_time_of(const trp_world_host_t *host, uint64_t clock_ns);
void trp_world_set_drift(trp_world_host_t *host, int32_t ppm);

/* The address that the host's own programs see. */
uint32_t trp_world_own_ip(const trp_world_host_t *host);
/* The fate of a new connection, by firewalls and NAT. */
troupe_sim_firewall_t trp_world_firewall(const trp_world_host_t *from, const trp_world_host_t *to);
/* The host that `from` reaches at that IPv4 address, or NULL. */
trp_world_host_t *trp_world_host_at(trp_world_host_t *from, uint32_t ip);
/* The IPv4 address that the name server of `from` has for a host, or for a host name; or 0. */
uint32_t trp_world_listed_ip(const trp_world_host_t *from, uint32_t index);
uint32_t trp_world_resolve(const trp_world_host_t *from, const char *name);
/* Makes the host's name server keep the answers that it has now, or ends that. */
void trp_world_set_stale(trp_world_host_t *host, bool is_stale);
/* An address that no host has. It may have been in use before. */
uint32_t trp_world_free_ip(void);

#endif
