/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Backplanes: how the broadcasts of a hub (<troupe/hub.h>) reach nodes that form no cluster with
 * its own. <troupe/redis.h> has one; docs/backplanes.md says what they promise, and how to write
 * another.
 *
 *     hub -- publish --> backplane --> broker --> backplane -- received --> hub
 *
 * A backplane only moves bytes, and says whether it is connected. Envelopes, limits, the queue,
 * counters, the log and gap events are the hub's. Since 0.1. */

#ifndef TROUPE_BACKPLANE_H
#define TROUPE_BACKPLANE_H

#include <troupe/hub_request.h>

TROUPE_BEGIN_DECLS

/* ---- using one ------------------------------------------------------------------------------- */

typedef enum troupe_backplane_event_kind {
    TROUPE_BACKPLANE_CONNECTED = 1,    /* What others publish from now on arrives. */
    TROUPE_BACKPLANE_DISCONNECTED = 2, /* Once for each outage, also for one at the start. */
    TROUPE_BACKPLANE_GAP = 3,          /* This node may have missed broadcasts before now. */
} troupe_backplane_event_kind_t;

/* The causes of a gap. */
#define TROUPE_BACKPLANE_GAP_OUTAGE 1u  /* This node was disconnected, and is back. */
#define TROUPE_BACKPLANE_GAP_DROPPED 2u /* It has dropped envelopes. */
#define TROUPE_BACKPLANE_GAP_REMOTE 4u  /* Another node says that it could not publish some. */

typedef struct troupe_backplane_event {
    troupe_backplane_event_kind_t kind;
    uint32_t causes; /* Of a GAP: one or several. */
} troupe_backplane_event_t;

/* How a hub treats its backplane, whichever that is. 0 is the default. */
typedef struct troupe_backplane_policy {
    uint32_t envelope_size_max; /* Both ways; at least 1 KiB. 1 MiB. */
    uint32_t deliveries_max;    /* Envelopes that are being delivered at once; 16. */
    uint32_t queue_len_max;     /* That wait behind these; 256. */
    /* A full queue holds the reader up so long for half of it to empty; else what comes is
     * dropped while it is full. 100. */
    uint32_t queue_wait_ms;
    /* In an actor of the hub's, which may tell, publish and broadcast, and no more. May be
     * NULL; may be called before troupe_hub_open has returned. */
    void (*on_event)(troupe_actor_t *self, const troupe_backplane_event_t *event, void *context);
    void *context;
} troupe_backplane_policy_t;

typedef enum troupe_backplane_drop {
    TROUPE_BACKPLANE_DROP_CAPACITY = 0, /* The queue was full. */
    TROUPE_BACKPLANE_DROP_OVERSIZE,     /* For `envelope_size_max`, or the hub's messages. */
    TROUPE_BACKPLANE_DROP_MALFORMED,    /* No envelope. */
    TROUPE_BACKPLANE_DROP_OVERLOAD,     /* No memory, or the node's ceiling. */
    TROUPE_BACKPLANE_DROP_STOPPED,      /* The hub has ended before its turn. */
    TROUPE_BACKPLANE_DROP_LEN
} troupe_backplane_drop_t;

/* Envelopes of this node since its start, the hub's own included. At every moment
 * received = delivered + dropped + queued + delivering. */
typedef struct troupe_backplane_info {
    size_t size; /* sizeof(troupe_backplane_info_t), set by the caller */
    bool is_connected;
    uint64_t outages;
    uint64_t gaps;      /* Events. */
    uint64_t published; /* Taken by the backplane. */
    uint64_t lost;      /* Of these: not confirmed by the broker. Some may have arrived. */
    uint64_t unsent;    /* Not taken, as it was away or behind: delivered on this node alone. */
    uint64_t rejected;  /* Too big: the caller got ETOOBIG, and nobody the broadcast. */
    uint64_t received;  /* From others; the echo of its own is not counted. */
    uint64_t delivered;
    uint64_t dropped[TROUPE_BACKPLANE_DROP_LEN];
    uint64_t queued;     /* Now. */
    uint64_t delivering; /* Now. */
} troupe_backplane_info_t;

/* ENOENT: the hub has no backplane but the cluster; EINVAL. Any thread. */
TROUPE_API troupe_err_t troupe_backplane_get(const troupe_hub_t *hub,
                                             troupe_backplane_info_t *ret_info);

/* ---- writing one ----------------------------------------------------------------------------- */

/* The hub, as its backplane sees it. Its functions may be called on any threads, but not inside
 * `publish`, from a `start` that succeeds until `stop` returns. None of them calls the backplane.
 * What they are given is borrowed for the call; `why` is for the log, and holds no secrets. */
typedef struct troupe_backplane_host troupe_backplane_host_t;
struct troupe_backplane_host {
    size_t envelope_size_max; /* Nothing larger is published, or delivered. */
    bool is_send_only;        /* There is no need to subscribe. */
    /* Whatever has come, in its order; with or without the node's own. May block for
     * `queue_wait_ms`, so hold no lock that `publish` takes. */
    void (*received)(troupe_backplane_host_t *host, const void *envelope, size_t size);
    /* It can publish, and the broker has *confirmed* the subscription. Twice is once. */
    void (*connected)(troupe_backplane_host_t *host);
    /* The connection has broken, or an attempt has failed; twice is once. A backplane that misses
     * envelopes in any other way says this, too, and then `connected`. */
    void (*disconnected)(troupe_backplane_host_t *host, const char *why);
    /* So many envelopes that `publish` has taken may not have reached the broker. */
    void (*lost)(troupe_backplane_host_t *host, uint64_t count, const char *why);
};

/* The first member of an implementation's own struct. All four functions are needed. */
typedef struct troupe_backplane troupe_backplane_t;
struct troupe_backplane {
    size_t size; /* sizeof(troupe_backplane_t) */
    /* Once, in troupe_hub_open, which fails with its error. Begins to connect, and keeps at it
     * until `stop`, on a thread of its own: that the broker is away is no error. */
    troupe_err_t (*start)(troupe_backplane_t *backplane, troupe_backplane_host_t *host);
    /* Sends a copy to all nodes, in the order of the calls. On any threads at once, dispatchers
     * among them: it must not wait for the network. An error says that it was not taken, such as
     * EUNREACHABLE or EFULL. Never before the first `connected`; but it may cross with
     * `disconnected`, and with `stop`. */
    troupe_err_t (*publish)(troupe_backplane_t *backplane, const void *envelope, size_t size);
    /* Once, if it was started, when the node stops, which waits for it. Sends what it has taken
     * if that is quick, and returns when no call of the host is under way, or will be made. */
    void (*stop)(troupe_backplane_t *backplane);
    /* Frees it. It was stopped, or never started. */
    void (*destroy)(troupe_backplane_t *backplane);
    troupe_backplane_policy_t policy; /* The program's to set, before the hub is opened. */
};

/* For a backplane that no hub has taken: frees it, and nulls the pointer. NULL is allowed. */
TROUPE_API void troupe_backplane_destroy(troupe_backplane_t **backplane);

TROUPE_END_DECLS

#endif
