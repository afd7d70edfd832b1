"""Reports in a real browser, if Chromium is on the PATH."""

from base64 import b64encode
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from support.harness.browser import PageOpener, served_explorer, settled, text_of
from support.harness.commands import run_command, run_on
from support.kubernetes.builder import budget, job, service, workload

from clusterproof.checker.render.html.document import Cell, Document, Frame, Story, Table
from clusterproof.checker.render.html.page import page as page_of

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

PAGE = "--html=page.html"
BLOCKED = [each for name in ("cart", "till") for each in (workload(name), budget(name, minAvailable=1))]
LUMINANCES = """async ([png, boxes]) => {
  const image = await createImageBitmap(new Blob([Uint8Array.from(atob(png), (letter) => letter.charCodeAt())]));
  const pen = new OffscreenCanvas(image.width, image.height).getContext("2d");
  pen.drawImage(image, 0, 0);
  const linear = (value) => (value <= 10 ? value / 3294.6 : ((value / 255 + 0.055) / 1.055) ** 2.4);
  return boxes.map(({ x, y, width, height }) => {
    const { data } = pen.getImageData(x, y, width, height), found = [];
    for (let n = 0; n < data.length; n += 4) {
      found.push(0.2126 * linear(data[n]) + 0.7152 * linear(data[n + 1]) + 0.0722 * linear(data[n + 2]));
    }
    found.sort((a, b) => a - b);
    return [found[0], found[found.length >> 1], found.at(-1)];
  });
}"""
"""The least, the median and the greatest luminance in each box of a screenshot, as WCAG defines it."""


def written() -> Path:
    """Return the page that a command has written."""
    return Path("page.html").resolve()


def test_a_drill_leads_from_its_map_to_a_story(open_page: PageOpener) -> None:
    """A chosen box shows what falls with it, and a story shows what really runs beside what kubectl shows."""
    run_command("drill", "shop", "--event=worker-lost", PAGE)
    page = open_page(written())
    text = text_of(page)

    assert text.startswith("cart is down for 6m when a node is lost")
    assert text.index("◆") < text.index("error[single-replica]: cart has 1 replica") < text.index("Address or Service")

    page.locator(".box[title=cart]").click()
    assert "it has one pod. While it is down shop.example.com fails web fails" in text_of(page, ".side")

    story = text_of(open_page(f"{written().as_uri()}#story-0-1"), "dialog")
    assert "Step 1 of 4. 0s: worker-" in story
    assert "cart-a dead kubectl still says 1/1 Running" in story


def test_the_map_has_whole_names(open_page: PageOpener) -> None:
    """Long names are not cut, in a box with lines or without any."""
    names = [f"monitoring-kube-prometheus-stack-{each}" for each in ("operator", "state-metrics", "alertmanager")]
    caller = workload(names[0], marks={"clusterproof/needs": f"{names[1]}: requests"})
    run_on(f"drill --event=container-crash {PAGE}", caller, *map(workload, names[1:]), *map(service, names))
    page = open_page(written())

    assert (page.locator(".drawing .box").count(), page.locator(".grid .box").count()) == (2, 1)
    assert page.locator(".box em").evaluate_all("(all) => all.every((each) => each.scrollWidth <= each.clientWidth)")


def test_a_cell_leads_to_its_picture(open_page: PageOpener) -> None:
    """The page of a check begins with the table, and a click on the second of two blocked drains opens that one."""
    run_on(f"prove --event=drain {PAGE}", *BLOCKED)
    page = open_page(written())
    text = text_of(page)
    page.locator("#answers button").nth(1).click()
    drawn = settled(page).locator("dialog .rows svg").first.text_content()

    assert text.index("drain Deployment/cart REFUTED Deployment/till REFUTED") < text.index("What can go wrong")
    assert ("till-a" in drawn, "cart-a" in drawn) == (True, False)

    cell = open_page(written(), width=390).locator("#answers td").first
    assert cell.evaluate("(cell) => getComputedStyle(cell, '::before').display") == "block"  # it names the event


def test_what_is_proved_is_not_also_unchecked(open_page: PageOpener) -> None:
    """Pods that never exist make no claim, and no part of the page therefore calls their property unchecked."""
    run_on(f"prove --event=control-plane-away --event=drain {PAGE}", workload(replicas=2))
    page = open_page(written())
    page.get_by_text("More details").click()
    text = text_of(page)

    assert "survive control-plane loss" in text_of(page, "header.top")
    assert "The data that pods have stored" in text
    assert not any(each in text for each in ("survive-control-plane-loss", "drain-is-not-blocked", "Unchecked"))


def test_the_limits_of_the_screen_are_not_folded(open_page: PageOpener) -> None:
    """The page shows the passages of the screen, and folds the settings that are not modelled."""
    secret = {"envFrom": [{"secretRef": {"name": "keys"}}], "securityContext": {"runAsUser": 1}}
    ran = run_on(f"prove --event=rollout {PAGE}", workload("web", secret), job("once"))
    page = open_page(written())
    passages = ran.screen[ran.screen.index("Assumed:") : ran.screen.index(" Assumptions")]

    assert all(each in passages for each in ("Secret", "Not checked: downtime", "once"))
    expected = passages.replace("Assumed:", "Assumed").replace("Not checked:", "Not checked")
    assert text_of(page, "#conclusion") == f"{expected} More details, as with -v"
    page.get_by_text("More details").click()
    assert text_of(page, "#conclusion").count("securityContext") == 1


def test_a_long_explanation_keeps_its_first_sentence(open_page: PageOpener) -> None:
    """Only the further lines of "Happened" are folded."""
    story = Story(title="A story", frames=(Frame(text="start"),), facts=(("Happened", ("It broke.", *"abcdefghi")),))
    table = Table(headings=("Answer",), rows=((Cell(text="REFUTED", story=story),),))
    written().write_text(page_of(Document(title="", command="", headline="", grade="bad", table=table)))

    assert text_of(open_page(f"{written().as_uri()}#story-0-0"), ".why") == "Happened It broke. 9 more lines"


def luminances_of_labels(page: Page) -> list[list[float]]:
    """Return the `LUMINANCES` of each word in the first picture, as the screen shows them."""
    labels = page.locator(".trace-picture").first.locator("svg:not(.labels) text")
    boxes = labels.evaluate_all("(all) => all.map((each) => each.getBoundingClientRect().toJSON())")
    return page.evaluate(LUMINANCES, [b64encode(page.screenshot()).decode(), boxes])


def test_a_picture_follows_the_colour_scheme(open_page: PageOpener) -> None:
    """A picture is dark on a dark page and light on a light one, and each label stands out from its background."""
    run_on(f"prove --event=drain {PAGE}", *BLOCKED[:2])
    for scheme in ("light", "dark"):
        found = luminances_of_labels(open_page(written(), height=1600, scheme=scheme))
        dark = sum(median < 0.1 for _, median, _ in found)

        assert len(found) > 10
        assert (dark > len(found) / 2) is (scheme == "dark")
        assert min((most + 0.05) / (least + 0.05) for least, _, most in found) >= 4.5


def test_the_explorer_works_in_a_browser(open_page: PageOpener, tmp_path: Path) -> None:
    """The explorer's page shows the state after the choices in its address."""
    with served_explorer("philosophers", folder=tmp_path) as address:
        text = text_of(open_page(f"{address}#0.0@1"))

    assert "Step 1 of 1. get_hungry philosopher[0]" in text
    assert "0 thinking hungry false" in text
