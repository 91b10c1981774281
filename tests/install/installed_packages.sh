#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Runs inside a clean root (clean_root.sh), in a copy of the source that also holds the packages. It installs them,
# uses them and removes them. The tools come first and alone, so that no other package hides a missing dependency.

set -euo pipefail
cd "$(dirname "$0")/../.."

install_packages() {
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
}

# is_shipped FILE PATH: if deploy/ has the file, it is installed there.
is_shipped() {
    [ ! -e "deploy/$1" ] || cmp "deploy/$1" "$2/$1"
}

three_nodes_carry_a_message() {
    local i seed='' nodes=() subscriber
    for i in 1 2 3; do
        troupe node --node.bind=127.0.0.1:0 ${seed:+"--cluster.seeds=$seed"} "--admin.socket=/run/$i.sock" &
        nodes+=($!)
        troupe ping --up --timeout 30000 --socket "/run/$i.sock"
        seed=$(troupe info --socket /run/1.sock | sed -n 's/^address *//p')
    done
    [ "$(troupe members --socket /run/3.sock | grep -c ' up  ')" = 3 ]
    troupe sub news --raw --count 1 --timeout 30000 --socket /run/3.sock >heard &
    subscriber=$!
    troupe pub news hello --confirm --wait 20000 --timeout 30000 --socket /run/1.sock
    wait "$subscriber"
    grep -x hello heard
    for i in "${nodes[@]}"; do
        kill "$i"
        wait "$i"
    done
}

apt-get update -qq
install_packages ./troupe-tools_*.deb
is_shipped troupe.service /lib/systemd/system
is_shipped troupe.yaml /etc/troupe
getent group "$(sed -n 's/^Group=//p' deploy/troupe.service)"
is_shipped alerts.yml /usr/share/troupe
[ -z "$(find /etc -type l -name troupe.service)" ] # The unit is not enabled.
ls /usr/share/man/man1/troupe{,-bench}.1.gz /usr/share/{bash-completion/completions/,zsh/vendor-completions/_}troupe
three_nodes_carry_a_message
troupe bench pubsub --case clients --shape cluster --load oneway --clients 2 --runs 1 --seconds 0.2

install_packages ./libtroupe{0.11,-sqlite0.11,-postgres0.11,-dev}_*.deb libc6-dev pkg-config make procps
tests/install/first_program.sh installed
"$(pkg-config --variable=troupec troupe)" check tests/install/greeting.troupe

install_packages ./python3-troupe_*.deb
tests/install/python_package.sh /usr/bin/python3 /usr/bin/troupe

dpkg --purge python3-troupe troupe-tools libtroupe{-dev,-sqlite0.11,-postgres0.11,0.11}
[ ! -e /etc/troupe ]
