#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A C++ library that is built with the headers of a release since 0.4.0 shares objects with code of today's headers.

A changed layout need not crash a test, so the debug information of both builds is compared too."""

import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
BUILD = Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
sys.path.insert(0, str(SOURCE / "tests" / "support"))
from fleet import run  # noqa: E402
from skips import Skip, need  # noqa: E402

COMMITS = [path.read_text().strip() for path in sorted(HERE.glob("*/commit"))][3:]
GENERATED = "tests/contracts/golden"  # The output of that tree's troupec.
CLASSES = ("class_type", "structure_type", "union_type")


def output(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, cwd=WORK).stdout


@functools.cache
def release(commit):
    try:
        output("git", "-C", SOURCE, "archive", f"--prefix={commit}/", "-o", WORK / "tar", commit, "include", GENERATED)
    except (subprocess.CalledProcessError, FileNotFoundError):
        raise Skip(f"the git history with commit {commit} is missing") from None
    output("tar", "-xf", "tar")
    return WORK / commit


@functools.cache
def compiled(tree, source=HERE / "programs" / "sharing.cpp"):
    own, other = ("today", "released") if tree == SOURCE else ("released", "today")
    output(need("g++"), "-std=c++20", "-g", "-fno-eliminate-unused-debug-types", "-femit-class-debug-always", "-fPIC",
           f"-I{tree}/include", f"-I{tree}/{GENERATED}", f"-DSELF={own}", f"-DOTHER={other}", "-c", source,
           "-o", f"{own}-{tree.name}.o")
    return f"{own}-{tree.name}.o"


def debug_entries(file):
    """{offset: attributes} of the DWARF entries. Each gets its `tag`, its qualified name `path`, and `children`."""
    entries, parents = {}, [{"path": "", "children": []}]
    for depth, offset, tag, name, value in re.findall(
            r"^ <(\d+)><(\w+)>.*DW_TAG_(\w+)|^ +<\w+> +DW_AT_(name|type|byte_size|data_member_location|data_bit_offset|"
            r"vtable_elem_location|linkage_name) *: (?:\(indirect.*?\): )?(.*)", output("readelf", "-wi", file), re.M):
        if tag:
            entry = entries[f"<0x{offset}>"] = {"tag": tag, "path": "", "children": []}
            parents[int(depth) + 1:] = [entry]
            parents[-2]["children"].append(entry)
        else:
            entry[name] = value
            if name == "name" and len(parents) > 2:
                entry["path"] = f"{parents[-2]['path']}::{value}"
    return entries


@functools.cache
def layouts(file):
    """{name: description} of the classes in `troupe`, and of the types of its functions and variables."""
    def type_of(entry):
        used = entries.get(entry.get("type"), {"tag": "void"})
        if used["tag"] in ("typedef", "const_type"):
            return type_of(used)
        return used.get("path") or used["tag"], used.get("byte_size")

    entries, found = debug_entries(file), {}
    for entry in entries.values():
        if not entry["path"].startswith("::troupe::") or "lambda" in entry["path"]:
            continue
        if entry["tag"] in CLASSES and "byte_size" in entry:
            found[entry["path"]] = [entry["byte_size"], *(
                (child.get("name"), child[place], *type_of(child)) for child in entry["children"]
                for place in ("data_member_location", "data_bit_offset", "vtable_elem_location") if place in child)]
        elif "linkage_name" in entry:
            parameters = [child for child in entry["children"] if child["tag"] == "formal_parameter"]
            found[entry["linkage_name"]] = [type_of(part) for part in (entry, *parameters)]
    return found


def breaks(tree, commit, *source):
    old, new = layouts(compiled(release(commit))), layouts(compiled(tree, *source))
    for name in "context", "task<", "future<", "proxy<", "detail::v0_4::actor_core":
        assert any(key.startswith(f"::troupe::{name}") for key in old), f"the debug information lacks {name}"
    found = [f"{name} has changed:\n  was {old[name]}\n  is  {new[name]}"
             for name in sorted(old.keys() & new.keys()) if old[name] != new[name]]
    for what, name in ("the namespace", "::troupe::detail::v0_4::actor_core"), ("TROUPE_ABI", "7context4stopB4v0_4"):
        if not any(name in key for key in new):
            found.append(f"{what} is no longer v0_4")
    return "\n".join(found)


def a_name_keeps_its_layout():
    for commit in COMMITS:
        report = breaks(SOURCE, commit)
        assert not report, report


def both_builds_work_together_whichever_copy_of_a_function_runs():
    if not (BUILD / "libtroupe.so").exists():
        raise Skip("this build has no shared library")
    (WORK / "main.cpp").write_text("namespace today { void run(); } namespace released { void run(); }\n"
                                   "int main() { today::run(); released::run(); }\n")
    output(need("gcc"), "-c", f"-I{SOURCE}/include",
           *(SOURCE / GENERATED / f"{name}.troupe.c" for name in ("bank", "market")))
    for commit in COMMITS:
        old, new = compiled(release(commit)), compiled(SOURCE)
        output("g++", "-shared", "-Wl,-Bsymbolic", old, "-o", "own_copies.so")
        for parts in (old, new), (new, old), (new, WORK / "own_copies.so"):
            output("g++", "main.cpp", *parts, "bank.troupe.o", "market.troupe.o", f"-L{BUILD}", "-ltroupe")
            output("env", f"LD_LIBRARY_PATH={BUILD}", "./a.out")


def breaks_after(*edits):
    tree = Path(tempfile.mkdtemp(dir=WORK))
    shutil.copytree(release(COMMITS[0]) / "include", tree / "include")
    for path in tree.rglob("*.h*"):
        path.write_text(functools.reduce(lambda text, edit: text.replace(*edit), edits, path.read_text()))
    (tree / "only.cpp").write_text("#include <troupe/troupe.hpp>\n")
    return breaks(tree, COMMITS[0], tree / "only.cpp")


def a_raised_version_or_a_changed_layout_is_a_break():
    report = breaks_after(("v0_4", "v0_5"))
    assert "the namespace is no longer" in report and "TROUPE_ABI is no longer" in report, report
    report = breaks_after(("bool is_stopping", "bool in_the_padding; bool is_stopping"),
                          ("virtual void run", "virtual void first() {} virtual void run"),
                          ("} troupe_result_t;", "size_t added; } troupe_result_t;"),
                          ("} troupe_call_options_t;", "size_t added; } troupe_call_options_t;"))
    for name in "actor_core", "job", "thread_call", "call_defaultsE":
        assert f"{name} has changed" in report, report


with tempfile.TemporaryDirectory() as folder:
    WORK = Path(folder)
    sys.exit(run([a_name_keeps_its_layout, both_builds_work_together_whichever_copy_of_a_function_runs,
                  a_raised_version_or_a_changed_layout_is_a_break]))
