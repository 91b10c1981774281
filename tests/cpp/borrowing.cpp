/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handlers that borrow see every kind of field, and a contract's messages allocate nothing on their way to them. The
 * program is linked with --wrap, so that it counts the library's allocations. */

#include <algorithm>

#include <troupe/testkit.h>
#include <troupe/troupe.hpp>

#include "expect.hpp"
#include "kinds.troupe.hpp"

using namespace std::chrono_literals;
using troupe::borrowed;

static size_t allocations;

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl*,readability-identifier-naming): the linker's names.
extern "C" void *__real_malloc(size_t size);
extern "C" void *__wrap_malloc(size_t size)
{
    allocations++;
    return __real_malloc(size);
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl*,readability-identifier-naming)

[[gnu::noinline]] void *operator new(size_t size) { return __wrap_malloc(size); }
[[gnu::noinline]] void operator delete(void *block) noexcept { free(block); }
[[gnu::noinline]] void operator delete(void *block, size_t) noexcept { free(block); }

namespace
{

constexpr size_t burst_len = 2000;
constexpr std::string_view long_text = "too long for a small string";
size_t received;

/* Answers with a copy, or with the borrowed message itself. */
struct Mirror {
    using protocol = troupe::takes<kinds::scalars(kinds::scalars), kinds::optionals(kinds::optionals),
                                   kinds::lists(kinds::lists), kinds::tree(kinds::tree)>;
    void start(troupe::context &self) { self.subscribe<kinds::tree>("json"); }
    kinds::scalars on(troupe::context &, const borrowed<kinds::scalars> &it)
    {
        EXPECT(it.text == "a" && it.color == kinds::color::blue && it.point.y == -7 && it.ref.id == 2);
        return kinds::scalars(it);
    }
    kinds::optionals on(troupe::context &, borrowed<kinds::optionals> it)
    {
        EXPECT(!it.i64 && it.text == "" && it.bytes->back() == std::byte{1} && it.point->x == 1);
        return kinds::optionals(it);
    }
    troupe::later on(troupe::context &self, borrowed<kinds::lists> it)
    {
        EXPECT(it.truths[1] && it.points.empty() && it.colors[0] == kinds::color::red);
        EXPECT(std::ranges::count(it.texts, "a") == 1 && it.texts.begin()->size() == 1);
        self.reply(self.sender(), it);
        return {};
    }
    kinds::tree on(troupe::context &, borrowed<kinds::tree> it)
    {
        EXPECT(it.left->children[0].name == "c" && !it.left->left && it.named.size() == 1);
        for (const auto &[key, value] : it.named) {
            EXPECT(key == "d" && value.name == "e");
        }
        return kinds::tree(it);
    }
};

void every_kind_of_field_can_be_borrowed(troupe::node &here, troupe::node &there)
{
    const auto mirror = there.spawn<Mirror>();
    const auto returns = [&](const auto &message) {
        return troupe::pack(here.ask(mirror, message, 1s)) == troupe::pack(message);
    };
    const std::string tree = R"({"name":"a","left":{"name":"b","children":[{"name":"c"}]},"named":{"d":{"name":"e"}}})";
    auto lists = troupe::from_json<kinds::lists>(R"({"truths":[false,true],"texts":["a",""],"colors":["red"]})");
    EXPECT(returns(kinds::scalars{.text = "a", .ref = {1, 2}, .color = kinds::color::blue}));
    EXPECT(returns(troupe::from_json<kinds::optionals>(R"({"text":"","bytes":"AAE=","point":{"x":1}})")));
    EXPECT(returns(troupe::from_json<kinds::tree>(tree)));
    EXPECT(returns(lists));
    lists.numbers.assign(1000, 60000); /* Too large for the buffers on the stack. */
    EXPECT(returns(lists));
    lists.numbers.push_back(0);
    EXPECT_ERROR(TROUPE_EBODY, here.ask(mirror, lists, 1s));
    auto inbox = there.open_inbox();
    EXPECT(inbox.request<kinds::tree>("json", tree, 1s).name == "a");
    EXPECT_ERROR(TROUPE_EBODY, inbox.request<kinds::tree>("json", "{}", 1s));
    EXPECT_ERROR(TROUPE_EBODY, inbox.request<kinds::tree>("json", R"({"nmae":"",)" + tree.substr(1), 1s));
}

struct Reader {
    using protocol = troupe::takes<kinds::tree>;
    void start(troupe::context &self) { self.subscribe("trees"); }
    void on(troupe::context &, borrowed<kinds::tree> it)
    {
        EXPECT(it.name == long_text && it.children.size() == 2);
        received++;
    }
};

struct Repeater {
    using protocol = troupe::takes<kinds::tree>;
    void on(troupe::context &self, const kinds::tree &it)
    {
        for (size_t i = 0; i < burst_len; i++) {
            self.publish("trees", it);
        }
    }
};

/* The pools grow whenever the schedule makes a longer backlog, so the best round counts. The simulator
 * allocates for each frame. */
void a_publish_to_ten_that_borrow_allocates_nothing(troupe_sim_t *sim, troupe::node &here, troupe::node &there)
{
    const kinds::tree tree{.name = std::string(long_text), .children = {{}, {}}};
    const auto repeater = here.spawn<Repeater>();
    auto port = here.open_port();
    for (int i = 0; i < 10; i++) {
        there.spawn<Reader>();
    }
    troupe_sim_sleep(sim, 1000);
    size_t fewest = SIZE_MAX;
    for (int round = 0; round < 5; round++) {
        allocations = received = 0;
        port.tell(repeater, tree);
        for (size_t i = 0; i < burst_len; i++) {
            port.publish("trees", tree);
        }
        for (int i = 0; i < 10000 && received < 2 * burst_len * 10; i++) {
            troupe_sim_sleep(sim, 1);
        }
        std::fprintf(stderr, "%zu allocations, %zu deliveries\n", allocations, received);
        EXPECT(received == 2 * burst_len * 10);
        fewest = std::min(fewest, allocations);
    }
    EXPECT(fewest < burst_len / 4);
}

} // namespace

int main()
{
    for (const bool has_structs : {false, true}) {
        for (const uint32_t nodes : {1U, 2U}) {
            troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
            options.nodes = nodes;
            troupe_sim_t *sim = nullptr;
            troupe::check(troupe_sim_create(&options, &sim));
            troupe::check(troupe_sim_start_all(sim));
            EXPECT(allocations > 0);
            for (uint32_t i = 0; i < nodes && has_structs; i++) {
                troupe::type_of<kinds::tree>(troupe_sim_node(sim, i));
                troupe::type_of<kinds::lists>(troupe_sim_node(sim, i));
            }
            {
                troupe::node here(troupe_sim_node(sim, 0));
                troupe::node there(troupe_sim_node(sim, nodes - 1));
                every_kind_of_field_can_be_borrowed(here, there);
                a_publish_to_ten_that_borrow_allocates_nothing(sim, here, there);
            }
            troupe_sim_destroy(&sim);
        }
    }
}
