/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Links the installed engines of the store. Creating one touches no database. */

#include <troupe/store.h>

static bool can_create(troupe_store_create_fn create, const char *url)
{
    troupe_store_t *store = NULL;
    if (create(url, &store) != TROUPE_OK) {
        return false;
    }
    store->destroy(store);
    return true;
}

int main(void)
{
    return !can_create(troupe_sqlite_create, "orders.db") ||
           !can_create(troupe_postgres_create, "postgresql:///orders");
}
