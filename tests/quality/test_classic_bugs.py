"""The built-in examples can fail: at its default size, each refutes the bug that its algorithm is known for."""

import importlib
import inspect
from pathlib import Path

import pytest
from support.harness.effort import all_if_full

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

EVERYBODY_ALIKE = """
Dinner.first_fork = lambda _, seat: seat
Dinner.second_fork = lambda d, seat: (seat + 1) % len(d.doing)
"""

BUGS = {
    "paxos": ("latest = max(", "latest = min(", "one-value-is-chosen"),
    "raft": (" and newness(asked.log) >= newness(s.log[i])", "", "leaders-have-what-is-committed"),
    "two_phase_commit": ("require(t.heard.is_full())", "require(len(t.heard) > 1)", "nobody-disagrees"),
    "philosophers": ("# --- actions\n", EVERYBODY_ALIKE, "no-deadlock"),
    "snapshot": (" and sender not in s.markers[b]", "", "no-money-is-lost"),
    "mini_cluster": (" and c.load(n) < c.capacity", "", "no-node-is-overfull"),
}
"""For each example: a piece of its source, what the bug has instead, and the property that it breaks."""


@pytest.mark.parametrize("name", all_if_full(BUGS, always=sorted(BUGS.keys() - {"paxos"})))
def test_the_classic_bug_is_refuted(name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A copy of an example with its classic bug is REFUTED without further arguments."""
    right, wrong, broken = BUGS[name]
    source = inspect.getsource(importlib.import_module(f"clusterproof.models.{name}"))
    assert source.count(right) == 1
    (tmp_path / f"wrong_{name}.py").write_text(source.replace(right, wrong), encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)

    system = importlib.import_module(f"wrong_{name}").system()

    assert check_system(system, properties=[broken], stop_at_first=True).verdict is Verdict.REFUTED
