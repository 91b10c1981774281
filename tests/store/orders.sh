#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs examples/orders on three nodes and PostgreSQL. It takes over 10 s, so only the full tests do.

set -euo pipefail
if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
    echo "test_orders: postgresql is not installed" | tee -a "$TROUPE_BUILD_DIR/skipped.txt"
    exit 77
fi
export PATH=$TROUPE_BUILD_DIR:$PATH TMPDIR=/tmp # The user `postgres` may be unable to reach another TMPDIR.
exec "$TROUPE_SOURCE_DIR/examples/orders/run.sh" "$TROUPE_BUILD_DIR/tests/troupe-orders"
