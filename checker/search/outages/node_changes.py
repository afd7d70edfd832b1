"""Finds the change to a Node that keeps a run from recovering, by undoing it in the states in which the run stays."""

from collections.abc import Collection

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.schema import differing_slots, patch

Writes = tuple[tuple[int, str], ...]


def harmful_writes(compiled: Compiled, found: Counterexample, at: int, focus: Collection[str]) -> Writes:
    """What the step before a row writes to Nodes for good; empty if the run is no better off without that.

    focus: the objects of the false claim.
    """
    rows = found.path.rows
    before, after = rows[at - 1], rows[at]
    of_nodes = (n for n in differing_slots(before, after) if compiled.schema.slots[n].object_name.startswith("Node/"))
    lasting = [n for n in of_nodes if all(row[n] == after[n] for row in rows[at:])]
    undone = tuple((n, before[n]) for n in lasting)
    endless = rows[-1:] if found.loop_from is None else rows[found.loop_from :]
    try:
        is_harmful = lasting and all(_is_better(compiled, found, row, patch(row, undone), focus) for row in endless)
    except SpecError, UserCodeError:  # a property need not cope with a state that no run reaches
        return ()
    return tuple((n, after[n]) for n in lasting) if is_harmful else ()


def _is_better(compiled: Compiled, found: Counterexample, row: str, undone: str, focus: Collection[str]) -> bool:
    """Whether the claim becomes true, or one of its pods that no node fits gets one."""
    if compiled.explained(found.instance, undone).good and not compiled.explained(found.instance, row).good:
        return True
    c, mended = compiled.schema.state(row), compiled.schema.state(undone)
    if not isinstance(c, Cluster):
        return False
    waiting = ((p, pod) for p, pod in c.pods.items() if pod.node is None and f"Pod/{p}" in focus)
    return any(
        scheduler.feasible_nodes(mended, p, pod) for p, pod in waiting if not scheduler.feasible_nodes(c, p, pod)
    )
