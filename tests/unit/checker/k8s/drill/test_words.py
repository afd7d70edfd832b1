"""The sentences in which a drill reports its results."""

from collections.abc import Mapping
from itertools import cycle

import attrs
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from support.harness.effort import scaled

from clusterproof.checker.k8s.drill.fixes.rules import RULES_BY_NAME
from clusterproof.checker.k8s.drill.model.causes import Cause, Harm
from clusterproof.checker.k8s.drill.model.outcome import Likelihood, Outcome, ServiceResult, Stuck, permanent_outage
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.report.answers import drill_answers
from clusterproof.checker.k8s.drill.report.effects import effect_text
from clusterproof.checker.k8s.drill.report.screen import Screen, full_text
from clusterproof.checker.k8s.drill.report.words import short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.k8s.events.catalogue import BY_NAME, EVENTS
from clusterproof.checker.reports.diagnostics.diagnostic import (
    Diagnostic,
    Impact,
    Level,
    OtherSubject,
    block_lines,
    markdown_block,
)
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.results.codes import CODES
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref

SIX_MINUTES = Outcome(seconds=360)
FOR_GOOD = permanent_outage(Reason(Why.RETURN_WORKER))
FINE = Outcome()
STUCK = Outcome(stuck=Stuck(Reason(Why.NO_NODE)))


def screen(cells: Mapping[str, Mapping[str, Outcome]], *, verbose: bool = False) -> str:
    """Return the report on some rows with their cells. A name without a kind is that of a Service."""
    rows = tuple(
        ServiceResult(
            name=name if "/" in name else f"Service/{name}",
            workloads=(f"Pod/{name}",),
            pods=1,
            outcomes=own,
        )
        for name, own in cells.items()
    )
    sources = {f"Pod/{name}": Source("a", 1) for name in cells}
    result = DrillResult(drilled=rows, sources=sources, events=[BY_NAME[name] for name in rows[0].outcomes], answers=())
    codes = cycle(name for name, each in CODES.items() if each.title)
    harms = []
    for row in rows:
        for event, outcome in row.outcomes.items():
            cause = Cause(code=next(codes), workload=row.workloads[0], about=Ref.named(row.workloads[0]))
            harms += (Harm(row=row.name, event=event, outcome=e, cause=cause) for e in outcome.facts if e.is_outage)
    result = attrs.evolve(result, harms=harms)
    result = attrs.evolve(result, answers=[*drill_answers(result)])
    return full_text(result, Terminal()) if verbose else Screen(result).text(Terminal())


UNLUCKY = attrs.evolve(SIX_MINUTES, likelihood=Likelihood(7, 20))


@pytest.mark.parametrize(
    ("names", "shown"),
    [
        (["Service/shop/web", "Deployment/shop/queue"], ["web", "Deployment/queue"]),
        (["Service/shop/web", "Service/web", "a.example.com/web"], ["shop/web", "web", "a.example.com/web"]),
    ],
)
def test_shared_namespace_is_left_out(names: list[str], shown: list[str]) -> None:
    """Names are shown with their namespace only if there are several namespaces."""
    assert list(short_names(names).values()) == shown


def test_many_events_do_not_make_the_table_too_wide() -> None:
    """With -v, the columns that do not fit get a table of their own below the others."""
    table = screen({"checkout": {each.name: FOR_GOOD for each in EVENTS}}, verbose=True).partition("\n\nSTAYS")[0]

    assert all(len(line) <= 100 for line in table.splitlines() if "STAYS" in line)
    assert table.count("STAYS DOWN") == len(EVENTS) - 1  # a lost worker is as bad after an upgrade


def test_cells_stay_clear_of_names_that_have_their_own_line() -> None:
    """The cells are indented even if every name is too long for their line."""
    lines = screen({"a-long-name-" * 6: {"worker-lost": SIX_MINUTES}}, verbose=True).splitlines()

    assert next(line for line in lines if "DOWN 6m" in line).startswith(" " * 27)


CELLS = [FINE, SIX_MINUTES, FOR_GOOD, STUCK, attrs.evolve(UNLUCKY, stuck=STUCK.stuck), Outcome(feared=FOR_GOOD)]
NAMES = st.builds(str.__mul__, st.sampled_from("abc"), st.sampled_from([1, 2, 20, 35, 63, 253]))


@pytest.mark.slow
@settings(max_examples=scaled(20), deadline=None)
@given(st.dictionaries(NAMES, st.fixed_dictionaries({e.name: st.sampled_from(CELLS) for e in EVENTS}), min_size=1))
def test_any_result_fits_one_screen(cells: dict[str, dict[str, Outcome]]) -> None:
    """Whatever the names and the cells are, the report has at most 40 lines of 100 columns, and denies no outage."""
    lines = screen(cells).splitlines()

    assert len(lines) <= 40
    assert all(len(line) <= 100 or max(map(len, line.split())) > 90 for line in lines)  # a word is never cut
    assert (": no " in lines[-1]) != any(each.is_outage for own in cells.values() for each in own.values())


@pytest.mark.parametrize(
    ("outcome", "words"),
    [
        (Outcome(seconds=10), "down for a restart"),
        (Outcome(seconds=370), "down for about 6m"),
        (UNLUCKY, "down for about 6m, in 7 of 20 placements"),
        (FOR_GOOD, "down until you bring the node back"),
        (STUCK, "never ends"),
        (Outcome(partly_seconds=50), "some errors for 50s"),
        (Outcome(unknown=Reason(Why.RESTLESS)), "no answer"),
    ],
)
def test_the_words_for_an_effect(outcome: Outcome, words: str) -> None:
    """They claim no precision that depends on the assumed time of a start."""
    assert effect_text(outcome, is_exact=False) == words


def test_a_missing_answer_forbids_no_outage() -> None:
    """It is an error of its own."""
    text = screen({"web": {"drain": Outcome(unknown=Reason(Why.RESTLESS))}})

    assert ("error[no-answer]: web (drain)" in text, "no outage" in text) == (True, False)


def test_a_code_means_one_thing() -> None:
    """No rule has the name of a cause, and a cause names only fixes that exist."""
    assert CODES.keys().isdisjoint(RULES)
    assert {name for each in CODES.values() for name in each.fixes} <= RULES_BY_NAME.keys()


def test_the_text_of_a_user_stays_text() -> None:
    """It brings no colour into a terminal, and no markup into a comment."""
    odd = "\x1b[5m\n```<b>"
    found = Diagnostic(
        level=Level.ERROR,
        code="c",
        title=odd,
        place=odd,
        effects=(Impact(odd, odd, odd),),
        also=(OtherSubject(odd, odd),),
    )

    plain, coloured = ("".join(block_lines(found, Terminal(coloured=each))) for each in (False, True))
    title, _, *code, _, others = markdown_block(found).splitlines()

    assert plain.isprintable()
    assert ("\x1b[1;31merror[c]" in coloured, "\x1b[5m" in coloured) == (True, False)
    assert "<" not in title + others
    assert all(line.startswith("    ") for line in code)
