# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""What the page in Chromium and `troupe top` say. With TROUPE_SCREENSHOTS=FOLDER, tests leave pictures there."""

import contextlib
import os
import re

from browser import chromium
from fleet import wait

SHARED = contextlib.ExitStack()  # Ends the browser that the first case has started.
BROWSERS = []
HEALTHY = "All members are up"


class Views:
    """One node's page and its `troupe top`."""

    def __init__(self, node, browser=None, login=""):
        if browser is None and not BROWSERS:
            BROWSERS.append(SHARED.enter_context(chromium()))
        self.node = node
        self.page = browser or BROWSERS[0]
        self.page.resize(1280, 900)
        self.page.visit(f"http://{login}127.0.0.1:{node.monitor}/")

    def lines(self):
        """The lines of both views. As in `troupe top`, a red line begins with "! "."""
        shown = self.page.call("""() => [...document.querySelectorAll(".lines li")]
            .map((line) => (line.className === "bad" ? "! " : "") + line.textContent)""")
        return ([re.sub(r"(?<=\d),(?=\d{3})", "", line) for line in shown],
                self.node.tool("top", check=False).split("\n\n")[0].splitlines())

    def expect(self, *patterns, seconds=30):
        """Waits until each pattern matches the beginning of exactly one line in both views."""
        def are_there():
            seen[:] = self.lines()
            return all(len([line for line in lines if re.match(pattern, line)]) == 1
                       for lines in seen for pattern in patterns)

        seen = []
        try:
            wait(seconds, f"both show {patterns}", are_there)
        except AssertionError as error:
            raise AssertionError(f"{error}, but {seen}") from None

    def rows(self, table):
        """The visible rows, each as {title: text}."""
        return self.page.call("""(id) => [...document.querySelectorAll(`#${id} tbody tr`)]
            .filter((row) => row.checkVisibility())
            .map((row) => Object.fromEntries([...row.cells].map((cell) => [cell.dataset.title, cell.textContent])))""",
                              table)

    def expect_row(self, table, seconds=30, **cells):
        wait(seconds, f"{table} has {cells}", lambda: any(
            all(row[title.replace("_", " ")] == text for title, text in cells.items()) for row in self.rows(table)))

    def look(self, name):
        """No table needs scrolling sideways, on a desktop or on a phone."""
        for device, width, height in (("phone", 375, 2400), ("desktop", 1280, 1500)):
            self.page.resize(width, height)
            wait(30, f"all figures are in view on a {device}", lambda: self.page.call(
                """() => [document.documentElement, ...document.querySelectorAll(".table")]
                    .every((each) => each.scrollWidth <= each.clientWidth)"""))
            if "TROUPE_SCREENSHOTS" in os.environ:
                self.page.screenshot(f"{os.environ['TROUPE_SCREENSHOTS']}/{name}-{device}.png")
