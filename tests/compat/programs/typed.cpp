/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Uses the C++ header of a release: actors on two nodes, co_await, a refusal, a timer, a topic and an inbox. */

namespace troupe
{
class context;
class node;
template <class> class proxy;
template <class> class task;
} // namespace troupe

#include <troupe/troupe.hpp>

#include "expect.h"

namespace
{

constexpr std::chrono::milliseconds patience{WAIT_MS};

struct Number {
    static constexpr auto name = "compat.number";
    using reply = Number;
    int64_t value;
};

struct Doubler {
    using protocol = troupe::takes<Number, void(std::string)>;
    troupe::ref<protocol> next;

    troupe::task<Number> on(troupe::context &self, Number number) const
    {
        if (number.value < 0) {
            throw troupe::refusal(TROUPE_EPERM);
        }
        if (number.value == 1) {
            number = co_await self.ask(next, Number{2}, patience);
            self.after(std::chrono::milliseconds(1), std::string("done"));
        }
        co_return Number{2 * number.value};
    }

    static void on(troupe::context &self, const std::string &text)
    {
        self.publish("news", text);
    }
};

/* Code of two releases shares the standard library's templates for these classes. */
constexpr size_t word = sizeof(void *);
static_assert(sizeof(troupe::proxy<Number>) == 2 * word && sizeof(troupe::letter) == 3 * word);
static_assert(sizeof(troupe::future<Number>) == 2 * word && sizeof(troupe::task<>) == word);
static_assert(word != 8 || (sizeof(troupe::port) == 88 && sizeof(troupe::inbox) == 104 &&
                            sizeof(troupe::node) == 216));

} // namespace

extern "C" int ENTRY()
{
    troupe::node near{{"node.bind", "127.0.0.1:0"}};
    troupe::node far{{"node.bind", "127.0.0.1:0"}, {"cluster.seeds", near.address()}};
    auto inbox = near.open_inbox();
    inbox.subscribe("news");
    const auto doubler = near.spawn<Doubler>(far.spawn<Doubler>());
    EXPECT(near.ask(doubler, Number{1}, patience).value == 8);
    EXPECT(inbox.receive(patience).as<std::string>() == "done");
    try {
        (void)near.ask(doubler, Number{-1}, patience);
    } catch (const troupe::error &error) {
        return error.code == TROUPE_EPERM ? 0 : 1;
    }
    return 1;
}
