# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Chromium without a screen, driven by chromedriver: as much of the WebDriver protocol as the tests need."""

import base64
import contextlib
import json
import os
import subprocess
import tempfile
import urllib.error
import urllib.request

from fleet import free_port, wait
from gate import PATIENCE
from skips import need

ENTER = "\ue007"
# The sandbox needs rights that containers lack, and all pages are ours. By a pipe it ends with its driver.
FLAGS = ["--headless=new", "--no-sandbox", "--no-zygote", "--disable-gpu", "--disable-dev-shm-usage", "--disable-extensions",
         "--remote-debugging-pipe", "--disable-component-update", "--no-proxy-server", "--disable-lcd-text",
         "--disable-back-forward-cache", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@contextlib.contextmanager
def chromium():
    wishes = {"goog:chromeOptions": {"binary": need("chromium"), "args": FLAGS},
              "goog:loggingPrefs": {"browser": "SEVERE"}, "timeouts": {"script": int(1000 * PATIENCE)}}
    port = free_port()
    with contextlib.ExitStack() as stack:
        home = stack.enter_context(tempfile.TemporaryDirectory(prefix="troupe-", ignore_cleanup_errors=True))
        driver = stack.enter_context(subprocess.Popen([need("chromedriver"), f"--port={port}", "--silent"],
                                                      env=os.environ | {"HOME": home, "TMPDIR": home}))
        stack.callback(driver.kill)
        url = f"http://127.0.0.1:{port}"
        wait(60, "chromedriver listens", lambda: is_ready(url))
        session = command(f"{url}/session", {"capabilities": {"alwaysMatch": wishes}})["sessionId"]
        browser = Browser(f"{url}/session/{session}")
        stack.callback(command, browser.url, method="DELETE")
        yield browser


def command(url, body=None, method=None):
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method)
    try:
        with DIRECT.open(request, timeout=4 * PATIENCE) as response:
            return json.load(response)["value"]
    except urllib.error.HTTPError as error:
        raise AssertionError(json.load(error)["value"]["message"]) from None


def is_ready(url):
    try:
        return command(f"{url}/status")["ready"]
    except OSError:
        return False


class Browser:
    """Elements are named by selectors of CSS."""

    def __init__(self, url):
        self.url = url

    def visit(self, url):
        self.errors()
        command(f"{self.url}/url", {"url": url})

    def errors(self):
        """Takes those of the console."""
        return [entry["message"] for entry in command(f"{self.url}/se/log", {"type": "browser"})]

    def call(self, function, *arguments):
        """What a function of JavaScript returns, or promises."""
        return command(f"{self.url}/execute/sync", {"script": f"return ({function})(...arguments)", "args": arguments})

    def element(self, selector):
        name, = command(f"{self.url}/element", {"using": "css selector", "value": selector}).values()
        return f"{self.url}/element/{name}"

    def click(self, selector):
        command(f"{self.element(selector)}/click", {})

    def enter(self, selector, text):
        command(f"{self.element(selector)}/value", {"text": text + ENTER})

    def texts(self, selector):
        return self.call("(selector) => [...document.querySelectorAll(selector)].map((each) => each.textContent)", selector)

    def expect(self, selector, *texts):
        try:
            wait(30, f"{selector} shows {texts}", lambda: self.texts(selector) == list(texts))
        except AssertionError as error:
            raise AssertionError(f"{error}, but {self.texts(selector)}; the console has {self.errors()}") from None

    def resize(self, width, height):
        size = {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False}
        command(f"{self.url}/goog/cdp/execute", {"cmd": "Emulation.setDeviceMetricsOverride", "params": size})

    def set_offline(self, is_offline: bool) -> None:
        """A change gives the page the event `offline` or `online`. Without a latency, Chromium would return to the
        machine's state, which is offline if it has only loopback."""
        conditions = {"offline": is_offline, "latency": 1, "downloadThroughput": -1, "uploadThroughput": -1}
        command(f"{self.url}/goog/cdp/execute", {"cmd": "Network.emulateNetworkConditions", "params": conditions})

    def screenshot(self, path):
        with open(path, "wb") as file:
            file.write(base64.b64decode(command(f"{self.url}/screenshot")))
