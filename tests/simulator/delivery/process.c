/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The programs of the delivery table. A guest runs on troupe_join, and joins again when it is down. The subject's actors
 * run on troupe_main instead, which can exist only once in a process. A server needs the simulated store, which only
 * troupe_node_create can give it. */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cell.h"
#include "node/node_private.h"
#include "testkit/fiber.h"
#include "testkit/store/store_client.h"

#define PROCESS_ADDRESS_SIZE 24u
#define PROCESS_EXIT_TIMEOUT 4
#define PROCESS_POLL_MS 7u
#define PROCESS_STOP_MS TROUPE_STOP_DEFAULT

static const char *const seeds[CELL_SERVERS] = {"10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000"};

static const char *process_seeds(void)
{
    return cell_run.servers == 1 ? seeds[0] : "10.0.0.1:7000,10.0.0.2:7000,10.0.0.3:7000";
}

/* Guests behind NAT have the same port too, so that only their uids tell them apart. */
static void process_format_address(const cell_process_t *process, char ret_address[PROCESS_ADDRESS_SIZE])
{
    if (process->process.host->is_behind_nat) {
        (void)trp_text_copy(ret_address, PROCESS_ADDRESS_SIZE, "172.17.0.2:7000");
    } else {
        (void)trp_text_format(ret_address, PROCESS_ADDRESS_SIZE, "10.0.0.%u:0", process->host + 1);
    }
}

/* The test kit has no routes from which a guest could learn its new address. So that guest listens on all addresses. */
static const char *process_bind(const char *address)
{
    return cell_run.cell.when == WHEN_CHANGES_ADDRESS ? "0.0.0.0:7000" : address;
}

static void life_note_end(cell_life_t *life)
{
    life->process->is_ready = false;
    if (life->ended_ms == 0) {
        life->ended_ms = cell_now_ms();
    }
}

/* In the state `stopping`, the program's actors have ended, and the node still answers. */
static void process_log(const troupe_log_record_t *record, void *user)
{
    const cell_process_t *process = user;
    cell_life_t *life = process->life;
    if (cell_run.is_verbose) {
        char line[1024];
        (void)troupe_log_format_text(record, line, sizeof(line));
        printf("%7llu host %u%s\n", (unsigned long long)cell_now_ms(), process->host, strchr(line, ' '));
    }
    if (life != NULL && life->ended_ms == 0 && strcmp(record->event, "node.back") == 0) {
        life->logged_losses += strtoull(record->fields[2].value, NULL, 10);
    }
    if (life == NULL || life->node == NULL || strcmp(record->event, "node.state") != 0) {
        return;
    }
    troupe_stats_t stats = {.size = sizeof(stats)};
    if (strcmp(record->fields[0].value, "down") == 0) {
        life->has_lost_cluster = true;
        life_note_end(life);
    } else if (strcmp(record->fields[0].value, "joining") == 0) {
        life->has_lost_cluster = true;
    } else if (strcmp(record->fields[0].value, "stopping") == 0) {
        cell_note_error(&cell_run.setup_error, troupe_node_stats(life->node, 5000, &stats));
        for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
            life->dropped[i] = stats.user.dropped[i] + stats.system.dropped[i];
        }
    }
}

static troupe_err_t life_start_work(cell_life_t *life)
{
    const cell_process_t *process = life->process;
    TROUPE_TRY(troupe_node_wait_up(life->node, 60000));
    TROUPE_TRY(process->host < CELL_SERVERS ? cell_server_start(life) : TROUPE_OK);
    TROUPE_TRY(process->receives ? cell_receiver_start(life) : TROUPE_OK);
    TROUPE_TRY(process->sends ? cell_sender_start(life) : TROUPE_OK);
    return process->is_bystander ? cell_bystander_start(life) : TROUPE_OK;
}

static cell_life_t *life_begin(cell_process_t *process, const troupe_joined_t *member)
{
    TRP_ASSERT(cell_run.lives_len < CELL_LIVES_MAX);
    cell_life_t *life = &cell_run.lives[cell_run.lives_len++];
    *life = (cell_life_t){.process = process, .node = member->node, .port = member->port, .inbox = member->inbox};
    process->life = life;
    process->lives_len++;
    cell_note_error(&cell_run.setup_error, life_start_work(life));
    process->is_ready = true;
    return life;
}

static void life_end_threads(cell_life_t *life)
{
    life->threads_must_end = true;
    for (size_t i = 0; i < TRP_ARRAY_LEN(life->threads); i++) {
        if (life->threads[i] != 0) {
            trp_fiber_join(life->threads[i]);
            life->threads[i] = 0;
        }
    }
}

static void life_close_handles(cell_life_t *life)
{
    troupe_proxy_close(&life->proxy);
    troupe_producer_close(&life->producer);
}

/* Returns when the node's port and inbox may be closed. A thread of a node that is down ends by ESTOPPED. */
static void life_run(cell_life_t *life)
{
    const cell_process_t *process = life->process;
    while (!process->must_stop && troupe_node_state(life->node) != TROUPE_NODE_DOWN) {
        cell_sleep(PROCESS_POLL_MS);
    }
    life_note_end(life);
    if (process->closes_first && !process->uses_thread) {
        troupe_port_poison(life->port, life->actor);
    }
    if (!process->closes_first || !process->uses_thread) {
        (void)!troupe_node_stop(life->node, PROCESS_STOP_MS); /* The next stop has its result. */
    }
    life_end_threads(life);
    life_close_handles(life);
}

static troupe_err_t process_run_server(cell_process_t *process)
{
    troupe_joined_t member = {0};
    TROUPE_TRY(troupe_node_create(TROUPE_WITH(node, .bind = seeds[process->host], .seeds = {seeds, cell_run.servers},
                                              .insecure = true, .store_url = "sim://store",
                                              .store_create = trp_store_client_create, .log = process_log,
                                              .log_user = process, .log_level = TROUPE_LOG_INFO),
                                  &member.node));
    TROUPE_TRY(troupe_node_start(member.node));
    TROUPE_TRY(troupe_port_open(member.node, &member.port));
    TROUPE_TRY(troupe_inbox_open(member.node, NULL, &member.inbox));
    cell_life_t *life = life_begin(process, &member);
    life_run(life);
    troupe_port_close(&member.port);
    troupe_inbox_close(&member.inbox);
    life->stop_error = troupe_node_stop(member.node, PROCESS_STOP_MS);
    troupe_node_destroy(&life->node);
    return TROUPE_OK;
}

static troupe_err_t process_run_joined(cell_process_t *process)
{
    char defaults[256];
    char address[PROCESS_ADDRESS_SIZE];
    troupe_joined_t *member = NULL;
    process_format_address(process, address);
    (void)trp_text_format(defaults, sizeof(defaults),
                          "{node.bind: '%s', node.advertise: '%s', cluster.guest: true, security.insecure: true, "
                          "admin.socket: none, log.level: info}",
                          process_bind(address), address);
    TROUPE_TRY(troupe_join(
        TROUPE_WITH(join, .seeds = process_seeds(), .defaults = defaults, .log = process_log, .log_user = process),
        &member));
    cell_life_t *life = life_begin(process, member);
    life_run(life);
    life->stop_error = troupe_leave(&member);
    life->node = NULL;
    return TROUPE_OK;
}

/* ---- troupe_main ----------------------------------------------------------------------------- */

static bool is_signal_taken;

/* The test kit has no signals, so the linker puts these three in place of the C library's functions. */
int process_sigtimedwait(const sigset_t *signals, siginfo_t *info,
                         const struct timespec *timeout) __asm__("__wrap_sigtimedwait");
int process_sigaction(void) __asm__("__wrap_sigaction");
int process_pthread_kill(void) __asm__("__wrap_pthread_kill");

int process_sigtimedwait(const sigset_t *signals, siginfo_t *info TRP_UNUSED, const struct timespec *timeout TRP_UNUSED)
{
    cell_sleep(PROCESS_POLL_MS);
    if (is_signal_taken || sigismember(signals, SIGTERM) != 1 ||
        !cell_run.processes[trp_fiber_host()->index].must_stop) {
        return -1;
    }
    is_signal_taken = true;
    return SIGTERM;
}

int process_sigaction(void)
{
    return -1;
}

int process_pthread_kill(void)
{
    return 0;
}

static troupe_err_t main_setup(troupe_node_t *node, troupe_config_t *config TRP_UNUSED, void *user)
{
    troupe_joined_t member = {.node = node};
    trp_log_init(&trp_node_of(node)->log, process_log, user, TROUPE_LOG_INFO);
    TROUPE_TRY(troupe_port_open(node, &member.port));
    (void)life_begin(user, &member);
    return TROUPE_OK;
}

static void main_before_stop(troupe_node_t *node TRP_UNUSED, void *user)
{
    const cell_process_t *process = user;
    life_note_end(process->life);
    if (process->closes_first) {
        troupe_port_poison(process->life->port, process->life->actor);
    }
}

static void main_after_stop(troupe_node_t *node, void *user)
{
    cell_life_t *life = ((cell_process_t *)user)->life;
    life->stop_error = troupe_node_stop(node, 0);
    life_close_handles(life);
    troupe_port_close(&life->port);
    life->node = NULL;
}

static troupe_err_t process_run_main(cell_process_t *process)
{
    char words[][80] = {
        "worker",         "", "", "", "--cluster.guest=true", "--security.insecure=true", "--admin.socket=none",
        "--log.level=off"};
    char *argv[TRP_ARRAY_LEN(words)];
    char address[PROCESS_ADDRESS_SIZE];
    process_format_address(process, address);
    (void)trp_text_format(words[1], sizeof(words[1]), "--node.bind=%s", process_bind(address));
    (void)trp_text_format(words[2], sizeof(words[2]), "--cluster.seeds=%s", process_seeds());
    (void)trp_text_format(words[3], sizeof(words[3]), "--node.advertise=%s", address);
    for (size_t i = 0; i < TRP_ARRAY_LEN(words); i++) {
        argv[i] = words[i];
    }
    is_signal_taken = false;
    const int code = troupe_main_with((int)TRP_ARRAY_LEN(argv), argv,
                                      TROUPE_WITH(main, .setup = main_setup, .before_stop = main_before_stop,
                                                  .after_stop = main_after_stop, .user = process));
    if (code == 0 && process->life != NULL && cell_run.cell.when >= WHEN_RELAY_RESTARTS) {
        process->life->stop_error = TROUPE_OK; /* A supervisor sees only the code, so no loss may hide behind it. */
    }
    const bool has_timed_out = process->life != NULL && process->life->stop_error == TROUPE_ETIMEOUT;
    return code == 0 || (code == PROCESS_EXIT_TIMEOUT && has_timed_out) ? TROUPE_OK : TROUPE_EFAILED;
}

/* ---- processes ------------------------------------------------------------------------------- */

static void *process_main(void *argument)
{
    cell_process_t *process = argument;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && !process->must_stop) {
        if (process->host < CELL_SERVERS) {
            err = process_run_server(process);
        } else {
            err = process->uses_main ? process_run_main(process) : process_run_joined(process);
        }
    }
    cell_note_error(&cell_run.setup_error, err);
    process->is_running = false;
    return NULL;
}

void cell_process_start(cell_process_t *process)
{
    process->process = (trp_process_t){.host = &trp_world.hosts[process->host]};
    trp_list_init(&process->process.held);
    process->must_stop = false;
    process->is_running = true;
    (void)trp_fiber_start(&process->process, process_main, process);
}
