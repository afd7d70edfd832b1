"""Every kind of page takes real keys, and its commands repeat what it shows."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import chdir
from functools import cache
from pathlib import Path

import pytest
from support.harness.browser import PageOpener, press_keys, settled
from support.harness.commands import run_command
from support.kubernetes.builder import as_text, budget, service, workload

from clusterproof import testing

pytestmark = pytest.mark.slow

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


@pytest.fixture(scope="module")
def page_of(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Path]:
    """Return the function that writes a kind of page, beside its input."""
    folder = tmp_path_factory.mktemp("pages")
    for name, text in FILES.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)

    @cache
    def written(kind: str) -> Path:
        with chdir(folder):
            if kind in COMMANDS:
                run_command(*COMMANDS[kind].split(), "--cores=1", f"--html={kind}.html")
                return folder / f"{kind}.html"
            with pytest.raises(testing.PropertyFailed):
                testing.check(testing.system_from(manifests="blocked.yaml", events="drain"), out="found")
        return folder / "found/counterexamples.html"

    return written


@pytest.mark.parametrize("kind", [*COMMANDS, "pytest"])
def test_a_page_takes_keys(kind: str, open_page: PageOpener, page_of: Callable[[str], Path]) -> None:
    """Tab leads through the page and through its window of steps, and the field of a large map takes text."""
    page = open_page(page_of(kind))

    assert press_keys(page) == (kind == "drill")

    page.locator("#answers button").first.press("Enter")
    settled(page).locator("dialog[open]").wait_for()

    assert press_keys(page) == 0
