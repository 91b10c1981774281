# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The image's /etc/troupe/troupe.yaml. As it stands, it runs a single node on loopback. With node.advertise and keys,
# the node listens on all addresses; docs/operate/deployment.md has the command.

node.bind_port: 7001
cluster.name: troupe
cluster.peers_file: /var/lib/troupe/peers
