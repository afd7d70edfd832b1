"""Only `decide` sets a verdict, and only a search can give it a proof."""

import ast

import pytest
from support.harness.checkout import parse

from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineAnswer

MAY_PROVE = {
    "checker/results/evidence.py",
    "checker/search/shared/answers.py",
    "checker/search/engines/termination/engine.py",
    "checker/check/selection.py",  # for allow_vacuous
}


def files_with(checkout, word, is_wanted):
    """Return the files of the checker that have such a node. word: one without which a file has none."""
    paths = (path for path in checkout.modules().values() if checkout.show(path).startswith("checker/"))
    likely = (path for path in paths if word in path.read_text(encoding="utf-8"))
    return {checkout.show(path) for path in likely if any(map(is_wanted, ast.walk(parse(path))))}


@pytest.mark.parametrize(
    ("record", "fields"),
    [(PropertyResult, {"name": "a"}), (EventCell, {"workload": "a", "event": "b"}), (EngineAnswer, {"instance": None})],
)
@pytest.mark.parametrize("name", ["verdict", "deciding"])
def test_records_take_no_verdict(record, fields, name):
    """No stage can make or evolve a record with a verdict of its own choice."""
    with pytest.raises(TypeError, match=name):
        record(**fields, **{name: Verdict.PROVED})


@pytest.mark.slow
def test_no_field_holds_a_verdict(checkout):
    """No other record has a field for a verdict, which a stage could then rewrite."""

    def has_field(node):
        fields = (each for each in node.body if isinstance(each, ast.AnnAssign))
        return any(ast.unparse(each.annotation) in ("Verdict", "Verdict | None") for each in fields)

    found = files_with(checkout, "Verdict", lambda node: isinstance(node, ast.ClassDef) and has_field(node))

    # A row of the screen shows the most serious of several verdicts.
    assert found == {"checker/reports/terminal/property_answers.py"}


@pytest.mark.slow
def test_only_searches_prove(checkout):
    """The evidence that gives PROVED comes from the engines alone."""

    def proves(node):
        return isinstance(node, ast.Attribute) and ast.unparse(node) in ("Kind.PROOF", "Kind.WITNESS")

    assert files_with(checkout, "Kind", proves) == MAY_PROVE
