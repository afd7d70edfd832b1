"""A pinned test whose steps have lost a label passes only with a proof."""

import runpy
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from clusterproof import Bounds
from clusterproof.checker.testing import similar_runs
from clusterproof.testing import PropertyFailed, assert_fixed, system_from

BANK = """
from clusterproof import Claims, System, always, claim, label, process, require, state


@state
class Account:
    balance: int = 100
    glitches: int = 0


@process(ids=["ann", "bob"])
async def withdraw(account: Account, person: str) -> None:
    await label("look")
    require(account.balance >= 70)
    await label("pay")
    account.balance -= 70


@withdraw.fault
def glitch(account: Account, person: str) -> None:
    account.glitches += 1


@always
def never_overdrawn(account: Account) -> Claims:
    yield claim(account.balance >= 0 or account.glitches < 2, "the balance is not negative")


system = System(Account(), components=[withdraw], properties=[never_overdrawn], budgets={glitch: 2})
"""
MENDED = BANK.replace('    await label("pay")\n', "")
EARNS = "@withdraw.action\ndef earn(account: Account, person: str) -> None:\n    account.balance += 1\n@always"
PAYS = "@withdraw.fault\ndef pay(account: Account, person: str) -> None:\n    account.balance -= 70"
Pinned = Callable[[str], None]


@pytest.fixture(params=["the test of pin", "the file"])
def pinned(request: pytest.FixtureRequest, command: Callable[..., Any], monkeypatch: pytest.MonkeyPatch) -> Pinned:
    """Return the function that runs the pinned test of BANK after an edit."""
    monkeypatch.setattr("sys.dont_write_bytecode", True)  # an edit may keep the size and the second of the file
    monkeypatch.setattr(similar_runs, "SEARCH", Bounds(states=200))
    monkeypatch.setattr(similar_runs, "RANDOM_STEPS", 200)
    Path("bank.py").write_text(BANK)
    assert command("check", "bank.py", "--out", "found").code == 1
    assert command("pin", "found/never-overdrawn.json", "tests", "--target", "bank.py").code == 0

    def run(source: str) -> None:
        Path("bank.py").write_text(source)
        if request.param == "the file":
            assert_fixed(system_from(target="bank.py:system"), "found/never-overdrawn.json")
        else:
            runpy.run_path("tests/test_never_overdrawn.py")["test_never_overdrawn"]()

    return run


def test_joining_two_steps_is_a_fix(pinned: Pinned) -> None:
    """The test fails with the flaw, and passes once looking and paying are one step."""
    with pytest.raises(PropertyFailed, match="REFUTED never-overdrawn"):
        pinned(BANK)
    pinned(MENDED)


REFUSED = {
    "a renamed label": (BANK.replace('"pay"', '"give"'), "REFUTED never-overdrawn"),
    "too many states": (MENDED.replace("@always", EARNS), "at most 200 states does not prove never-over"),
    "no claim": (MENDED.replace("    yield claim", "    if False:\n        yield claim"), "does not prove never-over"),
    "a rarer fault": (MENDED.replace("glitch: 2", "glitch: 1"), "glitch may happen less often than in the steps"),
    "a fault that is off": (MENDED.replace("glitch: 2", "glitch: 0"), r"\.glitch\(\), is not an action"),
    "a removed fault": (MENDED.replace("def glitch", "def blip").replace("glitch:", "blip:"), "is not an action"),
    "a removed id": (MENDED.replace('"ann", "bob"', '"ann"'), r"withdraw\[bob\]\.look\(\), is not an action"),
    "a removed process": (MENDED.replace("withdraw", "spend"), "is not an action"),
    "a removed property": (MENDED.replace("never_overdrawn", "solvent"), "no longer has a property"),
    "a label that is off": (BANK.replace("glitch: 2", 'glitch: 2, withdraw.steps["pay"]: 0'), "is not an action"),
    "a renamed label that is off": (
        BANK.replace('"pay"', '"give"').replace("glitch: 2", 'glitch: 2, withdraw.steps["give"]: 0'),
        "is not an action",
    ),
    "a label that is now a fault": (
        MENDED.replace("    account.balance -= 70", PAYS).replace("glitch: 2", "glitch: 2, pay: 2"),
        "REFUTED never-overdrawn",
    ),
}


@pytest.mark.parametrize("edit", REFUSED)
def test_anything_less_than_a_proof_fails(edit: str, pinned: Pinned) -> None:
    """The search must be complete and have the faults of the steps, and only labels may be missing."""
    source, message = REFUSED[edit]

    with pytest.raises(PropertyFailed, match=message):
        pinned(source)


@pytest.mark.usefixtures("here")
def test_only_a_recorded_label_may_be_missing() -> None:
    """Without `labels`, a missing step of a process may have been a fault."""
    Path("bank.py").write_text(MENDED)

    with pytest.raises(PropertyFailed, match="is not an action"):
        assert_fixed(system_from(target="bank.py:system"), ["withdraw[ann].pay()"], property_name="never-overdrawn")
