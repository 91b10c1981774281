/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The loader finds the engines' libraries. No case touches a database. */

#include "store/load.h"
#include "support/check.h"

static char problem[TROUPE_STORE_PROBLEM_SIZE];

static troupe_err_t load(const char *url, troupe_store_create_fn create)
{
    troupe_store_t *store = NULL;
    troupe_err_t err = trp_store_load(url, create, &store, problem);
    if (err == TROUPE_OK) {
        CHECK_NOT_NULL(store->open);
        store->destroy(store);
    }
    return err;
}

static void the_url_chooses_the_engine(void)
{
    CHECK_OK(load("orders.db", NULL));
    CHECK_OK(load("shard=1.db", NULL));
    CHECK_OK(load("10.0.0.1:7001.db", NULL));
    CHECK_OK(load("/var/lib/my shop/host=a/orders", NULL));
    CHECK_OK(load("./file:orders", NULL));
    CHECK_OK(load("host = db user=ann password='a b;c://d@e@f' sslmode=require", NULL));
    CHECK_OK(load("postgresql://user@localhost/orders", NULL));
    CHECK_OK(load("postgresql://localhost/orders?user=ann@shop", NULL));
    CHECK_OK(load("postgres://user:p%40ss@one:1,[::1]:2/orders?sslmode=require", NULL));
}

static void a_wrong_url_is_refused_without_its_password(void)
{
    const char *const urls[] = {
        "",
        "mysql://user:secret@host/orders",
        "user:secret@host/orders",
        "postgres:orders",
        "jdbc:postgresql://host/orders?password=secret",
        "host=db password=my secret",
        "host=db pasword=secret",
        "host= password=secret",
        "host=db;pwd=secret",
        "dbname=postgresql://user:secret@host/orders",
        "postgresql://user:secret%zz@host/orders",
        "postgresql://user:a@secret@host/orders",
        "postgresql://user:1/secret@host/orders",
        "postgresql://user:secret/orders",
        "postgresql://user:secret@[::1/orders",
        "postgresql://user:secret@host:270010/orders",
        "postgresql://user:secret@host/orders?hostaddr=db",
        "postgresql://user:secret@host/orders?keepalives_idle=5s",
        "postgresql://user:secret@host/orders?connect_timeout=5s",
        "postgresql://user:1/a?secret@host/orders",
        "postgresql://host?password=secret@a",
        "postgresql://host/orders&password=secret",
        "postgresql://host/orders?pasword=secret",
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(urls); i++) {
        CHECK_ERR(load(urls[i], NULL), TROUPE_EINVAL);
        CHECK(strstr(problem, "URL") != NULL && strstr(problem, "secret") == NULL);
    }
}

static void beyond_loopback_a_url_needs_an_sslmode(void)
{
    static const char *const refused[] = {
        "postgresql://user:secret@db/orders",    "postgresql://127.0.0.1,10.0.0.1/orders",
        "postgresql://[2001:db8::1]/orders",     "postgresql://127.0.0.1.example/orders",
        "postgresql://localhost/orders?host=db", "postgresql://db/orders?sslmode=",
        "host=localhost hostaddr=10.0.0.1",      "host=db password='sslmode=require'",
    };
    static const char *const taken[] = {
        "postgresql:///orders",
        "postgresql://127.0.0.2,[::1],localhost/orders",
        "postgresql://%2Frun%2Fpostgresql/orders",
        "host=db hostaddr=127.0.0.1",
        "postgresql://db/orders?sslmode=prefer",
        "host=db sslmode=disable",
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(refused); i++) {
        CHECK_ERR(load(refused[i], NULL), TROUPE_EINVAL);
        CHECK(strstr(problem, "add sslmode=verify-full") != NULL && strstr(problem, "secret") == NULL);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(taken); i++) {
        CHECK_OK(load(taken[i], NULL));
    }
    CHECK_ERR(load("postgresql://db/orders?port=1&schema=a&sslmode=require", NULL), TROUPE_EINVAL);
    CHECK(strstr(problem, "unknown parameter schema") != NULL);
}

static void a_new_url_needs_an_sslmode_too(void)
{
    troupe_store_t *store = NULL;
    REQUIRE_OK(trp_store_load("host=db sslmode=require", NULL, &store, problem));
    CHECK_ERR(store->set_url(store, "host=db"), TROUPE_EPERM);
    store->destroy(store);
}

static troupe_err_t create_nothing(const char *url TRP_UNUSED, troupe_store_t **ret_store TRP_UNUSED)
{
    return TROUPE_ECANCELED;
}

static void a_given_engine_takes_any_url(void)
{
    CHECK_ERR(load("mysql://host", create_nothing), TROUPE_ECANCELED);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_url_chooses_the_engine),
    CHECK_CASE(a_wrong_url_is_refused_without_its_password),
    CHECK_CASE(beyond_loopback_a_url_needs_an_sslmode),
    CHECK_CASE(a_new_url_needs_an_sslmode_too),
    CHECK_CASE(a_given_engine_takes_any_url),
};

CHECK_MAIN("store.load", cases)
