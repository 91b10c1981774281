/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What an actor can do. A context lives as long as the object of its actor, and works only in the callbacks of that
 * actor. Since 0.3. */

#ifndef TROUPE_CPP_CONTEXT_HPP
#define TROUPE_CPP_CONTEXT_HPP

#include <troupe/cpp/proxy.hpp>

namespace troupe
{

namespace detail
{
template <class A> struct instance;
template <class A, class... Args> class recipe;
template <class A, class... Es> void expect_handlers(takes<Es...>);
template <class M>
concept owning = std::is_aggregate_v<M> && !std::is_trivially_destructible_v<M>;
} // namespace detail

/* A handler returns this in place of its reply, and answers with context::reply or context::fail. */
struct later {
};

class context
{
public:
    troupe_actor_t *raw() const { return core_.self; }
    troupe_node_t *raw_node() const { return core_.types.node(); }
    /* `self.ref_of(this)` is the actor's own reference. */
    template <class A> ref<detail::protocol_t<A>> ref_of(const A *) const
    {
        return ref<detail::protocol_t<A>>(troupe_self(raw()));
    }
    /* The sender of the message being handled, also after a co_await. */
    ref<> sender() const { return ref<>(core_.handler ? core_.asker : troupe_sender(raw())); }

    /* ---- life ---- */

    /* Makes a child from copies of the arguments, and again at each restart. */
    template <class A, class... Args> ref<detail::protocol_t<A>> spawn(Args... args)
    {
        return spawn_with<A>(TROUPE_SPAWN_OPTIONS_INIT, std::move(args)...);
    }
    template <class A, class... Args>
    ref<detail::protocol_t<A>> spawn_with(const troupe_spawn_options_t &options, Args... args)
    {
        detail::expect_handlers<A>(detail::protocol_t<A>());
        detail::recipe<A, Args...> recipe(&options, std::move(args)...);
        troupe_ref_t child{};
        check(troupe_spawn(raw(), recipe.behavior(), &recipe.options, &child));
        if constexpr (!decltype(recipe)::is_bytes) {
            arguments_.emplace(child.id, std::move(recipe.owner));
        }
        return ref<detail::protocol_t<A>>(child);
    }
    void stop() { troupe_stop(raw()); }
    void poison(ref<> who) { troupe_poison(raw(), who.raw()); }
    void kill(ref<> who) { troupe_kill(raw(), who.raw()); }
    void watch(ref<> who) { check(troupe_watch(raw(), who.raw())); }

    /* ---- sending ---- */

    template <class P, class M> void tell(ref<P> to, const M &message)
    {
        detail::expect<P, M>();
        send(message, troupe_tell, to.raw());
    }
    template <class P, class M> void tell(const entity<P> &to, const M &message)
    {
        detail::expect<P, M>();
        send(message, troupe_entity_tell, to.raw());
    }
    template <class P, class M>
    future<detail::reply_to<P, M>> ask(ref<P> to, const M &message, duration timeout)
    {
        detail::expect<P, M, true>();
        return send_ask<detail::reply_to<P, M>>(message, timeout, troupe_ask, to.raw());
    }
    template <class P, class M>
    future<detail::reply_to<P, M>> ask(const entity<P> &to, const M &message, duration timeout)
    {
        detail::expect<P, M, true>();
        return send_ask<detail::reply_to<P, M>>(message, timeout, troupe_entity_ask, to.raw());
    }
    /* These two answer an earlier `sender()`. They do nothing if nobody waits for an answer. */
    template <class M> void reply(ref<> to, const M &message)
    {
        if (to) {
            send(message, troupe_tell, to.raw());
        }
    }
    void fail(ref<> asker, troupe_err_t err)
    {
        if (troupe_ref_is_ask(asker.raw())) {
            check(troupe_ask_fail(raw(), asker.raw(), err));
        }
    }

    template <class S, class M>
    future<detail::call_reply<M>> call(const proxy<S> &to, const M &method,
                                       troupe_call_options_t options = detail::call_defaults)
    {
        using R = detail::call_reply<M>;
        if (options.within == nullptr && core_.handler && core_.due.id != 0) {
            options.within = troupe_call_due(raw(), core_.due);
        }
        detail::to_c convert;
        const auto made = detail::make_request<S, 0>(to.raw(), method, options, convert);
        return open<R>(
            [&](void *user) { return troupe_proxy_ask(raw(), &made, on_result<M>, user); });
    }

#if !defined(__clang__) && __GNUC__ < 13
    /* Inside a co_await expression, this compiler destroys the members of a braced temporary twice. */
    template <class To, detail::owning M>
    void ask(const To &, const M &&, duration) = delete; // gcc 12: pass a variable
    template <class R = void, detail::owning M>
    void request(const std::string &, const M &&, duration) = delete; // gcc 12: pass a variable
    template <class S, detail::owning M, class... Rest>
    void call(const proxy<S> &, const M &&, Rest...) = delete; // gcc 12: pass a variable
#endif

    /* ---- topics ---- */

    template <class M> void publish(std::string_view name, const M &message)
    {
        send(message, troupe_publish_name, name.data(), name.size());
    }
    template <class M>
    void publish(std::string_view name, const M &message, const troupe_publish_options_t &options)
    {
        send(message, troupe_publish_with, detail::open_topic(raw_node(), name).raw, &options);
    }
    /* The first answer, which is an R, or by default the message's `reply`. */
    template <class R = void, class M>
    future<detail::reply_or<R, M>> request(const std::string &name, const M &message,
                                           duration timeout)
    {
        return send_ask<detail::reply_or<R, M>>(message, timeout, troupe_request, name.c_str(),
                                                nullptr);
    }
    detail::subscription_id subscribe(const std::string &name,
                                      const subscribe_options &options = {})
    {
        return detail::subscription_id{&core_, {}, name, false, options}.begin();
    }
    detail::subscription_id subscribe_pattern(const std::string &pattern,
                                              const subscribe_options &options = {})
    {
        return detail::subscription_id{&core_, {}, pattern, true, options}.begin();
    }
    /* The topic of the message being handled. Empty if it was not published, and after a co_await. */
    std::string topic() const
    {
        troupe_topic_t handle{};
        if (troupe_message_topic(raw(), &handle) != TROUPE_OK) {
            return {};
        }
        char name[TROUPE_TOPIC_SIZE_MAX];
        size_t size = 0;
        check(troupe_topic_name(raw_node(), handle, name, sizeof(name), &size));
        return {name, size};
    }

    /* ---- timers ---- */

    template <class M> detail::timer_id after(duration delay, const M &message)
    {
        send(message, troupe_timer_once, ++timer_key_, detail::long_ms(delay));
        return {raw(), timer_key_};
    }
    template <class M> detail::timer_id every(duration period, const M &message)
    {
        send(message, troupe_timer_every, ++timer_key_, detail::long_ms(period));
        return {raw(), timer_key_};
    }

    /* ---- inside an entity: see <troupe/entity.h> ---- */

    std::string_view key() const
    {
        const troupe_text_t text = troupe_entity_self(raw()).key;
        return {text.data, text.size};
    }
    template <class M> void save(const M &state) { send(state, troupe_entity_save); }
    template <class M> void append(const M &event) { send(event, troupe_entity_append); }
    template <class M> void compact(const M &state) { send(state, troupe_entity_compact); }
    void erase() { check(troupe_entity_delete(raw())); }
    template <class M> void durable_after(uint64_t id, duration delay, const M &message)
    {
        send(message, troupe_entity_timer_once, id, detail::long_ms(delay));
    }
    template <class M> void durable_every(uint64_t id, duration period, const M &message)
    {
        send(message, troupe_entity_timer_every, id, detail::long_ms(period));
    }
    void durable_cancel(uint64_t id) { check(troupe_entity_timer_cancel(raw(), id)); }

private:
    template <class A> friend struct detail::instance;
    explicit context(troupe_actor_t *actor) : core_(actor) {}

    template <class M, class F, class... Target>
    void send(const M &message, F function, Target... target)
    {
        const auto body = core_.types.encode(message);
        check(function(raw(), target..., body.type, body.data(), body.size()));
    }

    template <class R, class M, class F, class... Target>
    future<R> send_ask(const M &message, duration timeout, F function, Target... target)
    {
        core_.types.get<R>(); /* A node drops a reply whose type it does not know. */
        const auto body = core_.types.encode(message);
        return open<R>([&](void *user) {
            return function(raw(), target..., body.type, body.data(), body.size(),
                            detail::ms(timeout), on_reply<R>, user);
        });
    }

    template <class R, class F> future<R> open(F begin)
    {
        auto made = std::make_shared<detail::pending_reply<R>>();
        made->core = &core_;
        made->place = core_.asks.insert(core_.asks.end(), made);
        if (auto err = begin(made.get())) {
            core_.asks.erase(made->place);
            detail::fail(err);
        }
        return future<R>(std::move(made));
    }

    template <class R>
    static troupe_err_t on_reply(troupe_actor_t *, void *, const troupe_reply_t *answer,
                                 void *user) noexcept
    {
        auto &ended = *static_cast<detail::pending_reply<R> *>(user);
        ended.outcome.thrown = detail::attempt([&] {
            check(answer->error);
            if constexpr (!std::is_void_v<R>) {
                const troupe_type_t type = ended.core->types.template get<R>();
                check(detail::holds<R>(answer->message, type) ? TROUPE_OK : TROUPE_ETYPE);
                ended.outcome.value.emplace(detail::decode<R>(answer->message));
            }
        });
        return ended.core->complete(ended);
    }

    template <class M>
    static troupe_err_t on_result(troupe_actor_t *, void *, const troupe_result_t *answer,
                                  void *user) noexcept
    {
        auto &ended = *static_cast<detail::pending_reply<detail::call_reply<M>> *>(user);
        ended.outcome.thrown = detail::attempt([&] {
            if constexpr (std::is_void_v<detail::call_reply<M>>) {
                detail::read_result<M>(*answer);
            } else {
                ended.outcome.value.emplace(detail::read_result<M>(*answer));
            }
        });
        return ended.core->complete(ended);
    }

    detail::actor_core core_;
    uint64_t timer_key_ = uint64_t{1} << 62; /* Lower keys are left to the C functions. */
    std::map<uint64_t, detail::scoped<detail::arguments_id>> arguments_; /* By the child's id. */
};

} // namespace troupe

#endif
