"""Discrete-event simulation: follows one execution of a system in a mutable state.

It trades all other orders of steps for scale: a step costs only what it touches, however large the state is.

- Each field is a cell that remembers its readers, and a step wakes only those (`memory.py`, `live.py`). An undo log can
  return to any marked state.
- The next step is that of the first enabled urgent action. A choice is drawn from the seed, the action, its arguments
  and the time, so the same input gives the same run on every machine.
- An action is not tried for every pair of node and pod, only for the node that it compares `n` with (`unknown.py`). So
  write `require(pod.node == n)` before any other use of `n`.
- If many instances need one result, such as the plan of a controller, `shared` computes it once for all.
- `traces.py` replays the recorded steps on rows.

tests/differential/test_simulator.py compares each step with that of a check.
"""

from clusterproof.checker.search.simulator.records import LimitError, OutOfIdsError
from clusterproof.checker.search.simulator.simulator import Simulator

__all__ = ["LimitError", "OutOfIdsError", "Simulator"]
