/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The driver gives a guest one membership after the other:
 *
 *     served --no link to a server--> away --a link--> served
 *                                      |
 *                                the core stops: all members are removed, and the link takes the next uid
 *                                      |
 *                                the link reports RENEWED: a new core joins --it is up--> served
 *
 * The other nodes see one member end and another begin, so their streams, credits and leases need no rule for this. */

#include "base/assert.h"
#include "base/clock.h"
#include "base/random.h"
#include "cluster/driver_state.h"
#include "cluster/limits.h"

troupe_err_t trp_driver_make_core(const trp_cluster_t *cluster, trp_cluster_options_t options,
                                  trp_cluster_core_t **ret_core)
{
    options.address = trp_link_address(cluster->link);
    options.saves_promise = cluster->options.hooks.on_promise != nullptr;
    options.wall_ms = trp_clock_wall_ms();
    TROUPE_TRY(trp_random_system(&options.random_seed, sizeof(options.random_seed)));
    return trp_cluster_core_create(&options, trp_clock_now(), ret_core);
}

bool trp_driver_is_former_self(const trp_cluster_t *cluster, uint64_t uid)
{
    return cluster->options.reconnects && trp_uid_succeeds(cluster->options.core.uid, uid);
}

/* A node that leaves reports no change. */
void trp_driver_check_away(trp_cluster_t *cluster)
{
    if (cluster->options.hooks.on_served == nullptr) {
        return;
    }

    pthread_mutex_lock(&cluster->mutex);
    const bool is_served = trp_cluster_core_is_served(cluster->core);
    const bool is_leaving = cluster->is_leaving;
    pthread_mutex_unlock(&cluster->mutex);

    if (is_served != cluster->is_served && !is_leaving) {
        cluster->is_served = is_served;
        cluster->options.hooks.on_served(cluster->options.hooks.context, cluster->d, is_served);
    }
}

/* The core has stopped, so its members no longer change. The link tells their watchers. */
static void reconnect_remove_members(trp_cluster_t *cluster, trp_dispatcher_t *d)
{
    const trp_cluster_hooks_t *hooks = &cluster->options.hooks;
    for (size_t i = 0; i < trp_cluster_core_len(cluster->core); i++) {
        troupe_member_event_t event = {.kind = TROUPE_MEMBER_EVENT_REMOVED};
        trp_cluster_core_view(cluster->core, trp_cluster_core_at(cluster->core, i), &event.member);
        event.member.state = TROUPE_MEMBER_REMOVED;
        if (!trp_uid_is_same_process(event.member.uid, cluster->runtime->uid)) {
            hooks->on_event(hooks->context, d, &event);
            trp_subscribers_tell(cluster, d, &event);
        }
    }
}

bool trp_driver_give_up(trp_cluster_t *cluster, trp_dispatcher_t *d, trp_stop_reason_t reason)
{
    trp_cluster_options_t *core = &cluster->options.core;
    if (!cluster->options.reconnects) {
        return false;
    }

    pthread_mutex_lock(&cluster->mutex);
    const uint64_t silence_ns = trp_cluster_core_silence(cluster->core);
    pthread_mutex_unlock(&cluster->mutex);

    trp_driver_check_away(cluster); /* Another thread's input may have stopped the core. */
    reconnect_remove_members(cluster, d);

    core->uid = trp_uid_next(core->uid);
    TRP_ASSERT(trp_uid_is_same_process(core->uid, cluster->runtime->uid));
    atomic_store(&cluster->runtime->member_uid, core->uid);

    cluster->options.hooks.on_away(cluster->options.hooks.context, d, reason, silence_ns, core);
    return trp_link_renew(cluster->link, core->uid) == TROUPE_OK;
}

/* Requires the mutex. The seeds come from the old core, because a file or DNS may have changed them. */
static troupe_err_t reconnect_replace_core(trp_cluster_t *cluster)
{
    trp_cluster_options_t options = cluster->options.core;
    TRP_ASSERT(options.uid == atomic_load(&cluster->runtime->member_uid));

    const char *seeds[TRP_CONTACTS_MAX];
    trp_cluster_seed_t seed;
    options.seeds = seeds;
    options.seeds_len = 0;
    for (size_t at = 0; trp_cluster_core_next_seed(cluster->core, &at, &seed);) {
        TRP_ASSERT(options.seeds_len < TRP_CONTACTS_MAX);
        seeds[options.seeds_len++] = seed.address;
    }

    trp_cluster_core_t *core = nullptr;
    TROUPE_TRY(trp_driver_make_core(cluster, options, &core));
    trp_cluster_core_destroy(&cluster->core);
    cluster->core = core;
    cluster->dials_len = 0;

    if (cluster->expects_leave) {
        trp_cluster_core_expect_leave(core, trp_clock_now());
    }
    if (cluster->is_leaving) {
        trp_cluster_core_leave(core, trp_clock_now());
    }

    trp_cluster_core_tick(core, trp_clock_now());
    return TROUPE_OK;
}

void trp_driver_renew(trp_cluster_t *cluster, trp_dispatcher_t *d)
{
    troupe_err_t err = TROUPE_OK;
    pthread_mutex_lock(&cluster->mutex);
    if (!cluster->is_stopped) {
        err = reconnect_replace_core(cluster);
    }
    pthread_mutex_unlock(&cluster->mutex);

    if (err != TROUPE_OK) {
        cluster->options.hooks.on_stop(cluster->options.hooks.context, d, TRP_STOP_DOWNED);
    }
}
