"""In a browser, a report and its window of steps fit the screen, and follow the keys and the history."""

from contextlib import chdir
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from support.harness.browser import PageOpener, settled
from support.harness.commands import run_command
from support.harness.effort import all_if_full, only_if_full
from support.harness.page_layout import has_focus, is_in_view, misfits, resize, step_shown
from support.kubernetes.builder import as_text, budget, service, workload

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Page

pytestmark = pytest.mark.slow

LONG_NAME = "payments-gateway-commandhandler-management-worker"
RELAY = """
from clusterproof import Claims, System, always, claim, label, process, require, state

@state
class Race:
    metres_that_the_runners_have_covered: int = 0

@process(ids=[0, 1])
async def runner(race: Race, number: int) -> None:
    while True:
        await label("carry_the_baton_to_the_other_runner")
        require(race.metres_that_the_runners_have_covered in range(number, 70, 2))
        race.metres_that_the_runners_have_covered += 1

@always
def nobody_arrives(race: Race) -> Claims:
    yield claim(race.metres_that_the_runners_have_covered < 70, "the race goes on")

system = System(Race(), components=[runner], properties=[nobody_arrives], deadlock="allowed")
"""
COMMANDS = {
    "relay": "check relay.py:system",
    "drill": "drill -f app.yaml --event=worker-lost",
    "prove": "prove app.yaml --event=upgrade --try-fixes=off",
}


@pytest.fixture(scope="module")
def reports(chromium: Browser, tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """Return a page of each kind, unless there is no browser. The story of the relay has 70 steps."""
    folder = tmp_path_factory.mktemp("reports")
    (folder / "relay.py").write_text(RELAY)
    (folder / "app.yaml").write_text(
        as_text(workload(LONG_NAME, replicas=1), service(LONG_NAME), budget(LONG_NAME, minAvailable=1))
    )
    with chdir(folder):
        for name, command in COMMANDS.items():
            run_command(*command.split(), "--cores=1", f"--html={name}.html")
    return {name: folder / f"{name}.html" for name in COMMANDS}


def opened(page: Page) -> Page:
    """Return a page after a click on the button of its first finding."""
    page.locator(".card [aria-haspopup]").first.click()
    page.locator("dialog[open]").wait_for()
    return page


@pytest.mark.parametrize("kind", all_if_full(COMMANDS, always=["prove"]))
def test_a_report_fits_its_window(open_page: PageOpener, reports: dict[str, Path], kind: str) -> None:
    """Neither the page nor its window of steps scrolls sideways or breaks a word, also at the last step."""
    page, widths = open_page(reports[kind]), (820, 800, 390)
    assert [misfits(resize(page, width)) for width in widths] == [[], [], []]

    opened(page).keyboard.press("End")

    assert step_shown(page) >= (70 if kind == "relay" else 1)
    assert is_in_view(page.locator(".steps [aria-current]"))
    assert [misfits(resize(page, width)) for width in widths] == [[], [], []]


def test_the_arrow_keys_work_after_any_click(open_page: PageOpener, reports: dict[str, Path]) -> None:
    """They work after a click on a row of the diagram, on the title, and on the button that reaches the last step."""
    page = opened(open_page(reports["relay"]))
    for target in (page.locator(".diagram .row").nth(2), page.locator("#story-title")):
        target.click()
        before = step_shown(page)
        page.keyboard.press("ArrowRight")
        assert step_shown(page) == before + 1

    page.locator(".steps button").nth(69).click()
    page.get_by_label("Next step").click()
    assert has_focus(page.get_by_label("Next step"))
    page.keyboard.press("ArrowLeft")
    assert step_shown(page) == 69


def test_the_keyboard_scrolls_a_wide_picture(open_page: PageOpener, reports: dict[str, Path]) -> None:
    """After a click on the picture the arrow keys change the step, and after Tab they scroll the picture."""
    from playwright.sync_api import expect  # may be missing where these tests are skipped

    page = opened(open_page(reports["prove"], width=390))
    picture = page.locator("dialog .lanes")
    picture.click(position={"x": 20, "y": 20})
    page.keyboard.press("ArrowRight")
    assert (step_shown(page), has_focus(picture)) == (1, True)
    page.keyboard.press("ArrowLeft")

    for key in ("Shift+Tab", "Tab", "ArrowRight"):
        page.keyboard.press(key)

    assert step_shown(page) == 0
    expect(picture).not_to_have_js_property("scrollLeft", 0)


def test_the_services_stay_in_view(open_page: PageOpener, reports: dict[str, Path]) -> None:
    """The step and the Service do not scroll away with the nodes."""
    page = opened(open_page(reports["drill"], width=390, height=660))

    page.locator("dialog .replay").scroll_into_view_if_needed()

    assert is_in_view(page.locator(".now h3"))
    assert is_in_view(page.locator("dialog .strip:has-text('Services') .really").first)


@pytest.mark.parametrize("kind", ["relay", *only_if_full("drill")])
def test_closing_leaves_no_entry_in_the_history(open_page: PageOpener, reports: dict[str, Path], kind: str) -> None:
    """After the window is closed in each of three ways, the focus is back, and one "back" leaves the page."""
    page = open_page(reports[kind])
    for close in (page.locator("dialog .close").click, lambda: page.keyboard.press("Escape"), page.go_back):
        opened(page).keyboard.press("ArrowRight")
        close()
        page.wait_for_url(lambda address: "#story" not in address)
        page.locator("dialog").wait_for(state="hidden")
        assert has_focus(settled(page).locator(".card [aria-haspopup]").first)

    page.go_back()

    assert page.url == "about:blank"


def test_closing_a_linked_story_stays_on_the_page(open_page: PageOpener, reports: dict[str, Path]) -> None:
    """A link opens the window without an entry of its own, so there is none to take back."""
    page = open_page(f"{reports['relay'].as_uri()}#story-0-5")
    assert step_shown(page) == 5

    page.keyboard.press("Escape")

    page.wait_for_url(f"{reports['relay'].as_uri()}#")
