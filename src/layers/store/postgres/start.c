/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "store/postgres/start.h"

#include <errno.h>
#include <limits.h>
#include <netdb.h>
#include <pwd.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"
#include "base/thread.h"
#include "base/tsan.h"

constexpr int START_OPTIONS_LEN_MAX = 96; /* libpq has about 50. */
#define START_DEFAULT_PORT "5432"

/* The first libpq that knows sslrootcert=system. */
constexpr int START_SYSTEM_AUTHORITIES_VERSION = 160000;

struct trp_pg_start {
    _Atomic uint32_t refs; /* The engine and the thread each hold one. */
    _Atomic size_t hosts_len;
    PGconn *_Atomic conn; /* Storing it passes `server` to the engine. */
    int fd;
    trp_pg_server_t server;
    char url[];
};

/* These options hold one element for each host. */
static const char *const start_keywords[TRP_PG_HOST_OPTIONS_LEN] = {"host", "hostaddr", "port"};

const char *trp_pg_option(const PQconninfoOption *options, const char *keyword)
{
    for (; options != nullptr && options->keyword != nullptr; options++) {
        if (options->val != nullptr && strcmp(options->keyword, keyword) == 0) {
            return options->val;
        }
    }
    return "";
}

/* Calls libpq with the URL's options. `host` replaces those of start_keywords, unless it is NULL.
 *
 * libpq has no function that only merges a URL with the service file and the environment. So a probe has an invalid
 * target_session_attrs, which libpq refuses after the merge and before it connects. */
static PGconn *start_call(const PQconninfoOption *url, const char *const *host, bool is_probe)
{
    /* In an array, libpq fills empty values from the environment. In a connection string, they stay empty. */
    const char *keywords[START_OPTIONS_LEN_MAX + 3] = {"dbname"};
    const char *values[START_OPTIONS_LEN_MAX + 3] = {is_probe ? "" : "host='' hostaddr='' port=''"};

    size_t len = 1;
    for (; len < START_OPTIONS_LEN_MAX && url->keyword != nullptr; len++, url++) {
        keywords[len] = url->keyword;
        values[len] = url->val;
        for (size_t i = 0; i < TRP_PG_HOST_OPTIONS_LEN && host != nullptr; i++) {
            if (strcmp(url->keyword, start_keywords[i]) == 0) {
                values[len] = host[i];
            }
        }
    }

    /* The last value of a keyword counts. */
    keywords[len] = "application_name";
    values[len] = "troupe";
    keywords[len + 1] = "target_session_attrs";
    values[len + 1] = is_probe ? "probe" : "any";
    return PQconnectStartParams(keywords, values, !is_probe);
}

static size_t start_count(const char *list)
{
    size_t len = 1;
    for (const char *comma = strchr(list, ','); comma != nullptr; comma = strchr(comma + 1, ',')) {
        len++;
    }
    return len;
}

/* Copies an element of a list with commas, or the last one if the list is shorter. */
static void start_pick(char out[TRP_PG_HOST_SIZE], const char *list, size_t index)
{
    for (; index > 0 && strchr(list, ',') != nullptr; index--) {
        list = strchr(list, ',') + 1;
    }
    trp_text_format(out, TRP_PG_HOST_SIZE, "%.*s", (int)strcspn(list, ","), list);
}

/* Sets the server's options, and returns the number of hosts.
 *
 * A URL's list can have gaps, such as the ports of postgresql://a,b/shop. psql fills a gap with libpq's default, and
 * releases up to 0.4 with `fallback`, which is the service file and the environment. So the hosts are listed in the
 * second way, and then those that differ in the first. */
static size_t start_list(const PQconninfoOption *effective, const PQconninfoOption *fallback, trp_pg_server_t *server)
{
    const size_t len =
        trp_max(start_count(trp_pg_option(effective, "host")), start_count(trp_pg_option(effective, "hostaddr")));
    size_t hosts_len = 0;
    for (size_t n = 0; n < 2 * len; n++) {
        char options[TRP_PG_HOST_OPTIONS_LEN][TRP_PG_HOST_SIZE];
        bool is_listed = n < len;
        for (size_t i = 0; i < TRP_PG_HOST_OPTIONS_LEN; i++) {
            char filler[TRP_PG_HOST_SIZE];
            start_pick(options[i], trp_pg_option(effective, start_keywords[i]), n % len);
            start_pick(filler, trp_pg_option(fallback, start_keywords[i]), n % len);
            if (options[i][0] == '\0' && filler[0] != '\0') {
                if (strcmp(filler, START_DEFAULT_PORT) != 0) {
                    is_listed = true;
                }
                trp_text_copy(options[i], sizeof(options[i]), n < len ? filler : "");
            }
        }

        if (!is_listed) {
            continue;
        }

        /* The first host stands in if the server's index is beyond the list. */
        if (hosts_len == server->host || n == 0) {
            memcpy(server->options, options, sizeof(options));
        }
        hosts_len++;
    }

    if (server->host >= hosts_len) {
        server->host = 0;
    }
    return hosts_len;
}

/* An empty host is libpq's default socket. */
static bool start_is_socket(const char *host)
{
    return host[0] == '\0' || host[0] == '/' || host[0] == '@';
}

/* Keeps the resolver's order, as libpq does. If the lookup fails, libpq gets the name, and reports the reason. */
static void start_look_up(trp_pg_server_t *server)
{
    char last[TRP_ADDRESS_NUMERIC_SIZE];
    trp_text_copy(last, sizeof(last), server->addresses[server->address]);
    trp_text_copy(server->addresses[0], sizeof(last), server->options[TRP_PG_HOSTADDR]);
    server->addresses_len = 0;
    server->address = 0;

    const char *host = server->options[TRP_PG_HOST];
    if (server->addresses[0][0] != '\0' || start_is_socket(host)) {
        return;
    }

    struct addrinfo *found = nullptr;
    if (getaddrinfo(host, nullptr, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found) != 0) {
        return;
    }

    for (const struct addrinfo *at = found; at != nullptr && server->addresses_len < TRP_ADDRESS_LIST_LEN_MAX;
         at = at->ai_next) {
        char *address = server->addresses[server->addresses_len];
        if (getnameinfo(at->ai_addr, at->ai_addrlen, address, sizeof(last), nullptr, 0, NI_NUMERICHOST) != 0) {
            continue;
        }
        server->addresses_len++;

        /* The address that was current comes first. */
        if (strcmp(address, last) == 0) {
            memmove(server->addresses[1], server->addresses[0], (server->addresses_len - 1) * sizeof(last));
            memcpy(server->addresses[0], last, sizeof(last));
        }
    }

    freeaddrinfo(found);
}

/* Merges the URL with the service file and the environment, into the two arguments of start_list. The caller frees
 * both. If that fails, there is nothing to free, and `ret_failed` gets a connection whose message says why. */
static bool start_merge(const PQconninfoOption *url, PQconninfoOption *merged[2], PGconn **ret_failed)
{
    const char *const no_host[TRP_PG_HOST_OPTIONS_LEN] = {};
    merged[0] = nullptr;
    merged[1] = nullptr;

    for (size_t i = 0; i < 2; i++) {
        PGconn *probe = start_call(url, i == 0 ? nullptr : no_host, true);
        merged[i] = PQconninfo(probe);
        if (trp_pg_option(merged[i], "target_session_attrs")[0] == '\0') {
            PQconninfoFree(merged[0]);
            PQconninfoFree(merged[1]);
            *ret_failed = probe;
            return false;
        }
        PQfinish(probe);
    }

    return true;
}

/* No name is looked up, because its address can change. */
static bool start_is_local(const trp_pg_server_t *server)
{
    const char *host = server->options[TRP_PG_HOSTADDR];
    if (host[0] == '\0') {
        host = server->options[TRP_PG_HOST];
    }
    return start_is_socket(host) || trp_address_is_loopback(host);
}

troupe_err_t trp_pg_check_sslmode(const PQconninfoOption *url)
{
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): libpq reads the environment too. */
    if (trp_pg_option(url, "sslmode")[0] != '\0' || getenv("PGSSLMODE") != nullptr) {
        return TROUPE_OK;
    }

    PQconninfoOption *merged[2];
    PGconn *failed = nullptr;
    if (!start_merge(url, merged, &failed)) { /* trp_pg_effective_options has found any other cause. */
        PQfinish(failed);
        return TROUPE_ENOMEM;
    }

    /* libpq does not tell its default from a `prefer` in a service file. */
    const bool is_chosen = strcmp(trp_pg_option(merged[0], "sslmode"), "prefer") != 0;
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0, len = 1; !is_chosen && err == TROUPE_OK && i < len; i++) {
        trp_pg_server_t server = {.host = i};
        len = start_list(merged[0], merged[1], &server);
        if (!start_is_local(&server)) {
            err = TROUPE_EPERM;
        }
    }

    PQconninfoFree(merged[0]);
    PQconninfoFree(merged[1]);
    return err;
}

troupe_err_t trp_pg_effective_options(const PQconninfoOption *url, PQconninfoOption **ret_options)
{
    PQconninfoOption *merged[2];
    PGconn *failed = nullptr;
    if (!start_merge(url, merged, &failed)) {
        const troupe_err_t err = failed != nullptr ? TROUPE_ECONFIG : TROUPE_ENOMEM;
        PQfinish(failed);
        return err;
    }

    PQconninfoFree(merged[1]);
    *ret_options = merged[0];
    return TROUPE_OK;
}

/* libpq's default file of authorities. */
static void start_default_authorities(char out[PATH_MAX])
{
    const char *home = getenv("HOME"); /* NOLINT(concurrency-mt-unsafe): libpq reads it too. */
    char texts[PATH_MAX];
    struct passwd user;
    struct passwd *found = nullptr;

    if (home == nullptr || home[0] == '\0') {
        (void)getpwuid_r(geteuid(), &user, texts, sizeof(texts), &found);
        home = found != nullptr ? found->pw_dir : "";
    }

    trp_text_format(out, PATH_MAX, "%s/.postgresql/root.crt", home);
}

troupe_err_t trp_pg_check_authorities(const PQconninfoOption *effective)
{
    /* libpq uses no TLS on a local socket, or beneath GSSAPI's encryption. */
    const char *host = trp_pg_option(effective, "host");
    const bool is_socket = strchr("/@", host[0]) != nullptr && trp_pg_option(effective, "hostaddr")[0] == '\0';
    const bool uses_tls = !is_socket && strcmp(trp_pg_option(effective, "gssencmode"), "require") != 0;
    if (!uses_tls || !trp_text_matches(trp_pg_option(effective, "sslmode"), "^verify-")) {
        return TROUPE_OK;
    }

    char usual[PATH_MAX];
    const char *path = trp_pg_option(effective, "sslrootcert");
    if (path[0] == '\0') {
        start_default_authorities(usual);
        path = usual;
    }

    const bool is_system = strcmp(path, "system") == 0 && PQlibVersion() >= START_SYSTEM_AUTHORITIES_VERSION;
    if (!is_system && access(path, F_OK) != 0 && errno == ENOENT) {
        return TROUPE_ENOENT;
    }
    return TROUPE_OK;
}

static PGconn *start_connect(trp_pg_start_t *start, const PQconninfoOption *url)
{
    trp_pg_server_t *server = &start->server;
    if (!server->is_exact) {
        PQconninfoOption *merged[2];
        PGconn *failed = nullptr;
        if (!start_merge(url, merged, &failed)) {
            return failed;
        }

        atomic_store(&start->hosts_len, start_list(merged[0], merged[1], server));
        PQconninfoFree(merged[0]);
        PQconninfoFree(merged[1]);
        start_look_up(server);
    }

    const char *const host[] = {server->options[TRP_PG_HOST], server->addresses[server->address],
                                server->options[TRP_PG_PORT]};
    return start_call(url, host, false);
}

static void *start_run(void *context)
{
    trp_pg_start_t *start = context;
    PQconninfoOption *url = PQconninfoParse(start->url, nullptr);
    PGconn *conn = nullptr;
    if (url != nullptr) {
        conn = start_connect(start, url);
    }
    atomic_store(&start->conn, conn);
    PQconninfoFree(url);

    (void)eventfd_write(start->fd, 1);
    trp_pg_start_destroy(&start);
    return nullptr;
}

trp_pg_start_t *trp_pg_start_create(const char *url, const trp_pg_server_t *server)
{
    trp_pg_start_t *start = trp_calloc(1, sizeof(*start) + strlen(url) + 1);
    if (start == nullptr) {
        return nullptr;
    }

    memcpy(start->url, url, strlen(url) + 1);
    start->server = *server;
    atomic_init(&start->refs, 2);
    start->fd = eventfd(0, EFD_CLOEXEC);

    pthread_t thread;
    if (start->fd >= 0 && trp_thread_start("troupe-lookup", start_run, start, &thread) == TROUPE_OK) {
        (void)pthread_detach(thread);
        return start;
    }

    atomic_store(&start->refs, 1);
    trp_pg_start_destroy(&start);
    return nullptr;
}

void trp_pg_start_destroy(trp_pg_start_t **start_p)
{
    trp_pg_start_t *start = *start_p;
    *start_p = nullptr;
    if (start != nullptr && trp_refs_drop(&start->refs)) {
        PQfinish(atomic_load(&start->conn));
        if (start->fd >= 0) {
            (void)close(start->fd);
        }
        trp_free(start);
    }
}

int trp_pg_start_fd(const trp_pg_start_t *start)
{
    return start->fd;
}

size_t trp_pg_start_hosts_len(const trp_pg_start_t *start)
{
    return atomic_load(&start->hosts_len);
}

PGconn *trp_pg_start_take(trp_pg_start_t *start, trp_pg_server_t *ret_server)
{
    PGconn *conn = atomic_exchange(&start->conn, nullptr);
    *ret_server = start->server;
    return conn;
}
