"""The trace of a system in which a test has changed built-in actions."""

import attrs

from clusterproof.checker.results.outage import Outage
from clusterproof.checker.results.trace import Trace


def with_changes_named(trace: Trace, changes: str) -> Trace:
    """The trace whose text and picture have the sentence of `Narration.changes`. A missing step shows nowhere else.

    The known causes and their fixes assume that the model works, so they are left out.
    """
    if not changes or trace.why is None:
        return trace
    why = attrs.evolve(trace.why, change=(), codes=())
    if why.happened or why.failure:
        why = attrs.evolve(why, happened=(*(why.happened or [why.failure]), changes))
    else:
        why = attrs.evolve(why, notes=(*why.notes, changes))

    def noted(picture: Outage | None) -> Outage | None:
        return picture and attrs.evolve(picture, notes=(changes, *picture.notes))

    return attrs.evolve(
        trace,
        why=why,
        outage=noted(trace.outage),
        dead_end=noted(trace.dead_end),
        breach=noted(trace.breach),
        shortage=None,
    )
