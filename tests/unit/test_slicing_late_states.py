"""Sliced checks of systems that distinguish the ids of a pool only in late states, and Ctrl-C during such checks."""

from __future__ import annotations

from typing import NewType

import pytest

from clusterproof import Claims, Component, System, Table, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.slicing import Footprints, Plan, Slice

JobId = NewType("JobId", str)

LATE = 2000
"""No sample and no trial of a slice takes so many steps."""


@state
class Job:
    size: int = 0


@state
class Queue:
    jobs: Table[JobId, Job]
    audited: JobId | None = None
    broken: bool = False
    stage: int = 0
    unrelated: bool = False


others, loading, auditing = Component("others"), Component("loading"), Component("auditing")


@others.action
def wait(q: Queue) -> None:
    require(2 <= q.stage < LATE)
    q.stage += 1


@others.action
def switch(q: Queue) -> None:
    q.unrelated = True


@loading.action
def create(q: Queue) -> None:
    require(q.stage < 2)
    q.jobs.add(Job())
    q.stage += 1


@loading.action
def grow(q: Queue, j: JobId) -> None:
    require(q.stage == LATE and j in q.jobs and q.jobs[j].size < 2)
    q.jobs[j].size += 1


@loading.action
def break_down(q: Queue) -> None:
    """A slice leaves this out, and keeps only the state with the sizes 2 and 1."""
    require([job.size for job in q.jobs.values()] == [1, 2])
    q.broken = True


@always
def works(q: Queue) -> Claims:
    yield claim(sum(job.size for job in q.jobs.values()) < 9 and not q.broken, "it works")


@auditing.action
def audit(q: Queue) -> None:
    """A slice without `audited` does not know that the first id is taken."""
    require(q.stage == 0)
    q.audited, q.stage = q.jobs.add(Job()), 1


@auditing.action
def finish(q: Queue, j: JobId) -> None:
    require(q.stage == 1 and j in q.jobs)
    del q.jobs[j]
    q.stage = 2


@auditing.action
def submit(q: Queue) -> None:
    require(q.stage in (LATE, LATE + 1))
    q.jobs.add(Job(size=LATE + 2 - q.stage))
    q.audited, q.stage = None, q.stage + 1


@always
def largest_first(q: Queue) -> Claims:
    yield claim([job.size for job in q.jobs.values()] != [1, 2], "the largest job comes first")


@always
def never_begins(q: Queue) -> Claims:
    yield claim(q.stage == 0, "nothing has happened")


def checked(component, *properties):
    """Return the results of a check whose first search ends early."""
    start = Queue(jobs=Table([JobId("a"), JobId("b")]))
    system = System(start, components=[others, component], properties=properties, sliced=True)
    return check_system(system, engine="learned", whole_first=20).properties


@pytest.mark.slow
@pytest.mark.parametrize(("component", "judged"), [(loading, works), (auditing, largest_first)])
def test_ids_that_only_seem_interchangeable_keep_their_names(component, judged, monkeypatch):
    """The property is refuted, and would be proved if slices trusted what the first states show."""
    assert checked(component, judged)[0].verdict is Verdict.REFUTED

    monkeypatch.setattr(Plan, "_doubted", lambda *_: frozenset())
    assert checked(component, judged)[0].verdict is Verdict.PROVED


@pytest.mark.parametrize("during", [(Footprints, "sample"), (Slice, "verify")])
def test_ctrl_c_between_searches_keeps_the_answers(during, monkeypatch):
    """What was refuted before slices are planned or verified is still reported after Ctrl-C."""

    def interrupt(*_, **__):
        raise KeyboardInterrupt

    monkeypatch.setattr(*during, interrupt)
    early, late = checked(loading, never_begins, works)

    assert (early.verdict, late.verdict, late.reason) == (Verdict.REFUTED, Verdict.UNDETERMINED, "interrupted")
