/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the clients of a hub say, and what the hub, its twin and Node's `ws` must answer, byte for
 * byte. A client with a token has a session of that id, and is in the one group.
 *
 *     ECHO  {"id":N,"action":"bench:echo","data":D}   ->  ECHOED  {"id":N,"data":D}
 *     TELL  {"id":N,"action":"bench:tell","data":D}   ->  TOLD    {"id":N}
 *                  and to the group  NEWS  {"id":"@","action":"bench:announcement","data":D}
 *
 * D is a text of 256 bytes that begins with N, and 16 numbers. Requests and broadcasts have 364
 * bytes. All is made beforehand, so that a client costs little more than its system calls. */

#ifndef TROUPE_BENCH_HUB_WIRE_H
#define TROUPE_BENCH_HUB_WIRE_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/contract.h>

#define BENCH_HUB_GROUP "everybody"
#define BENCH_HUB_NEWS_ACTION "bench:announcement"
#define BENCH_HUB_ENVELOPE_SIZE 364u
#define BENCH_HUB_FRAME_SIZE_MAX 512u /* Of the head of an upgrade, too. */
#define BENCH_HUB_TAPE_LEN 256u       /* Frames, after which their numbers begin again. */

typedef enum bench_hub_line {
    BENCH_HUB_ECHO,
    BENCH_HUB_ECHOED,
    BENCH_HUB_TELL,
    BENCH_HUB_TOLD,
    BENCH_HUB_NEWS,
    BENCH_HUB_LINES
} bench_hub_line_t;

/* An endless stream of numbered frames of one size. It lies here twice, so that any
 * BENCH_HUB_TAPE_LEN frames of it are in one piece. */
typedef struct bench_tape {
    size_t frame_size;
    uint8_t bytes[2 * BENCH_HUB_TAPE_LEN * BENCH_HUB_FRAME_SIZE_MAX];
} bench_tape_t;

/* The text of D, an envelope, and the head of an upgrade; each lies in the buffer. */
troupe_text_t bench_hub_text(uint32_t number, char buffer[BENCH_HUB_FRAME_SIZE_MAX]);
troupe_text_t bench_hub_envelope(bench_hub_line_t line, uint32_t number,
                                 char buffer[BENCH_HUB_FRAME_SIZE_MAX]);
troupe_text_t bench_hub_upgrade(uint32_t number, bool has_token,
                                char buffer[BENCH_HUB_FRAME_SIZE_MAX]);

/* Whether this is the whole answer of a server that agrees to that upgrade. */
bool bench_hub_is_welcome(const char *head);

/* Made when it is first asked for; the main thread only. */
const bench_tape_t *bench_hub_tape(bench_hub_line_t line);

/* The stream from that byte on. */
static inline const uint8_t *bench_tape_at(const bench_tape_t *tape, uint64_t at)
{
    return tape->bytes + at % (BENCH_HUB_TAPE_LEN * tape->frame_size);
}

#endif
