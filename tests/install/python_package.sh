#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# An installed Python package publishes to a subscriber in C, and finds its SQLite engine, outside the checkout.
#
#     python_package.sh PYTHON TROUPE    both with absolute paths

set -euo pipefail
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
cd "$work"

"$2" node --node.bind=127.0.0.1:7001 "--admin.socket=$work/node.sock" --log.level=warn &
"$2" ping --up --socket node.sock >/dev/null
timeout 60 "$2" sub news --count 1 --socket node.sock >heard &
timeout 60 "$1" -I - <<'END'
import os, time, troupe
with troupe.Node(seeds="127.0.0.1:7001") as node:
    while os.path.getsize("heard") == 0:
        node.publish("news", "hello from " + troupe.__file__)
        time.sleep(0.05)
with troupe.Node({"store.url": "store.db"}) as node:
    assert node.append("orders", "tea") == 1
END
wait $!
grep 'hello from' heard
