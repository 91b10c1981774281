/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A message of a contract, packed and unpacked with an installed Troupe. */

#include <stdio.h>

#include "greeting.troupe.h"

int main(void)
{
    char packed[64];
    size_t size = 0;
    greeting_hello_t hello = GREETING_HELLO_INIT;
    hello.to = troupe_text_from("Ann");
    if (greeting_hello_pack(&hello, packed, sizeof(packed), &size, NULL) != TROUPE_OK ||
        greeting_hello_unpack(packed, size, NULL, &hello, NULL) != TROUPE_OK) {
        return 1;
    }
    (void)printf("%.*s speaks %s\n", (int)hello.to.size, hello.to.data,
                 language_code_name(hello.language));
    return hello.language == LANGUAGE_CODE_EN ? 0 : 1;
}
