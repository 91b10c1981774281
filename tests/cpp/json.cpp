/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON for a contract's message: large answers, and fields that the contract lacks. */

#include <troupe/testkit.h>
#include <troupe/troupe.hpp>

#include "expect.hpp"
#include "kinds.troupe.hpp"

using namespace std::chrono_literals;

namespace
{

std::string warnings;

void note_skipped_field(const troupe_log_record_t *record, void *)
{
    if (std::string_view(record->event) == "field.skipped") {
        warnings += record->fields[0].value;
    }
}

/* Answers with so many children as the name says, and with the number of its questions so far. */
struct Grower {
    using protocol = troupe::takes<kinds::tree(kinds::tree)>;
    int questions = 0;
    void start(troupe::context &self) { self.subscribe<kinds::tree>("grow"); }
    kinds::tree on(troupe::context &, const kinds::tree &wish)
    {
        const kinds::tree child{.name = "a"};
        return {.name = std::to_string(++questions), .children = {std::stoul(wish.name), child}};
    }
};

struct Reader {
    using protocol = troupe::takes<kinds::point>;
    int *handled;
    void start(troupe::context &self)
    {
        self.subscribe<kinds::point>("points");
        self.consume<kinds::point>("jobs", "readers", {.tries_max = 1, .results = true});
    }
    void on(troupe::context &, kinds::point) { ++*handled; }
};

void an_answer_may_be_large_and_fails_only_its_question(troupe::node &node)
{
    node.spawn<Grower>();
    auto inbox = node.open_inbox();
    const auto answer = inbox.request<std::string>("grow", R"({"name":"6000"})", 5s);
    EXPECT(answer.size() > 65536 && troupe::from_json<kinds::tree>(answer).children.size() == 6000);

    EXPECT_ERROR(TROUPE_ETOOBIG, inbox.request<std::string>("grow", R"({"name":"60000"})", 5s));
    EXPECT(inbox.request<kinds::tree>("grow", R"({"name":"0"})", 5s).name == "3");
}

void an_unknown_field_fails_a_job_and_is_logged_for_a_publish(troupe_sim_t *sim, troupe::node &node)
{
    int handled = 0;
    node.spawn<Reader>(&handled);
    const troupe::job_id job{"jobs", "readers", node.open_producer("jobs").publish(R"({"x":1,"wye":2})")};
    std::string problem;
    try {
        node.job_result(job, 30s);
    } catch (const troupe::error &error) {
        problem = error.what();
    }
    EXPECT(handled == 0 && problem.contains("wye"));

    node.publish("points", R"({"x":1,"zed":2})");
    troupe_sim_sleep(sim, 1000);
    EXPECT(handled == 1 && warnings.contains("zed"));
}

} // namespace

int main() // NOLINT(bugprone-exception-escape): an exception fails the test.
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_sim_t *sim = nullptr;
    options.nodes = 1;
    options.has_store = true;
    options.configure = [](uint32_t, troupe_node_options_t *node, void *) { node->log = note_skipped_field; };
    troupe::check(troupe_sim_create(&options, &sim));
    troupe::check(troupe_sim_start_all(sim));
    {
        troupe::node node(troupe_sim_node(sim, 0));
        an_answer_may_be_large_and_fails_only_its_question(node);
        an_unknown_field_fails_a_job_and_is_logged_for_a_publish(sim, node);
    }
    troupe_sim_destroy(&sim);
}
