# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Two edge nodes (front.c) and a node with the service (service.c). Ann, Bob and a bystander have certificates."""

import asyncio
import contextlib
import json
import os
import shutil
import ssl
import subprocess
import tempfile
from collections.abc import AsyncIterator, Iterator
from pathlib import Path
from typing import Any

from edge_clients import EDGES, Client

SERVICE, SPARE_SERVICE = 2, 3  # The edge nodes are 0 and 1.
USERS = ("ann", "bob", "bystander")
GUEST_PASSWORD = "guest"
GUEST_HASH = "$2b$11$z8CA6niFavkRs2BezzvonOYeVu1h0C2O/RZ4LKEj9YFVKN189HjQO"
ALL_RIGHTS = "publish >\nsubscribe >"


@contextlib.contextmanager
def certificates() -> Iterator[Path]:
    """A folder with an authority, its certificates, an empty CRL, and a CRL that names Bob."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "index").touch()
        Path(folder, "ca.conf").write_text("[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=2\n")
        authority = "ca -config ca.conf -name own -cert ca.pem -keyfile ca.key"
        for words in [*(f"genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-256 -out {name}"
                        for name in ("ca.key", "key.pem")),
                      "req -x509 -key ca.key -subj /CN=authority -out ca.pem",
                      *(f"req -x509 -key key.pem -CA ca.pem -CAkey ca.key -subj /CN={name} -out {name}.pem "
                        f"-addext subjectAltName=DNS:{name}" for name in ("localhost", *USERS)),
                      f"{authority} -gencrl -out crl.pem", f"{authority} -revoke bob.pem",
                      f"{authority} -gencrl -out crl-bob.pem"]:
            subprocess.run(["openssl", *words.split()], cwd=folder, check=True, capture_output=True)
        yield Path(folder)


class Cluster:
    """Its clients use one edge. Each process has its own loopback address, so a node keeps its ports in a restart."""

    def __init__(self, programs: Path, folder: Path, edge: str) -> None:
        self.programs, self.folder, self.edge = programs, folder, edge
        self.host = "127.{}.{}.{}".format(*(os.getpid() | 1 << 23).to_bytes(3, "big"))
        self.nodes: dict[int, asyncio.subprocess.Process] = {}
        self.processes: list[asyncio.subprocess.Process] = []
        self.contexts = {user: ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT) for user in (*USERS, "guest")}
        for user, context in self.contexts.items():
            context.load_verify_locations(folder / "ca.pem")
            if user in USERS:
                context.load_cert_chain(folder / f"{user}.pem", folder / "key.pem")
        self.write_users(ALL_RIGHTS)

    def write_users(self, bobs_rights: str | None) -> None:
        """Writes the NATS users file. None leaves Bob out."""
        rights = {user: ALL_RIGHTS for user in USERS} | {"bob": bobs_rights}
        text = "".join(f"user CN={user}\ncertificate CN={user}\n{own}\n" for user, own in rights.items() if own)
        (self.folder / "users").touch(0o600)
        (self.folder / "users").write_text(f"{text}user guest\npassword {GUEST_HASH}\n")

    def port(self, node: int, listener: str) -> int:
        return 9740 + 10 * node + ["link", *EDGES].index(listener)

    def address(self, node: int, listener: str) -> str:
        return f"{self.host}:{self.port(node, listener)}"

    async def launch(self, program: str, *words: str, log: str = "tools") -> asyncio.subprocess.Process:
        with open(self.folder / f"{log}.log", "a") as errors:
            process = await asyncio.create_subprocess_exec(self.programs / program, *words, cwd=self.folder,
                                                           stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
        self.processes.append(process)
        return process

    async def start(self, node: int) -> None:
        words = [f"--node.bind={self.address(node, 'link')}", f"--admin.socket={self.folder}/{node}.sock",
                 "--dispatchers.threads=2"]
        if node != SERVICE:
            words.append(f"--cluster.seeds={self.address(SERVICE, 'link')}")
        if node < SERVICE:
            for edge in ("endpoint", "nats"):
                words += [f"--{edge}.{option}" for option in (
                    f"address={self.address(node, edge)}", "certificate_file=localhost.pem", "key_file=key.pem",
                    "ca_file=ca.pem", "crl_file=crl.pem")]
            words += ["--nats.users_file=users", "--nats.tls_first=true",
                      "--", self.address(node, "gateway"), self.address(node, "hub")]
        program = "troupe-edges-front" if node < SERVICE else "troupe-edges-service"
        process = self.nodes[node] = await self.launch(program, *words, log=str(node))
        assert process.stdout and await process.stdout.readline() == b"ready\n", self.log(node)

    async def stop(self, node: int) -> bytes:
        """Stops the node in order, and returns its output."""
        self.nodes[node].terminate()
        output, _ = await self.nodes[node].communicate()
        assert self.nodes[node].returncode == 0, self.log(node)
        return output

    def log(self, node: int) -> str:
        return (self.folder / f"{node}.log").read_text(errors="replace")

    async def tool(self, node: int, *words: str) -> Any:
        process = await self.launch("troupe", *words, "--json", f"--socket={self.folder}/{node}.sock")
        return json.loads((await process.communicate())[0])

    async def dial(self, user: str, node: int = 0) -> Client:
        """A client that has not logged in yet."""
        client = EDGES[self.edge]()
        await client.connect((self.host, self.port(node, self.edge)), self.contexts[user])
        return client

    async def connect(self, user: str, node: int = 0) -> Client:
        client = await self.dial(user, node)
        await client.start()
        return client


@contextlib.asynccontextmanager
async def running(programs: Path, keys: Path, edge: str) -> AsyncIterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="troupe-edges-") as folder:
        shutil.copytree(keys, folder, dirs_exist_ok=True)
        cluster = Cluster(programs.resolve(), Path(folder), edge)
        try:
            await cluster.start(SERVICE)
            await asyncio.gather(cluster.start(0), cluster.start(1))
            yield cluster
        finally:
            for process in cluster.processes:
                with contextlib.suppress(ProcessLookupError):
                    process.kill()
                await process.wait()
