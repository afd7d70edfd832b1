"""A comment names no old gap, mentions nobody, and suggests no option that it lacks."""

from pathlib import Path

import pytest

from clusterproof.checker.k8s.drill.change.ledger import Claim, Footprint, Trees, Use, claims_of, ledger_of
from clusterproof.checker.render.escape import markdown
from clusterproof.checker.reports.diagnostics.comment import Summary
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, Level


@pytest.mark.parametrize(
    ("production", "preview_before", "is_news"),
    [(Use.READ, Use.NOT_RENDERED, False), (Use.READ, Use.READ, True), (Use.UNUSED, Use.NOT_RENDERED, True)],
)
def test_an_old_gap_elsewhere_is_no_news(tmp_path, production, preview_before, is_news):
    """A preview that does not render is news only if it did before, or if no environment reads the file."""
    (tmp_path / "web.yaml").touch()
    trees = Trees(old=tmp_path, new=tmp_path, changed=[Path("web.yaml")])

    def claims(*uses):
        return claims_of(trees, *(Footprint(folders={tmp_path: Claim(each)}) for each in uses))

    both = {"production": claims(production, production), "preview": claims(preview_before, Use.NOT_RENDERED)}

    assert [each.is_news for each in ledger_of(trees.changed, both)] == [is_news]


@pytest.mark.parametrize(
    ("text", "escaped"),
    [("in @org/team", "in `@org/team`"), ("`@a@b`", "&#96;`@a@b`&#96;"), ("web@sha256", "web&#64;sha256")],
)
def test_a_mention_becomes_code(text, escaped):
    """No text around it can end the code."""
    assert markdown(text) == escaped


def test_a_long_comment_suggests_no_option():
    """It counts what it leaves out."""
    long = Diagnostic(level=Level.ERROR, code="refused", title="web", details=(("reason", "word " * 500),))
    text = Summary(headline="news", diagnostics=[long] * 20).markdown()

    assert ("7 more" in text, "-v" in text) == (True, False)
