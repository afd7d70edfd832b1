"""The state constraint in the learned engine: only states that satisfy it are expanded."""

from collections.abc import Sequence
from typing import Any

import attrs
import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.orbits.classes import SymmetryLost
from clusterproof.checker.search.engines.learned.search.monitor import TreeMonitor
from clusterproof.checker.search.engines.learned.trees.judgements import GOOD
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.runtime.compiled import Compiled


def constraint_findings(compiled: Compiled) -> tuple[Finding, ...]:
    """A finding for each object of the constraint. It poses as liveness, so its value is stored for every state."""
    if compiled.system.constraint is None:
        return ()
    as_liveness: Any = attrs.evolve(compiled.system.constraint, kind="always_eventually")
    return tuple(Finding(attrs.evolve(instance, prop=as_liveness)) for instance in compiled.constraint)


def within(constraints: Sequence[Finding], monitor: TreeMonitor, states: int) -> NDArray[np.bool_]:
    """The mask of the last level's states that satisfy the constraint.

    Raises the exception of its function, or SymmetryLost if it distinguishes ids by which states were merged.
    """
    inside: NDArray[np.bool_] = np.broadcast_to(np.True_, states)  # takes no memory
    for finding in constraints:
        if finding.error is not None:
            raise finding.error
        distinguished = monitor.learner.distinguished.get(finding.instance.prop)
        if distinguished:
            raise SymmetryLost(distinguished, "the constraint tells them apart", "the constraint")
        inside = inside & ((monitor.values_of(finding)[-1] & GOOD) > 0)
    return inside
