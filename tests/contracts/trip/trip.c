/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Takes messages through generated code: from JSON to a struct, to bytes, to another struct, and to JSON again. A line of
 * the input is a message's name and its JSON, one of the output what has become of it. test_random.py builds it with the
 * generated header, and with MESSAGES as `TRIP(a) TRIP(b)`. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/contract.h>

#define ROOM (1024u * 1024u)

static char name[256];
static char in[ROOM], packed[ROOM], out[ROOM];
static troupe_problem_t problem;

static void must(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s: %s\n", name, troupe_err_name(err), problem.text);
        exit(1);
    }
}

#define TRIP(prefix)                                                                               \
    if (strcmp(name, #prefix) == 0) {                                                              \
        prefix##_t first, second;                                                                  \
        must(prefix##_unpack_json(in, strlen(in), &memory, &first, &problem));                     \
        must(prefix##_pack(&first, packed, ROOM, &size, &problem));                                \
        must(prefix##_unpack(packed, size, &memory, &second, &problem));                           \
        must(prefix##_pack_json(&second, out, ROOM, &size, &problem));                             \
    }

int main(void)
{
    while (scanf("%255s", name) == 1 && fgets(in, ROOM, stdin) != NULL) {
        troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 16 * ROOM);
        size_t size = 0;
        MESSAGES;
        (void)printf("%.*s\n", (int)size, out);
        troupe_memory_free(&memory);
    }
    return 0;
}
