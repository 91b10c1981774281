/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reports to a service manager by systemd's notify protocol: datagrams of KEY=VALUE lines, sent to $NOTIFY_SOCKET.
 * Without that variable, nothing is sent and no dispatcher is woken.
 *
 * Thread rule: the main thread. trp_notify_open runs before there are other threads. */

#ifndef TROUPE_NODE_PROGRAM_NOTIFY_H
#define TROUPE_NODE_PROGRAM_NOTIFY_H

#include <stdatomic.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <troupe/node.h>

constexpr int TRP_NOTIFY_STATUS_SIZE = 128;

/* Dispatchers write to it, so it must outlive every node that trp_notify_update was given. */
typedef struct trp_notify {
    int fd; /* -1: there is no service manager. */
    struct sockaddr_un address;
    socklen_t address_size;
    uint64_t period_ns;                  /* Between two probes of the dispatchers. 0: there is no watchdog. */
    uint64_t probe_ns;                   /* When the next probe is due. */
    _Atomic uint32_t pending;            /* Dispatchers that have not answered the last probe. */
    uint32_t late_periods;               /* For how long they have not. */
    bool is_probe_sent;                  /* The last probe went to every dispatcher. */
    bool is_ready;                       /* The manager was sent READY. */
    bool is_stopping;                    /* The manager was sent STOPPING. */
    char status[TRP_NOTIFY_STATUS_SIZE]; /* The last one that was sent. */
} trp_notify_t;

/* Reads the environment. Returns NULL, or a static text that says what is wrong. `notify` is usable in both cases. */
const char *trp_notify_open(trp_notify_t *notify);
void trp_notify_close(trp_notify_t *notify);

/* Sends what has changed: STATUS, and READY when a node is first ready. Sends WATCHDOG if it is due, and if every
 * dispatcher of the default group has answered. Never waits. Returns the time of the next call, or TRP_CLOCK_NEVER.
 * Call it also when the node's state changes. */
uint64_t trp_notify_update(trp_notify_t *notify, troupe_node_t *node);

/* The process is about to end. The manager kills a process that says so and stays. */
void trp_notify_stopping(trp_notify_t *notify);

#endif
