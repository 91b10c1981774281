/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program that prints which types reach a new node, after it has unloaded a plugin and while that is loaded. The plugin
 * must then stay loaded. The program's own type also arrives while dlopen holds the loader's lock. With -DPLUGIN, that plugin. Each of the two names one type, in a line that never runs. */

#include <dlfcn.h>
#include <stdio.h>

#include <troupe/troupe.h>

typedef struct count {
    uint64_t value;
} count_t;

void during_dlopen(void);

#ifdef PLUGIN
TROUPE_STRUCT(count, "test.plugin");

__attribute__((constructor)) static void on_load(void)
{
    during_dlopen();
}

bool plugin_is_count(troupe_node_t *node, const troupe_message_t *message)
{
    return TROUPE_BODY_OF(node, count, message) != NULL;
}
#else
TROUPE_STRUCT(count, "test.program");

#define WAIT_MS 20000
#define DEFAULTS "admin.socket: none\nnode.bind: 127.0.0.1:0\n"

static troupe_err_t publish(const troupe_joined_t *sender, const char *type_name)
{
    const count_t count = {1};
    troupe_type_t type;
    TROUPE_TRY(
        troupe_type_register(sender->node, TROUPE_WITH(type, .name = type_name, .fixed_size = sizeof(count)), &type));
    return troupe_port_publish(sender->port, "counts", type, &count, sizeof(count), WAIT_MS);
}

static troupe_err_t print_arrivals(const troupe_joined_t *sender, bool has_plugin_type)
{
    troupe_joined_t *receiver = NULL;
    TROUPE_TRY(
        troupe_join(TROUPE_WITH(join, .seeds = troupe_node_address(sender->node), .defaults = DEFAULTS), &receiver));
    TROUPE_TRY(troupe_inbox_subscribe(receiver->inbox, "counts", TROUPE_WITH(subscribe, .cluster = true)));
    TROUPE_TRY(publish(sender, "test.program"));
    TROUPE_TRY(has_plugin_type ? publish(sender, "test.plugin") : TROUPE_OK);
    TROUPE_TRY(troupe_port_publish(sender->port, "counts", TROUPE_TYPE_TEXT, "", 0, WAIT_MS));
    troupe_type_t type = {0};
    while (type.id != TROUPE_TYPE_TEXT.id) {
        troupe_letter_t *letter = NULL;
        TROUPE_TRY(troupe_inbox_receive(receiver->inbox, WAIT_MS, &letter));
        type = troupe_letter_message(letter)->type;
        printf("%s ", troupe_type_name(receiver->node, type));
        troupe_letter_free(&letter);
    }
    return troupe_leave(&receiver);
}

static const troupe_joined_t *sender_during_dlopen;

void during_dlopen(void)
{
    if (sender_during_dlopen != NULL && print_arrivals(sender_during_dlopen, false) != TROUPE_OK) {
        printf("failed ");
    }
    sender_during_dlopen = NULL;
}

int main(int argc, char **argv)
{
    troupe_joined_t *sender = NULL;
    if (argc != 2) {
        return TROUPE_TYPE_OF((troupe_node_t *)NULL, count).id + 2;
    }
    if (troupe_join(TROUPE_WITH(join, .defaults = DEFAULTS), &sender) != TROUPE_OK) {
        return 1;
    }
    sender_during_dlopen = sender;
    void *unused = dlopen(argv[1], RTLD_NOW);
    if (unused == NULL || dlclose(unused) != 0 || print_arrivals(sender, true) != TROUPE_OK) {
        return 1;
    }
    void *used = dlopen(argv[1], RTLD_NOW);
    return used == NULL || print_arrivals(sender, true) != TROUPE_OK || dlclose(used) != 0 ||
           dlopen(argv[1], RTLD_NOW | RTLD_NOLOAD) == NULL || troupe_leave(&sender) != TROUPE_OK;
}
#endif
