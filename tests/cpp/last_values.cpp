/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Last values from C++, in the simulator. */

#include <numeric>
#include <troupe/testkit.h>
#include <troupe/troupe.hpp>

#include "expect.hpp"

using namespace std::chrono_literals;

namespace
{

struct Tick {
    static constexpr auto name = "last.tick";
    int64_t cents;
};

struct Feed {
    using protocol = troupe::takes<Tick, std::string>;
    void on(troupe::context &self, const Tick &tick) { self.publish("px.tea", tick, {.retain = true}); }
    void on(troupe::context &self, const std::string &topic)
    {
        self.publish(topic, troupe::cleared{}, {.retain = true});
    }
};

struct PlainScreen {
    using protocol = troupe::takes<Tick>;
    std::string *notes;
    void start(troupe::context &self) { self.subscribe_pattern("px.>", {.last = true}); }
    void on(troupe::context &self, const Tick &tick)
    {
        *notes += self.topic() + "=" + std::to_string(tick.cents) + " ";
    }
};

struct FullScreen : PlainScreen {
    using protocol = troupe::takes<Tick, troupe::caught_up, troupe::cleared>;
    using PlainScreen::on;
    void on(troupe::context &, const troupe::caught_up &marker)
    {
        *notes += marker.topic + " missed " + std::to_string(marker.missed) + " ";
    }
    void on(troupe::context &self, troupe::cleared) { *notes += self.topic() + " cleared "; }
};

void actors_handle_or_ignore_the_marker_and_clears(troupe_sim_t *sim, troupe::node &here, troupe::node &there)
{
    static std::string plain;
    static std::string full;
    const auto feed = there.spawn<Feed>();
    there.tell(feed, Tick{1});
    there.tell(feed, Tick{2});
    troupe_sim_sleep(sim, 1000);

    here.spawn<PlainScreen>(&plain);
    here.spawn<FullScreen>(PlainScreen{&full});
    troupe_sim_sleep(sim, 1000);
    there.tell(feed, "px.tea");
    there.tell(feed, Tick{3});
    troupe_sim_sleep(sim, 1000);

    EXPECT(plain == "px.tea=2 px.tea=3 ");
    EXPECT(full == "px.tea=2 px.> missed 0 px.tea cleared px.tea=3 ");
}

void threads_retain_clear_and_catch_up(troupe_sim_t *sim, troupe::node &here, troupe::node &there)
{
    const troupe_header_t venue{troupe_text_from("venue"), troupe_text_from("x")};
    auto port = there.open_port();
    port.publish("fx.eur", Tick{4}, {.headers = &venue, .headers_len = 1, .retain = true}, 1s);
    troupe_sim_sleep(sim, 1000);

    auto inbox = here.open_inbox();
    troupe::subscription screen = inbox.subscribe_pattern<Tick>("fx.*", {.tag = 7, .last = true});
    const troupe::letter value = inbox.receive(1s);
    EXPECT(value.as<Tick>().cents == 4 && value.topic() == "fx.eur" && value.header("venue") == "x");
    EXPECT(!value.is<troupe::cleared>() && inbox.receive(1s).as<troupe::caught_up>().seq == 7);

    there.publish("fx.eur", troupe::cleared{}, {.retain = true});
    const troupe::letter clear = inbox.receive(1s);
    EXPECT(clear.is<troupe::cleared>() && !clear.is<Tick>() && clear.topic() == "fx.eur");
    screen.cancel();

    troupe_publish_options_t in_c = TROUPE_PUBLISH_OPTIONS_INIT;
    in_c.retain = true;
    port.publish("fx.usd", "5", in_c);
    troupe_sim_sleep(sim, 1000);
    inbox.subscribe("fx.eur", {.last = true});
    EXPECT(inbox.receive(1s).is<troupe::caught_up>());
    inbox.subscribe("fx.usd", {.last = true});
    EXPECT(inbox.receive(1s).as<std::string>() == "5");
}

void groups_have_no_last_values(troupe::node &node)
{
    EXPECT_ERROR(TROUPE_EINVAL, node.publish("px.tea", Tick{}, {.to = TROUPE_TO_GROUPS, .retain = true}));
    EXPECT_ERROR(TROUPE_EINVAL, node.open_inbox().subscribe("px.tea", {.group = "g", .last = true}));
}

uint64_t dropped(troupe::node &node)
{
    troupe_stats_t stats{};
    troupe::check(troupe_node_stats(node.raw(), 1000, &stats));
    return std::accumulate(std::begin(stats.user.dropped), std::end(stats.user.dropped), uint64_t{0});
}

} // namespace

int main() // NOLINT(bugprone-exception-escape): an exception fails the test.
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_sim_t *sim = nullptr;
    options.nodes = 2;
    troupe::check(troupe_sim_create(&options, &sim));
    troupe::check(troupe_sim_start_all(sim));
    {
        troupe::node here(troupe_sim_node(sim, 0));
        troupe::node there(troupe_sim_node(sim, 1));
        actors_handle_or_ignore_the_marker_and_clears(sim, here, there);
        EXPECT(dropped(here) == 0); /* A message that an actor rejects would count. */
        threads_retain_clear_and_catch_up(sim, here, there);
        groups_have_no_last_values(here);
    }
    troupe_sim_destroy(&sim);
}
