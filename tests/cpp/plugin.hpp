/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shared object with hidden symbols, and so with its own copy of all that the header defines. */

#pragma once

#include <troupe/troupe.hpp>

struct Memo {
    std::string name;
    std::shared_ptr<int> token;
};

[[gnu::visibility("default")]] void spawn_in_plugin(troupe::context &parent, troupe::ref<troupe::takes<Memo>> to);
