"""docs/reference/configuration.md is made from the table of settings. Run this file with `--rewrite-snapshots` to write it again."""

from __future__ import annotations

import re

import pytest

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.cluster.nodes import node_pools
from clusterproof.checker.k8s.cluster.scope.cluster_scope import DRAIN_FLAGS
from clusterproof.checker.k8s.cluster.scope.parameters import SIZES
from clusterproof.checker.k8s.cluster.scope.settings import BY_KEY, SETTINGS
from clusterproof.checker.k8s.cluster.scope.traffic import TIMES

ROWS = [setting for settings in SETTINGS.values() for setting in settings]
HEAD = """\
# Settings

Write a setting as `--set workers=3`, under `scope` in a [check file](check-files.md), or in `settings` of a \
[test](python-tests.md).
Most users need only those about [nodes and storage](#nodes-and-storage) and [workloads](#workloads). \
`clusterproof list` prints them all.
"""
TABLE = "| setting | meaning | values | default |\n|---|---|---|---|\n"
NOTES = {
    "Nodes and storage": "[Assumed clusters](inputs.md#assumed-clusters) lists what each command assumes. "
    "`explore` also takes a [range](exploring.md#clusters) for a number, such as `workers=1..3`.",
    "Workloads": "KIND may be a short name of kubectl, such as `pdb`, and NAME may have its namespace: "
    "`deploy/shop/web.replicas`. Setting one of a PodDisruptionBudget's two fields removes the other.",
    "The search of check and explore": "For a system in Python, `--set` takes `timing` and the arguments of the "
    "function that builds the system.",
    "Events in check and explore": "`events`, `large_searches` and `undetermined` are not settings. "
    "Write them at the [top level of a check file](check-files.md#keys).",
    "Proxies and load balancers": "Each proxy has [its own defaults](request-path.md#delays).",
    "Node replacement in a drill": "Each provider has its own defaults for [replacing](drill-rules.md#node-replacement)"
    " and [repairing](inputs.md#lost-nodes) nodes.",
}
"""The paragraph below the table of a topic."""


def test_the_page_has_every_setting(checkout, request) -> None:
    """docs/reference/configuration.md has a row for each setting, under its topic."""
    parts = [HEAD]
    for topic, settings in SETTINGS.items():
        rows = (f"| `{each.name}` | {each.meaning} | {each.values} | {each.default} |\n" for each in settings)
        parts += [f"## {topic}\n", TABLE + "".join(rows)]
        if topic in NOTES:
            parts.append(f"{NOTES[topic]}\n")
    path, text = checkout.root / "docs" / "settings.md", "\n".join(parts)

    assert NOTES.keys() <= SETTINGS.keys()
    if request.config.getoption("--rewrite-snapshots"):
        path.write_text(text)
    assert path.read_text() == text


def test_every_setting_is_described() -> None:
    """Each setting has values, a default, and a meaning in whole sentences."""
    sentences = re.compile(r"[A-Z]\w* .+\.")

    assert [each.name for each in ROWS if not (each.values and each.default)] == []
    assert [each.name for each in ROWS if not sentences.fullmatch(each.meaning)] == []


def test_the_lists_that_the_readers_use_are_in_the_table() -> None:
    """A key that is added to a reader's own list needs a row, too."""
    assert {*SIZES, *DRAIN_FLAGS, *TIMES, *node_pools.SETTINGS} - BY_KEY.keys() == set()


def test_list_shows_every_setting(capsys: pytest.CaptureFixture[str]) -> None:
    """`clusterproof list` has each setting with its meaning."""
    assert main(["list"]) == 0

    printed = " ".join(capsys.readouterr().out.split())
    assert [each.name for each in ROWS if f"{each.name} {each.meaning}".replace("`", "") not in printed] == []


@pytest.mark.parametrize(
    ("key", "advice"),
    [
        ("zzz", "clusterproof list shows them all"),
        ("large_searches", "write this key at the top level of a check file"),
    ],
)
def test_an_unknown_setting_says_where_to_look(key: str, advice: str, capsys: pytest.CaptureFixture[str]) -> None:
    """The error for an unknown setting points to the list, or to the check file that takes such a key."""
    assert main(["check", "hello-server", "--set", f"{key}=1"]) == 2
    assert capsys.readouterr().err == f"clusterproof: there is no setting {key!r}; {advice}\n"
