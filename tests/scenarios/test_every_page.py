"""Every kind of page takes real keys, shows its point on a phone, and has commands that repeat what it shows."""

import shlex
from collections.abc import Callable
from contextlib import chdir
from functools import cache
from pathlib import Path

import pytest
from support.harness.browser import PageOpener, press_keys, settled, text_of
from support.harness.commands import Ran, run_command
from support.harness.effort import all_if_full
from support.harness.page_layout import is_in_view, misfits
from support.harness.pages import data_of
from support.kubernetes.builder import as_text, budget, service, workload

from clusterproof import testing
from clusterproof.wording import counted

pytestmark = pytest.mark.slow

type PageWriter = Callable[[str], tuple[Path, int]]

BANK = """
from clusterproof import Claims, System, always, claim, label, process, require, state

@state
class Bank:
    balance: int = 10

def system(customers: int = 2) -> System[Bank]:
    @process(ids=range(customers))
    async def customer(bank: Bank, number: int) -> None:
        await label("look")
        require(bank.balance >= 10)
        await label("pay")
        bank.balance -= 10

    @always
    def no_debt(bank: Bank) -> Claims:
        yield claim(bank.balance >= 0, "the balance is not negative")

    return System(Bank(), components=[customer], properties=[no_debt], deadlock="allowed")
"""
WORDS_IN_VIEW = """(lanes) => {
  const { left, right } = lanes.getBoundingClientRect();
  const labels = lanes.querySelector(".labels").getBoundingClientRect();
  return [...lanes.querySelectorAll("text")].filter((each) => {
    const own = each.getBoundingClientRect();
    return own.left >= (each.closest(".labels") ? left : labels.right) && own.right <= right;
  }).map((each) => each.textContent);
}"""
WEB = (workload(replicas=2), service())
BLOCKED = as_text(*WEB, budget(minAvailable=2))
FILES = {
    "bank.py": BANK,
    "web.yaml": as_text(*WEB),
    "blocked.yaml": BLOCKED,
    "idle.yaml": as_text(*WEB, workload("idle", replicas=0)),
    "recreated.yaml": as_text(
        workload("web", {"image": "web:2"}, replicas=2, strategy={"type": "Recreate"}), service()
    ),
    "many.yaml": as_text(*(make(f"app-{number}") for number in range(21) for make in (workload, service))),
    "shop/clusterproof.yaml": "environments:\n  prod: {sources: [a.yaml]}\n  staging: {sources: [b.yaml]}\n",
    "shop/a.yaml": as_text(*WEB),
    "shop/b.yaml": BLOCKED,
}
COMMANDS = {
    "prove": "prove blocked.yaml --event=drain --try-fixes=off",
    "check": "check bank.py:system",
    "drawn": "explore bank.py:system --set customers=1..3 --seed=1 --database=none --stop-at-first",
    "drill": "drill -f many.yaml --event=container-crash",
    "prove-from": "prove blocked.yaml --from=web.yaml --event=drain --try-fixes=off",
    "drill-from": "drill -f blocked.yaml --from=web.yaml --event=drain",
    "environments": "prove shop --event=drain --try-fixes=off",
}
WITH_OPTIONS = {
    "accepted": "prove blocked.yaml --event=drain --accept=web:drain --try-fixes=off",
    "known": "prove blocked.yaml --event=drain --baseline=known.json --try-fixes=off",
    "strict": "prove idle.yaml --event=container-crash --strict",
    "random-seed": "explore bank.py:system --examples=5",
    "random-environments": "explore shop --event=drain --examples=2 --try-fixes=off --database=none",
    "overlaps": "explore web.yaml --overlaps --examples=1 --strict --seed=3",
    "some-errors": "drill -f web.yaml --event=worker-lost --event=rollout --startup=30s --placements=3 --seed=2",
    "weakness": "drill -f blocked.yaml --event=drain --fail-on=breakage",
    "drill-accepted": "drill -f shop --environment=staging --event=drain --accept=web:eviction-refused",
    "drill-environments": "drill -f shop --event=drain",
    "change": "drill -f recreated.yaml --from=web.yaml --event=container-crash",
}
"""Each has an option without which the answer or the steps would differ."""


@pytest.fixture(scope="module")
def page_of(tmp_path_factory: pytest.TempPathFactory) -> PageWriter:
    """Return the function that writes a kind of page beside its input, and gives its file and the exit code."""
    folder = tmp_path_factory.mktemp("pages")
    for name, text in FILES.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    with chdir(folder):
        run_command(*COMMANDS["prove"].split(), "--cores=1", "--json=known.json")

    @cache
    def written(kind: str) -> tuple[Path, int]:
        with chdir(folder):
            if command := (COMMANDS | WITH_OPTIONS).get(kind):
                return folder / f"{kind}.html", run_command(*command.split(), "--cores=1", f"--html={kind}.html").code
            with pytest.raises(testing.PropertyFailed):
                testing.check(testing.system_from(manifests="blocked.yaml", events="drain"), out="found")
        return folder / "found/counterexamples.html", 1

    return written


@pytest.mark.parametrize("kind", all_if_full([*COMMANDS, "pytest"], always=["prove", "drill"]))
def test_a_page_takes_keys(kind: str, open_page: PageOpener, page_of: PageWriter) -> None:
    """Tab leads through the page and through its window of steps, and the field of a large map takes text."""
    page = open_page(page_of(kind)[0])

    assert press_keys(page) == (kind == "drill")

    page.locator("#answers button").first.press("Enter")
    settled(page).locator("dialog[open]").wait_for()

    assert press_keys(page) == 0


def pasted(line: str, *more: str) -> Ran:
    """Run the commands of a line as a shell would, and return the last."""
    *_, last = (run_command(*shlex.split(each)[1:], *more) for each in line.split("; "))
    return last


@pytest.mark.parametrize("kind", all_if_full([*COMMANDS, *WITH_OPTIONS], always=[*COMMANDS, "strict", "random-seed"]))
def test_the_commands_of_a_page_repeat_it(kind: str, page_of: PageWriter, monkeypatch: pytest.MonkeyPatch) -> None:
    """The command at the top writes the same page with the same exit code, and that of a story prints its steps."""
    file, code = page_of(kind)
    monkeypatch.chdir(file.parent)
    shown, ran = data_of(file), pasted(data_of(file)["command"], "--cores=1", "--html=again.html")
    again = data_of("again.html")

    assert ran.code == code
    for part in ("command", "headline", "exit_line", "table", "cards", "stories"):
        assert again[part] == shown[part], part
    for story in shown["stories"][: 1 if kind == "drill" else None]:  # its Services all have the same story
        printed, (_, *steps) = pasted(story["replay"]), story["frames"]
        if shown["map"]:
            assert story["title"] in printed.screen
            assert [each["text"] for each in steps if each["text"] not in printed.screen] == []
        else:
            assert (printed.code, f": {counted(len(steps), 'step')} repeated" in printed.screen) == (0, True)


def test_a_copied_command_prints_the_listed_steps(
    open_page: PageOpener, page_of: PageWriter, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A Service that only fails some requests has steps, too, and each button of the table has a name of its own."""
    file, _ = page_of("some-errors")
    monkeypatch.chdir(file.parent)
    page = open_page(file)
    names = page.locator("#answers button").evaluate_all("(all) => all.map((each) => each.ariaLabel)")
    page.get_by_label("web, worker-lost").click()
    printed = pasted(text_of(settled(page), "dialog .replay pre")).screen
    _, *steps = (each.removeprefix("Fault") for each in page.locator(".steps .what").all_text_contents())

    assert len(set(names)) == len(names) > 1
    assert (len(steps) > 1, [each for each in steps if each not in printed]) == (True, [])


@pytest.mark.parametrize(
    ("kind", "words"), [("check", ("step", "FALSE", "balance", "-10")), ("pytest", ("expected", "no way back"))]
)
def test_a_phone_shows_the_failing_step_first(
    kind: str, words: tuple[str, ...], open_page: PageOpener, page_of: PageWriter
) -> None:
    """A picture is scrolled to what goes wrong, beside the labels of its rows, on a card and in the window of steps."""
    page = open_page(page_of(kind)[0], width=390, height=1400)
    for part in (".card", "dialog"):
        if part == "dialog":
            page.get_by_text("Show it step by step").click()
        lanes = settled(page).locator(f"{part} .lanes")
        lanes.scroll_into_view_if_needed()

        assert lanes.evaluate("(lanes) => lanes.scrollLeft") > 0
        assert set(words) <= set(lanes.evaluate(WORDS_IN_VIEW))
        assert misfits(page) == []

    numbers = page.locator(".steps .what").evaluate_all(
        "(all) => all.map((e) => getComputedStyle(e, ':before').content)"
    )
    assert numbers == ["none", *(f'"{number}. "' for number in range(1, len(numbers)))]


def test_nothing_covers_the_map_or_a_diff_on_a_phone(open_page: PageOpener, page_of: PageWriter) -> None:
    """The sheet of details leaves the chosen box in view, and the button Copy stands beside its code."""
    page = open_page(page_of("drill")[0], width=390, height=660)
    box = page.locator(".box").nth(8)
    box.evaluate("(box) => box.scrollIntoView({ block: 'end' })")
    box.click()
    settled(page)

    assert box.bounding_box()["y"] + box.bounding_box()["height"] <= page.locator(".side").bounding_box()["y"] + 1
    assert is_in_view(box.locator("strong"))

    page = open_page(page_of("prove")[0], width=390)
    code, button = (page.locator(".copyable:has(.copy)").first.locator(e).bounding_box() for e in ("pre", ".copy"))
    assert code["x"] + code["width"] <= button["x"]


def test_closing_a_story_keeps_the_place(open_page: PageOpener, page_of: PageWriter) -> None:
    """The page does not return to the heading that a link at its top has led to."""
    page = open_page(page_of("drill")[0], height=500)
    page.get_by_role("link", name="Findings").click()
    page.locator("#answers button").last.click()
    place = settled(page).evaluate("scrollY")
    page.keyboard.press("Escape")
    page.wait_for_function("() => !location.hash.startsWith('#story')")

    assert settled(page).evaluate("scrollY") == place
