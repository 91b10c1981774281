#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Unpacks nats-server, the C and Go clients and Go itself from Debian unstable, by the host's mirror. apt keeps a
# separate state in the folder, so the system's packages do not change. The tests of this folder use the result if
# TROUPE_TEST_NATS_ROOT names it.
#
#     tests/nats/unpack_newest.sh FOLDER

set -euo pipefail
root=$(realpath -m -- "${1:?usage: unpack_newest.sh FOLDER}")
readonly root state=$root/apt
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
# shellcheck disable=SC2016 # apt expands it.
mirror=${TROUPE_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' "Codename: $release" 'Origin: Debian' | sed -n 1p)}

mkdir -p "$state/lists/partial" "$state/archives/partial"
rm -rf "${state:?}"/archives/*.deb "${root:?}/usr"
touch "$state/status"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
    "${mirror:?apt knows no Debian mirror: run apt-get update, or set TROUPE_MIRROR} unstable main" >"$state/sources.list"
apt=(apt-get -qq -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state"
    -o "Dir::Etc::sourcelist=$state/sources.list" -o Dir::Etc::sourceparts=- -o Acquire::Languages=none
    -o Debug::NoLocking=1)
"${apt[@]}" update
"${apt[@]}" install -y --download-only --no-install-recommends \
    nats-server libnats-dev libc6-dev golang-go golang-github-nats-io-go-nats-dev
for package in "$state"/archives/*.deb; do
    dpkg-deb --extract "$package" "$root"
    [[ ${package##*/} != *nats* ]] || dpkg-deb --show "$package"
done
ln -sfn usr/lib "$root/lib"
ln -sfn usr/lib64 "$root/lib64"
