/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reading the command line. Every option is a line of one table: what it is called, which commands
 * take it, how its argument is read, and its line of help. */

#include "options.h"

#include <errno.h>
#include <math.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cases/cluster/cluster_worker.h"
#include "harness/command.h"
#include "harness/sample.h"
#include "harness/say.h"

#define OPTIONS_SECONDS_MAX 600.0
#define OPTIONS_CLIENTS_MAX 10000
#define OPTIONS_NODES_MAX 16
#define OPTIONS_CORES_MAX 2000
#define OPTIONS_CONNECTIONS_MAX 10000000
#define OPTIONS_PROCESSES_MAX 64
#define OPTIONS_DISPATCHERS_MAX 64
#define OPTIONS_MESSAGES_MAX 1000000000000ULL
#define OPTIONS_SIZE_MAX (64ULL * 1024 * 1024)

typedef enum option_kind {
    OPTION_FLAG,
    OPTION_TEXT,
    OPTION_COUNT, /* A number from 1 to max. */
    OPTION_LIST,  /* Numbers from 1 to max, comma-separated. */
    OPTION_SECONDS,
    OPTION_CHOICE, /* One or several words. */
} option_kind_t;

typedef struct option_word {
    const char *word;
    unsigned bit;
} option_word_t;

typedef struct option_spec {
    const char *name;
    const char *argument; /* As help shows it; NULL for flags. */
    const char *help;
    option_kind_t kind;
    unsigned commands; /* BENCH_COMMAND_* bits. */
    size_t offset;     /* Of the field in bench_options_t. */
    uint64_t max;
    const option_word_t *words; /* Ends with a NULL word. */
} option_spec_t;

static const option_word_t option_placements[] = {{"default", BENCH_PLACEMENT_DEFAULT},
                                                  {"together", BENCH_PLACEMENT_TOGETHER},
                                                  {"cross", BENCH_PLACEMENT_CROSS},
                                                  {NULL, 0}};
static const option_word_t option_shapes[] = {{"node", BENCH_SHAPE_NODE},
                                              {"cluster", BENCH_SHAPE_CLUSTER},
                                              {"broadcast", BENCH_SHAPE_BROADCAST},
                                              {NULL, 0}};
static const option_word_t option_loads[] = {
    {"oneway", BENCH_LOAD_ONEWAY}, {"pingpong", BENCH_LOAD_PINGPONG}, {NULL, 0}};
static const option_word_t option_bys[] = {
    {"handle", BENCH_BY_HANDLE}, {"name", BENCH_BY_NAME}, {"path", BENCH_BY_PATH}, {NULL, 0}};
static const option_word_t option_curves[] = {
    {"off", BENCH_CURVE_OFF}, {"on", BENCH_CURVE_ON}, {NULL, 0}};
static const option_word_t option_payloads[] = {{"0", BENCH_PAYLOAD_0},
                                                {"64", BENCH_PAYLOAD_64},
                                                {"1024", BENCH_PAYLOAD_1K},
                                                {"16384", BENCH_PAYLOAD_16K},
                                                {NULL, 0}};
static const option_word_t option_ways[] = {{"process", BENCH_WAY_PROCESS},
                                            {"node", BENCH_WAY_NODE},
                                            {"endpoint", BENCH_WAY_ENDPOINT},
                                            {NULL, 0}};

#define OPTION_FIELD(field) offsetof(bench_options_t, field)
#define OPTION_MEASURING                                                                           \
    (BENCH_COMMAND_PUBSUB | BENCH_COMMAND_ACTOR | BENCH_COMMAND_LINK | BENCH_COMMAND_GATEWAY |     \
     BENCH_COMMAND_RPC | BENCH_COMMAND_HUB | BENCH_COMMAND_ENTITIES)
#define OPTION_WITH_CASES (OPTION_MEASURING | BENCH_COMMAND_CLUSTER | BENCH_COMMAND_PRESENCE | BENCH_COMMAND_LAST)
#define OPTION_ALL (OPTION_WITH_CASES | BENCH_COMMAND_BOX)

static const option_spec_t option_specs[] = {
    {"help", NULL, "show this text", OPTION_FLAG, OPTION_ALL, OPTION_FIELD(help), 0, NULL},
    {"json", NULL, "print a JSON array instead of the table", OPTION_FLAG, OPTION_ALL,
     OPTION_FIELD(json), 0, NULL},
    {"plot", "FILE", "draw a chart into FILE (.svg or .png) with gnuplot", OPTION_TEXT,
     OPTION_WITH_CASES, OPTION_FIELD(plot), 0, NULL},
    {"case", "NAME,...", "run only these cases", OPTION_TEXT, OPTION_WITH_CASES,
     OPTION_FIELD(cases), 0, NULL},
    {"runs", "N", "measured runs of each case, after a warm-up (5)", OPTION_COUNT,
     OPTION_MEASURING | BENCH_COMMAND_PRESENCE | BENCH_COMMAND_LAST, OPTION_FIELD(runs), BENCH_RUNS_MAX, NULL},
    {"seconds", "S", "length of a run (1)", OPTION_SECONDS, OPTION_MEASURING, OPTION_FIELD(seconds),
     0, NULL},
    {"messages", "N", "messages a client (or a run) instead of a length", OPTION_COUNT,
     OPTION_MEASURING, OPTION_FIELD(messages), OPTIONS_MESSAGES_MAX, NULL},
    {"names", "N", "present names (100,000)", OPTION_COUNT, BENCH_COMMAND_PRESENCE,
     OPTION_FIELD(messages), OPTIONS_MESSAGES_MAX, NULL},
    {"topics", "N", "topics with a value (5,000 or 100,000)", OPTION_COUNT, BENCH_COMMAND_LAST,
     OPTION_FIELD(messages), OPTIONS_MESSAGES_MAX, NULL},
    {"patience", "S", "wait so long for messages before they count as lost (60, and 10 runs)",
     OPTION_SECONDS, BENCH_COMMAND_PUBSUB, OPTION_FIELD(patience), 0, NULL},
    {"dispatchers", "N", "dispatchers of a node (one a processor)", OPTION_COUNT,
     OPTION_MEASURING | BENCH_COMMAND_CLUSTER, OPTION_FIELD(dispatchers), OPTIONS_DISPATCHERS_MAX,
     NULL},
    {"clients", "N,...", "client counts (1,5,10,15,20,25,30)", OPTION_LIST, BENCH_COMMAND_PUBSUB,
     OPTION_FIELD(clients), OPTIONS_CLIENTS_MAX, NULL},
    {"clients", "N,...", "client counts of round trips (1,100) and of json (5000)", OPTION_LIST,
     BENCH_COMMAND_GATEWAY, OPTION_FIELD(clients), OPTIONS_CLIENTS_MAX, NULL},
    {"clients", "N,...", "counts of clients or recipients (each case has its own)", OPTION_LIST,
     BENCH_COMMAND_HUB, OPTION_FIELD(clients), OPTIONS_CLIENTS_MAX, NULL},
    {"published", NULL, "100,000 (pingpong) or 200,000 (oneway) messages a client, as published",
     OPTION_FLAG, BENCH_COMMAND_PUBSUB, OPTION_FIELD(published), 0, NULL},
    {"published", NULL, "runs as long as the published ones: 10 s, and 30 s (json)", OPTION_FLAG,
     BENCH_COMMAND_GATEWAY, OPTION_FIELD(published), 0, NULL},
    {"published", NULL, "100,000 calls a run, as published", OPTION_FLAG, BENCH_COMMAND_RPC,
     OPTION_FIELD(published), 0, NULL},
    {"payload", "0|64|1024|16384", "bytes of structs that a call carries", OPTION_CHOICE,
     BENCH_COMMAND_RPC, OPTION_FIELD(payload), 0, option_payloads},
    {"way", "process|node|endpoint", "to a servant here, on another node, or over plain TCP",
     OPTION_CHOICE, BENCH_COMMAND_RPC, OPTION_FIELD(way), 0, option_ways},
    {"nodes", "N", "node processes of the cluster shapes (3)", OPTION_COUNT, BENCH_COMMAND_PUBSUB,
     OPTION_FIELD(nodes), OPTIONS_NODES_MAX, NULL},
    {"nodes", "N,...", "simulated nodes of scale (10,30,100,300,1000)", OPTION_LIST,
     BENCH_COMMAND_CLUSTER, OPTION_FIELD(clients), OPTIONS_CORES_MAX, NULL},
    {"processes", "N", "node processes of mesh (60), keys (100) and busy (40)", OPTION_COUNT,
     BENCH_COMMAND_CLUSTER, OPTION_FIELD(mesh_nodes), BENCH_CLUSTER_NODES_MAX, NULL},
    {"connections", "N", "idle connections (18,000), or clients of each node of the chat (100)",
     OPTION_COUNT, BENCH_COMMAND_GATEWAY, OPTION_FIELD(connections), OPTIONS_CONNECTIONS_MAX, NULL},
    {"processes", "N", "node processes that share them, each with a process of clients (1)",
     OPTION_COUNT, BENCH_COMMAND_GATEWAY, OPTION_FIELD(processes), OPTIONS_PROCESSES_MAX, NULL},
    {"placement", "default|together|cross", "where publishers and subscribers lie", OPTION_CHOICE,
     BENCH_COMMAND_PUBSUB, OPTION_FIELD(placement), 0, option_placements},
    {"shape", "node|cluster|broadcast", "one node; a cluster; a cluster, every node on every topic",
     OPTION_CHOICE, BENCH_COMMAND_PUBSUB, OPTION_FIELD(shape), 0, option_shapes},
    {"load", "oneway|pingpong", "subscribers count, or answer their publisher (not in broadcast)",
     OPTION_CHOICE, BENCH_COMMAND_PUBSUB, OPTION_FIELD(load), 0, option_loads},
    {"by", "handle|name|path", "what a publish names its topic by", OPTION_CHOICE,
     BENCH_COMMAND_PUBSUB, OPTION_FIELD(by), 0, option_bys},
    {"keys", NULL, "case clients: encrypt the links of the cluster shapes, and raw ZeroMQ",
     OPTION_FLAG, BENCH_COMMAND_PUBSUB, OPTION_FIELD(keys), 0, NULL},
    {"direct", NULL, "case clients: set link.direct, as the manual does with keys", OPTION_FLAG,
     BENCH_COMMAND_PUBSUB, OPTION_FIELD(direct), 0, NULL},
    {"contract", NULL, "case clients: send a contract's message of five numbers, not bytes",
     OPTION_FLAG, BENCH_COMMAND_PUBSUB, OPTION_FIELD(contract), 0, NULL},
    {"size", "BYTES,...", "body sizes", OPTION_LIST, BENCH_COMMAND_LINK, OPTION_FIELD(sizes),
     OPTIONS_SIZE_MAX, NULL},
    {"curve", "off|on", "without or with encryption", OPTION_CHOICE, BENCH_COMMAND_LINK,
     OPTION_FIELD(curve), 0, option_curves},
};

#define OPTION_SPECS_LEN (sizeof(option_specs) / sizeof(option_specs[0]))

static const char *option_word_of(const option_word_t *words, unsigned bits)
{
    for (; words->word != NULL; words++) {
        if ((words->bit & bits) != 0) {
            return words->word;
        }
    }
    return "default";
}

const char *bench_placement_name(unsigned placement)
{
    return option_word_of(option_placements, placement);
}

const char *bench_shape_name(unsigned shape)
{
    return option_word_of(option_shapes, shape);
}

const char *bench_load_name(unsigned load)
{
    return option_word_of(option_loads, load);
}

const char *bench_by_name(unsigned by)
{
    return option_word_of(option_bys, by);
}

const char *bench_way_name(unsigned way)
{
    return option_word_of(option_ways, way);
}

/* A number from 1 to max, and what comes after it. */
static bool option_read_number(const char *text, uint64_t max, uint64_t *ret_value,
                               const char **ret_rest)
{
    char *end = NULL;
    unsigned long long value;
    if (text[0] < '0' || text[0] > '9') {
        return false;
    }
    errno = 0;
    value = strtoull(text, &end, 10);
    if (errno != 0 || value < 1 || value > max) {
        return false;
    }
    *ret_value = value;
    *ret_rest = end;
    return true;
}

static bool option_read_count(const option_spec_t *spec, const char *text, uint64_t *ret_value)
{
    const char *rest = "";
    return option_read_number(text, spec->max, ret_value, &rest) && *rest == '\0';
}

static bool option_read_list(const option_spec_t *spec, const char *text, bench_list_t *ret_list)
{
    ret_list->len = 0;
    while (ret_list->len < BENCH_LIST_MAX) {
        const char *rest = "";
        if (!option_read_number(text, spec->max, &ret_list->values[ret_list->len], &rest)) {
            return false;
        }
        ret_list->len++;
        if (*rest == '\0') {
            return true;
        }
        if (*rest != ',') {
            return false;
        }
        text = rest + 1;
    }
    return false;
}

static bool option_read_seconds(const char *text, double *ret_seconds)
{
    char *end = NULL;
    const double seconds = strtod(text, &end);
    if (end == text || *end != '\0' || !isfinite(seconds) || seconds <= 0.0 ||
        seconds > OPTIONS_SECONDS_MAX) {
        return false;
    }
    *ret_seconds = seconds;
    return true;
}

static unsigned option_find_word(const option_word_t *words, const char *text, size_t size)
{
    for (; words->word != NULL; words++) {
        if (strlen(words->word) == size && memcmp(words->word, text, size) == 0) {
            return words->bit;
        }
    }
    return 0;
}

static bool option_read_choice(const option_spec_t *spec, const char *text, unsigned *ret_bits)
{
    *ret_bits = 0;
    for (;;) {
        const size_t size = strcspn(text, ",");
        const unsigned bit = option_find_word(spec->words, text, size);
        if (bit == 0) {
            return false;
        }
        *ret_bits |= bit;
        if (text[size] == '\0') {
            return true;
        }
        text += size + 1;
    }
}

static bool option_read(const option_spec_t *spec, const char *text, bench_options_t *options)
{
    void *field = (char *)options + spec->offset;
    switch (spec->kind) {
    case OPTION_FLAG:
        *(bool *)field = true;
        return true;
    case OPTION_TEXT:
        *(const char **)field = text;
        return text[0] != '\0';
    case OPTION_COUNT:
        return option_read_count(spec, text, field);
    case OPTION_LIST:
        return option_read_list(spec, text, field);
    case OPTION_SECONDS:
        return option_read_seconds(text, field);
    case OPTION_CHOICE:
        return option_read_choice(spec, text, field);
    }
    return false;
}

/* The same name may mean different things to different commands. */
static const option_spec_t *option_find(const bench_command_t *command, const char *name,
                                        size_t size)
{
    for (size_t i = 0; i < OPTION_SPECS_LEN; i++) {
        const option_spec_t *spec = &option_specs[i];
        if ((spec->commands & command->bit) != 0 && strlen(spec->name) == size &&
            memcmp(spec->name, name, size) == 0) {
            return spec;
        }
    }
    return NULL;
}

static bool option_wrong(const char *command, const char *what, const char *text)
{
    bench_complain("%s '%s'; see 'troupe-bench %s --help'", what, text, command);
    return false;
}

/* Takes the option at argv[*at] with its argument, leaving *at on the last word it used. */
static bool option_take(int argc, char **argv, int *at, bench_options_t *options)
{
    const char *word = argv[*at];
    const bench_command_t *command = bench_command_find(options->command);
    const char *equals = strchr(word, '=');
    const size_t size = equals != NULL ? (size_t)(equals - word) : strlen(word);
    const option_spec_t *spec;
    const char *argument = equals != NULL ? equals + 1 : "";
    if (strcmp(word, "-h") == 0) {
        options->help = true;
        return true;
    }
    spec = command != NULL && size > 2 && strncmp(word, "--", 2) == 0
               ? option_find(command, word + 2, size - 2)
               : NULL;
    if (spec == NULL) {
        return option_wrong(options->command, "unknown argument", word);
    }
    if (spec->kind == OPTION_FLAG && equals != NULL) {
        return option_wrong(options->command, "takes no argument:", word);
    }
    if (spec->kind != OPTION_FLAG && equals == NULL) {
        if (*at + 1 >= argc) {
            return option_wrong(options->command, "argument missing after", word);
        }
        argument = argv[++*at];
    }
    if (!option_read(spec, argument, options)) {
        char range[48] = "";
        if (spec->kind == OPTION_COUNT || spec->kind == OPTION_LIST) {
            (void)snprintf(range, sizeof(range), " (N from 1 to %llu)",
                           (unsigned long long)spec->max);
        }
        bench_complain("--%s wants %s, not '%s'%s; see 'troupe-bench %s --help'", spec->name,
                       spec->argument, argument, range, options->command);
        return false;
    }
    return true;
}

bool bench_options_parse(int argc, char **argv, bench_options_t *ret_options)
{
    bench_options_t options;
    memset(&options, 0, sizeof(options));
    options.runs = 5;
    options.seconds = 1.0;
    options.nodes = 3;
    options.processes = 1;
    if (argc < 2) {
        bench_complain("which benchmark? see 'troupe-bench --help'");
        return false;
    }
    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
        options.help = true;
        *ret_options = options;
        return true;
    }
    if (bench_command_find(argv[1]) == NULL) {
        bench_complain("no benchmark '%s'; see 'troupe-bench --help'", argv[1]);
        return false;
    }
    options.command = argv[1];
    if (strcmp(options.command, "stress") == 0) {
        options.is_brief = true;
        options.shape = BENCH_SHAPE_CLUSTER;
        options.load = BENCH_LOAD_ONEWAY;
    }
    for (int at = 2; at < argc; at++) {
        if (!option_take(argc, argv, &at, &options)) {
            return false;
        }
    }
    if (options.cases != NULL && !bench_command_knows_cases(options.command, options.cases)) {
        return false;
    }
    *ret_options = options;
    return true;
}

static void option_help_line(const option_spec_t *spec)
{
    char left[64];
    (void)snprintf(left, sizeof(left), "--%s%s%s", spec->name, spec->argument != NULL ? " " : "",
                   spec->argument != NULL ? spec->argument : "");
    (void)printf("  %-36s %s\n", left, spec->help);
}

void bench_options_help(const char *command_name)
{
    const bench_command_t *command = command_name != NULL ? bench_command_find(command_name) : NULL;
    if (command == NULL) {
        (void)printf("Usage: troupe-bench COMMAND [OPTION...]\n       troupe-bench "
                     "--version\n\nCommands:\n");
        bench_command_list();
        (void)printf("\n'troupe-bench COMMAND --help' lists a command's cases and options.\n"
                     "Exit status: 0 measured, 1 failed or messages lost, 2 wrong arguments.\n");
        return;
    }
    (void)printf("Usage: troupe-bench %s [OPTION...]\n\n%s\n", command->name, command->summary);
    bench_command_list_cases(command);
    (void)printf("\nOptions:\n");
    for (size_t i = 0; i < OPTION_SPECS_LEN; i++) {
        if ((option_specs[i].commands & command->bit) != 0) {
            option_help_line(&option_specs[i]);
        }
    }
}
