#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Builds the site of scripts/docs, and checks its navigation and its links.

MkDocs reads one folder, but the manual also links to examples and other files of the repository. So the pages are first
staged in build/docs/pages. The target of a link that leaves docs/ is staged under source/, and the link is rewritten.
"""

import functools
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
PAGES = ROOT / "build/docs/pages"  # mkdocs.yml names these two folders too.
SITE = ROOT / "build/docs/site"

# The first two alternatives skip code, in which brackets are no link.
LINK = re.compile(r"^```(?s:.*?)^```|`[^`\n]*`|(?<=\]\()(?!\w+:)([^)#\s]+)(?=[)#])", re.M)
UNLISTED = re.compile(r"\..*|build|node_modules|__pycache__|.*\.(key|token)")


def staged_path(path: Path) -> Path:
    """A folder becomes a page that lists it. Source files end in .txt, so that a browser shows them."""
    staged = PAGES / path.relative_to(DOCS) if path.is_relative_to(DOCS) else PAGES / "source" / path.relative_to(ROOT)
    if path.is_dir():
        return staged / "files.md"
    if path.is_relative_to(DOCS) or path.suffix in (".md", ".svg", ".png", ".txt"):
        return staged
    return staged.with_name(staged.name + ".txt")


def listing(folder: Path) -> str:
    names = sorted(path.name for path in folder.iterdir() if not UNLISTED.fullmatch(path.name))
    return f"# {folder.relative_to(ROOT)}\n\n" + "".join(f"- [`{name}`]({name})\n" for name in names)


def stage(path: Path, staged: set[Path]) -> None:
    """Stages the file or folder, and all that it links to."""
    if path in staged:
        return
    staged.add(path)
    copy = staged_path(path)
    copy.parent.mkdir(parents=True, exist_ok=True)
    if copy.suffix != ".md":
        shutil.copyfile(path, copy)
        return

    def rewrite(link: re.Match[str]) -> str:
        target = ((path if path.is_dir() else path.parent) / link[0]).resolve() if link[1] else None
        if target is None or not target.exists():  # MkDocs reports a missing target.
            return link[0]
        stage(target, staged)
        return os.path.relpath(staged_path(target), copy.parent)

    copy.write_text(LINK.sub(rewrite, listing(path) if path.is_dir() else path.read_text()))


def missing_from_nav() -> Iterator[str]:
    listed = re.findall(r"^ *- .*?(\S+\.md)$", (ROOT / "mkdocs.yml").read_text(), re.M)
    for page in sorted(DOCS.rglob("*.md")):
        if str(page.relative_to(DOCS)) not in listed:
            yield f"{page.relative_to(ROOT)} is missing from the nav of mkdocs.yml"


@functools.cache
def anchors(page: Path) -> set[str]:
    return set(re.findall(r' id="([^"]+)"', page.read_text()))


def broken_anchors() -> Iterator[str]:
    """The MkDocs of Debian 12 checks only the file of a link."""
    for page in sorted(SITE.rglob("*.html")):
        for name, anchor in sorted(set(re.findall(r'<a href="([^":#]*)#([^"]+)"', page.read_text()))):
            if anchor not in anchors((page.parent / name).resolve() if name else page):
                yield f"{page.relative_to(SITE)}: {name}#{anchor}: no such heading"


def main() -> int:
    shutil.rmtree(PAGES, ignore_errors=True)
    staged: set[Path] = set()
    for page in [*DOCS.rglob("*.md"), DOCS / "site.css"]:
        stage(page, staged)
    # With --quiet, --strict would not see the warnings.
    built = subprocess.run(["mkdocs", "build", "--strict"], cwd=ROOT, capture_output=True, text=True, check=False)
    problems = [*missing_from_nav(), *([built.stdout + built.stderr] if built.returncode else broken_anchors())]
    for problem in problems:
        print(problem, file=sys.stderr)
    return int(bool(problems))


if __name__ == "__main__":
    sys.exit(main())
