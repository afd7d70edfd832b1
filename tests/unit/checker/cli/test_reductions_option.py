"""`--reductions off`, on the command line, in check files, in traces and in tests."""

import json

import pytest
from support.kubernetes.group_manifests import workload
from support.systems.mail import mail_system

from clusterproof.checker.check import check_system
from clusterproof.checker.request.request import Request
from clusterproof.checker.search.engines.learned import splitting

MERGING = "two-phase-commit", "--engine", "learned", "--symmetry", "on", "--json", "-"


@pytest.mark.slow
def test_no_states_are_merged(command):
    """Without reductions all states are counted, also if symmetry is asked for."""
    shown = command("check", *MERGING, "--reductions", "off")

    assert [one["states"] for one in json.loads(shown.out)["explorations"]] == [288]


@pytest.mark.slow
@pytest.mark.parametrize(("word", "states"), [("off", 288), ('"off"', 288), ("on", 80)])
def test_a_check_file_has_the_key(command, here, word, states):
    """A check file says the same with or without quotes."""
    (here / "check.yaml").write_text(f"target: two-phase-commit\nreductions: {word}\n")
    shown = command("check", "check.yaml", *MERGING[1:])

    assert [one["states"] for one in json.loads(shown.out)["explorations"]] == [states]


@pytest.mark.slow
def test_independent_workloads_are_searched_together(command, here):
    """Two workloads that share nothing are one search."""
    (here / "two.yaml").write_text(f"{workload('a')}---{workload('b')}")
    words = "-f", "two.yaml", "--fault", "crash-container=1", "--property", "replicas-converge", "--json", "-"
    apart, together = (json.loads(command("check", *words, "--reductions", word).out) for word in ("on", "off"))

    assert (len(apart["explorations"]), len(together["explorations"])) == (2, 1)


def test_sets_stay_whole(monkeypatch):
    """No set is split into its members."""
    monkeypatch.setattr(splitting, "_members", lambda _: pytest.fail("a set may be split"))

    assert check_system(mail_system(3), engine="learned", reductions=False).states > 1


def test_a_trace_remembers_the_option():
    """A request keeps the option in JSON, and one of an earlier release has reductions."""
    data = json.loads(json.dumps(Request(reductions=False).to_json()))
    assert not Request.from_json(data).reductions

    del data["reductions"]
    assert Request.from_json(data).reductions
