/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thousand actors that throw. test_header.sh counts the warnings. */

#include <troupe/troupe.hpp>

struct Thrower {
    using protocol = troupe::takes<std::string(std::string)>;
    std::string on(troupe::context &, const std::string &text) { throw std::runtime_error(text); }
};

int main()
{
    troupe::node node{{"dispatchers.threads", "1"}};
    for (int i = 0; i < 1000; i++) {
        try {
            (void)node.ask(node.spawn<Thrower>(), "bad", std::chrono::seconds(60));
            return 1;
        } catch (const troupe::error &) { /* The asker hears of each. */
        }
    }
    return 0;
}
