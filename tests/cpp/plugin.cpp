/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A child that sends one message and stops. */

#include "plugin.hpp"

#include "bank.troupe.hpp" /* This file is compiled with the strictest warnings. */

struct Child {
    troupe::ref<troupe::takes<Memo>> to;
    Memo memo;
    void start(troupe::context &self) const
    {
        self.tell(to, memo);
        self.stop();
    }
};

void spawn_in_plugin(troupe::context &parent, troupe::ref<troupe::takes<Memo>> to)
{
    parent.spawn<Child>(to, Memo{"child", {}});
}
