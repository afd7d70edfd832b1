"""The page on which a browser shows the counterexamples of a test, step by step."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from clusterproof.checker.atomic_files import write_atomically
from clusterproof.checker.render.html.document import Card, Cell, Document, Table
from clusterproof.checker.render.html.page import page
from clusterproof.checker.reports.files.trace_story import trace_story
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay.replay import MAX_RUNS, START_SEED
from clusterproof.checker.search.symmetry.exchanged import with_exchanged_states
from clusterproof.checker.testing.building import as_asked
from clusterproof.checker.testing.current_test import current_test
from clusterproof.checker.testing.own_files import COUNTEREXAMPLES_PAGE, signature
from clusterproof.checker.testing.saved_traces import request_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import System
from clusterproof.wording import counted


def write_page(traces: Sequence[Trace], others: Sequence[PropertyResult], system: System[Any], folder: Path) -> Path:
    """Write the page beside the traces, and return its file. others: the failures without a counterexample."""
    stories = [trace_story(each, "", _compiled(each, system)) for each in traces]
    rows = tuple((Cell(text=each.title, grade="bad", story=each),) for each in stories)
    rows += tuple((Cell(text=str(each), grade="waiting"),) for each in others if not each.traces)
    document = Document(
        title=f"clusterproof: {stories[0].title}",
        command=current_test().name,
        headline=f"The test has {counted(len(stories), 'counterexample')}.",
        grade="bad",
        table=Table(headings=("Answer",), rows=rows),
        heading="What can go wrong",
        cards=tuple(Card(title=each.title, facts=each.facts, stories=(each,)) for each in stories),
    )
    path = folder / COUNTEREXAMPLES_PAGE
    write_atomically(path, page(document) + signature())
    return path


def _compiled(trace: Trace, system: System[Any]) -> Compiled:
    is_drawn = START_SEED in trace.run
    if asked := request_in(trace.run):
        system = as_asked(system, asked, is_drawn=is_drawn)
    return Compiled(system if is_drawn else with_exchanged_states(system), max_runs=MAX_RUNS)
