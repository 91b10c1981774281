/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A service and its caller, with <troupe/troupe.hpp> and the structs of `troupec --cpp`. */

#include <cstdio>

#include "lexicon.troupe.hpp"

struct Desk {
    using service = lexicon::desk;

    lexicon::meaning on(troupe::context &, const service::look_up &call)
    {
        if (call.request.text != "actor") {
            throw troupe::raised(lexicon::unknown{1});
        }
        return {"one who acts", {"player", "performer"}};
    }
};

int main()
{
    troupe::node node;
    node.serve<Desk>();

    const auto desk = node.connect<lexicon::desk>();
    for (const char *word : {"actor", "thread"}) {
        try {
            std::printf("%s: %s\n", word, desk.call(lexicon::desk::look_up{{word}}).text.c_str());
        } catch (const troupe::raised<lexicon::unknown> &) {
            std::printf("%s is unknown\n", word);
        }
    }
}
