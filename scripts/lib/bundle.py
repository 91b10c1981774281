#!/usr/bin/python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""bundle.py WHEEL FOLDER PROGRAM...: writes a wheel into FOLDER that needs only Python. scripts/package calls it.

It adds the programs, the Debian libraries that they and the wheel load, and the licences:

    troupe/                         the package, libtroupe and the SQLite engine
    troupe/bin/                     the programs
    troupe.libs/                    Debian's libraries
    troupe-*.dist-info/licenses/    README.txt, a copyright file for each package, and the texts that these refer to

auditwheel does a part of this, but Debian 12 and 13 do not have it. So `ldd` finds the libraries, and `patchelf` links
them. The nightly run has auditwheel check the result.
"""

import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent.parent
DOCS = Path("/usr/share/doc")
COMMON_LICENCES = Path("/usr/share/common-licenses")
# Every manylinux system has these.
SYSTEM_LIBRARY = re.compile(r"lib(c|m|dl|rt|pthread|resolv|gcc_s|stdc\+\+|atomic|z)\.so\.\d+|.*ld-linux.*")
ENTRY_POINTS = "[console_scripts]\ntroupe = troupe._command:troupe\ntroupec = troupe._command:troupec\n"
README = """\
troupe.copyright covers Troupe and the code that is compiled into it.

The folder troupe.libs holds libraries of {system}. Only their names and search paths are changed.
The second column names the file with a library's terms. If that file refers to a text in /usr/share/common-licenses,
the text is in this folder too.

Some libraries are under the GPL, the LGPL or the MPL, wholly or in part. Whoever passes this wheel on must also provide
their source. The command in the last column fetches it. You may replace a library with a build of your own.

"""


def run(*command: str | Path) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, env={"PATH": os.environ["PATH"]})
    if done.returncode != 0:
        sys.exit(f"bundle: failed: {' '.join(map(str, command))}")
    return done.stdout


def find_libraries(files: list[Path]) -> dict[str, Path]:
    """Returns the libraries to add, by soname."""
    listing = run("ldd", *files)
    if missing := re.findall(r"(\S+) => not found", listing):
        sys.exit(f"bundle: not found: {' '.join(missing)}")
    return {name: Path(path).resolve() for name, path in re.findall(r"(\S+) => (.+) \(0x", listing)
            if not SYSTEM_LIBRARY.fullmatch(name) and not name.startswith("libtroupe")}


def add_libraries(root: Path, files: list[Path], libraries: dict[str, Path]) -> None:
    # The loader takes any loaded library of the wanted soname. With new names, Python keeps its own OpenSSL and SQLite.
    names = {name: name.replace(".so", f"-{hashlib.sha256(path.read_bytes()).hexdigest()[:8]}.so", 1)
             for name, path in libraries.items()}
    (folder := root / "troupe.libs").mkdir()
    for name, path in libraries.items():
        shutil.copy(path, folder / names[name])
        run("patchelf", "--set-soname", names[name], folder / names[name])
    for file in *files, *folder.iterdir():
        for name in names.keys() & run("patchelf", "--print-needed", file).split():
            run("patchelf", "--replace-needed", name, names[name], file)
        # An RPATH, unlike a RUNPATH, comes before LD_LIBRARY_PATH, which may lead to another release of Troupe.
        paths = [f"$ORIGIN/{os.path.relpath(target, file.parent)}" for target in (root / "troupe", folder)]
        run("patchelf", "--remove-rpath", file)
        run("patchelf", "--force-rpath", "--set-rpath", ":".join(paths), file)


def copy_licence(source: Path, target: Path) -> None:
    if not source.is_file() or source.stat().st_size == 0:
        sys.exit(f"bundle: the licence text {source} is missing; reinstall its package with its documentation")
    shutil.copy(source, target)


def add_licences(folder: Path, libraries: dict[str, Path]) -> None:
    folder.mkdir(exist_ok=True)
    copy_licence(SOURCE / "debian/copyright", folder / "troupe.copyright")
    readme = README.format(system=platform.freedesktop_os_release()["PRETTY_NAME"])
    for name, path in sorted(libraries.items()):
        # dpkg may know a file of /usr/lib as one of /lib.
        owner = run("dpkg-query", "--search", "*" + str(path).removeprefix("/usr")).partition(": ")[0]
        package, source = run("dpkg-query", "--show", "-f${Package} ${source:Package}=${source:Version}", owner).split()
        copy_licence(DOCS / package / "copyright", folder / f"{package}.copyright")
        readme += f"{name:23} {package + '.copyright':29} apt-get source {source}\n"
    terms = "".join(file.read_text(errors="replace") for file in folder.glob("*.copyright"))
    common = set(re.findall(r"/usr/share/common-licenses/([\w.-]*\w)", terms))
    if common & {"LGPL", "LGPL-3"}:  # That licence only amends the GPL.
        common.add("GPL-3")
    for name in common:
        copy_licence(COMMON_LICENCES / name, folder / name)
    (folder / "README.txt").write_text(readme)


def main(wheel: str, output: str, *programs: str) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        run(sys.executable, "-m", "wheel", "unpack", "--dest", scratch, wheel)
        [root] = Path(scratch).iterdir()
        [info] = root.glob("*.dist-info")
        (root / "troupe/bin").mkdir()
        files = [*root.glob("troupe/*.so*"), *(Path(shutil.copy(path, root / "troupe/bin")) for path in programs)]
        libraries = find_libraries(files)
        add_licences(info / "licenses", libraries)
        add_libraries(root, files, libraries)
        (info / "entry_points.txt").write_text(ENTRY_POINTS)
        # Nothing that was built on this system needs a later glibc, or a later runtime of gcc than comes with it.
        tag = f"-manylinux_{platform.libc_ver()[1].replace('.', '_')}_"
        (info / "WHEEL").write_text((info / "WHEEL").read_text().replace("-linux_", tag))
        run(sys.executable, "-m", "wheel", "pack", "--dest-dir", output, root)


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
