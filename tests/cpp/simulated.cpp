/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actors of the README, the tutorial and docs/guide/cpp.md in the test kit. test_header.sh extracts them. */

#include <troupe/troupe.hpp>

#include "expect.hpp"

#include "documents.inc"

namespace
{

/* A durable entity that awaits. */
struct Tab {
    using protocol = troupe::takes<Quote, void(Order), Quiet>;
    using snapshot = Price;
    std::shared_ptr<troupe::ref<Catalog::protocol>> catalog;
    Price sum{};
    Price fee{};

    void restore(Price saved) { sum = saved; }
    troupe::task<> start(troupe::context &self) { fee = co_await self.ask(*catalog, Quote{7}, 1s); }
    troupe::task<Price> on(troupe::context &self, Quote quote)
    {
        sum.cents += fee.cents + (co_await self.ask(*catalog, quote, 1s)).cents;
        self.save(sum);
        co_return sum;
    }
    void on(troupe::context &self, Order)
    {
        self.durable_every(1, 1s, Quiet{});
        self.durable_cancel(1);
        self.durable_after(2, 10s, Quiet{});
    }
    void on(troupe::context &self, Quiet)
    {
        self.publish("closed", self.key());
        self.erase();
    }
};

void the_shop_works_across_nodes(troupe_sim_t *sim, troupe::node &here, troupe::node &there)
{
    const auto catalog = there.spawn<Catalog>();
    const auto till = here.spawn<Till>(catalog);
    const auto broker = here.spawn<Broker>(catalog);
    auto inbox = here.open_inbox();
    there.spawn<Watchdog>();
    inbox.subscribe("alerts", {.cluster = true});
    troupe_sim_sleep(sim, 1000);
    const uint64_t start_ms = troupe_sim_now_ms(sim);
    EXPECT_ERROR(TROUPE_EFAILED, there.ask(till, Order{8, 3}, 1h));
    EXPECT_ERROR(TROUPE_EFAILED, there.ask(broker, Quote{8}, 1h));
    EXPECT(troupe_sim_now_ms(sim) - start_ms < 100);
    EXPECT(there.ask(broker, Quote{7}, 1s).cents == 250);
    EXPECT(there.ask(till, Order{7, 3}, 1s).cents == 750 && !inbox.receive(40s));
    EXPECT(there.ask(till, Order{7, 1}, 1s).cents == 250 && !inbox.receive(40s));
    EXPECT(inbox.receive(40s).topic() == "alerts");
}

void a_durable_entity_awaits(troupe::node &here, troupe::node &there)
{
    there.offer<Tab>("tab",
                     std::make_shared<troupe::ref<Catalog::protocol>>(here.spawn<Catalog>()));
    const auto tab = here.open_kind<Tab::protocol>("tab")["bob"];
    auto inbox = there.open_inbox();
    inbox.subscribe("closed");
    EXPECT(here.ask(tab, Quote{7}, 30s).cents == 500);
    EXPECT_ERROR(TROUPE_EFAILED, here.ask(tab, Quote{8}, 30s));
    EXPECT(here.ask(tab, Quote{7}, 30s).cents == 1000);
    here.tell(tab, Order{});
    EXPECT(!inbox.receive(9s) && inbox.receive(9s).as<std::string>() == "bob");
    EXPECT(here.ask(tab, Quote{7}, 30s).cents == 500);
}

void jobs_and_carts_survive_a_crash(troupe_sim_t *sim, troupe::node &here, troupe::node &there)
{
    troupe::node(troupe_sim_node(sim, 2)).spawn<Worker>();
    troupe::node(troupe_sim_node(sim, 2)).offer<Cart>("cart");
    for (size_t len = 1; len <= 12; len++) {
        EXPECT(add_tea(here) == len);
    }
    EXPECT(here.request<std::string>("jobs.resize", "cat", 1s) == "cat done at 10.0.0.3:7000");
    troupe::check(troupe_sim_crash(sim, 2));
    there.spawn<Worker>();
    there.offer<Cart>("cart");
    troupe_sim_sleep(sim, 60000);
    EXPECT(add_tea(here) == 13);
    EXPECT(here.request<std::string>("jobs.resize", "fox", 1s) == "fox done at 10.0.0.2:7000");
}

} // namespace

/* The second simulation has nodes with the same uids, but with other type numbers. */
int main()
{
    for (const uint32_t first_to_add : {0U, 1U}) {
        troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
        options.nodes = 3;
        options.has_store = true;
        troupe_sim_t *sim = nullptr;
        troupe::check(troupe_sim_create(&options, &sim));
        troupe::check(troupe_sim_start_all(sim));
        {
            troupe::node here(troupe_sim_node(sim, 0));
            troupe::node there(troupe_sim_node(sim, 1));
            EXPECT(five(first_to_add == 0 ? here : there).value == 5);
            EXPECT(here.ask(there.spawn<Counter>(), "hello", 1s) == "word 1 is \"hello\"");
            EXPECT(tea_to_be_had(here) == 3);
            the_shop_works_across_nodes(sim, here, there);
            a_durable_entity_awaits(here, there);
            jobs_and_carts_survive_a_crash(sim, here, there);
        }
        troupe_sim_destroy(&sim);
    }
}
