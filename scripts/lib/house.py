# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The house rules that no ready tool knows: heads and guards of files, arrows between rooms, cycles,
owners of foreign libraries, forbidden calls, lengths, counts of parameters, repeated tags, crowded folders, and that
the exported symbols are the declared ones.

    house.py [--knots]       all rules on the tree; --knots names modules that need one another
    house.py symbols FILE    FILE lists the exported symbols
"""

import collections
import functools
import json
import pathlib
import re
import subprocess
import sys

from core_interface import check_core_interface
from layers import BELOW, find_cycles, layer_of
from refusals import check_refusals

# Foreign headers and the only places that may include them.
FOREIGN = [
    (r"zmq\.h", r"src/net/link/|src/testkit/(connection|fake_zmq)\.c|bench/|tests/"),
    (r"openssl/", r"src/layers/gateway/(tls/|websocket/websocket_handshake)|src/layers/gateway/connector/client_socket\.c|"
                  r"src/net/link/(keys/|direct/direct\.c)|bench/|tests/"),
    (r"msgpack", r"src/base/(un)?pack\.c|src/layers/protocol/msgpack_body\.c|tests/|bench/"),
    (r"zlib\.h", r"src/layers/gateway/websocket/deflate\.c|tests/"),
    (r"llhttp\.h", r"src/layers/gateway/websocket/http\.c|src/layers/modules/trace/answer\.c"),
    (r"hiredis/", r"src/layers/hub/backplane/redis_connection\.c|bench/|tests/"),
    (r"sqlite3\.h", r"src/layers/store/sqlite/|bench/|tests/"),
    (r"libpq-fe\.h", r"src/layers/store/postgres/|bench/|tests/"),
    (r"nats/nats\.h", r"examples/nats_backplane/|bench/peers/|tests/nats/"),
    (r"crypt\.h", r"src/layers/nats/users\.c"),
    (r"zenoh\.h", r"bench/peers/"),
    (r"uthash\.h", r"src/base/table\.h"),
    (r"libfyaml\.h", r"src/node/"),
    (r"cjson/", r"src/node/|src/layers/(protocol|modules/trace)/|tools/|bench/|tests/|examples/"),
    (r"troupe/troupe\.h", r"examples/|tests/|tools/|bench/|include/troupe/cpp/|README"),
]

FUNCTION_LINES_MAX = 70
FILE_LINES_MAX = 800
HEADER_LINES_MAX = 300
# These headers hold one table and no declarations, so they have the limit of a source.
TABLE_HEADERS = {"src/node/config/option_table.h"}
PARAMETERS_MAX = 6
# On the path of every message: a struct of options would have to be filled for each.
PARAMETERS_ALLOWED = {"troupe_ask", "troupe_inbox_ask", "troupe_port_tell", "troupe_entity_ask", "troupe_producer_ask",
                      "troupe_producer_ask_with", "troupe_inbox_ask_with", "troupe_inbox_entity_ask_with",
                      "troupe_inbox_tell_with_headers", "troupe_inbox_reply_with_headers",
                      "troupe_inbox_entity_tell_with_headers",
                      "troupe_inbox_entity_ask", "troupe_timer_repeat",
                      "troupe_request", "troupe_inbox_request", "troupe_port_publish_with",
                      "troupe_port_publish_confirmed", "troupe_port_history_append", "troupe_port_request",
                      "tls_on_message"}  # OpenSSL says what it is called with.
# Headers never include one another in a circle. Sources of one room may: a dispatcher runs activations,
# which spawn, which asks the dispatcher. This is how many modules do; it may sink, never rise.
KNOTTED_MODULES_MAX = 57
FOLDER_FILES_MAX = 25
FLAT_FOLDERS = {"src/base", "src/contract", "src/layers/protocol"}

# Calls that the library makes in one place at most: the door to the allocator, the clocks, the seeded
# randomness, the start of threads; and those that no library should make.
CALLS = re.compile(
    r"(?<![\w.>])(malloc|calloc|realloc|free|strdup|strndup|asprintf|posix_memalign|aligned_alloc|"
    r"printf|puts|perror|exit|_exit|abort|signal|sigaction|rand|srand|random|time|gettimeofday|"
    r"clock_gettime|sleep|usleep|nanosleep|strtok|strerror|localtime|gmtime|setenv|putenv|"
    r"pthread_create)\s*\(")
CALLS_ALLOWED = r"src/base/(memory|assert|clock|thread)\.c|src/testkit/world\.c|src/node/program/program\.c"

INCLUDE = re.compile(r'^\s*#\s*include\s+([<"])([^>"]+)[>"]', re.M)


def files(*folders):
    found = []
    for folder in folders:
        root = pathlib.Path(folder)
        found += [p for p in root.rglob("*.[ch]")] + [p for p in root.rglob("*.[ch]pp")]
    return sorted(found)


def include_name(path: pathlib.Path, root: str) -> str:
    """The name under which a file is included. The optional layers have an include folder of their own."""
    return str(path.relative_to(root)).removeprefix("layers/")


def guard_of(path):
    parts = path.parts
    parts = parts[2:] if parts[0] == "include" else parts[1:]
    if parts[0] in ("net", "layers"):
        parts = parts[1:]
    return "TROUPE_" + re.sub(r"[^A-Z0-9]", "_", "_".join(parts).upper())


def check_heads(errors):
    for path in files("include", "src", "tools", "bench", "tests", "examples", "clients/python/native"):
        if "golden" in path.parts:
            continue  # Generated, as users have it.
        text = path.read_text()
        lines = text.split("\n")
        if "SPDX-FileCopyrightText:" not in lines[0] or "SPDX-License-Identifier:" not in lines[1]:
            errors.append(f"{path}: the first two lines must be the SPDX lines")
        if path.suffix in (".h", ".hpp") and path.parts[0] in ("include", "src"):
            guard = guard_of(path)
            if f"#ifndef {guard}\n#define {guard}\n" not in text:
                errors.append(f"{path}: the guard must be {guard}")


def check_own_headers(errors):
    """A source includes its own header first: that shows that the header compiles alone."""
    for path in files("src"):
        header = include_name(path.with_suffix(".h"), "src")
        if path.suffix == ".c" and path.with_suffix(".h").exists():
            first = INCLUDE.search(path.read_text())
            if first is None or first.group(2) != header:
                errors.append(f'{path}: includes "{header}" first')


def check_arrows(errors):
    for path in files("src"):
        room = layer_of(path)
        if room is None:
            errors.append(f"{path}: in no room of the house")
            continue
        for kind, name in INCLUDE.findall(path.read_text()):
            target = layer_of(name)
            if kind == '"' and target is None:
                errors.append(f'{path}: "{name}" is to be named by its room')
            if kind == '"' and target not in (room, None) and target not in BELOW[room]:
                errors.append(f"{path}: {room} must not include {target} ({name})")
        if room == "node" and re.search(r"[>.](of_)?modules\.\w", strip(path.read_text())):
            errors.append(f"{path}: only src/layers/modules may use the fields of modules")


def check_foreign(errors):
    for path in files("include", "src", "tools", "bench", "tests", "examples"):
        for _, name in INCLUDE.findall(path.read_text()):
            for header, places in FOREIGN:
                if re.match(header, name) and not re.match(places, str(path)):
                    errors.append(f"{path}: {name} belongs to {places}")
                    break


def strip(text):
    """The text without comments and strings; lines keep their numbers."""
    def blank(match):
        return "\n" * match.group(0).count("\n")

    return re.sub(r'/\*.*?\*/|"(?:\\.|[^"\\\n])*"', blank, text, flags=re.S)


def check_calls(errors):
    for path in files("src"):
        if re.match(CALLS_ALLOWED, str(path)):
            continue
        for number, line in enumerate(strip(path.read_text()).split("\n"), 1):
            for name in CALLS.findall(line):
                errors.append(f"{path}:{number}: {name}() is not for this file")
            if re.search(r"\bstrn?casecmp\(", line):
                errors.append(f"{path}:{number}: use base/ascii.h, which ignores the program's locale")
            if re.search(r"atomic_fetch_sub\w*\(.*refs, .*\) [=!<>]", line):
                errors.append(f"{path}:{number}: use trp_refs_drop, which ThreadSanitizer sees")


def check_tags(errors: list[str]) -> None:
    """A struct, union or enum tag has one meaning, so that a search or a debugger finds the right type."""
    places: dict[str, list[str]] = {}
    for path in files("include", "src"):
        if path.suffix == ".hpp":
            continue  # Its types are in a namespace.
        for tag in re.findall(r"\b(?:struct|union|enum) (\w+) \{", strip(path.read_text())):
            places.setdefault(tag, []).append(str(path))
    errors += [f"{tag} is defined more than once: {' '.join(paths)}" for tag, paths in places.items() if len(paths) > 1]


def check_folders(errors: list[str]) -> None:
    for folder, count in collections.Counter(str(path.parent) for path in files("src")).items():
        if count > FOLDER_FILES_MAX and folder not in FLAT_FOLDERS:
            errors.append(f"{folder}: {count} files, the limit is {FOLDER_FILES_MAX}")


def module_of(name):
    return re.sub(r"\.[ch]$", "", name)


def read_graph(root, prefix, pattern="*.[ch]"):
    """Modules (pairs of .c and .h) and the modules that they include; only those of their headers with
    the pattern *.h."""
    graph = {}
    known = {include_name(path, prefix) for path in files(root)}
    for path in files(root):
        if not path.match(pattern):
            continue
        module = module_of(include_name(path, prefix))
        wanted = graph.setdefault(module, set())
        for _, name in INCLUDE.findall(path.read_text()):
            if name in known and module_of(name) != module:
                wanted.add(module_of(name))
    return graph


def check_cycles(errors):
    for root, prefix in (("src", "src"), ("include", "include"), ("bench", "bench")):
        for cycle in find_cycles(read_graph(root, prefix, "*.h")):
            errors.append(f"{root}: these headers include one another: {' '.join(cycle)}")
    graph = read_graph("src", "src")
    knots = find_cycles(graph)
    knotted = sum(len(knot) for knot in knots)
    print(f"house: {len(graph)} modules, {knotted} of them in {len(knots)} knots")
    if "--knots" in sys.argv:
        for knot in knots:
            print(" ".join(knot))
    if knotted > KNOTTED_MODULES_MAX:
        errors.append(f"src: {knotted} modules need one another in a circle (their sources counted), "
                      f"the bound is {KNOTTED_MODULES_MAX}: house.py --knots shows them")


def read_functions():
    command = ["ctags", "--languages=C", "--kinds-C=f", "--fields=+neS", "--output-format=json",
               "-f", "-"]
    paths = [str(p) for p in files("src", "tools", "bench", "tests", "clients/python/native") if p.suffix == ".c"]
    out = subprocess.run(command + paths, check=True, capture_output=True, text=True).stdout
    return [json.loads(line) for line in out.splitlines() if line.startswith("{")]


def count_parameters(signature):
    depth, count = 0, 1
    for char in signature.strip()[1:-1]:
        depth += char == "("
        depth -= char == ")"
        count += char == "," and depth == 0
    return count


@functools.cache
def code_lines(path: str) -> list[bool]:
    """Whether each line holds code. The limits ignore comments and blank lines, so that no reason is cut to fit."""
    def blank_comment(match: re.Match[str]) -> str:
        return "\n" * match[0].count("\n") if match[0].startswith("/") else match[0]

    tokens = r'''/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\])\''''
    text = re.sub(tokens, blank_comment, pathlib.Path(path).read_text(), flags=re.S)
    return [bool(line.strip()) for line in text.split("\n")]


def check_lengths(errors):
    lengths = []
    for function in read_functions():
        if "end" not in function:
            continue
        lines = sum(code_lines(function["path"])[function["line"] - 1:function["end"]])
        place = f"{function['path']}:{function['line']}: {function['name']}"
        if function["path"].startswith("src/"):
            lengths.append(lines)
        if lines > FUNCTION_LINES_MAX:
            errors.append(f"{place} has {lines} lines of code, more than {FUNCTION_LINES_MAX}")
        parameters = count_parameters(function.get("signature", "()"))
        if parameters > PARAMETERS_MAX and function["name"] not in PARAMETERS_ALLOWED:
            errors.append(f"{place} has {parameters} parameters, more than {PARAMETERS_MAX}")
    for path in files("include", "src", "tools", "bench", "tests"):
        count = sum(code_lines(str(path)))
        is_inner_header = path.suffix == ".h" and path.parts[0] != "include" and str(path) not in TABLE_HEADERS
        limit = HEADER_LINES_MAX if is_inner_header else FILE_LINES_MAX
        if count >= limit and path.parts[0] != "tests":
            errors.append(f"{path}: {count} lines of code, the bound is {limit}")
    lengths.sort()
    if lengths:
        print(f"house: {len(lengths)} functions, median {lengths[len(lengths) // 2]} lines, "
              f"90 % within {lengths[len(lengths) * 9 // 10]}, longest {lengths[-1]}")


def check_symbols(path):
    exported = set(pathlib.Path(path).read_text().split())
    declared = set()
    for header in files("include"):
        if header.name == "testkit.h":
            continue  # Its functions are in libtroupe-sim.
        text = re.sub(r"/\*.*?\*/", "", header.read_text(), flags=re.S)
        text = re.sub(r"^[ \t]*#(?:.*\\\n)*.*$", "", text, flags=re.M)
        for match in re.finditer(r"TROUPE_API\b([^;{]*)[;{]", text):
            names = re.findall(r"\b(troupe_[a-z0-9_]+)\s*(?:\(|$|\[)", match.group(1))
            declared.add(names[0] if names else match.group(1).split()[-1])
    declared -= {"troupe_sqlite_create", "troupe_postgres_create"}  # Each engine is a library of its own.
    errors = [f"{name} is exported but no public header declares it" for name in exported - declared]
    errors += [f"{name} is declared but not exported" for name in declared - exported]
    return errors


def main():
    errors = []
    if len(sys.argv) == 3 and sys.argv[1] == "symbols":
        errors = check_symbols(sys.argv[2])
    else:
        for check in (check_heads, check_own_headers, check_arrows, check_foreign, check_calls, check_cycles,
                      check_lengths, check_tags, check_folders, check_core_interface, check_refusals):
            check(errors)
    for error in errors:
        print(error)
    return 1 if errors else 0


sys.exit(main())
