"""Drills whose input and expected answers stand together in a file of drills/.

A file says what it shows, then has the command, the manifests and the answers. After an intended change,
`pytest tests/scenarios/test_drills.py --rewrite-snapshots` writes the answers again; read the diff.
"""

import json
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.drills import with_all_fixes

from clusterproof.checker.cli import main

pytestmark = pytest.mark.slow

FILES = sorted(Path(__file__).with_name("drills").glob("*.txt"))
MANIFESTS, ANSWERS = "\n== manifests\n", "\n== answers\n"


def report(found: dict[str, Any], screen: str) -> Iterator[str]:
    """Return the lines of what a drill has found, without the layout of the screen."""
    yield f"exit code {found['exit_code']}"
    yield from (line for line in screen.splitlines() if "right now" in line)
    yield from (f"not shown: {name}" for name in found["events"] if name not in found["shown_events"])
    for service in (*found["entry_points"], *found["services"]):
        yield service["name"]
        yield from (f"  {key}: {service[key]}" for key in ("broken", "lacks") if service.get(key))
        for event, cell in service["events"].items():
            seconds = cell["seconds"] or cell["partly_seconds"]
            often = cell["likelihood"] and "in {placements} of {of}".format(**cell["likelihood"])
            now = cell["likelihood"] and cell["likelihood"]["now"] and "now"
            parts = [cell["outcome"], seconds and f"{seconds}s", often, now, cell["action"], cell["excuse"]]
            yield f"  {event}: {', '.join(filter(None, parts))}"
            yield from (
                [f"  {event}: also stuck, {cell['stuck']}"] if cell["stuck"] not in (None, cell["action"]) else []
            )
            yield from (f"  {line['seconds']:6}s {line['text']}" for line in cell["story"])
    yield from (f"change {each['workload']}: {each['kind']}" for each in found["changes"])
    yield from (f"question {each['workload']}: {each['kind']}" for each in found["questions"])


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_drill(
    path: Path,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    request: pytest.FixtureRequest,
) -> None:
    """The drill of a file gives the answers in it."""
    given, _, expected = path.read_text().partition(ANSWERS)
    head, _, manifests = given.partition(MANIFESTS)
    monkeypatch.chdir(tmp_path)
    Path("k8s.yaml").write_text(manifests)

    with with_all_fixes():
        main([*shlex.split(head.rpartition("$ clusterproof ")[2]), "-f", "k8s.yaml", "--cores=1", "--json=out.json"])

    answers = "".join(f"{line}\n" for line in report(json.loads(Path("out.json").read_text()), capsys.readouterr().out))
    if request.config.getoption("--rewrite-snapshots"):
        path.write_text(f"{given.rstrip()}\n{ANSWERS}{answers}")
    else:
        assert answers == expected
