/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of commands: what they are called, what they take, what they say of themselves. */

#include "place.h"
#include "tool.h"

#ifdef TRP_CORE_ONLY
/* These commands use optional layers in this program. The node refuses the other commands that it lacks. */
static tool_exit_t tool_refuse(const tool_args_t *args)
{
    tool_complain("this program lacks `%s`: Troupe was built with TROUPE_CORE_ONLY=ON", args->command->name);
    return TOOL_USAGE;
}
#define IF_WHOLE(run) tool_refuse
#else
#define IF_WHOLE(run) run
#endif

static const tool_flag_t tool_no_flags[] = {{TOOL_FLAG_END, "", "", ""}};

static const tool_flag_t tool_node_flags[] = {
    {TOOL_FLAG_TEXT, "config", "FILE", "read this YAML file"},
    {TOOL_FLAG_BOOL, "check", "", "look at the configuration, run nothing"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_entities_flags[] = {
    {TOOL_FLAG_BOOL, "keys", "", "list the stored keys of KIND that begin with KEY"},
    {TOOL_FLAG_BOOL, "show", "", "show the stored state, timers and events of KEY"},
    {TOOL_FLAG_BOOL, "states", "", "print the states of all keys that begin with KEY, as JSON lines"},
    {TOOL_FLAG_BOOL, "delete", "", "delete the entity of KEY, also if it cannot load"},
    {TOOL_FLAG_BOOL, "yes", "", "confirm --delete"},
    {TOOL_FLAG_NUMBER, "limit", "N", "at most N keys or rows; all, or 10000 with --show; 0: all"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_store_flags[] = {
    {TOOL_FLAG_TEXT, "config", "FILE", "read this YAML file"},
    {TOOL_FLAG_BOOL, "yes", "", "confirm that adopt locks the present cluster out"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_config_flags[] = {
    {TOOL_FLAG_TEXT, "config", "FILE", "read this YAML file"},
    {TOOL_FLAG_BOOL, "markdown", "", "describe every option as a page of documentation"},
    {TOOL_FLAG_BOOL, "changed", "", "only what isn't at its default"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_ping_flags[] = {
    {TOOL_FLAG_BOOL, "up", "", "wait until the node runs and is up"},
    {TOOL_FLAG_NUMBER, "count", "N", "ping N times (1)"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_ready_flags[] = {
    {TOOL_FLAG_MS, "wait", "MS", "wait this long for the node to run and be ready"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_topics_flags[] = {
    {TOOL_FLAG_NUMBER, "limit", "N", "at most N topics (10,000; 0: all)"},
    {TOOL_FLAG_BOOL, "watch", "", "print the present topics, and then each change"},
    {TOOL_FLAG_NUMBER, "count", "N", "with --watch: end after N lines"},
    {TOOL_FLAG_BOOL, "types", "", "list the message types of the cluster's programs instead"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_subscribers_flags[] = {
    {TOOL_FLAG_NUMBER, "limit", "N", "at most N rows (10,000; 0: all)"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_stats_flags[] = {
    {TOOL_FLAG_MS, "rates", "MS", "measure for this long, and show the gateways' rates per second"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_top_flags[] = {
    {TOOL_FLAG_NUMBER, "count", "N", "end after N views (a terminal: never; otherwise 1)"},
    {TOOL_FLAG_BOOL, "tree", "", "show the actor tree too"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_sessions_flags[] = {
    {TOOL_FLAG_NUMBER, "limit", "N", "at most N rows, the busiest first (100)"},
    {TOOL_FLAG_MS, "rates", "MS", "measure for this long, and show rates per second"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_tree_flags[] = {
    {TOOL_FLAG_NUMBER, "limit", "N", "at most N actors (10,000)"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_pub_flags[] = {
    {TOOL_FLAG_BOOL, "hex", "", "TOPIC is in hexadecimal"},
    {TOOL_FLAG_TEXT, "type", "NAME", "message type (text); a contract's message is given as JSON"},
    {TOOL_FLAG_MANY, "header", "NAME=VALUE", "goes with the message; may be given often"},
    {TOOL_FLAG_BOOL, "groups", "", "only to one member of each group"},
    {TOOL_FLAG_BOOL, "subscribers", "", "only to the plain subscribers, and to no group"},
    {TOOL_FLAG_BOOL, "confirm", "", "wait for how many took it"},
    {TOOL_FLAG_MS, "wait", "MS", "wait this long for a subscriber"},
    {TOOL_FLAG_BOOL, "retain", "", "the node keeps it as the topic's last value"},
    {TOOL_FLAG_BOOL, "clear", "", "remove the topic's last value, on all nodes"},
    {TOOL_FLAG_BOOL, "durable", "", "store it in the durable topic, and print its number"},
    {TOOL_FLAG_TEXT, "id", "ID", "with --durable: store it only once within an hour"},
    {TOOL_FLAG_TEXT, "key", "KEY", "with --durable: workers get the entries of one key in turn"},
    {TOOL_FLAG_TEXT, "delay", "TIME", "with --durable: append it after this time, such as 90s or 7d"},
    {TOOL_FLAG_BOOL, "lines", "", "publish each line of the input as a message"},
    {TOOL_FLAG_TEXT, "file", "FILE", "read the input from this file"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_sub_flags[] = {
    {TOOL_FLAG_TEXT, "group", "NAME", "subscribe as a member of this group"},
    {TOOL_FLAG_TEXT, "consumer", "NAME", "read the durable topic as a worker of this consumer"},
    {TOOL_FLAG_BOOL, "last", "", "also print the last value of each topic"},
    {TOOL_FLAG_BOOL, "once", "", "with --last: end after the values, and fail if some may be missing"},
    {TOOL_FLAG_BOOL, "pattern", "", "refuse a TOPIC that is no valid pattern"},
    {TOOL_FLAG_BOOL, "hex", "", "TOPIC is in hexadecimal"},
    {TOOL_FLAG_BOOL, "drop", "", "lose messages rather than slow the publishers, as on a terminal"},
    {TOOL_FLAG_NUMBER, "count", "N", "end after N messages"},
    {TOOL_FLAG_BOOL, "raw", "", "print bodies only"},
    {TOOL_FLAG_BOOL, "no-newline", "", "print bodies only, byte for byte, with nothing between them"},
    {TOOL_FLAG_BOOL, "headers", "", "print a message's headers before it"},
    {TOOL_FLAG_BOOL, "rate", "", "print the messages and bytes of each second instead"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_durable_flags[] = {
    {TOOL_FLAG_TEXT, "consumer", "NAME", "for seek, resend, delete and result"},
    {TOOL_FLAG_TEXT, "seq", "N", "where read, dead and seek begin, or purge ends; also start or end"},
    {TOOL_FLAG_NUMBER, "count", "N", "read at most N entries"},
    {TOOL_FLAG_NUMBER, "last", "N", "for read: begin with the last N entries"},
    {TOOL_FLAG_BOOL, "follow", "", "for read: go on with each new entry"},
    {TOOL_FLAG_TEXT, "age", "TIME", "for retain, such as 90s, 12h or 7d; 0: no limit"},
    {TOOL_FLAG_TEXT, "size", "BYTES", "for retain, such as 512MiB; 0: no limit"},
    {TOOL_FLAG_BOOL, "yes", "", "do not ask before data is removed or skipped"},
    {TOOL_FLAG_MS, "wait", "MS", "for result: wait this long for the job's end"},
    {TOOL_FLAG_TEXT, "at", "DATE", "for schedule: once, as at 2030-01-31T09:00:00Z or +01:00"},
    {TOOL_FLAG_TEXT, "delay", "TIME", "for schedule: once, after this time"},
    {TOOL_FLAG_TEXT, "every", "TIME", "for schedule: in this period, such as 15m"},
    {TOOL_FLAG_TEXT, "cron", "LINE", "for schedule: by a cron line, such as '30 2 * * *'"},
    {TOOL_FLAG_TEXT, "zone", "NAME", "the cron line's time zone, such as Europe/Berlin (UTC)"},
    {TOOL_FLAG_TEXT, "key", "KEY", "for schedule: the key of its entries"},
    {TOOL_FLAG_TEXT, "type", "NAME", "for schedule: the message type (text)"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_request_flags[] = {
    {TOOL_FLAG_TEXT, "type", "NAME", "message type (text); a contract's message is given as JSON"},
    {TOOL_FLAG_MANY, "header", "NAME=VALUE", "goes with the request; may be given often"},
    {TOOL_FLAG_TEXT, "file", "FILE", "read the body from this file"},
    {TOOL_FLAG_NUMBER, "count", "N", "wait for N replies (1; 0: all until --timeout)"},
    {TOOL_FLAG_BOOL, "no-newline", "", "print bodies byte for byte, with nothing between them"},
    {TOOL_FLAG_BOOL, "headers", "", "print a reply's headers before it"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_reply_flags[] = {
    {TOOL_FLAG_TEXT, "group", "NAME", "share the requests with the members of this group"},
    {TOOL_FLAG_BOOL, "pattern", "", "refuse a TOPIC that is no valid pattern"},
    {TOOL_FLAG_TEXT, "type", "NAME", "message type of BODY (text)"},
    {TOOL_FLAG_MANY, "header", "NAME=VALUE", "goes with each reply; may be given often"},
    {TOOL_FLAG_TEXT, "error", "NAME", "fail each request with this error, such as EBUSY"},
    {TOOL_FLAG_NUMBER, "count", "N", "end after N messages"},
    {TOOL_FLAG_BOOL, "raw", "", "print bodies only"},
    {TOOL_FLAG_BOOL, "headers", "", "print a request's headers before it"},
    {TOOL_FLAG_END, "", "", ""},
};

#define TOOL_KEY_FLAG {TOOL_FLAG_TEXT, "key", "KEY", "ACTOR is a kind, and this is its entity; '': a singleton"}

static const tool_flag_t tool_tell_flags[] = {
    TOOL_KEY_FLAG,
    {TOOL_FLAG_TEXT, "type", "NAME", "message type (text); a contract's message is given as JSON"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_ask_flags[] = {
    TOOL_KEY_FLAG,
    {TOOL_FLAG_TEXT, "type", "NAME", "message type (text); a contract's message is given as JSON"},
    {TOOL_FLAG_BOOL, "raw", "", "print a contract's message as its packed bytes"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_replay_flags[] = {
    {TOOL_FLAG_BOOL, "fast", "", "leave out the pauses between the messages"},
    {TOOL_FLAG_BOOL, "groups", "", "only to one member of each group"},
    {TOOL_FLAG_BOOL, "subscribers", "", "only to the plain subscribers, and to no group"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_keygen_flags[] = {
    {TOOL_FLAG_TEXT, "out", "FILE", "write the secret key here, FILE.pub gets the public one"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_log_flags[] = {
    {TOOL_FLAG_TEXT, "room", "NAME", "only this module: link, cluster, pubsub, ..."},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_leave_flags[] = {
    {TOOL_FLAG_TEXT, "node", "MEMBER", "another member, by address or uid"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_services_flags[] = {
    TOOL_PLACE_FLAGS,
    {TOOL_FLAG_TEXT, "servant", "ACTOR", "the contract as this servant has it"},
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_call_flags[] = {
    {TOOL_FLAG_MANY, "header", "NAME=VALUE", "goes with the call; may be given often"},
    {TOOL_FLAG_TEXT, "key", "KEY", "the instance that has this key"},
    {TOOL_FLAG_TEXT, "as", "PRINCIPAL", "who calls, for methods with a permission"},
    {TOOL_FLAG_TEXT, "servant", "ACTOR", "this one, not any that serves it"},
    {TOOL_FLAG_NUMBER, "count", "N", "end a stream after N replies"},
    TOOL_PLACE_FLAGS,
    {TOOL_FLAG_END, "", "", ""},
};

static const tool_flag_t tool_dump_flags[] = {
    {TOOL_FLAG_BOOL, "off", "", "no longer"},
    {TOOL_FLAG_END, "", "", ""},
};

#define TOOL_CALL_HELP                                                                                                 \
    "MESSAGE is JSON, with members as the contract names them; -: from standard input. The "                           \
    "reply\n"                                                                                                          \
    "is printed as JSON, each of a stream on a line of its own. `troupe services SERVICE` shows\n"                     \
    "the contract. --timeout is how long an answer may take, or each reply of a stream.\n\n"                           \
    "    troupe call bank.teller.open '{\"owner\": \"Ann\"}'\n\n"                                                      \
    "When the call fails the exit code is 1, when MESSAGE is not what the contract says 2. With\n"                     \
    "--json each answer is a line, {\"reply\": ...} or {\"error\": ..., \"text\": ...}, of "                           \
    "declared\n"                                                                                                       \
    "errors with \"raised\" and \"data\".\n"

#define TOOL_MESSAGE_HELP                                                                                              \
    "ACTOR is a path (/user/chat), an address (troupe://name@host:port/user/chat) or a\n"                              \
    "reference (#uid.id). With --key, it is a kind of entities. BODY is the message's bytes;\n"                        \
    "without it, or when it is -, they are read from standard input.\n"

const tool_command_t tool_commands[] = {
    {"node", "", "run a node until SIGTERM or SIGINT",
     "Options come from defaults, then the file, then TROUPE_* variables, then flags; the later\n"
     "ones win. SIGTERM or SIGINT leaves the cluster and stops; a second one, a second or more\n"
     "later, ends at once. SIGHUP reopens the log file and reloads the key files.\n"
     "Exit codes: 0 stopped as asked, 1 failed, 2 configuration not valid, 4 not up in time,\n"
     "5 refused by the cluster, 6 downed.\n",
     0, 0, tool_node_flags, TOOL_LOCAL, true, tool_run_node},
    {"config", "", "show the options in force and where they come from", 0, 0, 0, tool_config_flags, TOOL_LOCAL, true,
     tool_run_config},
    {"ps", "", "your nodes on this host", "Lists the nodes that have no admin.socket of their own.\n", 0, 0,
     tool_no_flags, TOOL_LOCAL, false, tool_run_ps},
    {"info", "", "the node's state, address and version", 0, 0, 0, tool_no_flags, TOOL_ONE_NODE, false, tool_run_info},
    {"members", "", "the members of the cluster, as the node sees them", 0, 0, 0, tool_no_flags, TOOL_ANY_MEMBER, false,
     tool_run_members},
    {"links", "", "the node's links to other nodes", 0, 0, 0, tool_no_flags, TOOL_ONE_NODE, false, tool_run_links},
    {"topics", "[PATTERN]", "topics and patterns that have subscribers; who is present",
     "With PATTERN or --watch, shows the present topics: those that have subscribers of their own\n"
     "name, without groups and patterns. --watch prints a topic with 0 when it has left.\n",
     0, 1, tool_topics_flags, TOOL_ANY_MEMBER, false, tool_run_topics},
    {"subscribers", "[TOPIC]", "who subscribes on which node, and whom a publish would reach",
     "Ask the publisher's node. With TOPIC, lists the subscriptions that match it, and those that\n"
     "nearly do. `troupe tree` on a subscriber's node names its actors.\n",
     0, 1, tool_subscribers_flags, TOOL_ANY_MEMBER, false, tool_run_subscribers},
    {"stats", "", "counters, and the law of conservation", 0, 0, 0, tool_stats_flags, TOOL_ONE_NODE, false,
     tool_run_stats},
    {"top", "", "a live view of the cluster: load, slow subscribers, busy topics, drops",
     "Shows what the dashboard shows, once a second. It needs no monitor.address. q quits.\n"
     "Space turns the page, and h and l scroll sideways.\n",
     0, 0, tool_top_flags, TOOL_ANY_MEMBER, false, tool_run_top},
    {"sessions", "[LISTENER]", "clients of the node's gateways",
     "LISTENER is its address, as `troupe stats` shows it.\n", 0, 1, tool_sessions_flags, TOOL_ONE_NODE, false,
     tool_run_sessions},
    {"tree", "", "the actors of the node", 0, 0, 0, tool_tree_flags, TOOL_ONE_NODE, false, tool_run_tree},
    {"ping", "[MEMBER]", "is the node there; how far away is a member", 0, 0, 1, tool_ping_flags, TOOL_ANY_MEMBER,
     false, tool_run_ping},
    {"ready", "", "should the node get traffic, and if not, why",
     "Gives the answer of the monitor's /ready, and needs no monitor.address. If the node is not\n"
     "ready, the exit code is 1, or 4 with --wait.\n",
     0, 0, tool_ready_flags, TOOL_ONE_NODE, false, tool_run_ready},
    {"pub", "TOPIC [BODY]", "publish a message",
     "BODY is the message's bytes; without it, or when it is -, they are read from standard\n"
     "input. With --confirm the exit code is 1 when nobody took it.\n",
     1, 2, tool_pub_flags, TOOL_PUBLISHER, false, tool_run_pub},
    {"sub", "TOPIC", "subscribe and print what comes",
     "TOPIC may be a pattern, in which * is one word, and a final > is the rest.\n"
     "Ends after --count messages, or by SIGINT; with --count or --timeout also when none came\n"
     "for so long, with exit code 4. Without --drop, a slow pipe or file slows the publishers.\n",
     1, 1, tool_sub_flags, TOOL_ANY_MEMBER, false, tool_run_sub},
    {"replay", "[FILE]", "publish recorded messages again",
     "FILE is the output of `troupe sub --json`; without it, or when it is -, standard input.\n"
     "The messages keep their topics, types, headers and pauses. To keep them from the workers of\n"
     "groups, add --subscribers.\n",
     0, 1, tool_replay_flags, TOOL_PUBLISHER, false, tool_run_replay},
    {"request", "TOPIC [BODY]", "send a request over a topic and print the reply",
     "The request goes to every subscriber, and to one member of each group. BODY is as for\n"
     "`troupe pub`. The exit code is 1 when nobody is subscribed or all refuse, and 4 when too\n"
     "few replies come within --timeout.\n",
     1, 2, tool_request_flags, TOOL_ANY_MEMBER, false, tool_run_pub},
    {"reply", "TOPIC [BODY]", "answer the requests of a topic, and print them",
     "Answers with BODY; when it is -, with standard input. Without BODY, a request's own body\n"
     "is its reply. Ends as `troupe sub` does.\n",
     1, 2, tool_reply_flags, TOOL_ANY_MEMBER, false, tool_run_sub},
    {"tell", "ACTOR [BODY]", "send a message to an actor", TOOL_MESSAGE_HELP, 1, 2, tool_tell_flags, TOOL_ANY_MEMBER,
     false, tool_run_tell},
    {"ask", "ACTOR [BODY]", "send a message to an actor and print its answer", TOOL_MESSAGE_HELP, 1, 2, tool_ask_flags,
     TOOL_ANY_MEMBER, false, tool_run_ask},
    {"services", "[SERVICE]", "who serves what in the cluster; a service's contract",
     "With SERVICE its contract: methods, and the messages that they take and give.\n", 0, 1, tool_services_flags,
     TOOL_ANY_MEMBER, false, IF_WHOLE(tool_run_services)},
    {"call", "SERVICE.METHOD [MESSAGE]", "call a method of a service", TOOL_CALL_HELP, 1, 2, tool_call_flags,
     TOOL_ANY_MEMBER, false, IF_WHOLE(tool_run_call)},
    {"dump", "[SERVICE]", "write calls and answers to the node's log, in plain text",
     "Covers the calls that this node serves and makes, for SERVICE or for all services.\n", 0, 1, tool_dump_flags,
     TOOL_ONE_NODE, false, IF_WHOLE(tool_run_dump)},
    {"entities", "[KIND [KEY]]", "the node's kinds of entities and its store; the place of a key",
     "With KIND, shows the shard of KEY and the node that wants it. A singleton needs no KEY.\n", 0, 2,
     tool_entities_flags, TOOL_ANY_MEMBER, false, tool_run_entities},
    {"backup", "FILE", "write a snapshot of the node's SQLite store to a new file",
     "The node writes FILE, as its own user, and goes on working meanwhile. For PostgreSQL, use\n"
     "pg_dump. The node and you must see the same folder: under the systemd unit, "
     "/var/lib/troupe.\n",
     1, 1, tool_no_flags, TOOL_ONE_NODE, false, IF_WHOLE(tool_run_backup)},
    {"store", "ACTION [FILE]", "prepare the database of store.url: schema, import FILE, adopt",
     "schema prints the SQL that creates PostgreSQL's tables. import copies the SQLite store FILE\n"
     "into an empty database. adopt hands the database to the cluster of cluster.name. Stop the\n"
     "nodes that use FILE or the database first.\n",
     1, 2, tool_store_flags, TOOL_LOCAL, true, IF_WHOLE(tool_run_store)},
    {"resume", "WHAT", "go on after an alarm, in the whole cluster: store, entities",
     "store lets nodes that have stopped after lost commits go on with the database as it is.\n"
     "It exits with 1 if this node's store still does not work when the timeout is over.\n"
     "entities gives quarantined entities one more try.\n",
     1, 1, tool_no_flags, TOOL_ONE_NODE, false, tool_run_resume},
    {"durable", "[TOPIC [ACTION]]", "durable topics, their consumers and dead letters",
     "Lists the topics, or shows one with its consumers. The actions read and dead print entries\n"
     "and dead letters. resend gives dead letters to their consumers again. seek, retain, purge,\n"
     "purge-dead, delete and resend ask first. retain sets both limits.\n"
     "remove-finished on, which asks too, has the topic remove what all its consumers have "
     "finished.\n"
     "remove-finished off ends that.\n"
     "result prints the value of the job --seq of --consumer. It exits with 1 if the job is dead\n"
     "or unknown, and with 4 if it has not ended.\n"
     "schedule NAME [BODY] sets a schedule, cancel NAME removes it, and schedules lists them.\n",
     0, 4, tool_durable_flags, TOOL_ANY_MEMBER, false, tool_run_durable},
    {"leave", "", "let the node, or another member, leave the cluster", 0, 0, 0, tool_leave_flags, TOOL_ANY_MEMBER,
     false, tool_run_leave},
    {"down", "MEMBER", "declare a member down for good, by address or uid", 0, 1, 1, tool_no_flags, TOOL_ANY_MEMBER,
     false, tool_run_down},
    {"found", "", "let a waiting node found a new cluster, if the old one is gone for good", 0, 0, 0, tool_no_flags,
     TOOL_ONE_NODE, false, tool_run_found},
    {"log", "LEVEL", "change the log level of the running node", 0, 1, 1, tool_log_flags, TOOL_ONE_NODE, false,
     tool_run_log},
    {"keygen", "", "make a node's pair of keys", 0, 0, 0, tool_keygen_flags, TOOL_LOCAL, false, tool_run_keygen},
    {"bench", "...", "run the benchmark (troupe-bench), with its own arguments",
     "It also answers --help and --version itself.\n", 0, TOOL_ARGS_MAX, tool_no_flags, TOOL_LOCAL, false,
     tool_run_bench},
    {"version", "", "the version", 0, 0, 0, tool_no_flags, TOOL_LOCAL, false, tool_run_version},
    {0, 0, 0, 0, 0, 0, 0, TOOL_LOCAL, false, 0},
};
