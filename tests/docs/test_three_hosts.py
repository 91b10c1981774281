#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The six steps of the cluster guide work in network namespaces, and a guest joins from a fourth with seeds alone."""

import contextlib
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE = Path(os.environ["TROUPE_SOURCE_DIR"])
sys.path.insert(0, str(SOURCE / "tests/support"))
import netns  # noqa: E402
from fleet import SLOWNESS, run  # noqa: E402
from skips import Skip  # noqa: E402


def three_hosts_and_a_guest_share_one_key() -> None:
    if problem := netns.why_not():
        raise Skip(problem)
    steps = (SOURCE / "docs/operate/cluster.md").read_text().split("## On three hosts")[1].split("\n#")[0]
    steps = re.sub(r"10\.0\.0\.(\d)", lambda host: netns.Network.host(int(host[1]) - 1), steps)
    keygen, check, server, members = re.findall(r"^    \$ troupe (.*?)(?: 2>.*)?$", steps, re.M)
    with tempfile.TemporaryDirectory() as folder, netns.Network(4) as network, contextlib.ExitStack() as stack:
        def start(host: int, words: str) -> subprocess.Popen[str]:
            Path(folder, str(host)).mkdir(exist_ok=True)
            words = words.replace(f"bind={network.host(0)}", f"bind={network.host(host)}")
            process = stack.enter_context(subprocess.Popen(
                ["ip", "netns", "exec", network.names[host], os.environ["TROUPE_TOOL"], *words.split()], cwd=folder,
                env={**os.environ, "XDG_RUNTIME_DIR": f"{folder}/{host}"}, text=True, stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT))
            stack.callback(process.kill)
            return process

        def output(host: int, words: str, code: int = 0) -> str:
            process = start(host, words)
            text = process.communicate(timeout=40 * SLOWNESS)[0]
            assert process.returncode == code, text
            return text

        output(0, keygen)
        Path(folder, "shop.yaml").write_text(steps.split("```yaml")[1].split("```")[0])
        for host in range(3):
            output(host, check)
            start(host, server)
        assert "need keys" in output(3, f"node --cluster.guest=true --cluster.seeds={network.host(0)}:7001", 1)
        for host in range(3):
            output(host, "ping --up --timeout 30s")
        assert output(3, "members --config shop.yaml --timeout 30s").count(" up ") == 3
        start(3, "node --config shop.yaml --cluster.guest=true")
        assert output(3, "ping --up --timeout 30s").startswith(network.host(3))
        assert '"encrypted":true' in output(3, "info --json")
        listed = output(3, members)
        assert all(network.host(host) in listed for host in range(4)), listed


if __name__ == "__main__":
    netns.enter()
    sys.exit(run([three_hosts_and_a_guest_share_one_key]))
