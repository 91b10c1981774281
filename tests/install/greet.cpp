/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

// The same from C++.

#include <string>

#include "greeting.troupe.h"

int main()
{
    std::string packed(64, '\0');
    size_t size = 0;
    greeting_hello_t hello = GREETING_HELLO_INIT;
    hello.to = troupe_text_from("Ann");
    if (greeting_hello_pack(&hello, packed.data(), packed.size(), &size, nullptr) != TROUPE_OK ||
        greeting_hello_unpack(packed.data(), size, nullptr, &hello, nullptr) != TROUPE_OK) {
        return 1;
    }
    return std::string(hello.to.data, hello.to.size) == "Ann" ? 0 : 1;
}
