# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The man pages format without warnings and say what --help says. The Tab key completes in real shells."""

import os
import pathlib
import pty
import re
import select
import signal
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "support"))
import skips  # noqa: E402
from fleet import run  # noqa: E402

BUILD = pathlib.Path(os.environ["TROUPE_BUILD_DIR"])
MANUALS = BUILD / "manuals"
DEADLINE_S = 60

# Each pair has the typed text, and the arguments that `troupe` then gets.
COMPLETIONS = [
    ("memb\t", "members"),
    ("help keyg\t", "help keygen"),
    ("pub news --confir\t", "pub news --confirm"),
    ("members --see\ta:1", "members --seeds a:1"),
    ("stats --see\t", "stats --see"),
    ("members --sock\t/run/a", "members --socket /run/a"),
    ("keygen --sock\t", "keygen --sock"),
    ("node --cluster.nam\tblue", "node --cluster.name blue"),
    ("members --cluster.nam\t", "members --cluster.nam"),
    ("node --log.level=deb\t", "node --log.level=debug"),
    ("node --node.rejoin fa\t", "node --node.rejoin false"),
    ("node --node.bind=host:1 --config sam\t", "node --node.bind=host:1 --config sample.yaml"),
    ("nonsense --js\t", "nonsense --js"),
]


def help_of(program, *words):
    return subprocess.run([BUILD / program, *words, "--help"], check=True, capture_output=True, text=True).stdout


def commands_of(program):
    return re.findall(r"^  ([a-z-]+) ", help_of(program).partition("Commands:")[2], re.M)


def read_until(terminal, pattern):
    seen = ""
    while not (match := re.search(pattern, seen, re.S)):
        assert select.select([terminal], [], [], DEADLINE_S)[0], f"the shell stopped after {seen!r}"
        seen += os.read(terminal, 4096).decode(errors="replace")
    return match


def check_completion(shell, setup):
    cases = COMPLETIONS + [(f"{command} --hel\t", f"{command} --help") for command in commands_of("troupe")]
    with tempfile.TemporaryDirectory() as home:
        pathlib.Path(home, "sample.yaml").touch()
        pid, terminal = pty.fork()
        if pid == 0:
            os.chdir(home)
            os.execve(shell[0], shell, {"HOME": home, "TERM": "vt100", "PATH": os.defpath, "MANUALS": str(MANUALS)})
        try:
            os.write(terminal, f"{setup}; troupe() {{ echo \"<<$*>>\"; }}; PS1=rea''dy:\n".encode())
            read_until(terminal, "ready:")
            for typed, expected in cases:
                os.write(terminal, f"troupe {typed}\n".encode())
                match = read_until(terminal, "<<(.*)>>.*ready:")
                # zsh joins a flag and its value with =, and bash with a space.
                assert match[1].replace("=", " ") == expected.replace("=", " "), f"{typed!r} gave {match.string!r}"
                assert not re.search("_troupe:|_arguments:|bash:", match.string), match.string
        finally:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
            os.close(terminal)


def bash_completes():
    check_completion([skips.need("bash"), "--norc", "--noprofile"], 'source "$MANUALS/troupe"')


def zsh_completes():
    check_completion([skips.need("zsh"), "-f"], 'fpath=("$MANUALS" $fpath); autoload compinit; compinit -u -D')


def pages_have_all_commands_and_flags():
    for program in ("troupe", "troupec", "troupe-bench"):
        page = subprocess.run([skips.need("groff"), "-man", "-ww", "-Tascii", "-P-cbou", MANUALS / f"{program}.1"],
                              check=True, capture_output=True, text=True)
        assert page.stderr == "", page.stderr
        helps = help_of(program) if program == "troupec" else ""
        for command in commands_of(program):
            assert f"{program} {command}" in page.stdout, f"{program}.1 lacks {command}"
            helps += help_of(program, command)
        for flag in re.findall(r"--[a-z][a-z0-9_.-]*[a-z0-9]", helps):
            assert flag in page.stdout, f"{program}.1 lacks {flag}"


if __name__ == "__main__":
    sys.exit(run([bash_completes, zsh_completes, pages_have_all_commands_and_flags]))
