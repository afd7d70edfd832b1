"""Every kind of page takes real keys, and its commands repeat what it shows."""

from __future__ import annotations

import shlex
from collections.abc import Callable
from contextlib import chdir
from functools import cache
from pathlib import Path

import pytest
from support.harness.browser import PageOpener, press_keys, settled
from support.harness.commands import Ran, run_command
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


@pytest.mark.parametrize("kind", [*COMMANDS, "pytest"])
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


@pytest.mark.parametrize("kind", [*COMMANDS, *WITH_OPTIONS])
def test_the_commands_of_a_page_repeat_it(kind: str, page_of: PageWriter, monkeypatch: pytest.MonkeyPatch) -> None:
    """The command at the top writes the same page with the same exit code, and that of a story prints its steps."""
    file, code = page_of(kind)
    monkeypatch.chdir(file.parent)
    shown, ran = data_of(file), pasted(data_of(file)["command"], "--cores=1", "--html=again.html")
    again = data_of("again.html")

    assert ran.code == code
    for part in ("command", "headline", "exit_line", "table", "cards", "stories"):
        assert again[part] == shown[part], part
    for story in shown["stories"][:3]:  # the large map has the same story for each Service
        printed, (_, *steps) = pasted(story["replay"]), story["frames"]
        if shown["map"]:
            assert story["title"] in printed.screen
            assert [each["text"] for each in steps if each["text"] not in printed.screen] == []
        else:
            assert (printed.code, f"replayed: {counted(len(steps), 'step')} repeated" in printed.screen) == (0, True)
