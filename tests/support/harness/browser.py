"""Drives pages in headless Chromium. A test takes the fixture `open_page`, and is marked `slow`.

Wait for a condition, with Playwright's locators or `settled`, and never for a time: the machine may be busy.
"""

import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Literal

import pytest

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

CHROMIUM = next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)
QUIET = (
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)
PATIENCE_MS = 120_000
"""Only a failing test waits so long."""


@pytest.fixture(scope="module")
def chromium() -> Iterator[Browser]:
    """Return one browser for a module. No longer, because asyncio.run fails while Playwright's event loop runs."""
    if CHROMIUM is None:
        pytest.skip("needs Chromium on the PATH")
    api = pytest.importorskip("playwright.sync_api", reason="playwright comes with the extra `dev`")
    api.expect.set_options(timeout=PATIENCE_MS)
    with api.sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=QUIET, timeout=PATIENCE_MS)
        yield browser
        browser.close()


class PageOpener:
    """Opens pages that share nothing, and collects their JavaScript errors."""

    def __init__(self, browser: Browser) -> None:
        self.browser = browser
        self.errors: list[str] = []

    def __call__(
        self, address: str | Path, *, width: int = 1280, height: int = 800, scheme: Literal["light", "dark"] = "light"
    ) -> Page:
        """Return a new page that has drawn an address or a file."""
        context = self.browser.new_context(viewport={"width": width, "height": height}, color_scheme=scheme)
        context.set_default_timeout(PATIENCE_MS)
        context.on("weberror", lambda failure: self.errors.append(failure.error.stack or failure.error.message))
        page = context.new_page()
        page.goto(address.as_uri() if isinstance(address, Path) else address)
        return settled(page)


@pytest.fixture
def open_page(chromium: Browser) -> Iterator[PageOpener]:
    """Return the function that opens a page. Any JavaScript error on such a page fails the test."""
    opener = PageOpener(chromium)
    yield opener
    for context in chromium.contexts:
        context.close()
    assert not opener.errors, "\n".join(opener.errors)


def settled(page: Page) -> Page:
    """Return the page when it has handled the events so far, and has drawn the answers of its server."""
    page.evaluate("new Promise((done) => requestAnimationFrame(() => setTimeout(done)))")
    page.locator("[aria-busy]").wait_for(state="detached")
    return page


def text_of(page: Page, selector: str = "body") -> str:
    """Return the text that an element shows, in one line. The content of closed folds is not shown."""
    return " ".join(page.locator(selector).inner_text().split())


_FENCE = """() => {
  const root = document.querySelector("dialog[open]") ?? document.body;
  const isFolded = (each) => each.matches("details:not([open]) > :not(summary), details:not([open]) > :not(summary) *");
  const all = [...root.querySelectorAll("a[href], button, input, select, textarea, summary, [tabindex]")]
    .filter((each) => each.tabIndex >= 0 && !each.disabled && each.checkVisibility() && !isFolded(each));
  const [first, last] = [0, 1].map(() => document.createElement("button"));
  root.prepend(first);
  root.append(last);
  first.focus();
  return { first, last, missed: new Set(all), controls: all.length };
}"""
"""Puts a button before and after all controls, because browsers differ in where the focus goes outside a page."""

_ARRIVE = """({ last, missed }) => {
  const now = document.activeElement;
  for (const each of missed) if (each === now || (each.type === "radio" && each.name === now.name)) missed.delete(each);
  const isField = now.matches("textarea, input:not([type]), input:is([type=text], [type=search], [type=number])");
  return { isOut: now === last, text: isField ? now.value : null, html: now.outerHTML.slice(0, 120) };
}"""


def press_keys(page: Page) -> int:
    """Tab through all controls and out again, type into each field, and return the number of fields.

    Fails if a control is not reached, keeps the focus or takes no text. An open dialog stands for the page. The fields
    keep their values.
    """
    fence, fields = page.evaluate_handle(_FENCE), 0
    for _ in range(2 * fence.evaluate("(fence) => fence.controls") + 10):  # a browser also stops at what scrolls
        page.keyboard.press("Tab")
        focused = fence.evaluate(_ARRIVE)
        if focused["isOut"]:
            break
        if focused["text"] is not None:
            page.keyboard.press("End")
            page.keyboard.press("1")
            assert fence.evaluate(_ARRIVE)["text"] == f"{focused['text']}1", f"{focused['html']} takes no text"
            page.keyboard.press("Backspace")
            fields += 1
    assert focused["isOut"], f"the focus does not leave {focused['html']}"
    missed = fence.evaluate("({ missed }) => [...missed].map((each) => each.outerHTML.slice(0, 120))")
    assert not missed, f"Tab does not reach {missed}"
    fence.evaluate("({ first, last }) => [first, last].forEach((each) => each.remove())")
    return fields


@contextmanager
def served_explorer(*arguments: str, folder: Path) -> Iterator[str]:
    """Run `clusterproof explorer` in a folder, on a free port of 127.0.0.1, and return the address that it prints."""
    command = [sys.executable, "-m", "clusterproof", "explorer", *arguments, "--port", "0"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, encoding="utf-8") as server:
        try:
            address = next(filter(None, (re.search(r"http://127\.0\.0\.1:\S+", line) for line in server.stdout)), None)
            assert address, "the explorer has ended without printing its address"
            yield address[0]
        finally:
            server.terminate()
