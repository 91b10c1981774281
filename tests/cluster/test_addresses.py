#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Addresses and who is behind them, with real processes: names, addresses that differ from what is
bound, other versions, other keys."""

import contextlib
import os
import re
import shutil
import socket
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import (SLOWNESS, TOOL, Fleet, Puppets, are_whole, balanced, free_port,  # noqa: E402
                   hexed, run, wait)
from netns import AS_ROOT, can_be_root  # noqa: E402
from skips import Skip  # noqa: E402

TOPIC = hexed("news")


class Relay:
    """Carries TCP connections from a port of its own to a target; `change` may alter what either side says."""

    def __init__(self, target, change=lambda data: data):
        self.target = target
        self.change = change
        self.listener = socket.create_server(("127.0.0.1", 0), backlog=64)
        self.port = self.listener.getsockname()[1]
        self.carried = 0
        threading.Thread(target=self.accept, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near = self.listener.accept()[0]
                try:
                    far = socket.create_connection(self.target)
                except OSError:
                    near.close()
                    continue
                for pair in ((near, far), (far, near)):
                    threading.Thread(target=self.carry, args=pair, daemon=True).start()

    def carry(self, source, target):
        with contextlib.suppress(OSError):
            for data in iter(lambda: source.recv(1 << 16), b""):
                self.carried += len(data)
                target.sendall(self.change(data))
        for end in (source, target):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


# ---- names --------------------------------------------------------------------------------------------


def a_name_that_nobody_knows_is_told_once_and_stops_nothing():
    with Fleet(3) as fleet:
        unknown = [f"no-such-host..invalid:{fleet[0].port}", "a_b..invalid:7001"]
        fleet[0].seeds = [fleet[0].address]
        fleet[1].seeds = [*unknown, fleet[0].address]
        fleet[2].seeds = unknown
        fleet.start()
        told = "node.name_unknown"
        wait(5, "names are told", lambda: all(node.log().count(told) == 2 for node in fleet.nodes[1:]))
        wait(5, "two members", lambda: are_whole(fleet.nodes[:2]))
        assert fleet[2].process.poll() is None and not are_whole([fleet[2]]), "it doesn't seek on"
        for node in fleet.nodes[1:]:
            lines = [line for line in node.log().splitlines() if told in line]
            assert len(lines) == 2, lines
            for name in unknown:
                assert any(f"address={name} reason=" in line for line in lines), lines


def a_name_of_many_seeds_that_nobody_knows_is_told_once():
    with Fleet(1) as fleet:
        fleet[0].seeds = [""]
        fleet[0].options["cluster.seeds_dns"] = "no-such-host..invalid:7001"
        fleet[0].start()
        wait(5, "it is told", lambda: "node.name_unknown" in fleet[0].log())
        begin = time.monotonic()
        wait(5, "it has looked again", lambda: time.monotonic() - begin > 1.2)
        assert fleet[0].log().count("node.name_unknown") == 1, "it is told at each look"
        assert not are_whole(fleet.nodes), "it has formed a cluster of its own"


def localhost_is_the_node_that_calls_itself_by_number():
    with Fleet(3) as fleet:
        for node in fleet.nodes:
            node.seeds = [f"localhost:{fleet[0].port}"]
        fleet.start()  # The first has to find out that it is the seed.
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        fleet[0].kill()
        fleet[0].start()  # And the others look for it by its name.
        wait(15, "three members", lambda: are_whole(fleet.nodes))
        assert sum(node.log().count("note=other_cluster") for node in fleet.nodes) == 0
        assert sum(node.log().count("node.name_unknown") for node in fleet.nodes) == 0


def a_host_with_an_underscore_is_found():
    """In a namespace of mounts that has the name in /etc/hosts."""
    is_root = os.geteuid() == 0 and shutil.which("unshare") is not None
    if not is_root and not can_be_root():
        raise Skip("a name in /etc/hosts needs root, or namespaces of users")
    with Fleet(2) as fleet:
        hosts = f"{fleet.folder}/hosts"
        with open(hosts, "w", encoding="ascii") as file:
            file.write("127.0.0.1 localhost a_b\n")
        for node in fleet.nodes:
            node.seeds = [f"a_b:{fleet[0].port}"]
            node.prefix = [*(["unshare"] if is_root else AS_ROOT), "--mount", "sh", "-c",
                           f'mount --bind {hosts} /etc/hosts && exec "$@"', "sh"]
        fleet.start()
        wait(10, "two members", lambda: are_whole(fleet.nodes))
        assert sum(node.log().count("node.name_unknown") for node in fleet.nodes) == 0


# ---- another address than the bound one ---------------------------------------------------------------


def check_asks_and_publishes(near, far):
    """One asks an actor of the other, and publishes to it: all of it arrives, once and in order."""
    near.ask("spawn asker")
    ref = far.ask("spawn listener")["ref"]
    far.ask(f"subscribe listener {TOPIC} cluster tag=1")
    far.wait_event(event="ack", puppet="listener", tag=1, error="TROUPE_OK")
    near.ask(f"ask asker {ref} 5000 tag=7")
    near.wait_event(event="reply", puppet="asker", tag=7, error="TROUPE_OK")
    near.ask(f"publish asker {TOPIC} 100")
    near.wait_event(event="sent", puppet="asker", error="TROUPE_OK")
    wait(10, "all are there", lambda: far.counts("listener")["received"] == 100)
    counts = far.counts("listener")
    assert counts["gaps"] == 0 and counts["repeats"] == 0, counts
    far.ask(f"unsubscribe listener {TOPIC} cluster tag=2")
    far.wait_event(event="ack", puppet="listener", tag=2)


def a_node_behind_a_forwarder_is_a_full_member():
    with Fleet(2, Puppets) as fleet:
        hidden, other = fleet.nodes
        hidden.bind = f"127.0.0.2:{free_port()}"
        host, port = hidden.bind.split(":")
        with Relay((host, int(port))) as relay:
            hidden.port = relay.port
            hidden.seeds = other.seeds = [hidden.address]
            fleet.start()
            for node in fleet.nodes:
                assert node.wait_event(event="up")["address"] == node.address
            wait(10, "two members", lambda: are_whole(fleet.nodes))
            check_asks_and_publishes(hidden, other)
            check_asks_and_publishes(other, hidden)
            assert relay.carried > 0, "nobody came through the forwarder"
            for node in fleet.nodes:
                balanced(node)


# ---- refusals -----------------------------------------------------------------------------------------


def check_refused(fleet, joiner, reason):
    """Both sides tell the reason, the joiner ends with the code for it, and the cluster is unharmed."""
    before = fleet[0].members()
    joiner.start()
    assert joiner.process.wait(10 * SLOWNESS) == 5, "another exit code"
    assert reason in joiner.log(), "the joiner doesn't tell"
    wait(5, "the member tells", lambda: any(reason in node.log() for node in fleet.nodes[:2]))
    assert fleet[0].members() == before and are_whole(fleet.nodes[:2]), "the cluster has changed"


RELEASE = subprocess.check_output([TOOL, "--version"], text=True).split()[-1]
OTHER_RELEASE = re.sub(r"\d", "7", RELEASE)


@contextlib.contextmanager
def joiner_with_changed_handshake(change):
    """Two members, and a third node that reaches them through a relay which changes the handshake."""
    with Fleet(3) as fleet, Relay(("127.0.0.1", fleet[0].port), change) as relay:
        for node in fleet.nodes[:2]:
            node.seeds = [fleet[0].address]
            node.start()
        wait(10, "two members", lambda: are_whole(fleet.nodes[:2]))
        fleet[2].seeds = [f"127.0.0.1:{relay.port}"]
        yield fleet


def as_other_release(data):
    return data.replace(RELEASE.encode(), OTHER_RELEASE.encode())


def as_protocol(version, data):
    return re.sub(b"\xa1v.\xa3min.", b"\xa1v%c\xa3min%c" % (version, version), data)


def check_both_name_the_releases(fleet, other):
    check_refused(fleet, fleet[2], "EVERSION")
    for node in fleet[0], fleet[2]:
        assert f"release {RELEASE} cannot form a cluster with release {other}; stop all nodes" in node.log()


def another_version_is_refused_on_both_sides():
    for version in 1, 99:
        with joiner_with_changed_handshake(lambda data: as_protocol(version, as_other_release(data))) as fleet:
            check_both_name_the_releases(fleet, OTHER_RELEASE)


def another_version_is_refused_also_if_it_names_no_release():
    def as_nameless(data):
        return as_protocol(1, data.replace(b"\xa7release", b"\xa7ignored"))

    with joiner_with_changed_handshake(as_nameless) as fleet:
        check_both_name_the_releases(fleet, "unknown")


def another_release_with_the_same_protocol_joins():
    with joiner_with_changed_handshake(as_other_release) as fleet:
        fleet[2].start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        listed = subprocess.run([TOOL, "members", "--socket", fleet[0].admin],
                                check=True, capture_output=True, text=True)
        assert OTHER_RELEASE in listed.stdout, listed.stdout


def make_key(path):
    subprocess.run([TOOL, "keygen", "--out", path], check=True, capture_output=True)
    with open(f"{path}.pub", encoding="ascii") as file:
        return file.read()


def use_keys(node, path, allowed):
    list_path = f"{path}.allowed"
    with open(list_path, "w", encoding="ascii") as file:
        file.writelines(allowed)
    node.options = {**node.options, "security.secret_key_file": path,
                    "security.allowed_keys_file": list_path}


def another_key_is_refused_on_both_sides():
    with Fleet(3) as fleet:
        paths = [f"{fleet.folder}/key{node.index}" for node in fleet.nodes]
        keys = [make_key(path) for path in paths]
        for node, path in zip(fleet.nodes[:2], paths):
            node.seeds = [fleet[0].address]
            use_keys(node, path, keys[:2])
            node.start()
        wait(10, "two members", lambda: are_whole(fleet.nodes[:2]))
        fleet[2].seeds = [fleet[0].address]
        use_keys(fleet[2], paths[2], keys)
        check_refused(fleet, fleet[2], "EAUTH")


def a_seed_is_found_wherever_its_key_stands():
    """Nobody says which key is whose: the seed's comes last, and those before it aren't refusals."""
    with Fleet(3) as fleet:
        paths = [f"{fleet.folder}/key{node.index}" for node in fleet.nodes]
        strangers = [make_key(f"{fleet.folder}/stranger{i}") for i in range(20)]
        keys = [make_key(path) for path in paths]
        for node, path in zip(fleet.nodes, paths):
            node.seeds = [fleet[0].address]
            use_keys(node, path, [*strangers, *keys[::-1]])
        fleet[1].options["log.levels"] = "link=debug"
        fleet.nodes[1].start()  # It tries its keys in vain before the seed is there.
        wait(5, "it has tried", lambda: "link.failed" in fleet[1].log())
        fleet[0].start()
        fleet[2].start()
        wait(20, "three members", lambda: are_whole(fleet.nodes))
        assert not any("EAUTH" in node.log() for node in fleet.nodes), "a try was taken for a refusal"


CASES = [
    a_name_that_nobody_knows_is_told_once_and_stops_nothing,
    a_name_of_many_seeds_that_nobody_knows_is_told_once,
    localhost_is_the_node_that_calls_itself_by_number,
    a_host_with_an_underscore_is_found,
    a_node_behind_a_forwarder_is_a_full_member,
    another_version_is_refused_on_both_sides,
    another_version_is_refused_also_if_it_names_no_release,
    another_release_with_the_same_protocol_joins,
    another_key_is_refused_on_both_sides,
    a_seed_is_found_wherever_its_key_stands,
]


sys.exit(run(CASES))
