# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The client of `troupec ts --nats`: Node.js runs it as it is, and tsc finds a user's mistakes."""

import os
import pathlib
import shutil
import subprocess

from harness import (ACTORS, HERE, PROGRAMS, SCRATCH, WAIT_S, Client, NatsServer, Node, equal, run, scratch_file, skips,
                     until)

SOURCE = pathlib.Path(HERE).parent.parent
FOLDER = pathlib.Path(SCRATCH.name, "client")
USERS = """
user trader
    token trader
    publish >
    subscribe _INBOX_trader.> px.> jobs
    allow-type market.order market.fill market.tick
user guest
    token guest
    publish m.> px.> troupe.call.desk.front.knock
    subscribe _INBOX.>
"""
EXPOSED = ["--service", "desk.front", "--methods", "who repeat knock shout watch",
           *"--topic m.wrong --message market.order --reply market.tick".split(),
           *"--topic m.* --message market.order --reply market.fill".split(),
           *"--topic jobs --message market.order --reply market.fill".split(),
           *"--topic px.special --message market.fill --topic px.$(a)/.* --message market.fill".split(),
           *"--topic px.> --message market.tick".split()]


def generate():
    if not (packages := SOURCE / "examples/nats/node_modules").joinpath("installed.json").exists():
        raise skips.Skip("npm's NATS client is not installed")
    FOLDER.mkdir()
    (FOLDER / "node_modules").symlink_to(packages)
    (FOLDER / "package.json").write_text('{"type": "commonjs"}')  # As `npm init` writes it.
    (FOLDER / "all.troupe").write_text('contract all;\nimport "desk.troupe";\nimport "market.troupe";\n')
    (FOLDER / "empty.troupe").write_text("contract empty;\n")
    for contract, exposed in ("all.troupe", EXPOSED), ("empty.troupe", []):
        subprocess.run([os.environ["TROUPEC"], "ts", "--nats", "--import", f"{HERE}/programs", FOLDER / contract,
                        *exposed], check=True)
    shutil.copy(f"{HERE}/programs/typed.mts", FOLDER)
    return ()


def run_client(server):
    return subprocess.run([skips.need("node"), "typed.mts", f"127.0.0.1:{server.port}"], cwd=FOLDER, text=True,
                          capture_output=True, timeout=3 * WAIT_S)


def test_the_client_uses_topics_requests_and_services():
    market = Node(program=[os.path.join(PROGRAMS, "troupe-nats-market")], seed=True, listens=False)
    Node(program=ACTORS, seed=market, listens=False)
    edge = Node(seed=market, users_file=scratch_file(USERS))
    probe = Client(edge, auth_token="guest")
    until(lambda: not probe.request("m.probe").headers and probe.request("troupe.call.desk.front.knock").body)
    done = run_client(edge)
    equal((done.stdout, done.stderr), ("done\n", ""))


def test_the_client_refuses_a_server_without_types():
    assert "the server takes no typed messages" in run_client(NatsServer()).stderr


def test_tsc_accepts_the_client_and_finds_mistakes():
    if not (tools := SOURCE / "scripts/lint/node_modules").joinpath("installed.json").exists():
        raise skips.Skip("`scripts/check javascript` has not installed tsc")
    done = subprocess.run([tools / ".bin/tsc", "--noEmit", "--strict", "--skipLibCheck", "--erasableSyntaxOnly",
                           "--verbatimModuleSyntax", "--noUnusedLocals", "--noImplicitOverride",
                           "--allowImportingTsExtensions", "--target", "esnext", "--module", "nodenext", "--typeRoots",
                           tools / "@types", "--types", "node", "typed.mts", "empty.troupe.mts"],
                          cwd=FOLDER, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


run(globals(), generate)
