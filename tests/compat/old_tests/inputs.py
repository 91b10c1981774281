# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Finds the files and programs that an old test uses, without building or running it.

A test uses the script or program of its command, and a script also uses the data of its folder. A program uses the
sources and contracts that Ninja builds it from. A source or script uses each file, module and program that it names.
If a name fits several files equally, all of them count: a needless input only makes a test run once more."""

import ast
import collections
import re
from pathlib import Path, PurePosixPath

COMPILED = (".c", ".h", ".cpp", ".hpp", ".troupe")
SCRIPTS = (".py", ".sh", ".js", ".cjs", ".mjs")
# Scripts use these folders as a whole.
PACKAGES = ["bench/edges", "clients/js", "examples/nats"]

Inputs = collections.namedtuple("Inputs", "files targets")


def read_graph(text):
    """Maps each output of a build.ninja to its direct inputs."""
    def paths(words):
        return [re.sub(r"\$(.)", r"\1", word) for word in re.findall(r"(?:\$.|[^ |])+", words)]

    rules = re.findall(r"^build ((?:\$.|[^:$])+): \S+(.*)", text, re.M)
    return {output: paths(inputs) for outputs, inputs in rules for output in paths(outputs)}


def without_comments(path):
    """Of a compiled file, only the string literals remain."""
    text = path.read_text(errors="replace")
    if path.suffix in COMPILED:
        return " ".join(re.findall(r'''/\*.*?\*/|//[^\n]*|'(?:\\.|[^\\'])'|("(?:\\.|[^\\"])*")''', text, re.S))
    if path.suffix == ".py":
        module = ast.parse(text)
        for node in ast.walk(module):
            if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
                node.value.value = None  # A docstring.
        return ast.unparse(module)
    return re.sub(r"^\s*# .*" if path.suffix == ".sh" else r"^\s*(//|/\*|\* ).*", "", text, flags=re.M)


def mentioned_paths(text):
    """Returns the words that end in a file's name. They may hold a `*`, and `{a,b}.md` gives two of them."""
    for start, choices, end in re.findall(r"(?<![\w./-])([\w./-]*)\{([\w./-]+,[\w./,-]+)\}([\w./-]*)", text):
        text += "".join(f" {start}{choice}{end}" for choice in choices.split(","))
    return {path for path in re.findall(r"[\w./*-]+", text) if re.search(r"\.[\w-]+$", path)}


def names_program(text, words, program):
    """A script may compose a name, as in `troupe-shift-$2` or `troupe-{name}`. The rest is then a word of its own."""
    variable = program.upper().replace("-", "_")
    return (program in words or re.search(rf"""[${{"']{variable}\b""", text) is not None
            or any(program.startswith(start) and program.removeprefix(start) in words
                   for start in re.findall(r"(troupe-[\w-]*)[${]", text)))


class Finder:
    """Files are relative to `tree`, and targets to `build`. `files` lists those of the release."""

    def __init__(self, tree, build, files):
        self.tree, self.build, self.files = tree, build, set(files)
        self.graph = read_graph((build / "build.ninja").read_text())
        self.commands = dict(re.findall(r"^add_test\((?:\[=\[)?([\w.]+)\S* (.*)\)$",
                                        (build / "CTestTestfile.cmake").read_text(), re.M))
        self.programs = {match[1] or match[2]: target for target in self.graph
                         if (match := re.fullmatch(r"tests/(troupe-[\w-]+)|(libtroupe-[\w-]+\.so)", target))}
        self.by_name = collections.defaultdict(set)
        for file in self.files:
            self.by_name[PurePosixPath(file).name].add(file)
        self.known = {}

    def relative(self, path):
        return path.removeprefix(f"{self.build}/").removeprefix(f"{self.tree}/")

    def below(self, folder):
        return {file for file in self.files if file.startswith(f"{folder}/")}

    def resolve(self, mention, file):
        """Returns the files that `file` may mean. The longest common end of the path wins, and then its own folder."""
        parts = PurePosixPath(mention).parts
        if "*" in mention:  # Without a folder, a pattern is for the script's own folder or a temporary one.
            pattern = "/".join(parts[-2:]).lstrip("/")
            return {path for path in self.files if "/" in pattern and PurePosixPath(path).match(pattern)}

        def rank(candidate):
            path = PurePosixPath(candidate)
            common = max(n for n in range(1, len(parts) + 1) if path.parts[-n:] == parts[-n:])
            return common, path.parent == PurePosixPath(file).parent

        ranks = {candidate: rank(candidate) for candidate in self.by_name[parts[-1]] - {file}}
        return {candidate for candidate, value in ranks.items() if value == max(ranks.values())}

    def named_by(self, file):
        if not file.endswith(COMPILED + SCRIPTS):
            return set()
        text = without_comments(self.tree / file)
        found = set()
        mentions = mentioned_paths(text)
        if file.endswith(SCRIPTS):
            for modules in re.findall(r"^\s*(?:from|import) ([\w, ]+?)(?: import .*| as .*)?$", text, re.M):
                mentions.update(f"{module.strip()}.py" for module in modules.split(","))
            words = set(re.findall(r"[\w.-]*\w", text))
            found.update(target for name, target in self.programs.items() if names_program(text, words, name))
            for package in PACKAGES:
                if re.search(package.replace("/", r"\W+") + r"\b", text):
                    found |= self.below(package)
        return found.union(*(self.resolve(mention, file) for mention in mentions))

    def direct_inputs(self, node):
        if node not in self.known:
            if node in self.files:
                self.known[node] = self.named_by(node)
            else:
                self.known[node] = {self.relative(path) for path in self.graph.get(node, [])}
        return self.known[node]

    def inputs(self, test):
        """The release's files that the test uses, and the programs that must be built for it."""
        starts = {self.relative(word) for word in re.findall(r'"([^"]+)"', self.commands[test])}
        found, pending = set(), set(starts)
        while pending:
            found |= pending
            pending = set().union(*map(self.direct_inputs, pending)) - found
        for script in starts & self.files:
            found |= {file for file in self.below(PurePosixPath(script).parent)
                      if not Path(file).name.startswith("test_")}
        return Inputs(found & self.files, found & {*self.programs.values(), *(starts & self.graph.keys())})
