/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The test kit's faults of hosts and of the network. */

#include "base/clock.h"
#include "testkit/connection.h"
#include "testkit/simulation.h"
#include "testkit/store/memory_store.h"
#include "testkit/store/store_client.h"

constexpr int FAULTS_DRIFT_PPM_MAX = 500000;

typedef enum faults_field {
    FAULTS_DELAY,
    FAULTS_BANDWIDTH,
    FAULTS_CUT,
    FAULTS_FIREWALL,
} faults_field_t;

static bool faults_is_choice(const troupe_sim_t *sim, uint32_t choice)
{
    const uint32_t index = choice == TROUPE_SIM_ALL ? 0 : choice;
    return trp_simulation_has(sim, index);
}

static bool faults_matches(uint32_t choice, uint32_t index)
{
    return choice == TROUPE_SIM_ALL || choice == index;
}

/* ---- hosts ----------------------------------------------------------------------------------- */

troupe_err_t troupe_sim_drift(troupe_sim_t *sim, uint32_t index, int32_t ppm)
{
    if (!faults_is_choice(sim, index) || ppm > FAULTS_DRIFT_PPM_MAX || ppm < -FAULTS_DRIFT_PPM_MAX) {
        return TROUPE_EINVAL;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        if (faults_matches(index, i)) {
            trp_world_set_drift(&trp_world.hosts[i], ppm);
        }
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_name_service(troupe_sim_t *sim, uint32_t index, uint32_t delay_ms, bool fails)
{
    if (!faults_is_choice(sim, index)) {
        return TROUPE_EINVAL;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        if (faults_matches(index, i)) {
            trp_world.hosts[i].lookup_delay_ns = trp_clock_from_ms(delay_ms);
            trp_world.hosts[i].lookup_fails = fails;
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_faults_remove_machine(troupe_sim_t *sim, uint32_t index)
{
    trp_connections_silence_host(&trp_world.hosts[index]);
    trp_world.hosts[index].ip = 0;
    return troupe_sim_crash(sim, index);
}

/* ---- the store ------------------------------------------------------------------------------- */

troupe_err_t troupe_sim_store_delay(troupe_sim_t *sim, uint32_t index, uint32_t delay_ms)
{
    if (!faults_is_choice(sim, index) || trp_world.store == nullptr) {
        return TROUPE_EINVAL;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        if (faults_matches(index, i)) {
            trp_world.hosts[i].store_delay_ns = trp_clock_from_ms(delay_ms);
        }
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_outage(troupe_sim_t *sim, uint32_t index, bool is_out)
{
    if (!faults_is_choice(sim, index) || trp_world.store == nullptr) {
        return TROUPE_EINVAL;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        if (faults_matches(index, i)) {
            trp_world.hosts[i].store_is_out = is_out;
        }
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_lose_answers(troupe_sim_t *sim, uint32_t index, uint32_t count)
{
    if (!faults_is_choice(sim, index) || trp_world.store == nullptr) {
        return TROUPE_EINVAL;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        if (faults_matches(index, i)) {
            trp_world.hosts[i].store_answers_to_lose = count;
        }
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_roll_back(troupe_sim_t *sim)
{
    if (troupe_sim_store(sim) == nullptr) {
        return TROUPE_EINVAL;
    }
    trp_memory_store_roll_back(trp_world.store);
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_full(troupe_sim_t *sim, bool is_full)
{
    if (troupe_sim_store(sim) == nullptr) {
        return TROUPE_EINVAL;
    }
    trp_world.store_is_full = is_full;
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_copy(troupe_sim_t *sim, uint32_t index, bool has_copy)
{
    if (!trp_simulation_has(sim, index) || trp_world.store == nullptr) {
        return TROUPE_EINVAL;
    }

    const troupe_store_t *original = has_copy ? trp_world.store : nullptr;
    trp_store_clients_copy(&trp_world.hosts[index].store_copy, original);
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_backup(troupe_sim_t *sim)
{
    if (troupe_sim_store(sim) == nullptr) {
        return TROUPE_EINVAL;
    }
    trp_store_clients_copy(&trp_world.store_backup, trp_world.store);
    return TROUPE_OK;
}

troupe_err_t troupe_sim_store_restore(troupe_sim_t *sim)
{
    if (troupe_sim_store(sim) == nullptr || trp_world.store_backup == nullptr) {
        return TROUPE_EINVAL;
    }
    trp_store_clients_copy(&trp_world.store, trp_world.store_backup);
    return TROUPE_OK;
}

/* ---- routes ---------------------------------------------------------------------------------- */

static void faults_set(trp_world_route_t *route, faults_field_t field, uint64_t value)
{
    switch (field) {
    case FAULTS_DELAY:
        route->delay_ns = value;
        break;
    case FAULTS_BANDWIDTH:
        trp_connections_set_bandwidth(route, value);
        break;
    case FAULTS_CUT:
        route->is_cut = value != 0;
        break;
    case FAULTS_FIREWALL:
        route->firewall = (uint8_t)value;
        break;
    }
}

/* A thousand hosts have a million routes, so a call visits only those that it sets. */
static uint32_t faults_first(uint32_t choice)
{
    return choice == TROUPE_SIM_ALL ? 0 : choice;
}

static uint32_t faults_end(uint32_t choice)
{
    return choice == TROUPE_SIM_ALL ? trp_world.hosts_len : choice + 1;
}

static troupe_err_t faults_set_routes(const troupe_sim_t *sim, uint32_t from, uint32_t to, faults_field_t field,
                                      uint64_t value)
{
    if (!faults_is_choice(sim, from) || !faults_is_choice(sim, to)) {
        return TROUPE_EINVAL;
    }

    for (uint32_t i = faults_first(from); i < faults_end(from); i++) {
        for (uint32_t j = faults_first(to); j < faults_end(to); j++) {
            if (i != j) {
                faults_set(&trp_world.hosts[i].routes[j], field, value);
            }
        }
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_delay(troupe_sim_t *sim, uint32_t from, uint32_t to, uint32_t delay_ms)
{
    return faults_set_routes(sim, from, to, FAULTS_DELAY, trp_clock_from_ms(delay_ms));
}

troupe_err_t troupe_sim_bandwidth(troupe_sim_t *sim, uint32_t from, uint32_t to, uint64_t bytes_per_s)
{
    return faults_set_routes(sim, from, to, FAULTS_BANDWIDTH, bytes_per_s);
}

troupe_err_t troupe_sim_cut(troupe_sim_t *sim, uint32_t from, uint32_t to, bool is_cut)
{
    return faults_set_routes(sim, from, to, FAULTS_CUT, is_cut);
}

troupe_err_t troupe_sim_heal(troupe_sim_t *sim)
{
    return troupe_sim_cut(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, false);
}

troupe_err_t troupe_sim_partition(troupe_sim_t *sim, const uint32_t *side, size_t len)
{
    if (sim == nullptr || (side == nullptr && len > 0)) {
        return TROUPE_EINVAL;
    }

    bool is_inside[TROUPE_SIM_NODES_MAX] = {};
    for (size_t i = 0; i < len; i++) {
        if (!trp_simulation_has(sim, side[i])) {
            return TROUPE_EINVAL;
        }
        is_inside[side[i]] = true;
    }

    for (uint32_t i = 0; i < trp_world.hosts_len; i++) {
        for (uint32_t j = 0; j < trp_world.hosts_len; j++) {
            if (is_inside[i] != is_inside[j]) {
                trp_world.hosts[i].routes[j].is_cut = true;
            }
        }
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_firewall(troupe_sim_t *sim, uint32_t from, uint32_t to, troupe_sim_firewall_t rule)
{
    if ((uint32_t)rule > TROUPE_SIM_REJECT) {
        return TROUPE_EINVAL;
    }
    return faults_set_routes(sim, from, to, FAULTS_FIREWALL, rule);
}

troupe_err_t troupe_sim_nat(troupe_sim_t *sim, uint32_t index, bool is_behind_nat)
{
    if (!trp_simulation_has(sim, index)) {
        return TROUPE_EINVAL;
    }
    if (trp_simulation_program(sim, index) != nullptr) {
        return TROUPE_EBUSY;
    }

    trp_world.hosts[index].is_behind_nat = is_behind_nat;
    return TROUPE_OK;
}

/* ---- connections ----------------------------------------------------------------------------- */

/* NULL stands for any host. */
static const trp_world_host_t *faults_host(uint32_t choice)
{
    return choice == TROUPE_SIM_ALL ? nullptr : &trp_world.hosts[choice];
}

static troupe_err_t faults_harm(const troupe_sim_t *sim, uint32_t from, uint32_t to, bool silently)
{
    if (!faults_is_choice(sim, from) || !faults_is_choice(sim, to)) {
        return TROUPE_EINVAL;
    }

    if (!trp_connections_harm(faults_host(from), faults_host(to), silently)) {
        return TROUPE_ENOENT;
    }
    return TROUPE_OK;
}

troupe_err_t troupe_sim_break_connection(troupe_sim_t *sim, uint32_t from, uint32_t to)
{
    return faults_harm(sim, from, to, false);
}

troupe_err_t troupe_sim_silence_connection(troupe_sim_t *sim, uint32_t from, uint32_t to)
{
    return faults_harm(sim, from, to, true);
}
