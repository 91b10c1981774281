/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of host names, and their lookups. */

#include "net/link/socket/names.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/socket.h>

#include "actor/api/threads.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"

constexpr uint32_t NAMES_MAX = TRP_LINK_PEERS_MAX + TRP_LINK_DIALS_MAX; /* The least recently used name is evicted. */
constexpr uint32_t NAMES_TARGETS_MAX = 8;   /* Addresses of one name; further ones are not dialled. */
constexpr uint32_t NAMES_LOOKUPS_MAX = 512; /* Threads at a time. Unverified peers may cause half of them. */
constexpr uint32_t NAMES_FRESH_MS = 1000;   /* How long a result is used without another lookup. */
constexpr uint32_t NAMES_STALE_MS = 200;    /* How long an attempt waits for a lookup if an older answer exists. */
constexpr uint32_t NAMES_WARN_MS = 3000;    /* A name unresolved for this long is logged. */
constexpr size_t NAMES_HOST_SIZE = 64;      /* A numeric host, with an IPv6 zone. */

/* The context of a lookup. Its thread may outlive the link, and touches nothing else. */
typedef struct names_lookup {
    char address[TRP_LINK_ADDRESS_SIZE_MAX + 1];
    int first_family;
    trp_address_list_t found;
} names_lookup_t;

typedef struct names_entry {
    trp_table_entry_t entry; /* By address. */
    trp_list_link_t link;    /* In `idle`, or in `busy` while a lookup runs. */
    char address[TRP_LINK_ADDRESS_SIZE_MAX + 1];
    trp_address_list_t cached; /* The last targets that were found, and the last problem. */
    trp_detached_job_t job;
    uint32_t turn;       /* The target to try first. */
    uint64_t begun_ns;   /* Start of the last lookup. */
    uint64_t fresh_ns;   /* Until when its result is used. */
    uint64_t failing_ns; /* When the first lookup after the last success began; 0: there was none. */
    bool is_logged;
} names_entry_t;

/* ---- addresses ------------------------------------------------------------------------------- */

troupe_err_t trp_link_names_numeric(const char *address, char ret_target[TRP_LINK_TARGET_SIZE])
{
    char host[TRP_LINK_ADDRESS_SIZE_MAX + 1];
    uint16_t port = 0;
    if (!trp_address_split(address, host, sizeof(host), &port)) {
        return TROUPE_EINVAL;
    }

    char bare[NAMES_HOST_SIZE];
    (void)trp_text_copy(bare, sizeof(bare), host);
    char *zone = strchr(bare, '%');
    if (zone != nullptr && trp_address_is_name(zone + 1)) {
        *zone = '\0';
    }

    struct in6_addr bytes;
    if (strlen(host) < sizeof(bare) &&
        (inet_pton(AF_INET, host, &bytes) == 1 || inet_pton(AF_INET6, bare, &bytes) == 1)) {
        trp_address_format(ret_target, TRP_LINK_TARGET_SIZE, host, port);
        return TROUPE_OK;
    }

    if (trp_address_is_name(host)) {
        return TROUPE_ENOENT;
    }
    return TROUPE_EINVAL;
}

/* ---- one lookup, on its own thread ----------------------------------------------------------- */

static troupe_err_t names_run(void *context)
{
    names_lookup_t *lookup = context;
    char host[TRP_LINK_ADDRESS_SIZE_MAX + 1] = "";
    uint16_t port = 0;
    (void)trp_address_split(lookup->address, host, sizeof(host), &port);
    trp_address_look_up(host, port, lookup->first_family, &lookup->found);
    return TROUPE_OK;
}

/* ---- results --------------------------------------------------------------------------------- */

/* A name often appears a moment after its node has started, so only a lasting failure is logged, once. */
static void names_warn(trp_link_names_t *names, names_entry_t *name, const char *problem)
{
    if (names->warn != nullptr && !name->is_logged &&
        names->now - name->failing_ns >= trp_clock_from_ms(NAMES_WARN_MS)) {
        name->is_logged = names->warn(names->context, name->address, problem);
    }
}

static void names_take(trp_link_names_t *names, names_entry_t *name, const trp_address_list_t *result)
{
    name->fresh_ns = names->now + trp_clock_from_ms(NAMES_FRESH_MS);
    name->cached.problem = result->problem;
    name->cached.is_denied = result->is_denied;
    if (result->problem != nullptr) {
        names_warn(names, name, result->problem);
        return;
    }

    /* DNS may reorder its answers, so find the preferred address again. */
    uint32_t turn = 0;
    for (uint32_t i = 0; i < result->len && i < NAMES_TARGETS_MAX; i++) {
        if (strcmp(result->items[i], name->cached.items[name->turn]) == 0) {
            turn = i;
        }
    }

    name->cached = *result;
    name->turn = turn;
    name->failing_ns = 0;
    name->is_logged = false;
}

/* Starts the name's lookup if none runs, and takes its result if it has ended. ENOMEM, ESYSTEM. */
static troupe_err_t names_poll(trp_link_names_t *names, names_entry_t *name, uint64_t deadline_ns)
{
    names_lookup_t lookup = {.first_family = names->first_family};
    memcpy(lookup.address, name->address, sizeof(lookup.address));

    const bool was_busy = name->job.work != nullptr;
    troupe_err_t err = trp_detached_job_ask(&name->job, names_run, &lookup, sizeof(lookup), deadline_ns);
    const bool is_busy = name->job.work != nullptr;

    if (is_busy && !was_busy) {
        names->busy_len++;
    } else if (was_busy && !is_busy) {
        names->busy_len--;
    }
    trp_list_t *list = is_busy ? &names->busy : &names->idle;
    trp_list_remove(&name->link);
    trp_list_push_back(list, &name->link);

    if (err == TROUPE_OK) {
        names_take(names, name, &lookup.found);
    } else if (is_busy && names->now - name->begun_ns >= trp_clock_from_ms(NAMES_WARN_MS)) {
        name->cached.problem = TRP_LINK_NAMES_SILENT;
        name->cached.is_denied = false;
        names_warn(names, name, name->cached.problem);
    }

    if (!is_busy) {
        return err;
    }
    return TROUPE_OK;
}

void trp_link_names_collect(trp_link_names_t *names, uint64_t now)
{
    names->now = now;
    for (uint32_t left = names->busy_len; left > 0; left--) {
        trp_list_link_t *first = trp_list_first(&names->busy);
        TRP_ASSERT(first != nullptr);
        (void)names_poll(names, TRP_CONTAINER_OF(first, names_entry_t, link), 0);
    }
}

/* ---- the table ------------------------------------------------------------------------------- */

static names_entry_t *names_find(trp_link_names_t *names, const char *address)
{
    trp_table_entry_t *entry = trp_table_find(&names->table, address, strlen(address));
    return TRP_CONTAINER_OR_NULL(entry, names_entry_t, entry);
}

static void names_free(trp_link_names_t *names, names_entry_t *name)
{
    trp_detached_job_fini(&name->job);
    trp_list_remove(&name->link);
    trp_table_remove(&names->table, &name->entry);
    names->len--;
    trp_free(name);
}

static names_entry_t *names_add(trp_link_names_t *names, const char *address)
{
    if (names->len == NAMES_MAX) {
        names_free(names, TRP_CONTAINER_OF(trp_list_first(&names->idle), names_entry_t, link));
    }

    names_entry_t *name = trp_calloc(1, sizeof(*name));
    if (name == nullptr) {
        return nullptr;
    }

    (void)trp_text_copy(name->address, sizeof(name->address), address);
    name->job = (trp_detached_job_t){.is_over = &names->is_over, .keep_ns = TRP_CLOCK_NEVER};
    if (trp_table_add(&names->table, &name->entry, name->address, strlen(name->address)) != TROUPE_OK) {
        trp_free(name);
        return nullptr;
    }

    trp_list_push_back(&names->idle, &name->link);
    names->len++;
    return name;
}

/* A caller that waits gets a new lookup even if the last result is fresh. */
static troupe_err_t names_refresh(trp_link_names_t *names, names_entry_t *name, bool is_trusted, uint64_t deadline_ns)
{
    if (name->job.work == nullptr) {
        if (deadline_ns == 0 && names->now < name->fresh_ns) {
            return TROUPE_OK;
        }

        const uint32_t busy_max = is_trusted ? NAMES_LOOKUPS_MAX : NAMES_LOOKUPS_MAX / 2;
        if (names->busy_len >= busy_max) {
            return TROUPE_EFULL;
        }

        name->begun_ns = names->now;
        if (name->failing_ns == 0) {
            name->failing_ns = names->now;
        }
    }

    return names_poll(names, name, deadline_ns);
}

static const char *names_start_problem(troupe_err_t err)
{
    if (err == TROUPE_EFULL) {
        return "too many name lookups are waiting for an answer";
    }
    return "no thread or memory is left to look up the name";
}

troupe_err_t trp_link_names_resolve(trp_link_names_t *names, uint64_t now, const char *address, bool is_trusted,
                                    trp_names_answer_t *answer)
{
    names->now = now;
    names_entry_t *name = names_find(names, address);
    if (name == nullptr) {
        name = names_add(names, address);
    }
    if (name == nullptr) {
        answer->problem = names_start_problem(TROUPE_ENOMEM);
        return TROUPE_ENOMEM;
    }

    const troupe_err_t err = names_refresh(names, name, is_trusted, 0);
    if (err != TROUPE_OK && name->cached.len == 0) {
        answer->problem = names_start_problem(err);
        return err;
    }

    if (name->job.work != nullptr &&
        (name->cached.len == 0 || names->now - name->begun_ns < trp_clock_from_ms(NAMES_STALE_MS))) {
        return TROUPE_EAGAIN;
    }

    answer->len = (uint32_t)trp_min(name->cached.len, NAMES_TARGETS_MAX);
    answer->problem = name->cached.problem;

    (void)trp_text_copy(answer->target, sizeof(answer->target), name->cached.items[name->turn]);
    if (name->cached.len == 0) {
        return TROUPE_ENOENT;
    }

    return TROUPE_OK;
}

troupe_err_t trp_link_names_list(trp_link_names_t *names, const char *address, uint64_t deadline_ns,
                                 trp_address_list_t *list)
{
    names->now = trp_clock_now();
    names_entry_t *name = names_find(names, address);
    if (name == nullptr) {
        name = names_add(names, address);
    }

    if (name == nullptr) {
        *list = (trp_address_list_t){.len = 0};
        return TROUPE_ENOMEM;
    }

    (void)names_refresh(names, name, true, deadline_ns); /* The next call tries again. */
    *list = name->cached;
    if (name->fresh_ns == 0) {
        return TROUPE_ENOTREADY;
    }
    return TROUPE_OK;
}

void trp_link_names_skip(trp_link_names_t *names, const char *address, const char *target)
{
    names_entry_t *name = names_find(names, address);
    if (name != nullptr && name->cached.len > 0 && strcmp(name->cached.items[name->turn], target) == 0) {
        name->turn = (name->turn + 1) % name->cached.len % NAMES_TARGETS_MAX;
    }
}

void trp_link_names_init(trp_link_names_t *names, uint64_t seed, trp_link_names_warn_fn warn, void *context)
{
    memset(names, 0, sizeof(*names));
    trp_table_init(&names->table, seed, NAMES_MAX);
    trp_list_init(&names->idle);
    trp_list_init(&names->busy);
    names->first_family = AF_INET;
    names->warn = warn;
    names->context = context;
}

void trp_link_names_fini(trp_link_names_t *names)
{
    TRP_TABLE_FOREACH (entry, &names->table) {
        names_free(names, TRP_CONTAINER_OF(entry, names_entry_t, entry));
    }
    trp_table_fini(&names->table);
}
