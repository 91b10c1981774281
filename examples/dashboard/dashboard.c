/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Charts of the stress benchmark while it runs. A plain thread reads what the benchmark prints, and
 * broadcasts each row to a group with a history: a page that is opened late has them all, too.
 *
 *     dashboard          a made-up row, a client that comes late, the end
 *     dashboard LISTEN   reads its standard input, and serves the page until SIGINT or SIGTERM
 *
 * With http://127.0.0.1:8080 open:
 *     $ troupe-bench pubsub --case clients --runs 1 | dashboard 127.0.0.1:8080 */

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/troupe.h>

#include "page.h"
#include "stress.troupe.h"

#define PATIENCE_MS 30000
#define GROUP "stress"
#define TABLE_SIZE 128

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* ---- from lines to broadcasts ----------------------------------------------------------------- */

static void post(troupe_hub_t *hub, const char *action, troupe_hub_data_t data)
{
    const troupe_hub_broadcast_t broadcast = {
        .to = {.kind = TROUPE_HUB_GROUP, .id = TROUPE_TEXT(GROUP)},
        .action = action,
        .data = data,
    };
    must(troupe_hub_post(hub, &broadcast, PATIENCE_MS), action);
}

/* Of the sixteen columns: clients, msgs/s, p50, p99, mem and lost. */
static bool read_row(const char *line, stress_row_t *row)
{
    return sscanf(line,
                  "%9" SCNu32 " %*s %*s %*s %lf %*s %*s %*s %*s %*s %lf %lf %*s %*s %lf %19" SCNu64,
                  &row->clients, &row->rate, &row->p50_us, &row->p99_us, &row->memory_mib,
                  &row->lost) == 6;
}

/* The terminal still gets all lines. */
static void feed(troupe_hub_t *hub, FILE *input)
{
    char line[512];
    char table[TABLE_SIZE] = "";
    while (fgets(line, sizeof(line), input) != NULL) {
        stress_row_t row = {.table = troupe_text_from(table)};
        fputs(line, stdout);
        bool is_title = sscanf(line, "pubsub %127[ -~]", table) == 1;
        if (!is_title && row.table.size > 0 && read_row(line, &row)) {
            post(hub, "stress:row", troupe_hub_message(&stress_row_layout, &row));
        }
    }
}

/* ---- the node -------------------------------------------------------------------------------- */

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)self;
    (void)context;
    return troupe_text_equal(group, troupe_text_from(GROUP));
}

static troupe_hub_t *open_hub(troupe_node_t *node)
{
    static const troupe_hub_group_rule_t rule = {.prefix = GROUP, .history_len = 1000};
    troupe_hub_t *hub = NULL;
    const troupe_hub_options_t *options =
        TROUPE_WITH(hub, .group_rules = &rule, .group_rule_len = 1, .hooks.may_join = may_join);
    must(troupe_hub_open(node, options, &hub), "hub");
    return hub;
}

static void serve(troupe_node_t *node, troupe_hub_t *hub, const char *address)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener = troupe_ref_none();
    const troupe_websocket_options_t *websocket =
        TROUPE_WITH(websocket, .files = page_files, .file_len = PAGE_FILE_LEN);
    const troupe_listener_options_t *options =
        TROUPE_WITH(listener, .address = address, .session.websocket = websocket);
    must(troupe_hub_listen(hub, options, &listener), address);
    must(troupe_listener_get(node, listener, &info), "listener");
    printf("open http://%s/\n", info.address);
    fflush(stdout);
}

/* While there is input a signal ends the program at once, as it does the benchmark. */
static void show(troupe_hub_t *hub, const sigset_t *ends)
{
    int signal_number = 0;
    feed(hub, stdin);
    pthread_sigmask(SIG_BLOCK, ends, NULL);
    post(hub, "stress:end", troupe_hub_no_data());
    sigwait(ends, &signal_number);
}

static void rehearse(troupe_hub_t *hub)
{
    char lines[] = "pubsub oneway, shape node (1 node), by handle, placement default\n"
                   "5 10 4000 20000 2000000 1900000 2100000 10.00 8 8 10.4 40.4 52.8 - 9.3 0\n";
    troupe_hub_probe_t *page = NULL;
    troupe_hub_heard_t heard;
    FILE *input = fmemopen(lines, strlen(lines), "r");
    must(input != NULL ? TROUPE_OK : TROUPE_ENOMEM, "lines");
    feed(hub, input);
    fclose(input);
    must(troupe_hub_probe_open(hub, NULL, &page), "probe");
    must(troupe_hub_probe_call(page, "@join", "{\"group\":\"" GROUP "\",\"last\":1}", PATIENCE_MS,
                               &heard),
         "@join");
    must(troupe_hub_probe_next(page, PATIENCE_MS, &heard), "the row");
    printf("who comes late gets %s\n", heard.text);
    must(strstr(heard.data, "\"clients\":5") != NULL ? TROUPE_OK : TROUPE_EBODY, "the row");
    troupe_hub_probe_close(&page);
}

int main(int argc, char **argv)
{
    sigset_t ends;
    if (argc > 2 || (argc == 2 && argv[1][0] == '-')) {
        fprintf(stderr, "usage: troupe-bench pubsub --case clients | %s LISTEN\n", argv[0]);
        return 2;
    }
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    troupe_joined_t *member = NULL;
    must(troupe_join(NULL, &member), "join");
    troupe_hub_t *hub = open_hub(member->node);
    if (argc == 2) {
        serve(member->node, hub, argv[1]);
        show(hub, &ends);
    } else {
        rehearse(hub);
    }
    must(troupe_leave(&member), "leave");
    return EXIT_SUCCESS;
}
