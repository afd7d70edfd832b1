"""In a browser, the explorer keeps what the user holds, shows its answers, and fits its window."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

import pytest
from support.harness.browser import PageOpener, press_keys, served_explorer, settled, text_of
from support.harness.page_layout import has_focus, is_in_view, misfits, resize, step_shown

if TYPE_CHECKING:
    from playwright.sync_api import Browser, Locator, Page

pytestmark = pytest.mark.slow

WORKER = "multinode-nodeport-worker"
SLIDER = "input[type=range]"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Return the address of the explorer of a cluster."""
    with served_explorer("hello-server", folder=tmp_path_factory.mktemp("cluster")) as address:
        yield address


@pytest.fixture(scope="module")
def table(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Return the address of the explorer of a specification, whose page has a diagram."""
    with served_explorer("philosophers", folder=tmp_path_factory.mktemp("table")) as address:
        yield address


@pytest.fixture(scope="module")
def long_run(chromium: Browser, cluster: str) -> str:
    """Return the address of 70 steps or more, which begin with a lost worker."""
    page = PageOpener(chromium)(cluster)
    click(offer(page, "crash-node", WORKER))
    click(control(page, "run"))
    while step_shown(page) < 70:
        click(offer(page, "crash-container").first)
        click(control(page, "run"))
    page.context.close()
    return page.url


def offer(page: Page, *names: str) -> Locator:
    """Return the buttons of the possible steps with an action and its arguments."""
    return page.locator(".offers button" + "".join(f"[data-key*='\"{name}\"']" for name in names))


def control(page: Page, key: str) -> Locator:
    """Return the control with a key."""
    return page.locator(f"[data-key='{key}']")


def click(target: Locator) -> None:
    """Click, and wait for the redraw."""
    target.click()
    settled(target.page)


def press(page: Page, *keys: str) -> None:
    """Press keys without a pause, and wait for the redraw."""
    for key in keys:
        page.keyboard.press(key)
    settled(page)


def scrolled_by(target: Locator) -> float:
    """Return how far the parts of the page around an element are scrolled down."""
    return target.evaluate(
        "(at) => { let sum = 0; for (; at; at = at.parentElement) sum += at.scrollTop; return sum; }"
    )


# ---------------------------------------------------------------- the width


def test_many_steps_fit_the_window(open_page: PageOpener, long_run: str) -> None:
    """After 70 steps the page is no wider than its window, no word is broken, and the current step is in view."""
    page = open_page(long_run)
    for width in (390, 800, 820, 1100):
        resize(page, width)
        press(page, "ArrowLeft")

        assert misfits(page) == [], width
        assert is_in_view(page.locator(".steps [aria-current]")), width


def test_a_wide_diagram_fits_the_window(open_page: PageOpener, table: str) -> None:
    """The diagram of a specification scrolls by itself."""
    page = open_page(f"{table}#0.0.0.0.0")

    assert [misfits(resize(page, width)) for width in (390, 800)] == [[], []]


# ---------------------------------------------------------------- the keys


def test_the_arrow_keys_work_wherever_the_focus_is(open_page: PageOpener, table: str) -> None:
    """They work after a reload, a click on the diagram, and a click that reaches the last step, and none is lost."""
    page = open_page(f"{table}#0.0.0.0.0")
    press(page, "ArrowLeft", "ArrowLeft", "ArrowLeft")
    assert (step_shown(page), page.url) == (1, f"{table}#0.0.0.0.0@1")

    click(page.locator(".diagram .row").first)
    press(page, "ArrowRight")
    assert step_shown(page) == 1

    press(page, "End", "ArrowLeft")
    click(page.get_by_label("Next step"))
    assert has_focus(page.get_by_label("Next step"))
    press(page, "ArrowLeft")
    assert step_shown(page) == 3


def test_the_page_takes_keys(open_page: PageOpener, cluster: str) -> None:
    """Tab leads through all controls, also in an open menu and among saved files, and the start takes a number."""
    page = open_page(cluster)
    for target in (offer(page, "crash-node", WORKER), control(page, "save"), page.locator(".menu summary").first):
        click(target)

    assert press_keys(page) == 1


def test_a_field_keeps_its_arrow_keys(open_page: PageOpener, cluster: str) -> None:
    """In the number of the start, the arrow keys move the caret."""
    page = open_page(f"{cluster}#0.0")
    control(page, "start").focus()

    press(page, "ArrowLeft", "Home")

    assert step_shown(page) == 1


def test_back_undoes_an_action(open_page: PageOpener, table: str) -> None:
    """Moving between the steps adds nothing to the history."""
    page = open_page(f"{table}#0.0.0@2")
    click(page.locator(".offers button").first)
    press(page, "ArrowLeft")
    press(page, "ArrowLeft")

    page.go_back()

    assert "Step 2 of 2." in text_of(settled(page), ".now")


# ---------------------------------------------------------------- the focus


def test_a_second_enter_takes_no_other_action(open_page: PageOpener, cluster: str) -> None:
    """The button that drains a worker is gone after Enter, and the one that destroys it has the same text."""
    page = open_page(cluster)
    offer(page, "drain", WORKER).focus()

    press(page, "Enter")
    assert offer(page, "drain", WORKER).count() == 0
    assert offer(page, "crash-node", WORKER).inner_text() == WORKER
    press(page, "Enter")

    assert f"Step 1 of 1. 0s: drain({WORKER})" in text_of(page, ".now")
    assert page.evaluate("document.activeElement.matches('.offered')")


def test_a_control_that_stays_keeps_the_focus(open_page: PageOpener, cluster: str) -> None:
    """The focus stays after a step, a run, a save, a move of the slider and another start."""
    page = open_page(cluster)
    other = offer(page, "reboot-node", WORKER)
    other.focus()
    offer(page, "crash-container").first.dispatch_event("click")  # adds groups above the focused button
    assert (step_shown(settled(page)), has_focus(other)) == (1, True)

    for target, key in (
        (control(page, "run"), "Enter"),
        (control(page, "save"), "Enter"),
        (page.locator(SLIDER), "ArrowLeft"),
        (page.get_by_label("Previous step"), "Enter"),
        (control(page, "start"), "ArrowUp"),
    ):
        before = page.url, text_of(page)
        target.focus()
        press(page, key)

        assert (page.url, text_of(page)) != before, target
        assert has_focus(target), target


def test_a_clicked_step_keeps_the_focus(open_page: PageOpener, long_run: str) -> None:
    """An earlier step with the same text does not get the focus."""
    page = open_page(long_run)
    steps = page.locator(".steps button")
    texts = steps.all_text_contents()
    repeated = max(number for number, text in enumerate(texts[:-1]) if text in texts[:number])

    click(steps.nth(repeated))

    assert (step_shown(page), has_focus(steps.nth(repeated))) == (repeated, True)


def test_a_drag_outlasts_redraws(open_page: PageOpener, long_run: str) -> None:
    """The slider follows the mouse, although the server answers on the way."""
    page = open_page(long_run)
    box, seen = page.locator(SLIDER).bounding_box(), []
    middle = box["y"] + box["height"] / 2
    page.mouse.move(box["x"] + box["width"] - 8, middle)
    page.mouse.down()
    for share in (0.75, 0.5, 0.25, 0):
        page.mouse.move(box["x"] + box["width"] * share, middle)
        seen.append(step_shown(settled(page)))
    page.mouse.up()

    assert seen[0] > seen[1] > seen[2] > seen[3] == 0
    assert page.url.endswith("@0")


# ---------------------------------------------------------------- folds and scrolling


def test_menus_and_folds_stay_as_they_are(open_page: PageOpener, cluster: str) -> None:
    """An open menu stays open and a closed fold stays closed, even if a step between has no such fold."""
    page = open_page(cluster)
    menu, other = (control(page, f"menu {name}").locator("..") for name in (WORKER, "hello-server-b"))
    click(control(page, f"menu {WORKER}"))
    click(offer(page, "crash-container").first)
    click(page.locator(".changes[open] summary"))

    press(page, "Home")
    press(page, "End")

    folds = menu, other, page.locator(".changes")
    assert [each.evaluate("(fold) => fold.open") for each in folds] == [True, False, False]


def test_scrolling_is_kept(open_page: PageOpener, table: str, cluster: str) -> None:
    """A diagram stays scrolled to the right, and a focused button stays in its place while the page above it grows."""
    page = open_page(f"{table}#0.0.0.0.0", width=390)
    page.locator(".diagram").evaluate("(diagram) => { diagram.scrollLeft = 120; }")
    press(page, "ArrowLeft")
    assert (step_shown(page), page.locator(".diagram").evaluate("(diagram) => diagram.scrollLeft")) == (3, 120)

    page = open_page(cluster)
    button = offer(page, "drain", WORKER)
    button.focus()
    before = button.bounding_box()["y"]
    assert scrolled_by(button) > 0
    offer(page, "crash-container").first.dispatch_event("click")
    assert (step_shown(settled(page)), button.bounding_box()["y"]) == (1, pytest.approx(before, abs=1))


@pytest.mark.parametrize("width", [390, 1280])
def test_answers_are_in_view(open_page: PageOpener, cluster: str, width: int) -> None:
    """After a click far down, the step, the Service and the broken property are in view, and so is a saved file."""
    page = open_page(cluster, width=width)
    assert "node-capacity" not in text_of(page)

    click(offer(page, "crash-node", WORKER))
    page.locator(".offers button").last.scroll_into_view_if_needed()
    click(control(page, "holding"))
    assert "node-capacity" in text_of(page)
    page.locator(".properties li").last.scroll_into_view_if_needed()

    for selector in (".now h3", ".strip:has-text('Services') .really", ".properties .bad strong"):
        assert is_in_view(page.locator(selector).first), selector
    click(control(page, "save"))
    assert is_in_view(page.locator(".saved h2").first)


# ---------------------------------------------------------------- wrong addresses


def test_a_wrong_address_offers_to_start_again(open_page: PageOpener, table: str) -> None:
    """The page says what is wrong, both when it is loaded and when only the address changes."""
    page = open_page(f"{table}#8@0")
    assert "there is no start 9: the system has 1 start Start again" in text_of(page)

    click(page.get_by_text("Start again"))
    assert "What happens next" in text_of(page)
    assert "there is no start" not in text_of(page)

    page.goto(f"{table}#0.nonsense")
    assert "the steps of an address should be whole numbers Start again" in text_of(settled(page))


def test_a_wrong_start_does_not_reach_the_address(open_page: PageOpener, cluster: str) -> None:
    """A reload after a start that does not exist shows the earlier state."""
    page = open_page(cluster)
    control(page, "start").fill("99")
    press(page, "Enter")

    page.reload()

    assert "every request is answered" in text_of(settled(page))
