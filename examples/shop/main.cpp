/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One node of the shop: its settings, and what browsers may reach. */

#include "page.h"
#include "shop.hpp"

/* Here the token is simply the customer's name. A real shop verifies a signed token. */
static std::optional<troupe::user> authenticate(std::string_view token)
{
    const std::string name(token);
    return troupe::user{name, {"carts." + name}};
}

int main(int argc, char **argv)
{
    std::string web = "127.0.0.1:8080";
    troupe::duration patience = std::chrono::minutes(30);

    troupe::program program(SHOP_VERSION);
    program.setting("shop.web", web, "Where browsers connect.", {.is_address = true});
    program.setting("shop.abandon_ms", patience, "When an untouched cart is emptied.");
    return program.run(argc, argv, [&](troupe::node &node) {
        shop::start(node, patience);

        troupe::hub hub(node, authenticate);
        hub.expose<shop::catalog>({.methods = "list", .is_anonymous = true});
        hub.expose<shop::carts>({.methods = "show add checkout", .user_is_key = true});
        hub.expose<shop::books>({.methods = "show"});
        hub.expose_topic<shop::cart>("carts.>");
        hub.expose_topic<shop::totals>("totals", {.is_public = true});
        hub.listen(web, page_files);
        troupe_logf(node.raw(), TROUPE_LOG_INFO, "shop.open", "http://%s", web.c_str());
    });
}
