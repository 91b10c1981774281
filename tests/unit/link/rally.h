/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A ball that two actors of two nodes play to and fro: one message at a time, so that links fall asleep
 * between them. A ball that is lost ends the rally too early, one that comes twice is out of order. */

#ifndef TROUPE_TESTS_LINK_RALLY_H
#define TROUPE_TESTS_LINK_RALLY_H

#include "scene.h"

typedef struct rally {
    probe_t players[2];
    troupe_ref_t near, far; /* Who serves, and to whom. */
    _Atomic uint64_t len;   /* Hits until it is over. */
    _Atomic uint64_t hits;  /* The number that comes next. */
    _Atomic uint64_t disorder;
} rally_t;

static inline troupe_err_t rally_on_ball(troupe_actor_t *self, probe_t *probe,
                                         const troupe_message_t *message)
{
    rally_t *rally = probe->context;
    uint64_t number = 0;
    memcpy(&number, message->body, sizeof(number));
    if (atomic_load(&rally->hits) != number) {
        atomic_fetch_add(&rally->disorder, 1);
    }
    number++;
    bool is_over = number == rally->len; /* Before the test sees it, and may go on. */
    atomic_store(&rally->hits, number);
    return is_over ? TROUPE_OK
                   : troupe_tell(self, message->sender, message->type, &number, sizeof(number));
}

static inline troupe_err_t rally_serve(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const rally_t *rally = argument;
    const uint64_t number = atomic_load(&rally->hits);
    (void)probe;
    return troupe_tell(self, rally->far, TROUPE_TYPE_BYTES, &number, sizeof(number));
}

/* Begins a rally between those dispatchers of the two nodes. */
static inline void rally_begin(rally_t *rally, scene_t *near, scene_t *far, uint32_t place,
                               uint64_t len)
{
    memset(rally, 0, sizeof(*rally));
    rally->len = len;
    for (uint32_t i = 0; i < 2; i++) {
        rally->players[i].context = rally;
        rally->players[i].on_message = rally_on_ball;
    }
    rally->far = stage_puppet_at(&far->stage, &rally->players[1], place);
    rally->near = stage_puppet_at(&near->stage, &rally->players[0], place);
    stage_post(&near->stage, rally->near, rally_serve, rally);
}

static inline bool rally_is_over(rally_t *rally)
{
    return atomic_load(&rally->hits) == rally->len;
}

#endif
