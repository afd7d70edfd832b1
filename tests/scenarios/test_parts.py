"""`--part 2/4`: several machines share a check, and together they give the answers of one."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from support.kubernetes.group_manifests import AWAY_FROM, service, workload

from clusterproof.checker.cli import main

pytestmark = pytest.mark.usefixtures("in_empty_folder")

QUIET = ("--fault=stop-control-plane=0", "--fault=crash-container=0", "--cores=1")
GRAVEST_LAST = ("PROVED", "UNDETERMINED", "REFUTED")
CANNOT = workload("cannot", replicas=3, spec=AWAY_FROM.format("cannot"))
ROOM = (workload("web", replicas=2, cpu="900m"), workload("db", cpu="900m"))
BOTH = (workload("web"), service("both", "{tier: any}"), workload("db"))

Verdicts = dict[tuple[str, str], str]
CHECK = ("check", *QUIET, "--json=run.json")


def write(*documents: str) -> None:
    """Write manifests into k8s.yaml, and a check file in which the user deletes a pod."""
    Path("k8s.yaml").write_text("---\n".join(documents))
    Path("deleted.yaml").write_text("target: ''\nmanifests: k8s.yaml\nactions: [{delete: pod/web-a}]\n")


def verdicts(*found: dict[str, Any]) -> Verdicts:
    """The verdicts of a check, or of its parts: for a node, which several of them judge, the gravest."""
    told: Verdicts = {}
    for one in (one for each in found for one in each["properties"]):
        key = one["name"], one["object"]
        told[key] = max(told.get(key, "PROVED"), one["verdict"], key=GRAVEST_LAST.index)
    return told


@pytest.mark.slow
@pytest.mark.parametrize(
    ("documents", "words", "count"),
    [
        pytest.param((CANNOT, workload("web")), ("k8s.yaml", "--property=replicas-converge"), 2, id="one refuted"),
        pytest.param(ROOM, ("deleted.yaml", "--property=node-capacity", "--set=node_cpu=4"), 2, id="no room for both"),
        pytest.param(ROOM, ("deleted.yaml", "--property=node-capacity"), 2, id="nothing to check"),
        *only_if_full(
            pytest.param((workload("web"),), ("k8s.yaml",), 2, id="properties of one group"),
            pytest.param(ROOM, ("k8s.yaml",), 5, id="more parts than groups"),
        ),
        pytest.param(BOTH, ("k8s.yaml",), 3, id="a Service over both"),
        *only_if_full(pytest.param(BOTH, ("k8s.yaml", "--slicing=off"), 2, id="indivisible")),
    ],
)
def test_all_parts_together(documents: Sequence[str], words: Sequence[str], count: int) -> None:
    """All parts together give the verdicts and the exit code of one check."""
    write(*documents)
    ran = run_command(*CHECK, *words)
    parts = [run_command(*CHECK, *words, f"--part={number}/{count}") for number in range(1, count + 1)]

    assert verdicts(ran.data) == verdicts(*(each.data for each in parts))
    assert ran.code == max((each.code for each in parts), key=(0, 3, 1).index)
    is_one_search = not {"--slicing=off", "--set=node_cpu=4"}.isdisjoint(words)
    assert len([each for each in parts if each.data["states"]]) > 1 or is_one_search


@pytest.mark.slow
def test_a_part_says_what_it_leaves_to_others() -> None:
    """A part names its number and how much it does; one without work succeeds and says why."""
    write(workload("web"), workload("db"))
    words = ("k8s.yaml", "--workers=2", "--property=replicas-converge")
    first, idle = run_command(*CHECK, *words, "--part=1/2"), run_command(*CHECK, *words, "--part=3/3")

    assert "1 of 2, with 1 of 2 searches; the other parts do the rest" in first.out
    assert (first.data["part"], len(first.data["properties"])) == ("1/2", 1)
    assert (idle.code, idle.data["properties"]) == (0, [])
    assert idle.data["conclusion"] == "idle-part"
    assert "3 of 3, with nothing to do: there are 2 searches" in idle.screen


@pytest.mark.slow
def test_large_groups_come_first() -> None:
    """The largest group has a part of its own."""
    write(workload("web"), workload("db"), workload("large", replicas=3), service("large"), workload("cache"))
    parts = [run_command(*CHECK, "k8s.yaml", f"--part={number}/3") for number in (1, 2, 3)]

    assert [cell["workload"] for cell in parts[0].data["cells"]] == ["Deployment/large"]
    assert [len(each.data["cells"]) for each in parts] == [1, 2, 1]


@pytest.mark.slow
def test_findings_of_earlier_parts() -> None:
    """The files of all parts of an earlier check are the baseline for any later part, however it is divided."""
    write(CANNOT, workload("web"))
    words = ("k8s.yaml", "--workers=2", "--property=replicas-converge")
    for number in (1, 2):
        run_command(*CHECK, *words, f"--part={number}/2")
        Path("run.json").rename(f"{number}.json")
    ran = run_command(*CHECK, *words, "--baseline=1.json", "--baseline=2.json", "--part=1/1")

    assert (ran.code, ran.data["conclusion"]) == (0, "expected")
    assert "Nothing changed since 1.json, 2.json: 1 finding." in ran.screen


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("5/4", "there is no such part; write 1/4 to 4/4"),
        ("0/4", "there is no such part; write 1/4 to 4/4"),
        ("a", "'a' is not a part; write 2/4 for the second of four, for example"),
        ("1/0", "'1/0' is not a part; write 2/4 for the second of four, for example"),
        ("-1/4", "'-1/4' is not a part; write 2/4 for the second of four, for example"),
    ],
)
def test_a_part_that_does_not_exist(text: str, says: str, capsys: pytest.CaptureFixture[str]) -> None:
    """A wrong part is refused in one line that says what to write."""
    assert main(["check", f"--part={text}"]) == 2
    assert capsys.readouterr().err == f"clusterproof: --part {text}: {says}\n"
