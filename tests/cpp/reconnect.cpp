/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Three guests, each started in another way, outlive the restart of their only server. */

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

/* Answers with the number of its guest's returns. */
struct Witness {
    using protocol = troupe::takes<Count, troupe::outage>;
    int64_t returns = 0;
    static void start(troupe::context &self) { self.subscribe_outages(); }
    void on(troupe::context &, const troupe::outage &outage) { returns += outage.has_rejoined; }
    Count on(troupe::context &, Count) const { return {returns}; }
};

struct Reporter {
    using protocol = troupe::takes<Count>;
    static Count on(troupe::context &self, Count count)
    {
        self.publish("echo", count);
        return count;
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
    troupe::node from_settings{{"cluster.seeds", seed}, {"cluster.guest", "true"}};
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    options.seeds = {&seed, 1};
    options.guest = true;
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

/* Each guest loses a publish. One has an actor that hears of it, one an inbox, and the third hears nothing. */
void a_loss_of_which_the_program_has_heard_fails_no_stop(const char *seed)
{
    troupe::node first{{"node.bind", seed}};
    first.spawn<Echo>();
    const auto join = [seed] { return troupe::node{{"cluster.seeds", seed}, {"cluster.guest", "true"}}; };
    troupe::node guests[] = {join(), join(), join()};
    const auto witness = guests[0].spawn<Witness>();
    troupe::inbox inbox = guests[1].open_inbox();
    inbox.subscribe_outages();
    for (troupe::node &guest : guests) {
        eventually([&] { return is_echoed(guest) && guest.is_ready(); });
    }
    EXPECT(first.stop());
    EXPECT(inbox.receive(patience).as<troupe::outage>().is_away);
    for (troupe::node &guest : guests) {
        eventually([&] { return troupe_node_state(guest.raw()) == TROUPE_NODE_JOINING; });
        EXPECT(!guest.is_ready());
        guest.ask(guest.spawn<Reporter>(), Count{}, patience);
    }
    troupe::node second{{"node.bind", seed}};
    const auto back = inbox.receive(patience).as<troupe::outage>();
    EXPECT(!back.is_away && back.has_rejoined && back.lost == 1 && back.away_ms > 0);
    eventually([&] { return guests[0].ask(witness, Count{}, patience).value == 1; });
    EXPECT(guests[0].stop() && guests[1].stop() && !guests[2].stop());
}

} // namespace

int main() // NOLINT(bugprone-exception-escape): an exception fails the test.
{
    const std::string seed = troupe::node{{"node.bind", "127.0.0.1:0"}}.address();
    a_loss_of_which_the_program_has_heard_fails_no_stop(seed.c_str());
    std::string words[] = {"reconnect", "--cluster.seeds=" + seed, "--cluster.guest=true", "--admin.socket=none"};
    char *argv[] = {words[0].data(), words[1].data(), words[2].data(), words[3].data(), nullptr};
    return troupe::program().run(4, argv, troupe_main_options_t{}, [&](troupe::node &node) {
        return std::jthread([&] {
            guests_outlive_their_server(node, seed.c_str());
            kill(getpid(), SIGTERM);
        });
    });
}
