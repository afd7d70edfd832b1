"""Measures a page in a browser: what fits, what is in view, and where the focus is."""

from typing import TYPE_CHECKING

from support.harness.browser import settled

if TYPE_CHECKING:
    from playwright.sync_api import Locator, Page

_TOO_WIDE = """() => [...document.querySelectorAll("html, dialog[open], .panes, .pane")]
  .filter((part) => part.scrollWidth > part.clientWidth)
  .map((part) => `${part.className || part.localName} is ${part.scrollWidth} px wide`)"""

_BROKEN_WORDS = """() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = new Range(), broken = [];
  for (let text; (text = texts.nextNode());) {
    if (text.parentNode.closest("svg, script, pre")) continue;
    for (const word of text.data.matchAll(/[a-z]{2,16}/gi)) {
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      const lines = new Set([...range.getClientRects()].map((part) => part.top));
      if (lines.size > 1) broken.push(`"${word[0]}" is broken in "${text.data}"`);
    }
  }
  return broken;
}"""

_IS_IN_VIEW = """(target) => [...target.getClientRects()].map(({ left, top, right, bottom }) =>
  [[left + 2, top + 3], [right - 2, bottom - 3]].every(([x, y]) => target.contains(document.elementFromPoint(x, y))))"""


def resize(page: Page, width: int) -> Page:
    """Return a page in a window of another width, which is cheaper than a new page."""
    page.set_viewport_size({**page.viewport_size, "width": width})
    return settled(page)


def misfits(page: Page) -> list[str]:
    """Return the parts that the user would have to scroll sideways, and the words that a line break divides."""
    return [*page.evaluate(_TOO_WIDE), *page.evaluate(_BROKEN_WORDS)]


def is_in_view(target: Locator) -> bool:
    """Return whether all lines of an element are inside the window, and are neither scrolled away nor covered."""
    return set(target.evaluate(_IS_IN_VIEW)) == {True}


def has_focus(target: Locator) -> bool:
    """Return whether an element has the focus."""
    return target.evaluate("(target) => target === document.activeElement")


def step_shown(page: Page) -> int:
    """Return the number of the step that the list of steps marks."""
    return page.locator(".steps button").evaluate_all("(all) => all.findIndex((each) => each.ariaCurrent)")
