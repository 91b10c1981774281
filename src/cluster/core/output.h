/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The core's outputs: messages to send, connections to make and events to report. The driver drains them after every
 * step. Thread rule: a queue belongs to its thread. */

#ifndef TROUPE_CLUSTER_CORE_OUTPUT_H
#define TROUPE_CLUSTER_CORE_OUTPUT_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/node.h>

#include "cluster/core/identity.h"

typedef enum trp_output_kind {
    TRP_OUTPUT_SEND = 1,     /* `data` to the connected node `uid`, on its control lane. */
    TRP_OUTPUT_CONNECT,      /* Dial `address`, unless that is in progress or done; `uid` is the member
                              that is there, or 0 for any node. `who` may be that member. */
    TRP_OUTPUT_RECHECK,      /* Dial `address` again, to see which node answers now. */
    TRP_OUTPUT_LINK,         /* The trp_member_link_t of `who` is now `count`. */
    TRP_OUTPUT_HANGUP,       /* Stop dialling `address`. */
    TRP_OUTPUT_DISCONNECT,   /* `uid` is gone for good: close its link and stop dialling. Repeated
                              when it is removed. */
    TRP_OUTPUT_EVENT,        /* `event` about `who`, whose fields are as they were at that moment. */
    TRP_OUTPUT_DOWNED,       /* The split-brain strategy has decided that `who` is down. */
    TRP_OUTPUT_STOP_SELF,    /* This incarnation has ended, see `stop`. Nothing follows. */
    TRP_OUTPUT_NOTE,         /* For the log: `note`, about `uid` or `who` where there is one. */
    TRP_OUTPUT_LOST,         /* Events were lost for lack of memory. */
    TRP_OUTPUT_PROMISE,      /* The promise has changed: save the last view, and then call
                              trp_cluster_core_promise_saved. Only with `saves_promise`. */
    TRP_OUTPUT_DOUBT,        /* The server `uid` is suspected, so this guest should not relay through it. */
    TRP_OUTPUT_SERVERS_LOST, /* This guest must finish its work, and then leave. */
} trp_output_kind_t;

typedef enum trp_stop_reason {
    /* It left on request. After any other reason, it can rejoin with a new uid. */
    TRP_STOP_LEFT = 1,
    TRP_STOP_DOWNED,    /* Other members have downed it. */
    TRP_STOP_SPLIT,     /* It was on the losing side of a split. */
    TRP_STOP_JOIN_LOST, /* The cluster that welcomed it is gone. */
    TRP_STOP_YIELDED,   /* Its cluster gives way to a stronger one. */
} trp_stop_reason_t;

typedef enum trp_cluster_note {
    TRP_NOTE_STARVED = 1,    /* Called late: this process or machine is short of time. count: ms. */
    TRP_NOTE_INDIRECT_ONLY,  /* `uid` answers others, but not us. */
    TRP_NOTE_PROBES_FAIL,    /* `uid` lives, but answers probes late (count: ms) or never (0). */
    TRP_NOTE_SUSPECT,        /* `uid` is suspected. */
    TRP_NOTE_REFUTED,        /* This node has refuted a suspicion. */
    TRP_NOTE_BLOCKED,        /* `uid` keeps members from becoming up or leaving. */
    TRP_NOTE_OTHER_CLUSTER,  /* `uid` belongs to another cluster of the same name. count: its id. */
    TRP_NOTE_SPOOFED,        /* `uid` claimed another identity, and was refused. */
    TRP_NOTE_WAITING_SEED,   /* This node has no cluster yet. count: for how many seconds. */
    TRP_NOTE_REPLACED,       /* A new process has the address of `uid`. */
    TRP_NOTE_SEED_IS_SELF,   /* A seed under another name is this node itself. */
    TRP_NOTE_FULL,           /* The member table is full: `uid` was not let in. */
    TRP_NOTE_UNLINKED,       /* `uid` is reachable through others, but has long had no session. */
    TRP_NOTE_REFOUNDED,      /* This node founds a cluster because all seeds have waited. */
    TRP_NOTE_TWO_MEMBERS,    /* The cluster has two members, so one crash can stop it. */
    TRP_NOTE_ASKED_TO_LEAVE, /* `uid` has given that command. count: the uid of its target. */
    TRP_NOTE_ASKED_TO_DOWN,
} trp_cluster_note_t;

#define TRP_NOTE_LEN (TRP_NOTE_ASKED_TO_DOWN + 1)

typedef struct trp_output {
    trp_output_kind_t kind;
    troupe_member_event_kind_t event;
    trp_stop_reason_t stop;
    trp_cluster_note_t note;
    uint64_t uid;
    uint64_t count;
    trp_identity_t *who; /* One reference, or NULL. */
    troupe_member_state_t state;
    uint32_t incarnation;
    uint64_t up_number;
    bool unreachable;
    bool is_before_stop; /* For EVENT: this node had not yet begun to stop or to leave. */
    uint8_t *data;       /* For SEND. Owned. */
    size_t size;
    char *address; /* For CONNECT, RECHECK and HANGUP. Owned. */
} trp_output_t;

typedef struct trp_outputs {
    trp_output_t *items; /* A ring. */
    size_t first;
    size_t len;
    size_t capacity;
    uint64_t dropped_sends;
    bool events_lost;
} trp_outputs_t;

void trp_outputs_fini(trp_outputs_t *outputs);

/* Queues an output, and takes ownership even if it drops it. Sends and connects are dropped from half of the bound
 * on, as a lossy network would. TRP_OUTPUT_LOST reports dropped events. */
void trp_outputs_push(trp_outputs_t *outputs, trp_output_t *output);

/* Takes the oldest; the caller then owns it. False when there is none. */
bool trp_outputs_pop(trp_outputs_t *outputs, trp_output_t *ret_output);

void trp_output_fini(trp_output_t *output);

const char *trp_note_name(trp_cluster_note_t note);
const char *trp_stop_reason_name(trp_stop_reason_t reason);

#endif
