/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The delivery table: OK means delivered, for each combination of who, reach, what and when. verdict.c has the rules.
 *
 *     troupe-delivery                 runs a sample of the cells, or all of them with TROUPE_TEST_FULL
 *     troupe-delivery [-v] PATTERN    runs the cells whose names match, such as "guest-*job*"; -v shows the logs
 *
 * TROUPE_TEST_SEED chooses the sample, the moments of the events, the network's delay, and what hides a guest. */

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "cell.h"
#include "support/check.h"
#include "testkit/connection.h"
#include "testkit/fiber.h"

#define TABLE_SAMPLE_ONE_IN 24u
#define TABLE_FLAG_SETS 16u /* The combinations of a cell's four flags. */
#define TABLE_CELLS (TABLE_FLAG_SETS * WHAT_LEN * WHEN_LEN * REACH_LEN)
#define TABLE_POLL_MS 20u
#define TABLE_RETURN_MS 10000u /* For a guest to finish its mail, and to join again. */
#define TABLE_PATIENCE_MS 120000u
#define TABLE_LATE_MAIL_MS 40000u /* Longer than mail waits for an entity's owner, or an entry for its worker. */

cell_run_t cell_run;

static const char *const what_names[WHAT_LEN] = {"publish",    "confirmed", "job",          "sole-job",
                                                 "request",    "tell",      "ask",          "entity-tell",
                                                 "entity-ask", "call",      "one-way-call", "entry"};
static const char *const when_names[WHEN_LEN] = {"nothing",
                                                 "joins",
                                                 "leaves",
                                                 "closes-first",
                                                 "pauses",
                                                 "server-restarts",
                                                 "only-server-restarts",
                                                 "database-away",
                                                 "leaves-without-database",
                                                 "stalls-while-server-leaves",
                                                 "relay-restarts",
                                                 "pauses-10-s",
                                                 "cut-off-8-s",
                                                 "cut-off-40-s",
                                                 "changes-address"};
static const char *const reach_suffixes[REACH_LEN] = {"", ".hidden", ".both-hidden"};

static char cell_name[128];

static cell_t table_cell(uint32_t index)
{
    const uint32_t row = index / TABLE_FLAG_SETS;
    return (cell_t){.what = row % WHAT_LEN,
                    .when = row / WHAT_LEN % WHEN_LEN,
                    .reach = row / WHAT_LEN / WHEN_LEN,
                    .subject_is_guest = index & 8,
                    .subject_is_thread = index & 4,
                    .subject_sends = index & 2,
                    .partner_is_guest = index & 1};
}

/* Servants and entities are actors, and entities live on servers. */
static bool table_has(const cell_t *cell)
{
    const bool is_for_entities = cell_is_for_entities(cell);
    const bool receiver_is_guest = cell->subject_sends ? cell->partner_is_guest : cell->subject_is_guest;
    const bool receiver_is_thread = !cell->subject_sends && cell->subject_is_thread;
    if ((is_for_entities && receiver_is_guest) ||
        ((is_for_entities || cell_is_for_a_service(cell)) && receiver_is_thread)) {
        return false;
    }
    const bool hits_guest = cell->when >= WHEN_STALLS_WHILE_SERVER_LEAVES;
    if (hits_guest && !cell->subject_is_guest) {
        return false;
    }
    if (cell->reach == REACH_BOTH_HIDDEN) {
        return cell->subject_is_guest && cell->partner_is_guest;
    }
    const bool needs_guest = cell->when == WHEN_ONLY_SERVER_RESTARTS || cell->reach == REACH_HIDDEN;
    return !needs_guest || cell->subject_is_guest || cell->partner_is_guest;
}

static void table_await(const cell_process_t *process)
{
    const uint64_t deadline_ms = cell_now_ms() + TABLE_PATIENCE_MS;
    while (process->is_running && (process->must_stop || !process->is_ready)) {
        if (cell_now_ms() > deadline_ms) {
            (void)fprintf(stderr, "FAILED %s on host %u\n", cell_name, process->host);
            trp_world_abort("a process neither starts nor ends");
        }
        cell_sleep(TABLE_POLL_MS);
    }
}

static void table_await_all(void)
{
    for (uint32_t host = 0; host < CELL_HOSTS; host++) {
        table_await(&cell_run.processes[host]);
    }
}

static void table_stop(cell_process_t *process)
{
    process->must_stop = true;
    table_await(process);
}

static cell_process_t *table_server(uint32_t role)
{
    return &cell_run.processes[(cell_run.first_server + role) % cell_run.servers];
}

/* Returns the subject. */
static cell_process_t *table_assign_roles(const cell_t *cell, uint64_t seed)
{
    cell_run.servers = cell->when == WHEN_ONLY_SERVER_RESTARTS ? 1 : CELL_SERVERS;
    if ((cell->reach != REACH_OPEN && cell->when == WHEN_SERVER_RESTARTS) ||
        cell->when >= WHEN_STALLS_WHILE_SERVER_LEAVES) {
        cell_run.first_server = (uint8_t)(seed >> 16) % CELL_SERVERS;
    }
    cell_process_t *subject = cell->subject_is_guest ? &cell_run.processes[3] : table_server(1);
    cell_process_t *partner = cell->partner_is_guest ? &cell_run.processes[4] : table_server(0);
    cell_process_t *bystander = &cell_run.processes[5];
    subject->sends = partner->receives = cell->subject_sends;
    subject->receives = partner->sends = !cell->subject_sends;
    subject->uses_thread = cell->subject_is_thread;
    subject->uses_main = !cell->subject_is_thread;
    subject->closes_first = cell->when == WHEN_CLOSES_FIRST;
    bystander->is_bystander = cell_run.servers > 1;
    bystander->receives = bystander->is_bystander && (cell->what == WHAT_JOB || cell->what == WHAT_ENTRY);
    return subject;
}

/* Half of the cells have NAT, and the others a firewall that drops or rejects. */
static void table_hide_guests(const cell_t *cell, uint64_t seed)
{
    const uint32_t choice = seed >> 24 & 3;
    for (uint32_t host = CELL_SERVERS; host < CELL_HOSTS && cell->reach != REACH_OPEN; host++) {
        if (cell->reach == REACH_HIDDEN && host != (cell->subject_is_guest ? 3 : 4)) {
            continue;
        }
        const troupe_sim_firewall_t rule = choice == 2 ? TROUPE_SIM_DROP : TROUPE_SIM_REJECT;
        cell_note_error(&cell_run.setup_error, choice < 2
                                                   ? troupe_sim_nat(cell_run.sim, host, true)
                                                   : troupe_sim_firewall(cell_run.sim, TROUPE_SIM_ALL, host, rule));
        if (cell_run.is_verbose) {
            static const char *const names[] = {"NAT", "NAT", "a firewall that drops", "a firewall that rejects"};
            printf("host %u is behind %s\n", host, names[choice]);
        }
    }
}

/* Only the server that restarts takes the subject's connections. */
static void table_close_servers(const cell_process_t *subject)
{
    for (uint32_t role = 0; role + 1 < cell_run.servers; role++) {
        cell_note_error(&cell_run.setup_error,
                        troupe_sim_firewall(cell_run.sim, subject->host, table_server(role)->host, TROUPE_SIM_DROP));
    }
}

static void table_pause(cell_process_t *process, uint64_t ms)
{
    process->process.is_frozen = true;
    cell_sleep(ms);
    trp_fibers_thaw(&process->process);
}

static void table_cut_off(const cell_process_t *process, uint64_t ms)
{
    cell_note_error(&cell_run.setup_error, troupe_sim_partition(cell_run.sim, &process->host, 1));
    cell_sleep(ms);
    cell_note_error(&cell_run.setup_error, troupe_sim_heal(cell_run.sim));
}

static void table_cause_guest_event(cell_process_t *subject, cell_process_t *last_server)
{
    switch (cell_run.cell.when) {
    case WHEN_STALLS_WHILE_SERVER_LEAVES:
        last_server->must_stop = true;
        table_pause(subject, 1500);
        return;
    case WHEN_RELAY_RESTARTS:
        table_stop(last_server);
        cell_sleep(6000);
        cell_process_start(last_server);
        break;
    case WHEN_PAUSES_10_S:
        table_pause(subject, 10000);
        break;
    case WHEN_CHANGES_ADDRESS:
        trp_connections_silence_host(subject->process.host);
        subject->process.host->ip = trp_world_free_ip();
        table_cut_off(subject, 8000);
        break;
    default:
        table_cut_off(subject, cell_run.cell.when == WHEN_CUT_OFF_8_S ? 8000 : 40000);
        break;
    }
    cell_sleep(TABLE_RETURN_MS);
}

static void table_set_outage(bool is_out)
{
    cell_note_error(&cell_run.setup_error, troupe_sim_store_outage(cell_run.sim, TROUPE_SIM_ALL, is_out));
}

static void table_cause_event(cell_process_t *subject)
{
    cell_process_t *last_server = table_server(cell_run.servers - 1);
    switch (cell_run.cell.when) {
    case WHEN_NOTHING:
        break;
    case WHEN_JOINS:
        cell_process_start(subject);
        break;
    case WHEN_LEAVES:
    case WHEN_CLOSES_FIRST:
        table_stop(subject);
        break;
    case WHEN_PAUSES:
        table_pause(subject, 1000);
        break;
    case WHEN_SERVER_RESTARTS:
    case WHEN_ONLY_SERVER_RESTARTS:
        table_stop(last_server);
        cell_process_start(last_server);
        cell_sleep(6000);
        break;
    case WHEN_DATABASE_IS_AWAY:
    case WHEN_LEAVES_WITHOUT_DATABASE:
        table_set_outage(true);
        cell_sleep(12000);
        subject->must_stop = cell_run.cell.when == WHEN_LEAVES_WITHOUT_DATABASE;
        cell_sleep(8000);
        table_set_outage(false);
        cell_sleep(6000);
        break;
    default:
        table_cause_guest_event(subject, last_server);
        break;
    }
}

static bool table_awaits_mail(void)
{
    const bool may_be_late = cell_is_for_entities(&cell_run.cell) || cell_run.cell.what == WHAT_ENTRY ||
                             cell_run.cell.when == WHEN_RELAY_RESTARTS;
    for (uint32_t i = 0; may_be_late && i < cell_run.messages_len; i++) {
        if (cell_run.messages[i].result == TROUPE_OK && cell_run.messages[i].arrivals == 0) {
            return true;
        }
    }
    return false;
}

static void table_run(const cell_t *cell, uint64_t seed)
{
    cell_process_t *subject = table_assign_roles(cell, seed);
    if (troupe_sim_create(TROUPE_WITH(sim, .seed = seed, .nodes = CELL_HOSTS, .has_store = true), &cell_run.sim) !=
            TROUPE_OK ||
        troupe_sim_delay(cell_run.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, seed >> 32 & 1 ? 10 : 0) != TROUPE_OK) {
        trp_world_abort("the simulation cannot be created");
    }
    table_hide_guests(cell, seed);
    for (uint32_t host = 0; host < CELL_HOSTS; host++) {
        cell_run.processes[host].host = host;
    }
    if (cell->when == WHEN_RELAY_RESTARTS) {
        table_close_servers(subject);
    }
    for (uint32_t host = 0; host < CELL_HOSTS; host++) {
        cell_process_t *process = &cell_run.processes[host];
        const bool has_role = host < cell_run.servers || process->sends || process->receives || process->is_bystander;
        if (has_role && (process != subject || cell->when != WHEN_JOINS)) {
            cell_process_start(process);
        }
    }
    table_await_all();
    cell_sleep(3000);
    cell_run.is_sending = true;
    cell_sleep(1000 + seed % 1000);
    table_cause_event(subject);
    table_await_all();
    cell_sleep(cell_run.servers > 1 ? 2000 : 7000); /* An ask to an old reference must time out. */
    cell_run.is_sending = false;
    const uint64_t deadline_ms = cell_now_ms() + TABLE_LATE_MAIL_MS;
    do {
        cell_sleep(2000);
    } while (table_awaits_mail() && cell_now_ms() < deadline_ms);
    for (uint32_t host = CELL_HOSTS; host-- > 0;) {
        table_stop(&cell_run.processes[host]);
    }
    troupe_sim_destroy(&cell_run.sim);
}

int main(int argc, char **argv)
{
    const char *pattern = argc > 1 ? argv[argc - 1] : "*";
    const uint64_t one_in = argc > 1 ? 1 : check_count(TABLE_SAMPLE_ONE_IN, 1);
    const uint64_t base_seed = check_fresh_seed();
    (void)clearenv(); /* NOLINT(concurrency-mt-unsafe): troupe_main would take options from it. */
    uint32_t cells = 0;
    uint32_t failed = 0;
    uint32_t excused = 0;
    for (uint32_t i = 0; i < TABLE_CELLS; i++) {
        const cell_t cell = table_cell(i);
        (void)snprintf(cell_name, sizeof(cell_name), "%s-%s.%s.%s.%s.%s%s", cell.subject_is_guest ? "guest" : "server",
                       cell.subject_is_thread ? "thread" : "actor", cell.subject_sends ? "to" : "from",
                       cell.partner_is_guest ? "guest" : "server", what_names[cell.what], when_names[cell.when],
                       reach_suffixes[cell.reach]);
        const uint64_t seed = trp_hash_stable(cell_name, strlen(cell_name), base_seed);
        if (!table_has(&cell) || fnmatch(pattern, cell_name, 0) != 0 || (seed >> 40) % one_in != 0) {
            continue;
        }
        const char *excuse = NULL;
        cell_run = (cell_run_t){.cell = cell, .is_verbose = argc > 2};
        table_run(&cell, seed);
        const char *problem = cell_judge(&excuse);
        if (problem != NULL || excuse != NULL) {
            printf("%s %s: %s\n", problem != NULL ? "FAILED" : "excused", cell_name,
                   problem != NULL ? problem : excuse);
            (void)fflush(stdout);
        }
        cells++;
        failed += problem != NULL;
        excused += problem == NULL && excuse != NULL;
    }
    printf("%u cells, %u failed, %u excused, with TROUPE_TEST_SEED=%llu\n", cells, failed, excused,
           (unsigned long long)base_seed);
    return cells == 0 || failed > 0;
}
