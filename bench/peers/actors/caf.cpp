/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C++ Actor Framework 0.17 as the runtime of the actor loads. Its work-stealing scheduler gets one thread for each
 * core, as Troupe has. */

#include <caf/all.hpp>

extern "C" {
#include "loads.h"
}

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(load_message_t)

namespace
{

caf::actor_system *runtime_system;
caf::actor *runtime_workers;

struct runtime_actor : caf::event_based_actor {
    caf::actor parent;
    load_actor_t state;

    runtime_actor(caf::actor_config &config, caf::actor spawner, load_receive_fn receive, uint32_t index)
        : caf::event_based_actor(config), parent(std::move(spawner)), state{this, receive, index, 0, 0}
    {
    }

    caf::behavior make_behavior() override
    {
        auto on_tell = [this](const load_message_t &message) { state.receive(&state, &message); };
        auto on_request = [this](caf::get_atom, const load_message_t &message) {
            state.receive(&state, &message);
            return message;
        };
        return {on_tell, on_request};
    }

    caf::actor spawn_child(load_receive_fn receive, uint32_t index)
    {
        return spawn<runtime_actor, caf::lazy_init>(caf::actor_cast<caf::actor>(this), receive, index);
    }
};

runtime_actor &actor_of(load_actor_t *self)
{
    return *static_cast<runtime_actor *>(self->handle);
}

} // namespace

void runtime_open(void)
{
    static caf::actor_system_config config;
    config.set("scheduler.max-threads", std::thread::hardware_concurrency());
    runtime_system = new caf::actor_system(config);
}

void runtime_spawn_root(load_receive_fn receive, const load_message_t *first)
{
    /* The earlier workers keep their references, so that their end is not timed. */
    runtime_workers = new caf::actor[LOAD_WORKERS_MAX];
    caf::anon_send(runtime_system->spawn<runtime_actor>(caf::actor{}, receive, 0u), *first);
}

void runtime_spawn_worker(load_actor_t *self, load_receive_fn receive, uint32_t index)
{
    runtime_workers[index] = actor_of(self).spawn_child(receive, index);
}

void runtime_spawn_child(load_actor_t *self, load_receive_fn receive, const load_message_t *first)
{
    actor_of(self).send(actor_of(self).spawn_child(receive, 0), *first);
}

void runtime_tell(load_actor_t *self, uint32_t to, const load_message_t *message)
{
    actor_of(self).send(to == LOAD_PARENT ? actor_of(self).parent : runtime_workers[to], *message);
}

void runtime_await(load_actor_t *self, uint32_t to, const load_message_t *message)
{
    actor_of(self)
        .request(runtime_workers[to], caf::infinite, caf::get_atom::value, *message)
        .await([self](const load_message_t &reply) { load_take_reply(self, &reply); });
}

void runtime_stop(load_actor_t *self)
{
    actor_of(self).quit();
}
