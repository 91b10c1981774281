/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The input of the link's fuzzers is a script. It begins when the first server of remote.h has a session with the node.
 *
 *     input:  step ...
 *     step:   kind | flags: remote 2 bits, lane 2 bits, SCRIPT_* | size 2 | bytes
 *
 * An input cannot know the node's secrets. So in a step's bytes, `nonce:N.` is replaced by the nonce of the node's
 * newest connection to the uid N, and 32 bytes that begin with `offer:N.` by the key that the node has offered to N.
 *
 * Thread rule: the fuzzer's thread. */

#ifndef TROUPE_TESTS_FUZZ_LINK_SCRIPT_H
#define TROUPE_TESTS_FUZZ_LINK_SCRIPT_H

#include "fuzz/link/remote.h"

enum {
    SCRIPT_FRAME, /* The remote node sends the bytes. A: the frame gets the next sequence of its lane. */
    /* It sends a HELLO, and unless SCRIPT_HURRY is set, a WELCOME. A: is_answer; B: takes_fallback_route, via the
     * server with the lane's number. Bytes: next_ordinary | next_control | tables | flipped 4. */
    SCRIPT_HELLO,
    SCRIPT_WELCOME,
    SCRIPT_REPLY,   /* The bytes come back on the node's DEALER. */
    SCRIPT_CUT,     /* The DEALER loses its connection. A: it makes its connection instead. */
    SCRIPT_SEND,    /* The node sends a message of 256 times the first byte. A: a large body. */
    SCRIPT_SERVICE, /* The node sends the bytes as a service's message. A: reliably. */
    SCRIPT_DIAL,    /* The node dials. A: at its own address. B: it forgets the remote node instead. */
    SCRIPT_WAIT,    /* Time passes: the square of the first byte, in ms. */
    SCRIPT_OWN,     /* This kind and the following ones are a single fuzzer's. */
    SCRIPT_KIND_LEN = 16,
};

enum {
    SCRIPT_A = 0x10,
    SCRIPT_B = 0x20,
    SCRIPT_HURRY = 0x40, /* The next step comes before the node runs. */
};

typedef struct script_step {
    uint8_t kind;
    uint8_t flags;
    uint8_t lane;
    remote_t *remote;
    trp_peer_t *peer; /* The remote node as the link knows it, or NULL. */
    trp_view_t bytes;
} script_step_t;

typedef void (*script_step_fn)(trp_link_t *link, const script_step_t *step);

/* Runs the steps, and then resets the node. `take_own` gets the kinds from SCRIPT_OWN on. */
void script_run(trp_link_t *link, trp_view_t input, script_step_fn take_own);

#endif
