#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs inside a clean root (clean_root.sh), in a copy of the source that has the files of scripts/portable. It types the
# install lines of the Python guide, so the root gains only Python, and uses the wheel. Then it adds a compiler, and uses
# the tarball. A root without apt has Python already, and its compiler in /opt/compiler.

set -euo pipefail
cd "$(dirname "$0")/../.."
export HOME=/root DEBIAN_FRONTEND=noninteractive PIP_NO_INDEX=1

sudo() {
    [ ! -d /etc/apt ] || "$@" -y -qq --no-install-recommends -o Dpkg::Use-Pty=0 -o APT::Cmd::Disable-Script-Warning=1 >/dev/null
}

getconf GNU_LIBC_VERSION
sudo apt-get update
lines=$(sed -n '/^<!-- tests\/install\/installed_portable.sh/,/^$/s/^    //p' docs/guide/python.md)
(eval "$lines")
# The commands of scripts/toolchain are in /usr/local/bin.
PATH=${PATH#/usr/local/bin:} python3 scripts/lib/loopback.py ~/venv/bin/python tests/install/installed_wheel.py

sudo apt-get install libc6-dev pkg-config make
PATH=$PATH:/opt/compiler/bin python3 scripts/lib/loopback.py ~/venv/bin/python tests/install/installed_tarball.py
