# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The image's /etc/troupe/troupe.yaml. Nothing outside a container reaches its loopback, so the node listens on all
# addresses. It does not start without node.advertise and keys; docs/operate/deployment.md has the command.

node.bind: "0.0.0.0:7001"
cluster.name: troupe
cluster.peers_file: /var/lib/troupe/peers
