/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Coroutines of handlers, and the replies that they wait for. Only in the callbacks of their actor. Since 0.3. */

#ifndef TROUPE_CPP_TASK_HPP
#define TROUPE_CPP_TASK_HPP

#include <coroutine>
#include <list>

#include <troupe/cpp/ref.hpp>

namespace troupe
{

/* A value or an exception. */
template <class R> struct result {
    std::optional<std::conditional_t<std::is_void_v<R>, bool, R>> value;
    std::exception_ptr thrown;

    explicit operator bool() const { return !thrown; }
    troupe_err_t code() const { return thrown ? detail::failure(thrown).code : TROUPE_OK; }
    /* Moves the value out, or throws. */
    R get()
    {
        if (thrown) {
            std::rethrow_exception(thrown);
        }
        if constexpr (!std::is_void_v<R>) {
            return std::move(value.value());
        }
    }
};

namespace detail
{

template <class R> struct returns {
    result<R> outcome;
    void return_value(R value) { outcome.value.emplace(std::move(value)); }
};
template <> struct returns<void> {
    result<void> outcome;
    void return_void() {}
};

struct resume_caller : std::suspend_always {
    template <class P>
    std::coroutine_handle<> await_suspend(std::coroutine_handle<P> ended) noexcept
    {
        return ended.promise().caller;
    }
};

struct actor_core;

} // namespace detail

template <class R> class future;

/* The result of a handler, or of a function that it awaits. A task starts when it is awaited. */
template <class R = void> class [[nodiscard]] task
{
public:
    struct promise_type : detail::returns<R> {
        std::coroutine_handle<> caller = std::noop_coroutine();
        promise_type() = default;
        task get_return_object() { return task(handle::from_promise(*this)); }
        std::suspend_always initial_suspend() noexcept { return {}; }
        detail::resume_caller final_suspend() noexcept { return {}; }
        void unhandled_exception() { this->outcome.thrown = std::current_exception(); }
        /* Any other awaitable would resume the handler outside its actor. */
        template <class T> task<T> await_transform(task<T> &&inner) { return std::move(inner); }
        template <class T> future<T> await_transform(future<T> &&reply) { return std::move(reply); }
        template <class T> future<T> await_transform(future<T> &reply) { return std::move(reply); }
    };

    task(task &&other) noexcept : frame_(std::exchange(other.frame_, nullptr)) {}
    ~task()
    {
        if (frame_) {
            frame_.destroy();
        }
    }
    /* Running the task here keeps the stack flat in a loop over tasks that never suspend. */
    bool await_ready()
    {
        check(frame_ ? TROUPE_OK : TROUPE_EINVAL);
        frame_.resume();
        return frame_.done();
    }
    void await_suspend(std::coroutine_handle<> caller) { frame_.promise().caller = caller; }
    R await_resume() { return frame_.promise().outcome.get(); }

private:
    friend detail::actor_core;
    using handle = std::coroutine_handle<promise_type>;
    explicit task(handle frame) : frame_(frame) {}
    handle frame_;
};

namespace detail
{

/* A function object that, unlike std::function, need not be copyable. */
struct job : pinned {
    virtual ~job() = default;
    virtual void run() = 0;
};

template <class F> std::unique_ptr<job> make_job(F function)
{
    struct closure : job {
        F body;
        explicit closure(F &&given) : body(std::move(given)) {}
        void run() override { body(); }
    };
    return std::unique_ptr<job>(new closure(std::move(function)));
}

/* An open ask. Once it has ended, it resumes `waiter` or runs `callback`. */
struct pending {
    actor_core *core = nullptr;
    std::list<std::shared_ptr<pending>>::iterator place;
    std::coroutine_handle<> waiter;
    std::unique_ptr<job> callback;
    bool is_done = false;
};

template <class R> struct pending_reply : pending {
    result<R> outcome;
};

/* An error that another service has raised is not one of this method. */
inline void fail_call(troupe_call_t *call, troupe_err_t err, const char *text) noexcept
{
    if (call != nullptr) {
        ignore(troupe_call_fail(
            call, err == TROUPE_ERAISED || err == TROUPE_EEND ? TROUPE_EFAILED : err, text));
    }
}

/* What an actor has in flight. After a stop or a restart the library calls no `on_reply`, so the actor owns it all. */
struct actor_core : pinned {
    troupe_actor_t *self;
    type_cache types;
    std::optional<task<>> handler; /* At most one is suspended, */
    troupe_ref_t asker{};          /* and owes an answer to this sender */
    troupe_due_t due{};            /* or to this call. */
    /* Set by servants only, so that other actors link with a core build. */
    void (*fail_due)(actor_core &, troupe_err_t, const char *) noexcept = nullptr;
    std::list<std::shared_ptr<pending>> asks;
    std::list<std::shared_ptr<pending>>
        postponed; /* Callbacks and signals that wait for `handler`. */
    bool is_stopping = false;
    bool wants_acks = false; /* Of its subscriptions. */

    explicit actor_core(troupe_actor_t *actor) : self(actor), types(troupe_actor_node(actor)) {}

    /* Runs a handler until it first suspends. An exception before that is the caller's. */
    void begin(task<> started)
    {
        if (handler.emplace(std::move(started)).await_ready()) {
            if (auto thrown = end_handler()) {
                std::rethrow_exception(thrown);
            }
        }
    }

    std::exception_ptr end_handler() noexcept
    {
        auto thrown = handler->frame_.promise().outcome.thrown;
        handler.reset();
        return thrown;
    }

    void fail_asker(troupe_err_t err, const char *text) noexcept
    {
        if (due.id != 0) {
            fail_due(*this, err, text);
        } else {
            ignore(troupe_ask_fail(self, asker, err));
        }
    }

    troupe_err_t complete(pending &ask) noexcept
    {
        ask.is_done = true;
        const auto waiter = ask.waiter;
        if (ask.callback) {
            postponed.splice(postponed.end(), asks, ask.place);
        } else {
            asks.erase(ask.place);
        }
        return run_postponed(waiter ? resume(waiter) : TROUPE_OK);
    }

    troupe_err_t resume(std::coroutine_handle<> waiter) noexcept
    {
        troupe_release(self);
        waiter.resume();
        const auto thrown = handler->frame_.done() ? end_handler() : nullptr;
        if (!thrown) {
            return TROUPE_OK;
        }
        const failure failed(thrown);
        fail_asker(failed.code, failed.text);
        return failed.is_refusal ? TROUPE_OK : failed.log(types.node());
    }

    /* Runs them after a failure too, because the supervisor may resume the actor. Returns the first error. */
    troupe_err_t run_postponed(troupe_err_t err) noexcept
    {
        while (!handler && !postponed.empty()) {
            const troupe_err_t own =
                guard(types.node(), [&] { postponed.front()->callback->run(); });
            postponed.pop_front();
            err = err != TROUPE_OK ? err : own;
        }
        return err;
    }

    /* Comes before the actor's destructor, because locals and captures may refer to its members. */
    void abandon() noexcept
    {
        is_stopping = true;
        if (handler) {
            handler.reset();
            fail_asker(TROUPE_ESTOPPED, nullptr);
        }
        asks.clear();
        postponed.clear();
    }
};

} // namespace detail

/* The reply to an ask, a request or a call that is on its way. Use it once, by co_await or by `then`; a second use
 * throws EINVAL. If it is destroyed unused, the reply is discarded. */
template <class R> class [[nodiscard]] future
{
public:
    explicit future(std::shared_ptr<detail::pending_reply<R>> ask) : ask_(std::move(ask)) {}
    future(future &&) noexcept = default;
    future &operator=(future &&) noexcept = default;

    /* Calls `callback(result<R>)` in the actor, which handles other messages meanwhile. */
    template <class F> void then(F callback)
    {
        const bool is_done = await_ready();
        const auto ask = std::move(ask_);
        if (is_done) {
            callback(std::move(ask->outcome));
            return;
        }
        ask->callback =
            detail::make_job([call = std::move(callback), outcome = &ask->outcome]() mutable {
                call(std::move(*outcome));
            });
    }

    bool await_ready() const
    {
        check(ask_ ? TROUPE_OK : TROUPE_EINVAL);
        return ask_->is_done;
    }
    void await_suspend(std::coroutine_handle<> waiter)
    {
        check(troupe_hold(ask_->core->self, UINT32_MAX)); /* The ask has the deadline. */
        ask_->waiter = waiter;
    }
    R await_resume() { return ask_->outcome.get(); }

private:
    std::shared_ptr<detail::pending_reply<R>> ask_;
};

} // namespace troupe

#endif
