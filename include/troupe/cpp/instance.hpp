/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C callbacks that run a class as an actor or an entity. No exception leaves them. Since 0.3. */

#ifndef TROUPE_CPP_INSTANCE_HPP
#define TROUPE_CPP_INSTANCE_HPP

#include <troupe/cpp/context.hpp>

namespace troupe::detail
{

template <class A, class M>
using handler_result =
    decltype(std::declval<A &>().on(std::declval<context &>(), std::declval<M>()));
template <class A, class M>
concept handles = requires
{
    typename handler_result<A, M>;
};
template <class A, class M, class R>
concept answers = std::is_same_v<handler_result<A, M>, R>;
template <class A>
concept has_snapshot = requires
{
    typename A::snapshot;
};
template <class A>
concept has_events = requires
{
    typename A::events;
};
template <class A>
concept has_start = requires
{
    &A::start;
};
template <class A>
concept has_stop = requires
{
    &A::stop;
};
template <class A>
concept has_signal = requires
{
    &A::signal;
};
template <class A>
concept has_subscribed = requires
{
    &A::subscribed;
};
template <class A>
concept has_supervise = requires
{
    &A::supervise;
};

/* The numbers of a protocol's messages on one node. Making it registers them, and their replies. */
template <class P> struct type_numbers;
template <class... Es> struct type_numbers<takes<Es...>> {
    troupe_type_t of[sizeof...(Es) + 1];
    explicit type_numbers([[maybe_unused]] type_cache &types)
        : of{types.get<typename entry<Es>::message>()...}
    {
        (types.get<typename entry<Es>::reply>(), ...);
    }
};

/* A message that the actor cannot read is its sender's fault. The ask fails, or the message becomes a dead letter. */
[[gnu::cold]] inline void reject(troupe_actor_t *self, troupe_err_t err) noexcept
{
    if (troupe_reply_error(self, err) == TROUPE_ENOENT) {
        ignore(troupe_forward(self, troupe_ref_none()));
    }
}

/* The library fails the ask with the error that `receive` returns. */
[[gnu::cold, gnu::noinline]] inline troupe_err_t
receive_failed(troupe_actor_t *self, const std::exception_ptr &thrown) noexcept
{
    const failure failed(thrown);
    if (!failed.is_refusal) {
        return failed.log(troupe_actor_node(self));
    }
    ignore(troupe_reply_error(self, failed.code));
    return TROUPE_OK;
}

/* The state of the C actor. */
template <class A> struct instance {
    static_assert(alignof(A) <= 16, "troupe: an actor is aligned to 16 bytes at most");

    context self;
    type_numbers<protocol_t<A>> numbers;
    A actor;

    template <class Factory>
    instance(troupe_actor_t *raw, const Factory &make)
        : self(raw), numbers(self.core_.types), actor(make())
    {
        core().wants_acks = has_subscribed<A>;
    }
    ~instance() { core().abandon(); }
    actor_core &core() { return self.core_; }
    static instance &at(void *state) { return *static_cast<instance *>(state); }

    /* The message lives in this frame, so the handler may take it by reference. */
    template <class M, class R> task<> await_handler(M message)
    {
        if constexpr (std::is_void_v<R>) {
            co_await actor.on(self, std::move(message));
        } else {
            const R reply = co_await actor.on(self, std::move(message));
            self.reply(self.sender(), reply);
        }
    }

    void begin(task<> handler, troupe_ref_t asker, troupe_due_t due = {})
    {
        core().asker = asker;
        core().due = due;
        core().begin(std::move(handler));
    }

    template <class M, class R, class Given>
    void invoke(const troupe_message_t &raw, Given &&message)
    {
        if constexpr (answers<A, M, task<R>>) {
            begin(await_handler<M, R>(std::forward<Given>(message)), raw.sender);
        } else if constexpr (answers<A, M, void> || answers<A, M, later>) {
            actor.on(self, std::forward<Given>(message));
        } else if constexpr (answers<A, M, R>) {
            self.reply(ref<>(raw.sender), actor.on(self, std::forward<Given>(message)));
        }
    }

    template <class E> bool handle(const troupe_message_t &raw)
    {
        using M = typename entry<E>::message;
        using R = typename entry<E>::reply;
        if constexpr (generated<M>) {
            M message;
            if (const auto thrown = attempt([&] { message = decode<M>(raw); })) {
                reject(self.raw(), failure(thrown).code);
            } else {
                invoke<M, R>(raw, std::move(message));
            }
        } else if constexpr (fixed_size<M> != 0 && alignof(M) <= 8 && handles<A, const M &>) {
            /* Bodies are aligned to 8 bytes, so the handler needs no copy. */
            check(raw.size == sizeof(M) ? TROUPE_OK : TROUPE_EBODY);
            invoke<M, R>(raw, *static_cast<const M *>(raw.body));
        } else {
            invoke<M, R>(raw, decode<M>(raw));
        }
        return true;
    }

    template <class... Es>
    bool dispatch([[maybe_unused]] const troupe_message_t &message, takes<Es...>)
    {
        [[maybe_unused]] const troupe_type_t *type = numbers.of;
        return ((message.type.id == (type++)->id && handle<Es>(message)) || ...) ||
               ((predefined<typename entry<Es>::message> && is_predefined(message.type) &&
                 handle<Es>(message)) ||
                ...);
    }

    static troupe_err_t receive(troupe_actor_t *raw, void *state,
                                const troupe_message_t *message) noexcept
    {
        const auto thrown = attempt([&]() -> void {
            if constexpr (has_subscribed<A>) {
                if (message->type.id == ack_type.id &&
                    message->size == sizeof(troupe_pubsub_ack_t)) {
                    const auto *ack = static_cast<const troupe_pubsub_ack_t *>(message->body);
                    return at(state).actor.subscribed(at(state).self, *ack);
                }
            }
            if (!at(state).dispatch(*message, protocol_t<A>())) {
                reject(raw, TROUPE_ETYPE);
            }
        });
        return thrown ? receive_failed(raw, thrown) : TROUPE_OK;
    }

    static troupe_err_t start(troupe_actor_t *, void *state) noexcept
    {
        instance &it = at(state);
        return guard(it.self.raw_node(), [&] {
            if constexpr (has_start<A>) {
                if constexpr (std::is_void_v<decltype(it.actor.start(it.self))>) {
                    it.actor.start(it.self);
                } else {
                    it.begin(it.actor.start(it.self), troupe_ref_none());
                }
            }
        });
    }

    static troupe_err_t signal(troupe_actor_t *, void *state, const troupe_signal_t *event) noexcept
    {
        instance &it = at(state);
        if (event->kind == TROUPE_SIGNAL_CHILD_ENDED) {
            it.self.arguments_.erase(event->who.id);
        }
        return guard(it.self.raw_node(), [&] {
            if constexpr (has_signal<A>) {
                const auto deliver = [&it, copy = *event]() -> void {
                    return it.actor.signal(it.self, copy);
                };
                if (!it.core().handler) {
                    deliver();
                } else if (event->kind !=
                           TROUPE_SIGNAL_RECEIVE_TIMEOUT) { /* A waiting actor is not idle. */
                    auto waiting = std::make_shared<pending>();
                    waiting->callback = make_job(deliver);
                    it.core().postponed.push_back(std::move(waiting));
                }
            }
        });
    }

    /* This cannot wait for a suspended handler, which may be asking the child. So it must not change the actor. */
    static troupe_directive_t supervise(troupe_actor_t *raw, void *state,
                                        const troupe_failure_t *failed) noexcept
    {
        troupe_directive_t directive = TROUPE_ESCALATE;
        ignore(guard(troupe_actor_node(raw), [&] {
            if constexpr (has_supervise<A>) {
                directive = std::as_const(at(state).actor).supervise(*failed);
            }
        }));
        return directive;
    }

    static void stop(troupe_actor_t *, void *state, [[maybe_unused]] troupe_err_t reason) noexcept
    {
        instance &it = at(state);
        if constexpr (has_stop<A>) {
            it.core().abandon();
            ignore(guard(it.self.raw_node(),
                         [&]() -> void { return it.actor.stop(it.self, reason); }));
        }
        it.~instance();
    }

    template <class M> bool is(const troupe_message_t &message)
    {
        return holds<M>(message, core().types.template get<M>());
    }

    static troupe_err_t restore(troupe_actor_t *raw, void *state,
                                const troupe_message_t *saved) noexcept
    {
        return guard(troupe_actor_node(raw), [&] {
            check(at(state).template is<typename A::snapshot>(*saved) ? TROUPE_OK : TROUPE_ETYPE);
            at(state).actor.restore(decode<typename A::snapshot>(*saved));
        });
    }

    template <class... Es> void apply_one(const troupe_message_t &event, takes<Es...>)
    {
        const bool is_known = ((is<Es>(event) && (actor.apply(decode<Es>(event)), true)) || ...);
        check(is_known ? TROUPE_OK : TROUPE_ETYPE);
    }

    static troupe_err_t apply(troupe_actor_t *raw, void *state,
                              const troupe_message_t *event) noexcept
    {
        return guard(troupe_actor_node(raw),
                     [&] { at(state).apply_one(*event, typename A::events()); });
    }

    /* Sets the callbacks of a kind, and registers the types that can arrive before an entity runs. */
    static void describe(troupe_node_t *node, troupe_kind_options_t &options)
    {
        type_cache types(node);
        type_numbers<protocol_t<A>>{types};
        if constexpr (has_snapshot<A>) {
            types.get<typename A::snapshot>();
            options.restore = restore;
        }
        if constexpr (has_events<A>) {
            type_numbers<typename A::events>{types};
            options.apply = apply;
        }
        options.start = options.is_durable || has_snapshot<A> || has_events<A> ? start : nullptr;
    }
};

} // namespace troupe::detail

#endif
