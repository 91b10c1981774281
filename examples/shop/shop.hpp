/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The shop's actors. Every node runs all of them. examples/shop/README.md walks through this file. */

#ifndef TROUPE_SHOP_SHOP_HPP
#define TROUPE_SHOP_SHOP_HPP

#include <troupe/troupe.hpp>

#include "shop.troupe.hpp"

namespace shop
{

using namespace std::chrono_literals;
using troupe::context, troupe::raised, troupe::task;

struct Catalog {
    using service = catalog;
    products teas{{
        {"sencha", "Sencha", 850},
        {"assam", "Assam", 620},
        {"earl-grey", "Earl Grey", 690},
        {"mint", "Peppermint", 480},
        {"oolong", "Oolong", 1150},
        {"white", "Silver Needle", 1400},
    }};

    products on(context &, catalog::list) const
    {
        return teas;
    }

    line on(context &, const catalog::quote &call) const
    {
        for (const product &tea : teas.all) {
            if (tea.sku == call.request.sku) {
                return {call.request, tea.cents * call.request.count};
            }
        }
        throw raised(unknown_product{});
    }
};

/* Stands for a bank. A real bank would charge each bill's id only once. */
struct Payments {
    using service = payments;
    static constexpr auto instances = TROUPE_INSTANCE_CALL; /* A slow card holds up no other. */

    task<> on(context &self, payments::charge call)
    {
        const bill &due = call.request;
        const auto delay = due.card.number == "slow" ? 1500ms : 20ms;
        co_await self.sleep(delay);

        if (due.card.number == "bad") {
            throw raised(declined{});
        }

        troupe_logf(self.raw_node(), TROUPE_LOG_INFO, "shop.charged", "%s pays %ld", due.id.c_str(), due.cents);
    }
};

struct Abandon {
    static constexpr auto name = "shop.abandon";
};

/* One for each customer, on some node. Its `snapshot` makes it durable. */
struct Cart {
    using service = carts;
    using protocol = troupe::takes<Abandon>;
    using snapshot = cart;
    static constexpr size_t lines_max = 100, orders_max = 3; /* As in the contract. */
    static constexpr uint64_t abandon_timer = 0;

    troupe::proxy<catalog> prices;
    troupe::proxy<payments> bank;
    troupe::duration patience;
    troupe::counter abandoned;
    cart state{};

    void restore(cart saved)
    {
        state = std::move(saved);
    }

    cart on(context &, carts::show) const
    {
        return state;
    }

    task<cart> on(context &self, carts::add call)
    {
        if (state.lines.size() == lines_max) {
            throw raised(cart_full{});
        }

        const catalog::quote quote{call.request};
        state.lines.push_back(co_await self.call(prices, quote));

        self.durable_after(abandon_timer, patience, Abandon{});
        save(self);
        co_return state;
    }

    task<order> on(context &self, carts::checkout call)
    {
        const order placed = next_order(self.key());
        const std::string id = placed.customer + "/" + std::to_string(placed.number);
        const payments::charge charge{{id, call.request, placed.cents}};
        co_await self.call(bank, charge); // If the bank declines, the customer gets that error.

        state.lines.clear();
        state.orders.insert(state.orders.begin(), placed);
        state.orders.resize(std::min(state.orders.size(), orders_max));
        self.outbox("orders", placed);
        self.durable_cancel(abandon_timer);
        save(self);
        co_return placed;
    }

    void on(context &self, carts::ship call)
    {
        for (order &each : state.orders) {
            each.is_shipped |= each.number == call.request.order;
        }
        save(self);
    }

    void on(context &self, Abandon)
    {
        state.lines.clear();
        abandoned.add();
        save(self);
    }

    order next_order(std::string_view customer) const
    {
        if (state.lines.empty()) {
            throw raised(cart_empty{});
        }

        const uint32_t number = state.orders.empty() ? 1 : state.orders.front().number + 1;
        order next{std::string(customer), number, state.lines, 0};
        for (const line &each : state.lines) {
            next.cents += each.cents;
        }
        return next;
    }

    void save(context &self) const
    {
        self.save(state);
        self.publish("carts." + std::string(self.key()), state);
    }
};

/* The sum of all orders. The cluster has one instance. */
struct Books {
    using service = books;
    using snapshot = totals;
    static constexpr bool is_singleton = true;
    totals state{};

    void restore(totals saved)
    {
        state = saved;
    }

    totals on(context &, books::show) const
    {
        return state;
    }

    void on(context &self, books::record call)
    {
        if (call.request.seq > state.seq) { // After a crash, an order may come again.
            state = {call.request.seq, state.orders + 1, state.cents + call.request.cents};
            self.save(state);
            self.publish("totals", state);
        }
    }
};

/* Takes the orders to the books, one at a time. An order is acknowledged when its handler has ended. */
struct Clerk {
    using protocol = troupe::takes<order>;
    troupe::proxy<books> ledger;

    void start(context &self)
    {
        self.consume("orders", "books", {.window = 1, .tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED});
    }

    task<> on(context &self, order placed)
    {
        const books::record record{{self.entry().seq, placed.cents}};
        co_await self.call(ledger, record);
    }
};

inline void start(troupe::node &node, troupe::duration patience)
{
    const troupe::counter abandoned(node.raw(), "shop_abandoned_total", "Carts that were abandoned.");
    node.serve<Catalog>();
    node.serve<Payments>();
    node.serve<Cart>(node.connect<catalog>(), node.connect<payments>(), patience, abandoned);
    node.serve<Books>();
    node.spawn<Clerk>(node.connect<books>());
}

} // namespace shop

#endif
