/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/usage.h"

#include <string.h>

#include "actor/scheduler/thread_check.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/memory.h"
#include "rpc/figures.h"

#define USAGE_PLACE_BITS 6u
#define USAGE_PLACES (1u << USAGE_PLACE_BITS)
#define USAGE_PROBES 4u      /* Places that a thread tries. */
#define USAGE_CONDITIONS 48u /* Errors below 100, as many as there may be, */
#define USAGE_FAULTS 8u      /* and from there on. */
#define USAGE_ERRORS (USAGE_CONDITIONS + USAGE_FAULTS)
#define USAGE_FAULT_FIRST 100u

/* Of one method in one place. */
typedef struct usage_row {
    trp_method_figures_t figures;
    _Atomic uint64_t retries;
    _Atomic uint64_t failed[USAGE_ERRORS];
} usage_row_t;

typedef struct usage_place {
    _Atomic uintptr_t owner;   /* What no two living threads have alike; 0: nobody's. */
    usage_row_t *_Atomic rows; /* By method; NULL: it hasn't counted yet. */
} usage_place_t;

struct trp_usage {
    trp_usage_t *next;
    uint64_t contract;
    char *service; /* Copies: a contract may be loaded for one call. */
    char **methods;
    uint32_t method_len;
    _Atomic bool is_dumped;
    _Atomic uint32_t dumped;                /* Calls that were. */
    usage_place_t places[USAGE_PLACES + 1]; /* The last one is shared. */
};

/* ---- services -------------------------------------------------------------------------------- */

void trp_usages_init(trp_usages_t *usages)
{
    memset(usages, 0, sizeof(*usages));
    (void)pthread_mutex_init(&usages->mutex, NULL);
}

static void usage_free(trp_usage_t *usage)
{
    for (uint32_t i = 0; i <= USAGE_PLACES; i++) {
        trp_free(atomic_load_explicit(&usage->places[i].rows, memory_order_relaxed));
    }
    for (uint32_t i = 0; usage->methods != NULL && i < usage->method_len; i++) {
        trp_free(usage->methods[i]);
    }
    trp_free(usage->methods);
    trp_free(usage->service);
    trp_free(usage);
}

void trp_usages_fini(trp_usages_t *usages)
{
    while (usages->first != NULL) {
        trp_usage_t *usage = usages->first;
        usages->first = usage->next;
        usage_free(usage);
    }
    (void)pthread_mutex_destroy(&usages->mutex);
}

static trp_usage_t *usage_new(const troupe_service_t *service)
{
    trp_usage_t *usage = trp_calloc(1, sizeof(*usage));
    if (usage == NULL) {
        return NULL;
    }
    usage->contract = service->hash;
    usage->service = trp_strdup(service->name);
    usage->methods = trp_calloc(service->method_len + 1u, sizeof(*usage->methods));
    usage->method_len = service->method_len;
    bool is_whole = usage->service != NULL && usage->methods != NULL;
    for (uint32_t i = 0; is_whole && i < service->method_len; i++) {
        usage->methods[i] = trp_strdup(service->methods[i].name);
        is_whole = usage->methods[i] != NULL;
    }
    if (!is_whole) {
        usage_free(usage);
        return NULL;
    }
    return usage;
}

trp_usage_t *trp_usage_open(trp_usages_t *usages, const troupe_service_t *service)
{
    (void)pthread_mutex_lock(&usages->mutex);
    trp_usage_t *usage = usages->first;
    while (usage != NULL &&
           (usage->contract != service->hash || usage->method_len != service->method_len ||
            strcmp(usage->service, service->name) != 0)) {
        usage = usage->next;
    }
    if (usage == NULL && usages->len < TRP_USAGES_MAX && (usage = usage_new(service)) != NULL) {
        usage->next = usages->first;
        usages->first = usage;
        usages->len++;
    }
    (void)pthread_mutex_unlock(&usages->mutex);
    return usage;
}

/* ---- the log ----------------------------------------------------------------------------------- */

bool trp_usage_is_dumped(trp_usage_t *usage)
{
    /* Relaxed, as all here: it orders nothing. */
    return atomic_load_explicit(&usage->is_dumped, memory_order_relaxed);
}

uint32_t trp_usage_dump_number(trp_usage_t *usage)
{
    uint32_t number = atomic_fetch_add_explicit(&usage->dumped, 1, memory_order_relaxed) + 1;
    return number != 0 ? number : 1;
}

bool trp_usages_dump(trp_usages_t *usages, const char *service, bool is_on)
{
    bool is_found = false;
    (void)pthread_mutex_lock(&usages->mutex);
    for (trp_usage_t *usage = usages->first; usage != NULL; usage = usage->next) {
        if (service == NULL || strcmp(usage->service, service) == 0) {
            atomic_store_explicit(&usage->is_dumped, is_on, memory_order_relaxed);
            is_found = true;
        }
    }
    (void)pthread_mutex_unlock(&usages->mutex);
    return is_found;
}

/* ---- places ---------------------------------------------------------------------------------- */

static TRP_NOINLINE usage_row_t *place_make_rows(usage_place_t *place, uint32_t method_len)
{
    usage_row_t *rows = trp_calloc(method_len, sizeof(*rows));
    usage_row_t *others = NULL;
    /* Release: who reads the pointer sees zeroes. Acquire: the same for rows that another thread has made. */
    if (rows != NULL &&
        !atomic_compare_exchange_strong_explicit(&place->rows, &others, rows, memory_order_acq_rel,
                                                 memory_order_acquire)) {
        trp_free(rows);
        rows = others;
    }
    return rows;
}

/* This thread's place, or the shared one. A thread that ends leaves its place to the next one that gets its memory, and
 * with that its mark. */
static usage_place_t *usage_place(trp_usage_t *usage)
{
    uintptr_t own = (uintptr_t)&trp_here;
    uint32_t first = (uint32_t)(trp_hash_u64(own) >> (64u - USAGE_PLACE_BITS));
    for (uint32_t i = 0; i < USAGE_PROBES; i++) {
        usage_place_t *place = &usage->places[(first + i) % USAGE_PLACES];
        uintptr_t owner = atomic_load_explicit(&place->owner, memory_order_relaxed);
        if (TRP_LIKELY(owner == own) ||
            (owner == 0 && atomic_compare_exchange_strong(&place->owner, &owner, own))) {
            return place;
        }
    }
    return &usage->places[USAGE_PLACES];
}

/* Where this thread counts calls of a method. */
typedef struct usage_spot {
    usage_row_t *row; /* NULL: they aren't counted. */
    bool is_shared;
} usage_spot_t;

static usage_spot_t usage_spot(trp_usage_t *usage, uint32_t method)
{
    usage_place_t *place = usage_place(usage);
    usage_row_t *rows = atomic_load_explicit(&place->rows, memory_order_acquire);
    if (TRP_UNLIKELY(rows == NULL)) {
        rows = place_make_rows(place, usage->method_len);
    }
    return (usage_spot_t){rows != NULL ? rows + method : NULL,
                          place == &usage->places[USAGE_PLACES]};
}

static inline void spot_count(usage_spot_t spot, _Atomic uint64_t *counter, uint64_t n)
{
    if (TRP_LIKELY(!spot.is_shared)) {
        trp_count(counter, n);
    } else {
        atomic_fetch_add_explicit(counter, n, memory_order_relaxed);
    }
}

/* ---- counting -------------------------------------------------------------------------------- */

static uint32_t error_place(troupe_err_t error)
{
    uint32_t number = (uint32_t)error;
    return number < USAGE_CONDITIONS
               ? number
               : USAGE_CONDITIONS + (number - USAGE_FAULT_FIRST) % USAGE_FAULTS;
}

void trp_usage_count(trp_usage_t *usage, uint32_t method, const trp_tally_t *tally,
                     uint64_t begun_ns, troupe_err_t error)
{
    usage_spot_t spot = usage_spot(usage, method);
    usage_row_t *row = spot.row;
    if (TRP_UNLIKELY(row == NULL)) {
        return;
    }
    uint64_t calls = atomic_load_explicit(&row->figures.calls, memory_order_relaxed);
    if (begun_ns != 0 && calls % TRP_FIGURES_SAMPLE == 0 && !spot.is_shared) {
        trp_figures_time(&row->figures, trp_clock_now() - begun_ns);
    }
    spot_count(spot, &row->figures.calls, 1);
    spot_count(spot, &row->figures.bytes_out, tally->bytes_out);
    spot_count(spot, &row->figures.bytes_in, tally->bytes_in);
    if (TRP_UNLIKELY(error != TROUPE_OK)) {
        spot_count(spot, &row->figures.errors, 1);
        spot_count(spot, &row->failed[error_place(error)], 1);
    }
    if (TRP_UNLIKELY(tally->retries > 0)) {
        spot_count(spot, &row->retries, tally->retries);
    }
}

/* ---- looking --------------------------------------------------------------------------------- */

static uint64_t count_read(_Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

static void usage_sum(trp_usage_t *usage, uint32_t method, usage_row_t *ret_sum)
{
    memset(ret_sum, 0, sizeof(*ret_sum));
    for (uint32_t i = 0; i <= USAGE_PLACES; i++) {
        /* Acquire: pairs with the release in place_make_rows. */
        usage_row_t *rows = atomic_load_explicit(&usage->places[i].rows, memory_order_acquire);
        if (rows == NULL) {
            continue;
        }
        trp_figures_add(&ret_sum->figures, &rows[method].figures);
        trp_count(&ret_sum->retries, count_read(&rows[method].retries));
        for (uint32_t k = 0; k < USAGE_ERRORS; k++) {
            trp_count(&ret_sum->failed[k], count_read(&rows[method].failed[k]));
        }
    }
}

static void usage_show(trp_usage_t *usage, uint32_t method, troupe_proxy_stats_fn fn, void *user)
{
    usage_row_t sum;
    troupe_error_count_t failed[USAGE_ERRORS];
    size_t failed_len = 0;
    usage_sum(usage, method, &sum);
    for (uint32_t i = 0; i < USAGE_ERRORS; i++) {
        uint32_t number = i < USAGE_CONDITIONS ? i : i - USAGE_CONDITIONS + USAGE_FAULT_FIRST;
        uint64_t count = count_read(&sum.failed[i]);
        if (count > 0) {
            failed[failed_len++] = (troupe_error_count_t){(troupe_err_t)number, count};
        }
    }
    const troupe_proxy_stats_t stats = {
        .service = usage->service,
        .method = usage->methods[method],
        .calls = count_read(&sum.figures.calls),
        .errors = count_read(&sum.figures.errors),
        .failed = failed,
        .failed_len = failed_len,
        .retries = count_read(&sum.retries),
        .bytes_out = count_read(&sum.figures.bytes_out),
        .bytes_in = count_read(&sum.figures.bytes_in),
        .p50_ns = trp_figures_quantile(&sum.figures, 500),
        .p99_ns = trp_figures_quantile(&sum.figures, 990),
    };
    if (stats.calls > 0) {
        fn(user, &stats);
    }
}

void trp_usages_visit(trp_usages_t *usages, troupe_proxy_stats_fn fn, void *user)
{
    (void)pthread_mutex_lock(&usages->mutex);
    for (trp_usage_t *usage = usages->first; usage != NULL; usage = usage->next) {
        for (uint32_t method = 0; method < usage->method_len; method++) {
            usage_show(usage, method, fn, user);
        }
    }
    (void)pthread_mutex_unlock(&usages->mutex);
}
