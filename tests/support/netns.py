# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Namespaces that each have a network of their own, joined by a bridge, and cuts between them.

    namespace 0 --veth--+
    namespace 1 --veth--+-- bridge, in a namespace of its own
    namespace 2 --veth--+

A cut is a rule of nft in one namespace: packets from and to some others are dropped, and nobody is told.
It needs root, or a system that lets users have namespaces in which they are root."""

import contextlib
import ctypes
import os
import shutil
import subprocess
import sys

os.environ["PATH"] += ":/usr/sbin"  # nft is there, and only root has that folder in its path.

# Starts what follows as the root of a namespace of users.
AS_ROOT = ["unshare", "--user", "--map-root-user"]


def command(*words, **options):
    subprocess.run([str(word) for word in words], check=True, capture_output=True, **options)


def switch_to(namespace):
    if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0) != 0:
        raise OSError(ctypes.get_errno(), "setns")


class Network:
    """As many namespaces as asked for; the one of index i is 10.97.0.i+1."""

    def __init__(self, count):
        self.names = [f"troupe{os.getpid()}-{i}" for i in range(count)]
        self.bridge = f"troupe{os.getpid()}-b"

    def __enter__(self):
        try:
            self.make()
        except BaseException:
            self.__exit__()
            raise
        return self

    def make(self):
        command("ip", "netns", "add", self.bridge)
        command("ip", "-n", self.bridge, "link", "add", "bridge0", "type", "bridge")
        command("ip", "-n", self.bridge, "link", "set", "bridge0", "up")
        for i, name in enumerate(self.names):
            command("ip", "netns", "add", name)
            command("ip", "link", "add", "eth0", "netns", name, "type", "veth", "peer", "name",
                    f"port{i}", "netns", self.bridge)
            command("ip", "-n", self.bridge, "link", "set", f"port{i}", "master", "bridge0", "up")
            command("ip", "-n", name, "addr", "add", f"{self.host(i)}/24", "dev", "eth0")
            command("ip", "-n", name, "link", "set", "eth0", "up")
            command("ip", "-n", name, "link", "set", "lo", "up")

    def __exit__(self, *_):
        for name in [*self.names, self.bridge]:
            subprocess.run(["ip", "netns", "del", name], capture_output=True, check=False)

    @staticmethod
    def host(index):
        return f"10.97.0.{index + 1}"

    @contextlib.contextmanager
    def inside(self, index):
        """Until the end of the block, the calling thread's new sockets and processes are in that namespace."""
        with open("/proc/thread-self/ns/net", "rb") as own, open(f"/run/netns/{self.names[index]}", "rb") as other:
            switch_to(other)
            try:
                yield
            finally:
                switch_to(own)

    @contextlib.contextmanager
    def cut(self, index, others):
        """Drops what goes between one and others, until the end of the block."""
        hosts = "{ " + ", ".join(self.host(other) for other in others) + " }"
        rules = f"""table ip cut {{
            chain input {{ type filter hook input priority 0; ip saddr {hosts} drop; }}
            chain output {{ type filter hook output priority 0; ip daddr {hosts} drop; }}
        }}"""
        nft = ["ip", "netns", "exec", self.names[index], "nft"]
        command(*nft, "-f", "-", input=rules.encode())
        yield
        command(*nft, "delete", "table", "ip", "cut")


def can_be_root():
    """Whether AS_ROOT works."""
    return (shutil.which("unshare") is not None and
            subprocess.run([*AS_ROOT, "true"], capture_output=True, check=False).returncode == 0)


def enter():
    """Without root, starts this program anew as the root of namespaces of its own, where that is allowed."""
    if os.geteuid() == 0 or shutil.which("ip") is None or not can_be_root():
        return
    prepare = 'mount -t tmpfs tmpfs /run && ip link set lo up && exec "$@"'
    os.execvp(AS_ROOT[0], [*AS_ROOT, "--net", "--mount", "sh", "-c", prepare, "sh", sys.executable,
                           *sys.argv])


def why_not():
    """Why namespaces can't be had; None when they can."""
    for tool in ("ip", "nft"):
        if shutil.which(tool) is None:
            return f"{tool} is not installed"
    try:
        with Network(1) as network, network.cut(0, [1]):
            return None
    except subprocess.CalledProcessError as error:
        return error.stderr.decode(errors="replace").strip().replace("\n", " ")
