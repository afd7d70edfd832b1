"""The table of settings, from which `clusterproof list` and docs/reference/configuration.md are made."""

import re

import pytest

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.cluster.nodes import node_pools
from clusterproof.checker.k8s.cluster.scope.cluster_scope import DRAIN_FLAGS
from clusterproof.checker.k8s.cluster.scope.parameters import SIZES
from clusterproof.checker.k8s.cluster.scope.settings import BY_KEY, SETTINGS
from clusterproof.checker.k8s.cluster.scope.traffic import TIMES
from clusterproof.checker.k8s.mistakes.annotations import KINDS

ROWS = [setting for settings in SETTINGS.values() for setting in settings]


def test_every_setting_is_described() -> None:
    """Each setting has values, a default, and a meaning in whole sentences."""
    sentences = re.compile(r"[A-Z]\w* .+\.")

    assert [each.name for each in ROWS if not (each.values and each.default)] == []
    assert [each.name for each in ROWS if not sentences.fullmatch(each.meaning)] == []


def test_the_lists_that_the_readers_use_are_in_the_table() -> None:
    """A key that is added to a reader's own list needs a row, too."""
    assert {*SIZES, *DRAIN_FLAGS, *TIMES, *node_pools.SETTINGS} - BY_KEY.keys() == set()


def test_the_page_has_every_annotation(checkout) -> None:
    """The table of annotations, which is not generated, has a row for each annotation that is read."""
    page = (checkout.root / "docs/reference/configuration.md").read_text(encoding="utf-8")

    assert set(re.findall(r"^\| `(clusterproof/[\w-]+)` \|", page, re.MULTILINE)) == KINDS.keys()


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
