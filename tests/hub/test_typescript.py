#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The types of `troupec ts` against a real hub. Each exchange, in JSON and in MessagePack, becomes a line of
TypeScript. tsc must accept all that the hub has accepted or sent, and refuse what the hub has refused."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Iterator

SOURCE = Path(os.environ["TROUPE_SOURCE_DIR"])
sys.path.insert(0, str(SOURCE / "tests" / "support"))
from fleet import free_port, run  # noqa: E402
from mirror import mirror  # noqa: E402
from rawsocket import BINARY, TEXT, RawSocket, check, frame  # noqa: E402
from skips import need, need_module, prefer_python_with  # noqa: E402

CONTRACTS = SOURCE / "tests" / "contracts"
ECHOED = "scalars defaults optionals lists maps tree nothing omit".split()
REF = "#0000000000000001.0000000000000002"
SCALARS = {"truth": True, "u8": 255, "u16": 65535, "u32": 2**32 - 1, "u64": 2**53 - 1, "i8": -128, "i16": -32768,
           "i32": -2**31, "i64": 1 - 2**53, "f32": 0.5, "f64": -1.5e300, "text": "é\n🎭", "bytes": "AAEC", "ref": REF,
           "color": "blue", "point": {"x": 1}}
OPTIONALS = {name: SCALARS[name] for name in "truth i64 f64 text bytes ref color point".split()}
LISTS = {"truths": [False], "numbers": [1, 2], "floats": [1, "NaN"], "texts": [""], "blobs": ["", "AA=="],
         "refs": [REF], "colors": ["red"], "points": [{"x": 1, "y": None}]}
MAPS = {"by_number": {"7": "a", str(2**64 - 1): "b"}, "by_text": {"a b": {"x": 1}}, "by_color": {"red": "green"},
        "by_sign": {"-1": "Infinity", "1": 2.5}}

# The method, and its data. None: the request has no data.
RIGHT = [
    ("scalars", SCALARS), ("scalars", SCALARS | {"u64": str(2**64 - 1), "i64": str(-2**63)}),
    ("scalars", SCALARS | {"u64": "7", "i64": 2**53, "f32": "NaN", "f64": "-Infinity"}),
    ("defaults", None), ("defaults", {"truth": False, "u8": None}),
    ("optionals", None), ("optionals", OPTIONALS), ("optionals", dict.fromkeys(OPTIONALS)),
    ("lists", LISTS), ("lists", dict.fromkeys(LISTS, [])), ("lists", dict.fromkeys(LISTS)),
    ("maps", MAPS), ("maps", dict.fromkeys(MAPS, {})), ("maps", None),
    ("tree", {"name": "a", "left": {"name": "b"}, "children": [{"name": "c"}], "named": {"d": {"name": "d"}}}),
    ("nothing", None), ("nothing", {}), ("omit", {"function": "number", "a1": {"id": 1}, "a_1": {}}),
    ("refuse", {"x": 1}), ("note", {"x": 1}), ("where", None), ("any:a1", {"id": "7"}), ("any:touch", {"id": "k"}),
]
# The third item begins the hub's `problem`. None: the hub refuses for another reason than the message's form.
WRONG = [
    *(("scalars", SCALARS | {name: [1]}, f"{name}: no ") for name in SCALARS),
    *(("scalars", SCALARS | {name: None}, f"{name}: missing") for name in SCALARS),
    *(("scalars", SCALARS | {name: "x"}, f"{name}: no ") for name in ("truth", "u8", "u64", "f64", "point")),
    *(("scalars", SCALARS | {name: 1}, f"{name}: no ") for name in ("truth", "text", "bytes", "ref", "color")),
    *(("lists", {name: [None]}, f"{name}[0]: no ") for name in LISTS),
    ("scalars", None, "truth: missing"), ("scalars", SCALARS | {"point": {"y": 1}}, "point.x: missing"),
    ("maps", {"by_number": {"x": "a"}}, "by_number[0]: no u64"), ("maps", {"by_sign": {"x": 1}}, "by_sign[0]: no i8"),
    ("maps", {"by_text": [1]}, "by_text: no map"), ("tree", {"name": "a", "left": {}}, "left.name: missing"),
    ("optionals", {"color": "pink"}, None), ("maps", {"by_color": {"pink": "red"}}, None),
    ("any:a1", {"id": 7}, None), ("any:touch", None, None), ("scalar", SCALARS, None),
]

HEAD = """import { HubClient } from "./client.js";
import type { Actions, Broadcasts, Errors, Kinds } from "./mirror.troupe.js";

const hub = new HubClient<Actions, Broadcasts>({ url: "/" });
declare function is<Type>(value: Type): void;
declare const word: string;

// An answer can be sent again, and a pattern covers names that are made at run time.
hub.request("mirror.echo:maps", await hub.request("mirror.echo:maps"));
hub.subscribe(`a.${word}.b.${word}`, (data) => is<Kinds.Point>(data));
hub.subscribe("a.x.b.y", (data) => is<Kinds.Tree>(data));
hub.subscribe(`$\\`\\\\*.${word}`, () => {});
hub.subscribe("moved", ({ x }) => x);
"""
# The hub would refuse these only when they run, or stay silent.
MISTAKES = [
    'hub.request("mirror.echo:note", { x: 1, z: 1 })', 'hub.request("mirror.echo:nothing", { z: 1 })',
    'hub.request("mirror.echo:where", { z: 1 })', 'hub.request("mirror.keyed:touch")',
    '(await hub.request("mirror.echo:where")).txt', '(await hub.request("mirror.echo:nothing")).z',
    '(await hub.request("mirror.echo:lists")).texts.length', '(await hub.request("mirror.echo:defaults")).u64 * 2',
    'hub.subscribe("echo.trees", () => {})', 'hub.subscribe("a.x.c.y", () => {})', 'hub.subscribe("moves.x", () => {})',
    'hub.subscribe("echo.tree", ({ nam }) => nam)',
]


class Client(RawSocket):
    def __init__(self, port: int, encoding: str) -> None:
        super().__init__(("127.0.0.1", port))
        self.msgpack = need_module("msgpack") if encoding == "msgpack" else None
        self.open("/", {"Sec-WebSocket-Protocol": f"troupe.{encoding}"})

    def exchange(self, method: str, data: Any, is_echoed: bool) -> tuple[str, dict[str, Any], dict[str, Any] | None]:
        """Returns the request as TypeScript, the answer and the broadcast."""
        action = method if ":" in method else f"mirror.echo:{method}"
        request = {"id": "1", "action": action} | ({} if data is None else {"data": data})
        self.write(frame(BINARY, self.msgpack.packb(request)) if self.msgpack else frame(TEXT, json.dumps(request)))
        heard = [(self.msgpack.unpackb if self.msgpack else json.loads)(self.receive()) for _ in range(1 + is_echoed)]
        by_id = {envelope["id"]: envelope for envelope in heard}
        arguments = json.dumps([action] if data is None else [action, data])[1:-1]
        return f"hub.request({arguments})", by_id["1"], by_id.get("@")


def literal(envelope: dict[str, Any]) -> str:
    return json.dumps(envelope["data"]) if "data" in envelope else "undefined"


def statements(client: Client) -> Iterator[str]:
    for method, data in RIGHT:
        request, answer, broadcast = client.exchange(method, data, method in (*ECHOED, "any:a1"))
        check(answer.get("error"), "mirror.refused" if method == "refuse" else None, request)
        if "error" in answer:
            yield f'{request}; is<Errors["{answer["error"]}"]>({literal(answer)});'
        else:
            yield f"{request}.then((answer) => {{ answer = {literal(answer)}; }});"
        if broadcast:
            yield f'hub.subscribe("{broadcast["action"]}", (data) => {{ data = {literal(broadcast)}; }});'
    for method, data, problem in WRONG:
        request, answer, _ = client.exchange(method, data, False)
        assert "error" in answer and answer.get("problem", "").startswith(problem or ""), (request, answer)
        yield f"// @ts-expect-error\n{request};"


def the_types_match_what_a_hub_sends_and_accepts() -> None:
    exposed = "--service echo --service keyed --name any --key-member id --topic echo.a1 --message a1 " \
        "--topic a.*.b.> --message kinds.point --topic a.x.b.y --message kinds.tree --topic $`\\*.* " \
        "--topic moves.> --action moved --message kinds.point".split()
    for name in ECHOED:
        exposed += ["--topic", f"echo.{name}", "--message", name if name == "omit" else f"kinds.{name}"]
    lines = [HEAD, *(f"// @ts-expect-error\n{mistake};" for mistake in MISTAKES)]
    port = free_port()
    with mirror(f"127.0.0.1:{port}"):
        for encoding in "json", "msgpack":
            with Client(port, encoding) as client:
                lines += statements(client)
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([os.environ["TROUPEC"], "ts", "--out", folder, "--import", CONTRACTS,
                        CONTRACTS / "mirror" / "mirror.troupe", *exposed], check=True)
        shutil.copy(SOURCE / "clients" / "js" / "index.d.ts", f"{folder}/client.d.ts")
        Path(folder, "main.ts").write_text("\n".join(lines))
        done = subprocess.run([need("tsc"), "--strict", "--noEmit", "--skipDefaultLibCheck", "--target", "es2022",
                               "--module", "es2022", "main.ts"], cwd=folder, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr


if __name__ == "__main__":
    prefer_python_with("msgpack")
    sys.exit(run([the_types_match_what_a_hub_sends_and_accepts]))
