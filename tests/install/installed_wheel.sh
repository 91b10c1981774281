#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs inside a clean root (clean_root.sh), in a copy of the source that has the wheel in build/package. It types the
# install lines of the Python guide, so the root gains only Python. Then installed_wheel.py uses the wheel.

set -euo pipefail
cd "$(dirname "$0")/../.."
export HOME=/root DEBIAN_FRONTEND=noninteractive PIP_NO_INDEX=1

sudo() {
    "$@"
}

echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
apt-get update -qq
lines=$(sed -n '/^<!-- tests\/install\/installed_wheel.sh/,/^$/s/^    //p' docs/guide/python.md)
(eval "$lines")
python3 scripts/lib/loopback.py ~/venv/bin/python tests/install/installed_wheel.py
