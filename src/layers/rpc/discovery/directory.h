/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* This node's directory of the cluster's servants.
 *
 *     servants: every one of the cluster       entries: a service in the version that proxies of this node have
 *       node, id, name, contract  ---------->    choices: the compatible servants, reachable ones first
 *                                  verdicts
 *
 * Proxies read an entry's choices without the lock (balancer.h). Entries stay until the end. Thread rule: any. */

#ifndef TROUPE_RPC_DISCOVERY_DIRECTORY_H
#define TROUPE_RPC_DISCOVERY_DIRECTORY_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/call.h>

#include "base/list.h"
#include "base/view.h"
#include "contract/compare.h"
#include "rpc/discovery/balancer.h"

constexpr uint32_t TRP_SERVICE_DIRECTORY_NAME_SIZE_MAX = 255;
constexpr uint32_t TRP_SERVICE_DIRECTORY_SERVANTS_MAX = 65536; /* In the whole cluster. */
constexpr uint32_t TRP_SERVICE_DIRECTORY_ENTRIES_MAX = 4096;
constexpr uint32_t TRP_SERVICE_DIRECTORY_TEXT_SIZE = 256;

/* An announced servant. */
typedef struct trp_servant_info {
    troupe_ref_t servant;
    uint64_t contract;               /* Hash of its version. */
    const troupe_service_t *service; /* A local servant's tables; otherwise NULL. */
    uint8_t instances;               /* troupe_instances_t */
    bool is_reachable;
    bool is_sharded; /* Its instances are entities. */
    /* The directory's hash chains by name and by contract. Servant i has the heads of the hashes that are i modulo the
     * number of servants. */
    struct trp_servant_info *first[2], *next[2];
    char name[TRP_SERVICE_DIRECTORY_NAME_SIZE_MAX + 1];
} trp_servant_info_t;

typedef enum trp_judgement {
    TRP_JUDGEMENT_OPEN = 0, /* The description has not been requested yet. */
    TRP_JUDGEMENT_ASKED,
    TRP_JUDGEMENT_GOOD,
    TRP_JUDGEMENT_REFUSED,
} trp_judgement_t;

/* The cached result of comparing another version with ours. */
typedef struct trp_verdict_on {
    struct trp_verdict_on *next;
    uint64_t contract;
    trp_judgement_t judgement;
    trp_call_terms_t terms;
    char text[TRP_SERVICE_DIRECTORY_TEXT_SIZE];
} trp_verdict_on_t;

typedef struct trp_entry {
    struct trp_entry *next;
    struct trp_entry *next_alike; /* In its bucket. */
    trp_list_link_t changed_link;
    char *name;
    uint64_t contract; /* Our version's hash. */
    void *description;
    size_t description_size;
    trp_verdict_on_t *verdicts; /* The lock protects this and the next two. */
    uint32_t verdicts_len;
    uint32_t verdicts_max; /* At this length, unused verdicts are dropped. */
    trp_balancer_t choices;
} trp_entry_t;

/* Each purpose has its own round-robin counter. With a shared counter, clients that connect, call once and leave
 * could all get the same servant. */
typedef enum trp_seek_purpose {
    TRP_SEEK_CALL = 0,
    TRP_SEEK_PLACE, /* Choosing the dispatcher of a new session. */
    TRP_SEEK_DESCRIPTION,
    TRP_SEEK_PURPOSES,
} trp_seek_purpose_t;

typedef struct trp_service_directory {
    pthread_mutex_t mutex;
    pthread_cond_t changed; /* Signalled when choices or verdicts change. */
    trp_servant_info_t *servants;
    size_t servants_len;
    size_t servants_capacity;
    uint64_t finds[TRP_SEEK_PURPOSES]; /* Round-robin counters. */
    trp_entry_t *entries;
    size_t entries_len;
    trp_entry_t *buckets[TRP_SERVICE_DIRECTORY_ENTRIES_MAX / 16]; /* By name. */
    trp_list_t changed_entries;                                   /* Only these may have a servant without a verdict. */
} trp_service_directory_t;

void trp_service_directory_init(trp_service_directory_t *directory);
void trp_service_directory_fini(trp_service_directory_t *directory);

/* Replaces a node's servants. After EFULL or ENOMEM, nothing has changed. */
troupe_err_t trp_service_directory_set_node(trp_service_directory_t *directory, uint64_t node,
                                            const trp_servant_info_t *servants, size_t len);
void trp_service_directory_set_reachable(trp_service_directory_t *directory, uint64_t node, bool is_reachable);

/* Finds or creates the entry for this version of the service. It lives as long as the directory. EFULL, ENOMEM. */
troupe_err_t trp_service_directory_open(trp_service_directory_t *directory, const troupe_service_t *service,
                                        trp_entry_t **ret_entry);

/* A servant query for an endpoint's client, which has no entry. */
typedef struct trp_seek {
    trp_seek_purpose_t purpose;
    troupe_ref_t near;   /* Prefer this actor's dispatcher, then its node. Ties rotate. */
    uint64_t contract;   /* The required version. With `name`, only the preferred one. */
    trp_view_t name;     /* If not empty, match any version of this service. */
    bool is_next;        /* With `name`: take the hash after `contract`, wrapping around. */
    uint64_t key_hash;   /* Selects the key's owner; 0: no key. */
    troupe_ref_t home;   /* Prefer this servant. */
    troupe_ref_t failed; /* Exclude this servant. */
} trp_seek_t;

/* Finds a reachable servant. False: there is none. */
bool trp_service_directory_find(trp_service_directory_t *directory, const trp_seek_t *seek,
                                trp_balancer_choice_t *ret_choice);

/* Fills in the other fields for `choice->servant`. False: the servant is unknown, or serves another service. */
bool trp_service_directory_look_up(trp_service_directory_t *directory, const char *name, trp_balancer_choice_t *choice);

/* ---- version checks -------------------------------------------------------------------------- */

/* A servant whose version has not been compared with an entry's. Taking it sets the verdict to ASKED. */
typedef struct trp_unjudged {
    trp_entry_t *entry;
    troupe_ref_t servant;
    uint64_t contract;
    trp_call_terms_t terms; /* Part of the verdict. */
} trp_unjudged_t;

bool trp_service_directory_take_unjudged(trp_service_directory_t *directory, trp_unjudged_t *ret_unjudged);
/* Records a verdict. OPEN means that the check failed, and is repeated on next use. `text` may be NULL. */
void trp_service_directory_judge(trp_service_directory_t *directory, const trp_unjudged_t *unjudged,
                                 trp_judgement_t judgement, const char *text);
/* Why the entry has no servant. ENOENT: none is announced; EVERSION, with the reason; ENOTREADY: a check is running. */
troupe_err_t trp_service_directory_explain(trp_service_directory_t *directory, const trp_entry_t *entry,
                                           char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE]);

/* Waits until the deadline for the verdict on a version. OK; EVERSION, with the reason; ENOTREADY: no verdict yet. */
troupe_err_t trp_service_directory_compare(trp_service_directory_t *directory, const trp_entry_t *entry,
                                           uint64_t contract, uint64_t deadline_ns,
                                           char ret_text[TRP_SERVICE_DIRECTORY_TEXT_SIZE]);

/* Waits until the entry has a servant. At the deadline: EVERSION if all were refused, otherwise ETIMEOUT. */
troupe_err_t trp_service_directory_wait(trp_service_directory_t *directory, trp_entry_t *entry, uint64_t deadline_ns);

void trp_service_directory_visit(trp_service_directory_t *directory, troupe_service_fn fn, void *user);

#endif
