/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The processor time of paths that could grow costly with their content or with the size of a cluster, each beside a
 * baseline. Prints a table, and fails if a path misses its target. bench/README.md has the method. */

#include <fcntl.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <filesystem>
#include <functional>
#include <print>
#include <random>
#include <ranges>
#include <thread>

#include <troupe/troupe.hpp>

#include "shop.troupe.hpp"

using namespace std::chrono_literals;

namespace
{

/* ---- measuring ------------------------------------------------------------------------------- */

using Load = std::function<void()>;

bool has_missed = false;

void require(bool holds, const char *problem)
{
    if (!holds) {
        throw std::runtime_error(problem);
    }
}

/* Of this process, and of the children that have ended. */
double processor_us()
{
    timespec own{};
    rusage children{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &own);
    getrusage(RUSAGE_CHILDREN, &children);
    return (own.tv_sec + children.ru_utime.tv_sec + children.ru_stime.tv_sec) * 1e6 + own.tv_nsec / 1e3 +
           children.ru_utime.tv_usec + children.ru_stime.tv_usec;
}

/* The median of three runs, after one to warm up. A run has `len` operations. */
double each_us(size_t len, const Load &load)
{
    std::array<double, 3> times{};
    load();
    for (double &time : times) {
        const double before = processor_us();
        load();
        time = (processor_us() - before) / len;
    }

    std::ranges::sort(times);
    return times[1];
}

void compare(const char *path, double us, double baseline_us, double ratio_max)
{
    const double ratio = us / baseline_us;
    has_missed |= ratio > ratio_max;
    std::println("| {} | {:.2f} µs | {:.2f} µs | {:.1f} | {} |", path, us, baseline_us, ratio, ratio_max);
}

std::atomic<size_t> arrived;

/* Returns when that many messages have reached a Counter. */
void deliver(size_t len, const Load &send)
{
    const auto deadline = std::chrono::steady_clock::now() + 60s;
    arrived = 0;
    send();
    while (arrived < len) {
        require(std::chrono::steady_clock::now() < deadline, "messages are lost");
        std::this_thread::sleep_for(2ms);
    }
}

struct Counter {
    using protocol = troupe::takes<shop::order, std::string>;
    const char *pattern = nullptr;

    void start(troupe::context &self)
    {
        if (pattern != nullptr) {
            self.subscribe_pattern(pattern);
        }
    }
    void on(troupe::context &, const shop::order &)
    {
        arrived++;
    }
    void on(troupe::context &, const std::string &)
    {
        arrived++;
    }
};

/* Calls a function in an actor, so often, and lets other actors run in between. */
struct Runner {
    using protocol = troupe::takes<std::string>;
    std::function<void(troupe::context &, size_t)> step;
    size_t len;
    size_t at = 0;

    void on(troupe::context &self, const std::string &go)
    {
        for (const size_t end = std::min(at + 64, len); at < end; at++) {
            step(self, at);
        }
        at %= len;
        if (at > 0) {
            self.tell(self.ref_of(this), go);
        }
    }
};

troupe::node make_server()
{
    return troupe::node{{"node.bind", "127.0.0.1:0"}, {"log.level", "error"}};
}

/* A server that publishes, and a guest that subscribes to all of it. */
struct Pair {
    troupe::node server = make_server();
    troupe::node guest{{"cluster.seeds", server.address()}, {"cluster.guest", "true"}, {"log.level", "error"}};

    Pair()
    {
        guest.wait_up(10s);
        guest.spawn<Counter>("plant.>");
        for (arrived = 0; arrived == 0; std::this_thread::sleep_for(100ms)) {
            server.publish("plant.first", std::string());
        }
    }
};

std::string topic_of(size_t i)
{
    return std::format("plant.{}.line.{}.sensor.{}", i % 10, i / 10 % 50, i / 500);
}

std::vector<float> make_samples(size_t len)
{
    std::vector<float> samples(len);
    std::ranges::generate(samples,
                          [random = std::mt19937()] mutable { return std::generate_canonical<float, 24>(random); });
    return samples;
}

/* ---- JSON ------------------------------------------------------------------------------------ */

/* The baseline knows the message's fields, and validates nothing. */
struct PlainJson {
    char *at;

    void put(std::string_view words)
    {
        at = std::ranges::copy(words, at).out;
    }
    void put(std::string_view before, auto number)
    {
        put(before);
        at = std::to_chars(at, at + 32, number).ptr;
    }
    void put(std::string_view before, troupe_text_t text)
    {
        put(before);
        *at++ = '"';
        for (const char byte : std::string_view(text.data, text.size)) {
            if (byte == '"' || byte == '\\') {
                *at++ = '\\';
            }
            *at++ = byte;
        }
        *at++ = '"';
    }

    void put(const shop_order_t &order)
    {
        put("{\"id\":", order.id);
        put(",\"customer\":", order.customer);
        for (uint32_t i = 0; i < order.lines_len; i++) {
            put(i == 0 ? ",\"lines\":[{\"sku\":" : "},{\"sku\":", order.lines[i].sku);
            put(",\"count\":", order.lines[i].count);
            put(",\"price\":", order.lines[i].price);
        }
        put(order.lines_len > 0 ? "}],\"note\":" : ",\"note\":", order.note);
        for (uint32_t i = 0; i < order.samples_len; i++) {
            put(i == 0 ? ",\"samples\":[" : ",", order.samples[i]);
        }
        put(order.samples_len > 0 ? "]}" : "}");
    }
};

void compare_json(const char *path, size_t len, const shop_order_t &order)
{
    static char ours[16384];
    static char theirs[sizeof(ours)];
    size_t size = 0;

    const double us = each_us(len, [&] {
        for (size_t i = 0; i < len; i++) {
            troupe::check(shop_order_pack_json(&order, ours, sizeof(ours), &size, nullptr));
        }
    });
    const double baseline_us = each_us(len, [&] {
        for (size_t i = 0; i < len; i++) {
            PlainJson{theirs}.put(order);
            std::atomic_signal_fence(std::memory_order_seq_cst);
        }
    });

    require(std::string_view(ours, size) == std::string_view(theirs, size), "the baseline writes other JSON");
    compare(path, us, baseline_us, 2);
}

void measure_json()
{
    const shop_line_t lines[] = {{.sku = troupe_text_from("sku-1"), .count = 1, .price = 1.99},
                                 {.sku = troupe_text_from("sku-2"), .count = 12, .price = 20},
                                 {.sku = troupe_text_from("sku-3"), .count = 3, .price = 102.01}};
    shop_order_t order = SHOP_ORDER_INIT;
    order.id = 1;
    order.customer = troupe_text_from("Ann Example");
    order.note = troupe_text_from("Leave it at 1 Long Street, Berlin.");
    order.lines = lines;
    order.lines_len = std::size(lines);
    compare_json("JSON of an order, over a plain loop", 50000, order);

    const std::vector<float> samples = make_samples(384);
    order.lines_len = 0;
    order.samples = samples.data();
    order.samples_len = samples.size();
    compare_json("JSON of 384 floats, over a plain loop", 1000, order);
}

/* ---- publishes ------------------------------------------------------------------------------- */

double publish_us(Pair &pair, const auto &message)
{
    constexpr size_t len = 10000;
    return each_us(len, [&] {
        deliver(len, [&] {
            for (size_t i = 0; i < len; i++) {
                pair.server.publish("plant.orders", message);
            }
        });
    });
}

shop::order order_with_note(std::string_view words)
{
    shop::order order;
    while (order.note.size() < 8000) {
        order.note += words;
    }
    return order;
}

void measure_typed()
{
    Pair pair;
    compare("a typed publish of 8 KB with umlauts, over ASCII", publish_us(pair, order_with_note("Größe 42, ")),
            publish_us(pair, order_with_note("leave it, ")), 2);
    compare("a typed publish of 1,500 floats, over 7.5 KB of text",
            publish_us(pair, shop::order{.samples = make_samples(1500)}), publish_us(pair, std::string(7500, 'x')), 2);
}

void measure_names()
{
    constexpr size_t len = 300000;
    const std::string body(100, 'x');
    std::vector<std::string> topics;
    for (size_t i = 0; i < len; i++) {
        topics.push_back(topic_of(i));
    }

    Pair first;
    const double us = each_us(len, [&] {
        deliver(len, [&] {
            for (const std::string &topic : topics) {
                first.server.publish(topic, body);
            }
        });
    });

    Pair second;
    const auto runner =
        second.server.spawn<Runner>([&](troupe::context &self, size_t i) { self.publish(topics[i], body); }, len);
    const double baseline_us = each_us(len, [&] { deliver(len, [&] { second.server.tell(runner, std::string()); }); });
    compare("a thread publishes by name to 300,000 topics, over an actor", us, baseline_us, 1.3);
}

void measure_history()
{
    constexpr size_t len = 100000;
    const std::string body(100, 'x');
    const troupe_history_retention_t retention{.len_max = 100};
    Pair pair;

    const troupe::port port = pair.server.open_port();
    const double us = each_us(len, [&] {
        deliver(len, [&] {
            for (size_t i = 0; i < len; i++) {
                troupe::check(troupe_port_history_append(port.raw(), "plant.log", &retention, TROUPE_TYPE_TEXT,
                                                         body.data(), body.size(), 10000));
            }
        });
    });

    const auto runner = pair.server.spawn<Runner>(
        [&](troupe::context &self, size_t) {
            troupe::check(troupe_history_append(self.raw(), troupe_text_from("plant.log"), &retention, TROUPE_TYPE_TEXT,
                                                body.data(), body.size()));
        },
        len);
    const double baseline_us = each_us(len, [&] { deliver(len, [&] { pair.server.tell(runner, std::string()); }); });
    compare("a thread appends to a history, over an actor", us, baseline_us, 1.5);
}

/* ---- commands -------------------------------------------------------------------------------- */

/* Runs the `troupe` beside this program as a guest of the server. */
double command_us(const troupe::node &server, std::vector<const char *> words)
{
    const std::string program = std::filesystem::read_symlink("/proc/self/exe").replace_filename("troupe");
    words.insert(words.begin(), program.c_str());
    words.insert(words.end(), {"--seeds", server.address(), nullptr});

    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    const double us = each_us(1, [&] {
        pid_t child = 0;
        int status = 0;
        const int err = posix_spawn(&child, words[0], &actions, nullptr, const_cast<char **>(words.data()), environ);
        require(err == 0 && waitpid(child, &status, 0) == child && status == 0, "a command has failed");
    });
    posix_spawn_file_actions_destroy(&actions);
    return us;
}

/* The times of `members` and of `pub`. The second fails unless it reaches the newest subscription. */
std::pair<double, double> commands_us(size_t subscriptions)
{
    troupe::node server = make_server();
    troupe::inbox inbox = server.open_inbox();
    for (size_t i = 0; i < subscriptions; i++) {
        inbox.subscribe(topic_of(i));
    }

    const std::string topic = topic_of(subscriptions - 1);
    const std::pair times{command_us(server, {"members"}), command_us(server, {"pub", topic.c_str(), "hello"})};
    require(static_cast<bool>(inbox.receive(10s)), "the command's message is lost");
    return times;
}

void measure_commands()
{
    const auto many = commands_us(100000);
    const auto few = commands_us(10);
    compare("`troupe members --seeds` among 100,000 subscriptions, over 10", many.first, few.first, 2);
    compare("`troupe pub --seeds` among 100,000 subscriptions, over 10", many.second, few.second, 3);
}

/* ---- selections ------------------------------------------------------------------------------ */

double selection_us(size_t actors)
{
    constexpr size_t len = 50;
    troupe::node node{{"log.level", "error"}};
    for (size_t i = 0; i < actors; i++) {
        node.spawn<Counter>(troupe::named(std::format("room-{}", i)));
    }

    const auto runner = node.spawn<Runner>(
        [](troupe::context &self, size_t) {
            self.tell_all(troupe::selection<Counter::protocol>("/user/room-?"), std::string());
        },
        len);
    return each_us(len, [&] { deliver(10 * len, [&] { node.tell(runner, std::string()); }); });
}

void measure_selection()
{
    constexpr double us_max = 3000;
    const double us = selection_us(100000);
    has_missed |= us > us_max;
    std::println("| a selection with 10 matches among 100,000 actors, beside 10 | {:.2f} µs | {:.2f} µs | | {} µs |",
                 us, selection_us(10), us_max);
}

} // namespace

int main(int argc, char **argv)
try {
    const std::pair<std::string_view, Load> cases[] = {
        {"json", measure_json},       {"typed", measure_typed},       {"names", measure_names},
        {"history", measure_history}, {"commands", measure_commands}, {"selection", measure_selection}};
    const std::string_view wanted = argc > 1 ? argv[1] : "";
    if (argc > 2 || (argc == 2 && !std::ranges::contains(cases | std::views::keys, wanted))) {
        std::println("Usage: troupe-bench-costs [json | typed | names | history | commands | selection]");
        return wanted == "--help" ? 0 : 2;
    }

    std::println("| Path | Time | Baseline | Ratio | Target |\n|---|--:|--:|--:|--:|");
    for (const auto &[name, measure] : cases) {
        if (wanted.empty() || wanted == name) {
            measure();
        }
    }
    return has_missed ? 1 : 0;
} catch (const std::exception &error) {
    std::println(stderr, "troupe-bench-costs: {}", error.what());
    return 1;
}
