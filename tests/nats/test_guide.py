# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The producers and workers of the NATS guide and of examples/nats/README.md, and each library's stream calls."""

import glob
import importlib.util
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from harness import (HERE, NATS_ROOT, SCRATCH, WAIT_S, Client, Node, build_go, equal, jetstream_server, run,
                     scratch_file, skips, start, until)

SOURCE = pathlib.Path(HERE).parent.parent
PAGES = "".join((SOURCE / page).read_text() for page in ("docs/guide/nats.md", "examples/nats/README.md"))
GUIDE = dict(re.findall(r"^`(\w+\.\w+)`:\n\n```\w+\n(.*?)^```", PAGES, re.M | re.S))


def c_flags():
    """A newer libnats needs its own C library and loader."""
    if not NATS_ROOT:
        if subprocess.run([skips.need("pkg-config"), "--exists", "libnats"]).returncode != 0:
            raise skips.Skip("libnats is not installed")
        return ["-lnats"]
    loader = glob.glob(f"{NATS_ROOT}/usr/lib/*/ld-linux*.so.*")[0]
    folder = os.path.dirname(loader)
    return [f"--sysroot={NATS_ROOT}", f"-B{folder}", f"-L{folder}", f"-Wl,-rpath-link,{folder}", "-lnats",
            f"-Wl,--dynamic-linker={loader},--disable-new-dtags,-rpath={folder}"]


def build(name, text):
    """Returns the command that runs the program."""
    source = pathlib.Path(tempfile.mkdtemp(dir=SCRATCH.name), name)
    source.write_text(text)
    program = source.with_suffix("")
    if source.suffix == ".py":
        if not importlib.util.find_spec("nats"):
            raise skips.Skip("Debian has no package of nats-py; this case runs if Python can import it")
        return [sys.executable, source]
    if source.suffix == ".go":
        return [build_go(source, program, "nats.go/jetstream")]
    if source.suffix == ".c":
        subprocess.run(["cc", "-Wall", "-Wextra", "-Werror", "-o", program, source, *c_flags()], check=True)
        return [program]
    if not (packages := SOURCE / "examples/nats/node_modules").joinpath("installed.json").exists():
        raise skips.Skip("npm's NATS client is not installed")
    source.with_name("node_modules").symlink_to(packages)
    return [skips.need("node"), source]


def check_guide(suffix):
    node = Node(f"--store.url={scratch_file()}.db")
    producer, worker = (build(name, GUIDE[name].replace("127.0.0.1:4222", f"127.0.0.1:{node.port}"))
                        for name in ("producer" + suffix, "worker" + suffix))
    for _ in range(2):
        equal(subprocess.check_output(producer, text=True, timeout=WAIT_S), "stored as 1\n")
    client = Client(node)
    for lines in ["1: two coffees", "2: tea"], ["3: tea"]:  # The second worker goes on behind the first.
        output = pathlib.Path(scratch_file())
        with output.open("w") as file:
            process = start(worker, stdout=file)
        until(lambda: client.api("CONSUMER.INFO.orders.billing").get("num_waiting"))
        client.request("troupe.append.orders", "tea")
        until(lambda: output.read_text().splitlines() == lines)
        until(lambda: client.api("CONSUMER.INFO.orders.billing")["num_ack_pending"] == 0)
        process.kill()
        until(lambda: client.api("CONSUMER.INFO.orders.billing")["num_waiting"] == 0)


def check_streams(suffix):
    command = build("manage." + suffix, pathlib.Path(HERE, "programs", "manage." + suffix).read_text())
    for server in jetstream_server(), Node(f"--store.url={scratch_file()}.db", allow_delete="true"):
        equal(subprocess.check_output([*command, f"127.0.0.1:{server.port}"], text=True, timeout=WAIT_S).splitlines(),
              ["state 1 1", f"name {suffix}", f"listed {suffix} 1", "deleted"])


def test_python():
    check_guide(".py")


def test_go():
    check_guide(".go")
    check_streams("go")


def test_node():
    check_guide(".mjs")
    check_streams("mjs")


def test_c():
    check_guide(".c")
    check_streams("c")


run(globals())
