/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Three guests, each started in another way with node.reconnect, outlive the restart of their only server. */

#include <csignal>
#include <thread>
#include <unistd.h>

#include "expect.hpp"

using namespace std::chrono_literals;

namespace
{

constexpr auto patience = 40s;

struct Count {
    static constexpr auto name = "test.count";
    using reply = Count;
    int64_t value;
};

struct Echo {
    using protocol = troupe::takes<Count>;
    static void start(troupe::context &self) { self.subscribe("echo"); }
    static Count on(troupe::context &, Count count) { return count; }
};

/* Counts its questions. The answer is negative if the server has not echoed it. */
struct Counter {
    using protocol = troupe::takes<Count>;
    int64_t asked = 0;
    troupe::task<Count> on(troupe::context &self, Count)
    {
        const Count count{++asked};
        try {
            co_return co_await self.request("echo", count, 5s);
        } catch (const troupe::error &) {
            co_return Count{-asked};
        }
    }
};

template <class F> void eventually(F condition)
{
    for (const auto end = std::chrono::steady_clock::now() + patience; !condition();) {
        EXPECT(std::chrono::steady_clock::now() < end);
        std::this_thread::sleep_for(10ms);
    }
}

bool is_echoed(troupe::node &guest)
try {
    return guest.request("echo", Count{7}, patience).value == 7;
} catch (const troupe::error &error) {
    EXPECT(error.code == TROUPE_ENOSUBSCRIBER); /* The server is up before its actor subscribes. */
    return false;
}

void guests_outlive_their_server(troupe::node &from_run, const char *seed)
{
    troupe::node first{{"node.bind", seed}};
    troupe::node from_settings{
        {"cluster.seeds", seed}, {"cluster.guest", "true"}, {"node.reconnect", "true"}};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    options.seeds = {&seed, 1};
    options.guest = options.reconnect = true;
    troupe::node from_options(options);
    troupe::check(troupe_node_wait_up(from_run.raw(), 40000));

    std::vector<std::pair<troupe::node *, troupe::ref<Counter::protocol>>> guests;
    for (troupe::node *guest : {&from_run, &from_settings, &from_options}) {
        guests.emplace_back(guest, guest->spawn<Counter>());
    }
    EXPECT(first.stop());
    for (const auto &[guest, counter] : guests) {
        eventually([raw = guest->raw()] { return troupe_node_state(raw) == TROUPE_NODE_JOINING; });
        EXPECT_ERROR(TROUPE_EUNREACHABLE, guest->publish("echo", Count{}, 20ms));
        EXPECT_ERROR(TROUPE_EFULL, guest->publish("echo", Count{}, 0ms));
        EXPECT_ERROR(TROUPE_EUNREACHABLE, guest->request("echo", Count{}, 20ms));
        EXPECT(guest->ask(counter, Count{}, patience).value == -1);
    }
    troupe::node second{{"node.bind", seed}};
    second.spawn<Echo>();
    for (const auto &[guest, counter] : guests) {
        eventually([node = guest] { return is_echoed(*node); });
        EXPECT(guest->ask(counter, Count{}, patience).value == 2);
    }
    EXPECT(from_settings.stop() && from_options.stop());
}

} // namespace

int main() // NOLINT(bugprone-exception-escape): an exception fails the test.
{
    const std::string seed = troupe::node{{"node.bind", "127.0.0.1:0"}}.address();
    std::string words[] = {"reconnect", "--cluster.seeds=" + seed, "--cluster.guest=true",
                           "--admin.socket=none"};
    char *argv[] = {words[0].data(), words[1].data(), words[2].data(), words[3].data(), nullptr};
    troupe_main_options_t options = TROUPE_MAIN_OPTIONS_INIT;
    options.reconnect = true;
    return troupe::program().run(4, argv, options, [&](troupe::node &node) {
        return std::jthread([&] {
            guests_outlive_their_server(node, seed.c_str());
            kill(getpid(), SIGTERM);
        });
    });
}
