"""One law: a flaw that one event shows gets the same answer however it is asked, and so does a mended input."""

import warnings
from collections.abc import Callable
from contextlib import redirect_stdout
from functools import partial
from io import StringIO
from itertools import cycle, product
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full
from support.kubernetes.builder import as_text, autoscaler, budget, quota, requests, service, workload
from support.kubernetes.flaws import CONF, FLAWS, SMALL, SURGE, TWO_NODES, Flaw, reads_key, waits_for, web

from clusterproof.testing import PropertyFailed, SpecWarning, check, explore, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

EXAMPLES = 5
"""One event shows each flaw, so the answer must not depend on many random scenarios."""


def fails_as_a_command(words: str, flaw: Flaw) -> bool:
    """Return whether a command has a finding. It must not end without an answer."""
    code = run_on(f"{words} --event={flaw.event}", *flaw.objects, nodes=flaw.nodes).code
    assert code in (0, 1)
    return code == 1


def written(flaw: Flaw) -> dict[str, str]:
    """Write the files, and return the keys that a check file and `system_from` have in common."""
    keys = {"events": flaw.event}
    for key, objects in (("manifests", flaw.objects), ("nodes", flaw.nodes)):
        if objects:
            keys[key] = f"{key}.yaml"
            Path(keys[key]).write_text(as_text(*objects), encoding="utf-8")
    return keys


def fails_in_python(search: Callable[..., object], flaw: Flaw) -> bool:
    """Return whether a test has a finding."""
    with warnings.catch_warnings(action="ignore", category=SpecWarning):
        try:
            search(system_from(**written(flaw)), out="out")
        except PropertyFailed as failure:
            text = str(failure)
        else:
            return False
    assert "REFUTED" in text or "error[" in text
    return True


def fails_as_a_check_file(flaw: Flaw) -> bool:
    """Return whether pytest fails an item of a check file."""
    lines = (f"{key}: {value}\n" for key, value in written(flaw).items())
    Path("app.clusterproof.yaml").write_text("".join(lines), encoding="utf-8")
    with redirect_stdout(StringIO()):
        code = pytest.main(["--rootdir=.", "-p", "no:cacheprovider", "-Wignore", "app.clusterproof.yaml"])
    assert code in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED)
    return code == pytest.ExitCode.TESTS_FAILED


WAYS: dict[str, Callable[[Flaw], bool]] = {
    "prove": partial(fails_as_a_command, "prove"),
    "explore": partial(fails_as_a_command, f"explore --seed=0 --examples={EXAMPLES} --database=none"),
    "check in Python": partial(fails_in_python, check),
    "explore in Python": partial(fails_in_python, partial(explore, seed=0, examples=EXAMPLES, database=None)),
    "check file": fails_as_a_check_file,
}

MENDED = {
    "quota": Flaw("rollout", [web(strategy=SURGE), service(), quota({"pods": "3"})]),
    "quota-at-max": Flaw("rollout", [web(SMALL, strategy=SURGE), autoscaler(2, 4), quota({"pods": "5"})]),
    "budget": Flaw("drain", [web(), service(), budget(minAvailable=1)], TWO_NODES),
    "no-room": Flaw("worker-lost", [web(requests(cpu="1"))], TWO_NODES),
    "cycle": Flaw("all-pods-restart", [web(pod=waits_for("api")), service(), workload("api"), service("api")]),
    "missing-key": Flaw("container-crash", [web(reads_key("color")), CONF]),
}


def cases(inputs: dict[str, Flaw]) -> list[tuple[str, str]]:
    """Return each input in one way after the other, and in all ways if the run is full."""
    return all_if_full(product(inputs, WAYS), always=zip(inputs, cycle(reversed(WAYS))))


@pytest.mark.parametrize(("flaw", "way"), cases(FLAWS))
def test_a_flaw_fails_in_every_way(flaw: str, way: str) -> None:
    """No way to ask passes a flaw, and the law has no exception."""
    assert WAYS[way](FLAWS[flaw])


@pytest.mark.parametrize(("flaw", "way"), cases(MENDED))
def test_a_mended_input_passes_in_every_way(flaw: str, way: str) -> None:
    """No way to ask fails an input without its flaw."""
    assert not WAYS[way](MENDED[flaw])
