/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mistakes that must not compile. Each comment is part of the error message. */

#include <troupe/troupe.hpp>

#include "kinds.troupe.hpp"

struct Ping {
    static constexpr auto name = "ping";
};
struct Quiz {
    static constexpr auto name = "quiz";
    using reply = Ping;
};
struct Padded {
    static constexpr auto name = "padded";
    char first;
    int second;
};
struct Derived : Ping {
};
struct Deaf {
    using protocol = troupe::takes<Ping>;
};
struct Mute {
    using protocol = troupe::takes<Quiz>;
    void on(troupe::context &, Quiz);
};
struct Late {
    using protocol = troupe::takes<kinds::tree>;
    troupe::task<> on(troupe::context &, troupe::borrowed<kinds::tree>);
};
class Shy
{
    void stop(troupe::context &, troupe_err_t);

public:
    using protocol = troupe::takes<Ping>;
    void on(troupe::context &, Ping);
};

void mistake(troupe::node &node, troupe::context &self, troupe::ref<Deaf::protocol> to)
{
#if MISTAKE == 1 /* does not take this message */
    node.ask(to, Quiz{}, troupe::duration(1));
#elif MISTAKE == 2  /* does not take this message */
    self.tell(to, "text");
#elif MISTAKE == 3  /* has no reply */
    auto reply = self.ask(to, Ping{}, troupe::duration(1));
#elif MISTAKE == 4  /* no padding */
    self.append(Padded{});
#elif MISTAKE == 5  /* the actor lacks on */
    node.spawn<Deaf>();
#elif MISTAKE == 6  /* must return the reply */
    node.spawn<Mute>();
#elif MISTAKE == 7  /* have the same name */
    node.register_types<Ping, Derived>();
#elif MISTAKE == 8  /* cannot be copied */
    self.every(troupe::duration(1), std::unique_ptr<int>());
#elif MISTAKE == 9  /* in place of captures */
    auto work = self.offload([&] { return to; });
#elif MISTAKE == 10 /* a struct or a text */
    node.publish("topic", 1);
#elif MISTAKE == 11 /* outlives a borrowed message */
    node.spawn<Late>();
#elif MISTAKE == 12 /* lists the owning struct */
    node.register_types<troupe::borrowed<kinds::tree>>();
#elif MISTAKE == 13 /* must be public callbacks */
    node.spawn<Shy>();
#elif MISTAKE == 14 /* does not take this message */
    self.tell(troupe::at_path<Deaf::protocol>("/user/deaf"), Quiz{});
#endif
}
