/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The descriptor of a module: all that the node knows of an optional layer. src/node/README.md has the design.
 *
 * Each callback may be NULL. Thread rule: each callback says; by default, any thread but a dispatcher's. */

#ifndef TROUPE_NODE_MODULE_H
#define TROUPE_NODE_MODULE_H

#include <troupe/node.h>

#include "base/histogram.h"
#include "base/json_writer.h"
#include "base/text.h"
#include "base/text_file.h"
#include "node/admin/admin_request.h"
#include "node/config/option.h"
#include "node/module_table.h"

typedef struct trp_admin_session trp_admin_session_t;
typedef struct trp_dispatcher trp_dispatcher_t;
typedef struct trp_node trp_node_t;
typedef struct trp_prometheus trp_prometheus_t;
typedef struct trp_settings trp_settings_t;

typedef enum trp_start_stage {
    TRP_START_BEFORE_LINKS, /* The dispatchers run. */
    TRP_START_AFTER_LINKS,
    TRP_START_JOINING, /* The node has begun to join. */
    TRP_START_STAGES,
} trp_start_stage_t;

/* The phases of a stop or leave in which modules take part. shutdown.c has the whole table. */
typedef enum trp_stop_phase {
    TRP_PHASE_CORE,        /* No module has a callback here. */
    TRP_PHASE_FINISH_JOBS, /* Before the stop's time begins. Its deadline may be TRP_CLOCK_NEVER. */
    TRP_PHASE_MOVE_CLIENTS,
    TRP_PHASE_REFUSE_WORK, /* Must not wait. Its deadline is for work that has begun. */
    TRP_PHASE_END_SESSIONS,
    TRP_PHASE_FINISH_CALLS,
    TRP_PHASE_CLAIM_SHARDS,
    TRP_PHASE_FINISH_MAIL,
    TRP_PHASE_HAND_OVER,
    TRP_PHASE_WAKE_THREADS,   /* Must not wait. Also runs if the node never started. */
    TRP_PHASE_SEND_LAST_MAIL, /* The program's actors have stopped. */
    TRP_PHASE_CLOSE,
    TRP_PHASES,
} trp_stop_phase_t;

/* ETIMEOUT: work is left. If a leave takes the phase, a wait ends with ECANCELED once `is_leave_canceled` is set. */
typedef troupe_err_t (*trp_phase_fn)(trp_node_t *node, uint64_t deadline_ns);
/* Answers the client. Returns OK, or the error that ends the session. */
typedef troupe_err_t (*trp_admin_op_fn)(trp_admin_session_t *session, const trp_admin_request_t *request);
typedef void (*trp_times_fn)(void *context, const char *name, const trp_histogram_t *times);

/* Takes lines "key: text" for the operator. */
typedef struct trp_problems {
    void (*add)(const struct trp_problems *problems, const char *key, const char *text);
    void *context;
} trp_problems_t;

static inline void trp_problems_doubt_secret(const trp_problems_t *warnings, const char *key, const char *secret)
{
    if (secret == nullptr) {
        return;
    }

    const char *suspicion = trp_text_suspicion(secret);
    if (suspicion != nullptr) {
        char text[TRP_OPTION_PROBLEM_SIZE];
        (void)trp_text_format(text, sizeof(text), "the secret %s", suspicion);
        warnings->add(warnings, key, text);
    }
}

typedef struct trp_module {
    /* May fill `settings->of_modules` from the arena. ECONFIG and EPERM, with a problem; ENOMEM. */
    troupe_err_t (*check_options)(trp_settings_t *settings, char *ret_problem);
    /* Reports valid options that are probably mistakes. */
    void (*warn_of_options)(const trp_settings_t *settings, const trp_problems_t *warnings);
    /* Whether a URL that was read from a file may be some other word, such as a password. */
    bool (*is_vague_url)(const char *url);
    /* Whether a value of store.url is the path of a file. */
    bool (*is_file_url)(const char *url);
    /* For `--check`: opens the files that a node would open later, and changes nothing. False: the check fails. */
    bool (*check_files)(const trp_settings_t *settings, const trp_problems_t *problems);

    /* The runtime, the link and pub/sub exist, and no thread runs yet. */
    troupe_err_t (*create)(trp_node_t *node);
    /* After an error, the node is stopped. */
    troupe_err_t (*start[TRP_START_STAGES])(trp_node_t *node);
    /* From the last module to the first, as are the next two. A stop repeats the phases of a leave. */
    trp_phase_fn phases[TRP_PHASES];
    /* Lets go of the module's own ports, if the stopped node is to be freed when its last port closes. */
    void (*release)(trp_node_t *node);
    /* The threads have ended. Also called if `create` has failed or has not run, as is the next. */
    void (*destroy)(trp_node_t *node);
    /* Frees what the runtime's own destruction still uses. */
    void (*destroy_after_runtime)(trp_node_t *node);

    /* On the system dispatcher. */
    void (*on_member)(trp_node_t *node, trp_dispatcher_t *d, const troupe_member_event_t *event);
    /* This guest has lost its membership, and its state is `joining`. On the system dispatcher. */
    void (*on_away)(trp_node_t *node);
    /* Reads credentials again, and logs the result. After an error, the old ones stay. */
    troupe_err_t (*reload)(trp_node_t *node);

    /* Returns why the node should get no traffic, as a static text, or NULL. Any thread; must not wait. */
    const char *(*obstacle)(trp_node_t *node);

    trp_admin_op_fn admin_ops[TRP_ADMIN_OPS];
    /* Adds members to the open reply of `stats`. An error is sent to the client instead. */
    trp_admin_op_fn write_stats;
    /* These two add to the monitor's report. */
    void (*write_report)(trp_node_t *node, trp_json_t *json);
    void (*visit_times)(trp_node_t *node, trp_times_fn visit, void *context);
    void (*write_metrics)(trp_node_t *node, trp_prometheus_t *writer);
} trp_module_t;

/* Visits the modules of a trp_modules_t that have the callback. */
#define TRP_MODULES_FOREACH(module, modules, callback)                                                                 \
    for (const trp_module_t *const *at_ = (modules)->items, *module; (module = *at_) != nullptr; at_++)                \
        if (module->callback != nullptr)
#define TRP_MODULES_FOREACH_REVERSE(module, modules, callback)                                                         \
    for (const trp_module_t *const *at_ = (modules)->items + (modules)->len, *module;                                  \
         at_ > (modules)->items && (module = *--at_) != nullptr;)                                                      \
        if (module->callback != nullptr)

#endif
