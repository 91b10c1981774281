// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// A C++ program: the headers are C++ too, and owners are a few lines of RAII.

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <stdexcept>

#include <troupe/troupe.h>

namespace
{

void must(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        throw std::runtime_error(troupe_err_text(err));
    }
}

struct MemberDeleter {
    void operator()(troupe_joined_t *member) const
    {
        if (troupe_leave(&member) != TROUPE_OK) {
            std::fputs("the node has not stopped in order\n", stderr);
        }
    }
};
struct LetterDeleter {
    void operator()(troupe_letter_t *letter) const
    {
        troupe_letter_free(&letter);
    }
};
using Member = std::unique_ptr<troupe_joined_t, MemberDeleter>;
using Letter = std::unique_ptr<troupe_letter_t, LetterDeleter>;

// An actor's state may be any type that zero bytes are a value of; exceptions must not leave callbacks.
struct Counter {
    std::uint64_t sum;

    static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
    {
        auto *counter = static_cast<Counter *>(state);
        if (message->size == sizeof(std::uint32_t)) {
            counter->sum += *static_cast<const std::uint32_t *>(message->body);
            return TROUPE_OK;
        }
        return troupe_reply(self, TROUPE_TYPE_BYTES, &counter->sum, sizeof(counter->sum));
    }
};

troupe_behavior_t counter_behavior()
{
    troupe_behavior_t behavior = troupe_behavior_t();
    behavior.size = sizeof(behavior);
    behavior.name = "counter";
    behavior.state_size = sizeof(Counter);
    behavior.receive = Counter::receive;
    return behavior;
}

void run()
{
    static const troupe_behavior_t behavior = counter_behavior();
    troupe_joined_t *raw_member = nullptr;
    must(troupe_join(nullptr, &raw_member));
    Member member(raw_member);

    troupe_ref_t counter = troupe_ref_none();
    must(troupe_node_spawn(member->node, &behavior, nullptr, &counter));

    for (std::uint32_t i = 1; i <= 1000; i++) {
        must(troupe_inbox_tell(member->inbox, counter, TROUPE_TYPE_BYTES, &i, sizeof(i), 5000));
    }
    troupe_letter_t *raw_letter = nullptr;
    must(troupe_inbox_ask(member->inbox, counter, TROUPE_TYPE_BYTES, "sum?", 5, 5000, &raw_letter));
    Letter letter(raw_letter);
    const troupe_message_t *message = troupe_letter_message(letter.get());
    std::printf("counted %llu\n", static_cast<unsigned long long>(
                                      *static_cast<const std::uint64_t *>(message->body)));
}

} // namespace

int main()
{
    try {
        run();
    } catch (const std::exception &error) {
        std::fprintf(stderr, "%s\n", error.what());
        return EXIT_FAILURE;
    }
    return EXIT_SUCCESS;
}
