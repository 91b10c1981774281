#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Starts a PostgreSQL server, and runs the cases of postgres/cases.c on it.

set -euo pipefail
unset "${!PG@}"
if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
    echo "test_postgres: postgresql is not installed" | tee -a "$TROUPE_BUILD_DIR/skipped.txt"
    exit 77
fi
export POSTGRES_SCRIPT=$TROUPE_SOURCE_DIR/examples/orders/postgres.sh POSTGRES_DIR POSTGRES_URL
POSTGRES_DIR=$(mktemp -d /tmp/troupe-postgres-XXXXXX) # The user `postgres` may be unable to reach TMPDIR.
trap '"$POSTGRES_SCRIPT" stop "$POSTGRES_DIR" || true; rm -rf "$POSTGRES_DIR"' EXIT
POSTGRES_URL=$("$POSTGRES_SCRIPT" start "$POSTGRES_DIR")
read -ra cases <<<"${TROUPE_TEST_CASES:-}"
"$TROUPE_BUILD_DIR/tests/troupe-postgres-cases" "${cases[@]}" 2>&1 | tee "$POSTGRES_DIR/output"
if grep -q 'stray notice' "$POSTGRES_DIR/output"; then
    echo "The engine printed a notice of the server."
    exit 1
fi
