/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Three simulated nodes in virtual time: a crash loses no cart and no order, and a cart is abandoned on time. */

#undef NDEBUG
#include <cassert>

#include "shop.hpp"

using namespace std::chrono_literals;

static void buy_through_a_crash(troupe_sim_t *sim, uint32_t victim)
{
    troupe::node node(troupe_sim_node(sim, 0));
    const auto carts = node.connect<shop::carts>();
    carts["ann"].call(shop::carts::add{{"sencha", 2}});
    carts["ben"].call(shop::carts::add{{"mint"}});
    const shop::order order = carts["ann"].call(shop::carts::checkout{{"good"}});
    assert(order.cents == 1700);

    troupe::check(troupe_sim_crash(sim, victim));
    troupe_sim_sleep(sim, 110'000);
    const shop::totals totals = node.connect<shop::books>().call(shop::books::show{});
    const shop::cart before = carts["ben"].call(shop::carts::show{});
    assert(totals.orders == 1 && totals.cents == 1700);
    assert(before.lines.size() == 1);

    troupe_sim_sleep(sim, 20'000);
    const shop::cart after = carts["ben"].call(shop::carts::show{});
    assert(after.lines.empty());
}

int main()
{
    for (uint32_t seed = 1; seed <= 4; seed++) {
        troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
        options.seed = seed;
        options.nodes = 3;
        options.has_store = true;
        options.on_start = [](uint32_t, troupe_node_t *raw, void *) {
            troupe::node node(raw);
            shop::start(node, 2min);
            return TROUPE_OK;
        };

        troupe_sim_t *sim = nullptr;
        troupe::check(troupe_sim_create(&options, &sim));
        troupe::check(troupe_sim_start_all(sim));

        buy_through_a_crash(sim, 1 + seed % 2);
        troupe_sim_destroy(&sim);
    }
}
