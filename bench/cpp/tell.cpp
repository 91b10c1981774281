/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The time of a tell and its receive, through <troupe/troupe.hpp> and through the C API. Two actors on one dispatcher
 * send each other batches of 32-byte messages, so that nothing hides the header's cost. Prints rows for figures.py. */

#include <algorithm>
#include <cstdio>

#include <troupe/troupe.hpp>

using namespace std::chrono_literals;

namespace
{

constexpr uint64_t messages = 1000000;
constexpr size_t runs = 31;

struct Ball {
    static constexpr auto name = "bench.ball";
    uint64_t left;
    uint64_t is_last; /* The ball is the last of its batch. */
    troupe::ref<troupe::takes<Ball>> from;
};
using Peer = decltype(Ball::from);

struct Player {
    using protocol = troupe::takes<Ball>;
    uint64_t batch;
    Peer done;
    Peer me{};
    troupe_type_t type{}; /* For the C version. */

    void start(troupe::context &self)
    {
        me = self.ref_of(this);
    }
    void on(troupe::context &self, const Ball &ball)
    {
        if (ball.left == 0) {
            self.tell(done, ball);
        } else if (ball.is_last != 0) {
            for (uint64_t i = 1; i <= batch; i++) {
                self.tell(ball.from, Ball{ball.left - i, i == batch, me});
            }
        }
    }
};

troupe_err_t c_init(troupe_actor_t *self, void *state, const void *args)
{
    auto *player = new (state) Player(*static_cast<const Player *>(args));
    player->me = Peer(troupe_self(self));
    return troupe_type_find(troupe_actor_node(self), Ball::name, &player->type);
}

troupe_err_t c_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const auto *player = static_cast<const Player *>(state);
    const auto *ball = static_cast<const Ball *>(message->body);
    if (message->type.id != player->type.id) {
        return TROUPE_ETYPE;
    }
    if (ball->left == 0) {
        return troupe_tell(self, player->done.raw(), player->type, ball, sizeof(*ball));
    }
    troupe_err_t err = TROUPE_OK;
    if (ball->is_last != 0) {
        for (uint64_t i = 1; i <= player->batch && err == TROUPE_OK; i++) {
            const Ball next{ball->left - i, i == player->batch, player->me};
            err = troupe_tell(self, ball->from.raw(), player->type, &next, sizeof(next));
        }
    }
    return err;
}

Peer c_spawn(troupe::node &node, const Player &player)
{
    static const troupe_behavior_t behavior = {sizeof(behavior), "player", sizeof(Player), c_init,
                                               c_receive,        nullptr,  nullptr,        nullptr};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &player;
    options.args_size = sizeof(player);
    troupe_ref_t made{};
    troupe::check(troupe_node_spawn(node.raw(), &behavior, &options, &made));
    return Peer(made);
}

double nanoseconds(troupe::inbox &inbox, Peer first, Peer second)
{
    const auto start = std::chrono::steady_clock::now();
    inbox.tell(first, Ball{messages, 1, second});
    inbox.receive(60s).as<Ball>();
    return (std::chrono::steady_clock::now() - start) / 1.0ns / messages;
}

/* The runs alternate, because the machine's speed drifts. */
void compare(const char *name, uint64_t batch)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.dispatchers = 1;
    troupe::node node(options);
    auto inbox = node.open_inbox();
    const Peer done = inbox.accept<Ball>();
    std::vector<double> times;
    std::vector<double> ratios;
    for (size_t run = 0; run < runs; run++) {
        const double in_c = nanoseconds(inbox, c_spawn(node, {batch, done}), c_spawn(node, {batch, done}));
        times.push_back(nanoseconds(inbox, node.spawn<Player>(batch, done), node.spawn<Player>(batch, done)));
        ratios.push_back(times.back() / in_c);
    }
    std::sort(times.begin(), times.end());
    std::sort(ratios.begin(), ratios.end());
    std::printf(R"([{"bench": "cpp", "case": "%s", "params": {}, "unit": "ns", "runs": %zu, )"
                R"("median": %.2f, "min": %.2f, "max": %.2f, "ratio": %.3f}])"
                "\n",
                name, runs, times[runs / 2], times.front(), times.back(), ratios[runs / 2]);
}

} // namespace

int main(int argc, char **argv)
{
    const std::string_view name = argc > 2 && std::string_view(argv[1]) == "--case" ? argv[2] : "";
    const bool wants_help = std::string_view(argv[argc - 1]) == "--help";
    if (wants_help || (name != "ping-pong" && name != "batches")) {
        std::puts("Usage: troupe-bench-cpp --case NAME\n\nCases:\n"
                  "  ping-pong  one message at a time\n  batches    100 at a time");
        return wants_help ? 0 : 2;
    }
    compare(argv[2], name == "batches" ? 100 : 1);
}
