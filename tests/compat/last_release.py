#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Today's nodes beside real nodes of the last release: they refuse each other, and the changelog's upgrade works.

`.ci/nightly compat` builds the release and runs this. TROUPE_RELEASE_BUILD names the build of the release, and
TROUPE_BUILD_DIR today's."""

import os
import subprocess
import sys
from pathlib import Path

OLD, NEW = Path(os.environ["TROUPE_RELEASE_BUILD"]).resolve(), Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
os.environ.update(TROUPE_TOOL=str(NEW / "troupe"), TROUPE_PUPPET="")
from test_stores import output, postgres  # noqa: E402
from fleet import Fleet, Node, are_whole, run, wait  # noqa: E402

REFUSED = 5
TOPICS = [f"topic{index}" for index in range(12)]  # Each node owns some.


class Versioned(Node):
    build = OLD

    def launch(self, flags, log):
        self.process = subprocess.Popen([self.build / "troupe", "node", *flags], stdout=log, stderr=log)

    def call(self, *words):
        return output(self.build / "troupe", *words, "--socket", self.admin, "--timeout", "30000").decode()


def release_of(build):
    return output(build / "troupe", "--version").decode().split()[-1]


def use_one_key(fleet):
    key = f"{fleet.folder}/key"
    output(OLD / "troupe", "keygen", "--out", key)
    for node in fleet.nodes:
        node.options = {**node.options, "security.secret_key_file": key, "security.allowed_keys_file": f"{key}.pub"}


def check_refusal(member_build, joiner_build, has_keys, is_guest):
    with Fleet(2, Versioned) as fleet:
        member, joiner = fleet.nodes
        member.build, joiner.build = member_build, joiner_build
        member.seeds = joiner.seeds = [member.address]
        if has_keys:
            use_one_key(fleet)
        joiner.options = {**joiner.options, "cluster.guest": str(is_guest).lower()}
        member.start()
        wait(20, "the member is up", lambda: are_whole([member]))
        assert joiner.start().process.wait(10) == REFUSED
        line, = (line for line in joiner.log().splitlines() if "node.refused" in line)
        if has_keys and joiner_build == OLD:  # CURVE ends the connection before any text can pass.
            assert "the peer uses no keys" in line, line
        else:
            assert all(words in line for words in (release_of(OLD), release_of(NEW), "stop all nodes")), line
        assert are_whole([member])


def whichever_node_joins_is_refused_and_told_the_step():
    for builds in (OLD, NEW), (NEW, OLD):
        for has_keys in False, True:
            for is_guest in False, True:
                check_refusal(*builds, has_keys, is_guest)


def the_command_serves_an_old_node_or_tells_the_step():
    """An upgrade of the packages leaves the old node running."""
    with Fleet(1, Versioned) as fleet:
        fleet[0].start()
        wait(20, "the node is up", lambda: are_whole(fleet.nodes))
        publish = [NEW / "troupe", "pub", "news", "tea", "--socket", fleet[0].admin, "--timeout", "30000"]
        output(*publish)
        refused = subprocess.run([*publish, "--subscribers"], capture_output=True, text=True, check=False)
        assert refused.returncode != 0 and "restart the node" in refused.stderr, refused


def a_cluster_starts_again_on_the_same_keys_and_store():
    """In each round, every topic gets its next number, and its consumer exactly that entry."""
    with postgres() as url, Fleet(3, Versioned, **{"store.url": url}) as fleet:
        use_one_key(fleet)
        for number, build in enumerate((OLD, NEW), 1):
            for node in fleet.nodes:
                node.build = build
                node.start()
            wait(60, "one cluster", lambda: are_whole(fleet.nodes))
            for index, topic in enumerate(TOPICS):
                said = fleet[index % 3].call("pub", "--durable", topic, f"entry{number}")
                assert said.split()[-1] == str(number), (topic, said)
                heard = fleet[index // 4].call("sub", topic, "--consumer", "audit", "--count", "1", "--raw")
                assert heard.split() == [f"entry{number}"], (topic, heard)
            for node in fleet.nodes:
                node.process.terminate()
                assert node.process.wait(60) == 0


sys.exit(run([whichever_node_joins_is_refused_and_told_the_step, the_command_serves_an_old_node_or_tells_the_step,
              a_cluster_starts_again_on_the_same_keys_and_store]))
