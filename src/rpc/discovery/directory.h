/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What this node knows of who serves what.
 *
 *     servants: every one of the cluster       entries: a service in the version that proxies of this node have
 *       node, id, name, contract  ---------->    choices: the servants that go with it, reachable ones first
 *                                  verdicts
 *
 * Proxies take from an entry's choices without the lock (balancer.h). Entries stay until the end. Thread rule: any. */

#ifndef TROUPE_RPC_DISCOVERY_DIRECTORY_H
#define TROUPE_RPC_DISCOVERY_DIRECTORY_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/services.h>

#include "base/view.h"
#include "rpc/discovery/balancer.h"

#define TRP_SERVICE_DIRECTORY_NAME_SIZE_MAX 255u
#define TRP_SERVICE_DIRECTORY_SERVANTS_MAX 65536u /* Of all nodes. */
#define TRP_SERVICE_DIRECTORY_ENTRIES_MAX 4096u
#define TRP_SERVICE_DIRECTORY_TEXT_SIZE 256u

/* A servant as its node tells of it. */
typedef struct trp_servant_info {
    troupe_ref_t servant;
    uint64_t contract;               /* Hash of its version. */
    const troupe_service_t *service; /* Of this node's own: its tables. Else NULL. */
    uint8_t instances;               /* troupe_instances_t */
    bool is_reachable;
    bool is_sharded; /* Its instances are entities. */
    char name[TRP_SERVICE_DIRECTORY_NAME_SIZE_MAX + 1];
} trp_servant_info_t;

typedef enum trp_judgement {
    TRP_JUDGEMENT_OPEN = 0, /* Nobody has asked for its description yet. */
    TRP_JUDGEMENT_ASKED,
    TRP_JUDGEMENT_GOOD,
    TRP_JUDGEMENT_REFUSED,
} trp_judgement_t;

/* What was found out about another version. */
typedef struct trp_verdict_on {
    struct trp_verdict_on *next;
    uint64_t contract;
    trp_judgement_t judgement;
    bool is_once; /* As in trp_balancer_choice_t. */
    char text[TRP_SERVICE_DIRECTORY_TEXT_SIZE];
} trp_verdict_on_t;

typedef struct trp_entry {
    struct trp_entry *next;
    char *name;
    uint64_t contract; /* Our version's hash. */
    void *description;
    size_t description_size;
    trp_verdict_on_t *verdicts; /* Under the lock, as the next two. */
    uint32_t verdicts_len;
    uint32_t verdicts_max; /* When there are so many, those are dropped that nobody needs. */
    trp_balancer_t choices;
} trp_entry_t;

/* What a servant is sought for. Equals take turns with each: a client that connects, calls once and leaves would meet the same
 * one for ever if all were counted together. */
typedef enum trp_seek_purpose {
    TRP_SEEK_CALL = 0,
    TRP_SEEK_PLACE,       /* For a client that connects: near whom it is best put. */
    TRP_SEEK_DESCRIPTION, /* To be asked for it. */
    TRP_SEEK_PURPOSES,
} trp_seek_purpose_t;

typedef struct trp_service_directory {
    pthread_mutex_t mutex;
    pthread_cond_t changed; /* Some entry's choices or verdicts have. */
    trp_servant_info_t *servants;
    size_t servants_len;
    size_t servants_capacity;
    uint64_t finds[TRP_SEEK_PURPOSES]; /* For taking equals in turn. */
    trp_entry_t *entries;
    size_t entries_len;
} trp_service_directory_t;

void trp_service_directory_init(trp_service_directory_t *known);
void trp_service_directory_fini(trp_service_directory_t *known);

/* Replaces all that is known of a node's servants. EFULL, ENOMEM: as it was. */
troupe_err_t trp_service_directory_set_node(trp_service_directory_t *known, uint64_t node,
                                            const trp_servant_info_t *servants, size_t len);
void trp_service_directory_set_reachable(trp_service_directory_t *known, uint64_t node,
                                         bool is_reachable);

/* The entry of a service in that version, made if need be; good until the end. EFULL, ENOMEM. */
troupe_err_t trp_service_directory_open(trp_service_directory_t *known,
                                        const troupe_service_t *service, trp_entry_t **ret_entry);

/* Who is sought for a client without an entry of its own. */
typedef struct trp_seek {
    trp_seek_purpose_t purpose;
    troupe_ref_t
        near; /* The client: best is one on its dispatcher, then one on its node. Equals take turns. */
    uint64_t
        contract;    /* The version. With a name it is only preferred, or the one to go on from. */
    trp_view_t name; /* Not empty: any version of this service, */
    bool
        is_next; /* the next one in the circle of their hashes: so all can be asked for, one by one. */
    uint64_t key_hash;   /* The one that has this key. 0: there is none. */
    troupe_ref_t home;   /* This one, as long as it is there. */
    troupe_ref_t failed; /* Any but this. */
} trp_seek_t;

/* A reachable servant. False: there is none. */
bool trp_service_directory_find(trp_service_directory_t *known, const trp_seek_t *seek,
                                trp_balancer_choice_t *ret_choice);

/* Fills in what is known of a choice's servant. False: nothing is, or it serves something else. */
bool trp_service_directory_look_up(trp_service_directory_t *known, const char *name,
                                   trp_balancer_choice_t *choice);

/* ---- judging --------------------------------------------------------------------------------- */

/* A servant whose version nobody has compared with an entry's yet; from now on somebody has asked. */
typedef struct trp_unjudged {
    trp_entry_t *entry;
    troupe_ref_t servant;
    uint64_t contract;
    bool is_once; /* With the verdict: as in trp_balancer_choice_t. */
} trp_unjudged_t;
bool trp_service_directory_take_unjudged(trp_service_directory_t *known,
                                         trp_unjudged_t *ret_unjudged);
/* OPEN: it couldn't be found out; the next one who looks asks again. `text` may be NULL. */
void trp_service_directory_judge(trp_service_directory_t *known, const trp_unjudged_t *unjudged,
                                 trp_judgement_t judgement, const char *text);
/* Why there is no choice: ENOENT: nobody serves it; EVERSION, with the reason; ENOTREADY: it is being looked at. */
troupe_err_t trp_service_directory_explain(trp_service_directory_t *known, const trp_entry_t *entry,
                                           char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE]);

/* Whether a version goes with the entry's; until `deadline_ns` it waits for the verdict. OK; EVERSION, with the reason;
 * ENOTREADY: it is being looked at. */
troupe_err_t trp_service_directory_compare(trp_service_directory_t *known, const trp_entry_t *entry,
                                           uint64_t contract, uint64_t deadline_ns,
                                           char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE]);

/* Waits until there is a choice. The errors of trp_service_directory_explain once the deadline has passed. */
troupe_err_t trp_service_directory_wait(trp_service_directory_t *known, trp_entry_t *entry,
                                        uint64_t deadline_ns);

void trp_service_directory_visit(trp_service_directory_t *known, troupe_service_fn fn, void *user);

#endif
