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
        CHECK_EQ_U64(store->size, sizeof(*store));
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
    CHECK_OK(load("host = db user=ann password='a b;c://d@e@f'", NULL));
    CHECK_OK(load("postgresql://user@host/orders", NULL));
    CHECK_OK(load("postgresql://host/orders?user=ann@shop", NULL));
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

static troupe_err_t create_nothing(const char *url TRP_UNUSED,
                                   troupe_store_t **ret_store TRP_UNUSED)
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
    CHECK_CASE(a_given_engine_takes_any_url),
};

CHECK_MAIN("store.load", cases)
