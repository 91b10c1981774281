/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Guardians are the actors at the top of the tree. Only the node may end them or the children of /system. */

#include <sched.h>
#include <time.h>

#include "actor/events.h"
#include "actor/lifecycle/spawn.h"
#include "base/clock.h"
#include "base/cond.h"

/* ---- starting -- ------------------------------------------------------------------------------ */

static troupe_err_t guardian_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK; /* Mail is ignored, but counts as taken. */
}

static const troupe_behavior_t guardian_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.guardian",
    .receive = guardian_receive,
};

troupe_err_t trp_guardians_spawn(trp_dispatcher_t *d)
{
    trp_runtime_t *runtime = d->runtime;
    const struct {
        const char *name;
        uint64_t *id;
    } guardians[] = {{"user", &runtime->guardian_user},
                     {"system", &runtime->guardian_system},
                     {"temp", &trp_runtime_core(runtime)->guardian_temp},
                     {"remote", &trp_runtime_core(runtime)->guardian_remote}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(guardians); i++) {
        TROUPE_TRY(trp_spawn_guardian(d, &guardian_behavior, guardians[i].name, guardians[i].id));
    }
    return TROUPE_OK;
}

void trp_guardian_ended(trp_runtime_t *runtime, uint64_t id)
{
    trp_runtime_core_t *core = trp_runtime_core(runtime);
    pthread_mutex_lock(&core->life_mutex);
    if (id == runtime->guardian_user) {
        core->is_user_ended = true;
    } else if (id == runtime->guardian_system) {
        core->is_system_ended = true;
    }
    pthread_cond_broadcast(&core->life_changed);
    pthread_mutex_unlock(&core->life_mutex);
}

/* ---- stopping - ------------------------------------------------------------------------------- */

/* A guardian accepts a kill only from itself: see sender_may_end. */
static void guardian_kill(trp_dispatcher_t *d, uint64_t guardian)
{
    trp_system_send(d, trp_dispatcher_ref(d, guardian), TRP_SYSTEM_KILL, guardian, NULL, 0);
}

static void guardian_kill_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint64_t guardian = TRP_PAYLOAD(uint64_t, payload, size);
    guardian_kill(d, guardian);
}

static troupe_err_t guardian_stop(trp_runtime_t *runtime, uint64_t guardian, const bool *is_ended,
                                  uint64_t deadline_ns)
{
    trp_runtime_core_t *core = trp_runtime_core(runtime);
    if (!atomic_load_explicit(&runtime->is_running, memory_order_acquire)) {
        return TROUPE_OK;
    }
    while (trp_runtime_post(runtime, trp_runtime_system_index(runtime), guardian_kill_task,
                            &guardian, sizeof(guardian)) == TROUPE_ENOMEM &&
           trp_clock_now() < deadline_ns) {
        (void)sched_yield();
    }
    pthread_mutex_lock(&core->life_mutex);
    while (!*is_ended && trp_cond_wait(&core->life_changed, &core->life_mutex, deadline_ns)) {
    }
    troupe_err_t err = *is_ended ? TROUPE_OK : TROUPE_ETIMEOUT;
    pthread_mutex_unlock(&core->life_mutex);
    return err;
}

troupe_err_t trp_runtime_stop_users(trp_runtime_t *runtime, uint64_t deadline_ns)
{
    return guardian_stop(runtime, runtime->guardian_user, &trp_runtime_core(runtime)->is_user_ended,
                         deadline_ns);
}

troupe_err_t trp_runtime_stop_system(trp_runtime_t *runtime, uint64_t deadline_ns)
{
    return guardian_stop(runtime, runtime->guardian_system,
                         &trp_runtime_core(runtime)->is_system_ended, deadline_ns);
}

void trp_runtime_end_users(trp_dispatcher_t *d)
{
    guardian_kill(d, d->runtime->guardian_user);
}

/* ---- protection------------------------------------------------------------------------------ */

bool trp_guardian_protects(const trp_dispatcher_t *d, const troupe_actor_t *cell)
{
    return cell->parent == 0 || cell->parent == d->runtime->guardian_system;
}

/* The library sends without a sender, or from the system dispatcher, where no actor of the program runs. */
static bool sender_may_end(const trp_dispatcher_t *d, const troupe_actor_t *cell, uint64_t sender)
{
    if (cell->parent == 0) {
        return sender == cell->id;
    }
    return sender == 0 || trp_id_dispatcher(sender) == trp_runtime_system_index(d->runtime);
}

bool trp_guardian_refuses(trp_dispatcher_t *d, const troupe_actor_t *cell,
                          const trp_message_t *message)
{
    bool is_end = message->type == TRP_SYSTEM_KILL || message->type == TRP_SYSTEM_POISON;
    if (!is_end || !trp_guardian_protects(d, cell) || sender_may_end(d, cell, message->sender)) {
        return false;
    }
    trp_runtime_t *runtime = d->runtime;
    char target[TROUPE_REF_TEXT_SIZE];
    char sender[TROUPE_REF_TEXT_SIZE];
    TRP_LOG_LIMITED(runtime->log, &trp_runtime_core(runtime)->events->refusal_limit, d->now,
                    TROUPE_LOG_ACTOR, TROUPE_LOG_WARN, "end.refused", "target=%s sender=%s",
                    troupe_ref_format(trp_dispatcher_ref(d, cell->id), target),
                    troupe_ref_format(trp_dispatcher_ref(d, message->sender), sender));
    return true;
}
