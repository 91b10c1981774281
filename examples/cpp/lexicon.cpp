// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// A service in C++: it is served and called through the code that troupec makes of lexicon.troupe. Structs of messages
// borrow what they point to, so containers of the program's own hold it until the call has returned.

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <troupe/troupe.h>

#include "lexicon.troupe.h"

namespace
{

void must(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        throw std::runtime_error(troupe_err_text(err));
    }
}

troupe_text_t borrow(const std::string &string)
{
    troupe_text_t text = {string.data(), string.size()};
    return text;
}

std::string copy(troupe_text_t text)
{
    return std::string(text.data, text.size);
}

struct Entry {
    std::string meaning;
    std::vector<std::string> others;
};

const std::map<std::string, Entry> &entries()
{
    static const std::map<std::string, Entry> all = {
        {"actor", {"one who acts", {"player", "performer"}}},
        {"troupe", {"a group of actors", {"company"}}},
    };
    return all;
}

// ---- serving ------------------------------------------------------------------------------------

// Exceptions must not leave callbacks: memory may run out here.
template <typename Function> troupe_err_t guard(Function function) noexcept
{
    try {
        return function();
    } catch (const std::exception &) {
        return TROUPE_ENOMEM;
    }
}

troupe_err_t look_up(troupe_actor_t *, void *, troupe_call_t *call, const lexicon_word_t *word)
{
    return guard([&] {
        auto found = entries().find(copy(word->text));
        if (found == entries().end()) {
            lexicon_unknown_t unknown = LEXICON_UNKNOWN_INIT;
            unknown.len = static_cast<std::uint32_t>(entries().size());
            return lexicon_unknown_raise(call, &unknown);
        }
        std::vector<troupe_text_t> others;
        for (const std::string &other : found->second.others) {
            others.push_back(borrow(other));
        }
        lexicon_meaning_t meaning = LEXICON_MEANING_INIT;
        meaning.text = borrow(found->second.meaning);
        meaning.others = others.data();
        meaning.others_len = static_cast<std::uint32_t>(others.size());
        return lexicon_desk_look_up_reply(call, &meaning);
    });
}

troupe_err_t words(troupe_actor_t *, void *, troupe_call_t *call)
{
    return guard([&] {
        troupe_due_t due;
        troupe_err_t err = troupe_call_defer(call, &due); // As streams want it.
        for (auto at = entries().begin(); at != entries().end() && err == TROUPE_OK; ++at) {
            lexicon_word_t word = LEXICON_WORD_INIT;
            word.text = borrow(at->first);
            err = lexicon_desk_words_reply(call, &word);
        }
        return err == TROUPE_OK ? troupe_call_end(call) : err;
    });
}

// ---- calling ------------------------------------------------------------------------------------

struct MemberDeleter {
    void operator()(troupe_joined_t *member) const
    {
        if (troupe_leave(&member) != TROUPE_OK) {
            std::fputs("the node has not stopped in order\n", stderr);
        }
    }
};
struct ProxyDeleter {
    void operator()(troupe_proxy_t *proxy) const
    {
        troupe_proxy_close(&proxy);
    }
};
using Member = std::unique_ptr<troupe_joined_t, MemberDeleter>;
using Proxy = std::unique_ptr<troupe_proxy_t, ProxyDeleter>;

// It holds what its reply points to.
struct Result : troupe_result_t {
    Result() : troupe_result_t(TROUPE_RESULT_INIT)
    {
    }
    Result(const Result &) = delete;
    Result &operator=(const Result &) = delete;
    ~Result()
    {
        troupe_result_free(this);
    }
};

void ask(troupe_proxy_t *desk, const std::string &text)
{
    Result result;
    lexicon_word_t word = LEXICON_WORD_INIT;
    word.text = borrow(text);
    troupe_err_t err = lexicon_desk_look_up(desk, &word, nullptr, &result);
    if (const lexicon_unknown_t *unknown = lexicon_unknown_result(&result)) {
        std::printf("%s is none of %u words\n", text.c_str(), unknown->len);
        return;
    }
    must(err);
    const lexicon_meaning_t *meaning = lexicon_desk_look_up_result(&result);
    std::printf("%s: %s", text.c_str(), copy(meaning->text).c_str());
    for (std::uint32_t i = 0; i < meaning->others_len; i++) {
        std::printf(", %s", copy(meaning->others[i]).c_str());
    }
    std::printf("\n");
}

void list(troupe_proxy_t *desk)
{
    Result result;
    troupe_slot_t *slot = nullptr;
    must(lexicon_desk_words_begin(desk, nullptr, &slot));
    troupe_err_t err = TROUPE_OK;
    while ((err = troupe_slot_next(slot, 10000, &result)) == TROUPE_OK) {
        std::printf("[%s]", copy(lexicon_desk_words_result(&result)->text).c_str());
    }
    troupe_slot_cancel(&slot);
    must(err == TROUPE_EEND ? TROUPE_OK : err);
    std::printf("\n");
}

void run()
{
    troupe_joined_t *raw_member = nullptr;
    must(troupe_join(nullptr, &raw_member));
    Member member(raw_member);

    lexicon_desk_methods_t methods = lexicon_desk_methods_t();
    methods.look_up = look_up;
    methods.words = words;
    const troupe_servant_t servant = lexicon_desk_servant(&methods, nullptr);
    troupe_ref_t served = troupe_ref_none();
    must(troupe_serve(member->node, &servant, nullptr, &served));

    troupe_proxy_options_t proxy_options = TROUPE_PROXY_OPTIONS_INIT;
    proxy_options.service = &lexicon_desk_service;
    troupe_proxy_t *raw_proxy = nullptr;
    must(troupe_proxy_open(member->node, &proxy_options, &raw_proxy));
    Proxy desk(raw_proxy);
    ask(desk.get(), "actor");
    ask(desk.get(), "thread");
    list(desk.get());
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
