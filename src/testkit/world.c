/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hosts, their clocks and their names. */

#include "testkit/world.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"

constexpr int64_t WORLD_MILLION = 1000000;
constexpr uint32_t WORLD_SPARE_IPS = 250;

trp_world_t trp_world;

void trp_world_open(uint64_t seed, uint32_t hosts_len)
{
    trp_world = (trp_world_t){.now = TRP_WORLD_START_NS, .hosts_len = hosts_len};
    trp_list_init(&trp_world.late_commits);
    trp_random_seed(&trp_world.random, seed);
    trp_world.hosts = trp_world_alloc(hosts_len * sizeof(trp_world_host_t));

    for (uint32_t i = 0; i < hosts_len; i++) {
        trp_world_host_t *host = &trp_world.hosts[i];
        host->index = i;
        host->machine = i;
        host->ip = TRP_WORLD_FIRST_IP + i;
        host->routes = trp_world_alloc(hosts_len * sizeof(trp_world_route_t));
        trp_list_init(&host->files);
    }
}

void trp_world_close(void)
{
    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        trp_free(trp_world.hosts[i].routes);
    }
    trp_free(trp_world.hosts);
    trp_world.hosts = nullptr;
    trp_world.hosts_len = 0;
}

void trp_world_abort(const char *reason)
{
    (void)fprintf(stderr, "troupe simulator: %s\n", reason);
    abort();
}

void *trp_world_alloc(size_t size)
{
    void *block = trp_calloc(1, size);
    if (block == nullptr) {
        trp_world_abort("out of memory");
    }
    return block;
}

void *trp_world_grow(void *array, size_t len, size_t *capacity)
{
    if (len < *capacity) {
        return array;
    }

    *capacity = 2 * len + 64;
    void *larger = trp_realloc(array, *capacity * sizeof(void *));
    if (larger == nullptr) {
        trp_world_abort("out of memory");
    }
    return larger;
}

/* ---- clocks ---------------------------------------------------------------------------------- */

/* value * times / over, without an overflow in between. */
static uint64_t world_scale(uint64_t value, uint64_t times, uint64_t over)
{
    return value / over * times + value % over * times / over;
}

uint64_t trp_world_clock(const trp_world_host_t *host)
{
    if (host == nullptr) {
        return trp_world.now;
    }
    return host->clock_ns +
           world_scale(trp_world.now - host->clock_set_ns, (uint64_t)(WORLD_MILLION + host->drift_ppm), WORLD_MILLION);
}

uint64_t trp_world_time_of(const trp_world_host_t *host, uint64_t clock_ns)
{
    uint64_t clock = trp_world_clock(host);
    if (clock_ns <= clock) {
        return trp_world.now;
    }

    uint64_t left = clock_ns - clock;
    if (host != nullptr && host->drift_ppm != 0 && left < TRP_CLOCK_NEVER / 4) {
        left = world_scale(left, WORLD_MILLION, (uint64_t)(WORLD_MILLION + host->drift_ppm)) + 2;
    }

    return trp_clock_add(trp_world.now, left);
}

void trp_world_set_drift(trp_world_host_t *host, int32_t ppm)
{
    host->clock_ns = trp_world_clock(host);
    host->clock_set_ns = trp_world.now;
    host->drift_ppm = ppm;
}

/* ---- addresses ------------------------------------------------------------------------------- */

uint32_t trp_world_own_ip(const trp_world_host_t *host)
{
    return host->is_behind_nat ? TRP_WORLD_PRIVATE_IP : host->ip;
}

troupe_sim_firewall_t trp_world_firewall(const trp_world_host_t *from, const trp_world_host_t *to)
{
    if (to->is_behind_nat && from != to) {
        return TROUPE_SIM_DROP;
    }
    return from->routes[to->index].firewall;
}

static trp_world_host_t *world_balance(void)
{
    trp_world_host_t *chosen = nullptr;
    uint64_t seen = 0;
    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        trp_world_host_t *host = &trp_world.hosts[i];
        if (host->ip == 0 || host->is_unlisted || host->is_behind_nat) {
            continue;
        }

        /* The n-th candidate replaces the choice with a chance of 1 in n, so all are equally likely. */
        seen++;
        if (trp_random_below(&trp_world.random, seen) == 0) {
            chosen = host;
        }
    }

    return chosen;
}

trp_world_host_t *trp_world_host_at(trp_world_host_t *from, uint32_t ip)
{
    const bool is_own_private_ip = ip == TRP_WORLD_PRIVATE_IP && from != nullptr && from->is_behind_nat;
    if (ip >> 24 == IN_LOOPBACKNET || is_own_private_ip) {
        return from;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len && ip != 0; i++) {
        if (trp_world.hosts[i].ip == ip) {
            return &trp_world.hosts[i];
        }
    }

    if (ip != TRP_WORLD_BALANCER_IP) {
        return nullptr;
    }
    return world_balance();
}

uint32_t trp_world_free_ip(void)
{
    for (;;) {
        const uint32_t len = trp_world.hosts_len;
        const uint32_t ip =
            TRP_WORLD_FIRST_IP + len + (uint32_t)trp_random_below(&trp_world.random, len + WORLD_SPARE_IPS);
        if (trp_world_host_at(nullptr, ip) == nullptr) {
            return ip;
        }
    }
}

/* ---- names ----------------------------------------------------------------------------------- */

uint32_t trp_world_listed_ip(const trp_world_host_t *from, uint32_t index)
{
    const trp_world_host_t *host = &trp_world.hosts[index];
    if (host->is_behind_nat) {
        return from == host ? TRP_WORLD_PRIVATE_IP : 0;
    }
    if (from->routes[index].is_name_missing) {
        return 0;
    }
    if (from->has_stale_names) {
        return from->routes[index].stale_ip;
    }
    if (host->is_unlisted || host->is_replaced) {
        return 0;
    }

    return host->ip;
}

uint32_t trp_world_resolve(const trp_world_host_t *from, const char *name)
{
    char known[32];
    const unsigned long index = strtoul(name + strcspn(name, "0123456789"), nullptr, 10);
    (void)trp_text_format(known, sizeof(known), "node%lu", index);
    if (index < trp_world.hosts_len && strcmp(name, known) == 0) {
        return trp_world_listed_ip(from, (uint32_t)index);
    }
    if (strcmp(name, "localhost") == 0) {
        return INADDR_LOOPBACK;
    }
    return 0;
}

void trp_world_set_stale(trp_world_host_t *host, bool is_stale)
{
    for (uint32_t i = 0; i < trp_world.hosts_len && !host->has_stale_names; i++) {
        host->routes[i].stale_ip = trp_world_listed_ip(host, i);
    }
    host->has_stale_names = is_stale;
}
