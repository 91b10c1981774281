/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The results of jobs and schedules from C++, in the simulator. */

#include <troupe/testkit.h>
#include <troupe/troupe.hpp>

#include "expect.hpp"

using namespace std::chrono_literals;

namespace
{

struct Cents {
    static constexpr auto name = "jobs.cents";
    int64_t value;
};

struct Clerk {
    using protocol = troupe::takes<Cents(Cents), std::string(std::string)>;
    void start(troupe::context &self) { self.consume("jobs", "shop", {.tries_max = 1, .results = true}); }
    troupe::task<Cents> on(troupe::context &self, Cents price)
    {
        co_await self.sleep(3s);
        if (price.value < 0) {
            throw troupe::refusal(TROUPE_EREFUSED, "too little");
        }
        co_return Cents{2 * price.value};
    }
    std::string on(troupe::context &, const std::string &text) { return text + "!"; }
};

struct Asker {
    using protocol = troupe::takes<Cents(Cents)>;
    troupe::task<Cents> on(troupe::context &self, Cents seq)
    {
        const troupe::job_id job{"jobs", "shop", static_cast<uint64_t>(seq.value)};
        co_return co_await self.job_result<Cents>(job, 30s);
    }
};

template <class F> std::string text_of(F function)
{
    try {
        function();
    } catch (const troupe::error &error) {
        return error.what();
    }
    return "";
}

void results(troupe::node &node)
{
    auto jobs = node.open_producer("jobs");
    const troupe::job_id good{"jobs", "shop", jobs.publish(Cents{4})};
    const troupe::job_id bad{"jobs", "shop", jobs.publish(Cents{-1})};
    node.spawn<Clerk>();
    EXPECT(text_of([&] { node.job_result(good, 1s); }).find("running") != std::string::npos);
    EXPECT(node.ask(node.spawn<Asker>(), Cents{1}, 60s).value == 8);
    EXPECT(node.job_result<Cents>(good, 0s).value == 8);
    EXPECT_ERROR(TROUPE_ETYPE, node.job_result<std::string>(good, 0s));
    EXPECT(text_of([&] { node.job_result<Cents>(bad, 30s); }).find("too little") != std::string::npos);
    EXPECT_ERROR(TROUPE_ENOENT, node.job_result({"jobs", "shop", 9}, 0s));
}

void schedules(troupe_sim_t *sim, troupe::node &node)
{
    const auto next = node.schedule("jobs", "ping", "ping", {.every = 1min, .key = "k"});
    EXPECT(next && next == node.schedule("jobs", "ping", "ping", {.every = 1min, .key = "k"}));
    EXPECT(text_of([&] { node.schedule("jobs", "bad", Cents{1}, {.cron = "0 0 * 13 *"}); }).find("month is \"13\"") !=
           std::string::npos);
    troupe_sim_sleep(sim, 61000);
    EXPECT(node.job_result<std::string>({"jobs", "shop", 3}, 10s) == "ping!");
    const auto all = node.schedules("jobs");
    EXPECT(all.size() == 1 && all[0].name == "ping" && all[0].options.every == 1min && all[0].options.key == "k" &&
           all[0].last >= next);
    EXPECT(node.cancel("jobs", "ping") && !node.cancel("jobs", "ping"));
}

} // namespace

int main() // NOLINT(bugprone-exception-escape): an exception fails the test.
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_sim_t *sim = nullptr;
    options.nodes = 1;
    options.has_store = true;
    troupe::check(troupe_sim_create(&options, &sim));
    troupe::check(troupe_sim_start_all(sim));
    {
        troupe::node node(troupe_sim_node(sim, 0));
        results(node);
        schedules(sim, node);
    }
    troupe_sim_destroy(&sim);
}
