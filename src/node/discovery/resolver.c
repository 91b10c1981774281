/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of names, and the actor that fills it. */

#include "node/discovery/resolver.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <string.h>
#include <sys/socket.h>

#include <troupe/cluster.h>
#include <troupe/timer.h>

#include "actor/runtime.h"
#include "actor/threads/offload.h"
#include "base/address.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "node/discovery/address.h"
#include "node/node_private.h"

#define RESOLVER_HOSTS_MAX 8u         /* Of one name; further ones aren't dialled. */
#define RESOLVER_LOOKS_MAX 2u         /* At a time: the pool is there for others, too. */
#define RESOLVER_JOINING_TICK_MS 100u /* Joining waits for names; later nobody does. */
#define RESOLVER_UP_TICK_MS 1000u
#define RESOLVER_AGAIN_MS 1000u /* Between two looks for one name. */
#define RESOLVER_SLOW_MS 3000u  /* A look that takes longer is told. */
#define RESOLVER_TIMER_KEY 1u

typedef struct resolver_hosts {
    char texts[RESOLVER_HOSTS_MAX][INET6_ADDRSTRLEN];
    size_t len;
} resolver_hosts_t;

typedef struct resolver_name {
    char address[TROUPE_MEMBER_ADDRESS_SIZE];
    resolver_hosts_t hosts; /* None: nobody knows it. */
    uint32_t turn;
    uint64_t looked_at; /* When the last look was begun; 0: never. */
    bool is_wanted;
    bool is_looking;
    bool is_told; /* That it isn't known. */
} resolver_name_t;

struct trp_resolver {
    trp_node_t *node;
    bool is_started; /* Set before the dispatcher's first question. */
    resolver_name_t names[TRP_RESOLVER_NAMES_MAX];
    size_t len;
    size_t looks;
};

/* One look, a detached job: the thread that asks may outlive the node, and uses nothing else. */
typedef struct resolver_look {
    trp_resolver_t *resolver;
    size_t index;
    char host[TRP_NODE_ADDRESS_HOST_SIZE];
    resolver_hosts_t hosts;
    char problem[128];
} resolver_look_t;

/* ---- the table ----------------------------------------------------------------------------------- */

bool trp_resolver_is_for(const char *address)
{
    trp_node_address_t parts;
    struct in6_addr bytes;
    return trp_node_address_parse(address, &parts) == TROUPE_OK &&
           inet_pton(AF_INET, parts.host, &bytes) != 1 &&
           inet_pton(AF_INET6, parts.host, &bytes) != 1;
}

static resolver_name_t *resolver_find(trp_resolver_t *resolver, const char *address)
{
    for (size_t i = 0; i < resolver->len; i++) {
        if (strcmp(resolver->names[i].address, address) == 0) {
            return &resolver->names[i];
        }
    }
    if (resolver->len == TRP_RESOLVER_NAMES_MAX || strlen(address) >= TROUPE_MEMBER_ADDRESS_SIZE) {
        return NULL;
    }
    resolver_name_t *name = &resolver->names[resolver->len];
    (void)trp_text_copy(name->address, sizeof(name->address), address);
    resolver->len += 1;
    return name;
}

bool trp_resolver_target(trp_resolver_t *resolver, const char *address, char *ret_target,
                         size_t capacity)
{
    bool has_name = resolver->is_started && trp_resolver_is_for(address);
    resolver_name_t *name = has_name ? resolver_find(resolver, address) : NULL;
    if (name == NULL) {
        (void)trp_text_copy(ret_target, capacity, address);
        return true;
    }
    name->is_wanted = true;
    if (name->hosts.len == 0) {
        return false;
    }
    trp_node_address_t parts;
    troupe_err_t err = trp_node_address_parse(address, &parts);
    TRP_ASSERT(err == TROUPE_OK); /* There is a name in it. */
    const char *host = name->hosts.texts[name->turn % name->hosts.len];
    name->turn += 1;
    trp_address_format(ret_target, capacity, host, parts.port);
    return true;
}

/* ---- one look ------------------------------------------------------------------------------------ */

static void look_add(resolver_hosts_t *hosts, const struct addrinfo *info)
{
    char *text = hosts->texts[hosts->len];
    if (hosts->len < RESOLVER_HOSTS_MAX &&
        getnameinfo(info->ai_addr, info->ai_addrlen, text, INET6_ADDRSTRLEN, NULL, 0,
                    NI_NUMERICHOST) == 0) {
        hosts->len += 1;
    }
}

/* Those of IPv4 come first: "localhost" is both, and few listen at ::1. */
static troupe_err_t look_run(void *context)
{
    resolver_look_t *look = context;
    static const int families[] = {AF_INET, AF_INET6};
    const struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    int error = getaddrinfo(look->host, NULL, &hints, &found);
    if (error != 0) {
        const char *why = error == EAI_SYSTEM ? trp_text_of_errno(errno) : gai_strerror(error);
        (void)trp_text_copy(look->problem, sizeof(look->problem), why);
        return TROUPE_ENOENT;
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(families); i++) {
        for (const struct addrinfo *info = found; info != NULL; info = info->ai_next) {
            if (info->ai_family == families[i]) {
                look_add(&look->hosts, info);
            }
        }
    }
    freeaddrinfo(found);
    return TROUPE_OK;
}

static void resolver_tell(trp_resolver_t *resolver, resolver_name_t *name, const char *reason)
{
    TRP_LOG(name->is_told ? NULL : &resolver->node->log, TROUPE_LOG_NODE, TROUPE_LOG_WARN,
            "node.name_unknown", "address=%s reason=%s", name->address, reason);
    name->is_told = true;
}

static troupe_err_t look_done(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    resolver_look_t *look = context;
    (void)state;
    if (self != NULL) {
        trp_resolver_t *resolver = look->resolver;
        resolver_name_t *name = &resolver->names[look->index];
        resolver->looks -= 1;
        name->is_looking = false;
        if (result == TROUPE_OK) {
            name->hosts = look->hosts;
            name->is_told = false;
        } else if (result == TROUPE_ENOENT) {
            /* What it was known as stays: a name server that is away must not cut anybody off. */
            resolver_tell(resolver, name, look->problem);
        }
    }
    trp_free(look);
    return TROUPE_OK;
}

/* ---- the actor ----------------------------------------------------------------------------------- */

static troupe_err_t resolver_look(trp_resolver_t *resolver, troupe_actor_t *self, size_t index)
{
    resolver_name_t *name = &resolver->names[index];
    trp_node_address_t parts;
    resolver_look_t *look = trp_calloc(1, sizeof(*look));
    if (look == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = trp_node_address_parse(name->address, &parts);
    TRP_ASSERT(err == TROUPE_OK); /* It was when it was put into the table. */
    look->resolver = resolver;
    look->index = index;
    memcpy(look->host, parts.host, sizeof(look->host));
    err = trp_offload_job(self, look_run, look_done, look, sizeof(*look));
    if (err != TROUPE_OK) {
        trp_free(look);
        return err;
    }
    name->is_wanted = false;
    name->is_looking = true;
    name->looked_at = trp_clock_now();
    resolver->looks += 1;
    return TROUPE_OK;
}

/* The one of those that are due whose last look is the longest ago; the table's length: none is. */
static size_t resolver_due(const trp_resolver_t *resolver)
{
    uint64_t now = trp_clock_now();
    size_t due = resolver->len;
    for (size_t i = 0; i < resolver->len; i++) {
        const resolver_name_t *name = &resolver->names[i];
        bool is_due =
            name->is_wanted && !name->is_looking &&
            (name->looked_at == 0 || now - name->looked_at >= trp_clock_from_ms(RESOLVER_AGAIN_MS));
        if (is_due && (due == resolver->len || name->looked_at < resolver->names[due].looked_at)) {
            due = i;
        }
    }
    return due;
}

static void resolver_tell_slow(trp_resolver_t *resolver)
{
    uint64_t now = trp_clock_now();
    for (size_t i = 0; i < resolver->len; i++) {
        resolver_name_t *name = &resolver->names[i];
        if (name->is_looking && now - name->looked_at >= trp_clock_from_ms(RESOLVER_SLOW_MS)) {
            resolver_tell(resolver, name, "the name service does not answer");
        }
    }
}

static troupe_err_t resolver_arm(const trp_resolver_t *resolver, troupe_actor_t *self)
{
    troupe_node_state_t now = troupe_node_state(&resolver->node->base);
    bool is_joining = now <= TROUPE_NODE_JOINING || now == TROUPE_NODE_REFUSED;
    return troupe_timer_once(self, RESOLVER_TIMER_KEY,
                             is_joining ? RESOLVER_JOINING_TICK_MS : RESOLVER_UP_TICK_MS,
                             TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t resolver_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(trp_resolver_t *));
    return resolver_arm(*(trp_resolver_t **)state, self);
}

static troupe_err_t resolver_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    trp_resolver_t *resolver = *(trp_resolver_t **)state;
    (void)message; /* Only the timer sends. */
    for (size_t due = resolver_due(resolver);
         resolver->looks < RESOLVER_LOOKS_MAX && due < resolver->len;
         due = resolver_due(resolver)) {
        if (resolver_look(resolver, self, due) != TROUPE_OK) {
            break; /* At the next tick, then. */
        }
    }
    resolver_tell_slow(resolver);
    return resolver_arm(resolver, self);
}

static const troupe_behavior_t resolver_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.resolver",
    .state_size = sizeof(trp_resolver_t *),
    .init = resolver_init,
    .receive = resolver_receive,
};

/* ---- life ---------------------------------------------------------------------------------------- */

troupe_err_t trp_resolver_create(trp_node_t *node, trp_resolver_t **ret_resolver)
{
    trp_resolver_t *resolver = trp_calloc(1, sizeof(*resolver));
    if (resolver == NULL) {
        return TROUPE_ENOMEM;
    }
    resolver->node = node;
    *ret_resolver = resolver;
    return TROUPE_OK;
}

troupe_err_t trp_resolver_start(trp_resolver_t *resolver)
{
    troupe_ref_t ref = troupe_ref_none();
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    resolver->is_started = true;
    options.name = "resolver";
    options.args = &resolver;
    options.args_size = sizeof(resolver);
    return trp_runtime_spawn_system(resolver->node->base.runtime, &resolver_behavior, &options,
                                    &ref);
}

void trp_resolver_destroy(trp_resolver_t **resolver_p)
{
    trp_free(*resolver_p);
    *resolver_p = NULL;
}
