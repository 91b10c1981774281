#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A minimal system of the host's release, from the host's apt mirror. Needs root.
#
#     clean_root.sh create FOLDER
#     clean_root.sh run FOLDER COMMAND...
#
# Both use namespaces of their own, so no mount and no process outlives them.

set -euo pipefail
readonly action=$1 root=$2

# apt_sources FIELD: that field of each of the host's sources for its release.
apt_sources() {
    apt-get indextargets --format "\$($1)" "Release: $release" "Origin: $(dpkg-vendor --query Vendor)" \
        'Created-By: Packages' | sort -u
}

create() {
    local release mirror
    release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
    [ -n "$(apt_sources REPO_URI)" ] || apt-get update -qq
    mirror=$(apt_sources REPO_URI | sed -n 1p)
    rm -rf --one-file-system "$root"
    unshare --mount debootstrap --variant=minbase "--components=$(apt_sources COMPONENT | paste -sd ,)" \
        "$release" "$root" "${mirror:?apt has no source for $release}"
}

eval "$(apt-config shell http_proxy Acquire::http::Proxy)"
export http_proxy
case $action in
create) create ;;
run)
    exec unshare --pid --fork --kill-child --mount-proc "--root=$root" \
        env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "http_proxy=${http_proxy:-}" "${@:3}"
    ;;
*) exit 2 ;;
esac
