/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A library that shares a context, a task, a future and a proxy with its caller. test_sharing.py builds it twice, with
 * different headers, as the namespaces SELF and OTHER. The actor of each calls the functions of the other. */

#include <troupe/troupe.hpp>

#include "bank.troupe.hpp"
#include "expect.h"

using teller = troupe::proxy<bank::teller>;

namespace OTHER
{
teller connect(troupe::node &node);
troupe::future<bank::account> open(troupe::context &self, const teller &bank, uint64_t id);
troupe::task<uint64_t> add(troupe::context &self, troupe::future<bank::account> account,
                           troupe::task<uint64_t> number);
void announce(troupe::context &self, troupe::future<bank::account> account);
} // namespace OTHER

namespace SELF
{

constexpr troupe::duration patience{WAIT_MS};

teller connect(troupe::node &node)
{
    return node.connect<bank::teller>();
}

troupe::future<bank::account> open(troupe::context &self, const teller &bank, uint64_t id)
{
    bank::teller::open call;
    call.request.id = id;
    return self.call(bank, call);
}

troupe::task<uint64_t> add(troupe::context &self, troupe::future<bank::account> account,
                           troupe::task<uint64_t> number)
{
    co_await self.sleep(troupe::duration(1));
    const uint64_t first = co_await std::move(number);
    const bank::account opened = co_await account;
    co_return first + opened.id;
}

void announce(troupe::context &self, troupe::future<bank::account> account)
{
    account.then([&self](troupe::result<bank::account> opened) {
        self.publish("news", std::to_string(opened.get().id));
    });
}

struct Teller {
    using service = bank::teller;

    static bank::account on(troupe::context &, const service::open &call)
    {
        if (call.request.id == 0) {
            throw troupe::raised(bank::no_funds{5});
        }
        return call.request;
    }
    static void on(troupe::context &, service::ping1)
    {
    }
    static void on(troupe::context &, service::ping2)
    {
    }
    static void on(troupe::context &, const service::note &)
    {
    }
};

struct Caller {
    using protocol = troupe::takes<std::string(std::string)>;
    teller bank;

    troupe::task<uint64_t> seven(troupe::context &self) const
    {
        const bank::account opened = co_await OTHER::open(self, bank, 7);
        co_return opened.id;
    }

    troupe::task<std::string> on(troupe::context &self, std::string id) const
    {
        OTHER::announce(self, open(self, bank, 3));
        try {
            auto sum = OTHER::add(self, open(self, bank, std::stoul(id)), seven(self));
            co_return std::to_string(co_await std::move(sum));
        } catch (const troupe::raised<bank::no_funds> &raised) {
            co_return "missing " + std::to_string(raised.data.missing);
        }
    }
};

/* Unlike a lambda, a function pointer gives both builds the same template argument. */
int run_program(int argc, char **argv, void (*setup)(troupe::node &))
{
    return troupe::program().run(argc, argv, setup);
}

void run()
{
    troupe::node node;
    auto inbox = node.open_inbox();
    inbox.subscribe("news");
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    options.permit = [](auto...) { return true; };
    node.serve_with<Teller>(options);
    const teller bank = OTHER::connect(node);
    bank.wait(patience);
    bank.call(bank::teller::ping2{});
    const auto caller = node.spawn<Caller>(bank);
    EXPECT(node.ask(caller, "35", patience) == "42");
    EXPECT(node.ask(caller, "0", patience) == "missing 5");
    EXPECT(inbox.receive(patience).as<std::string>() == "3");
}

} // namespace SELF
