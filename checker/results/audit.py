"""The summaries of what follows a check's proofs: random runs, the kernel, and searches between two timers."""

from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.notices import Notice


@frozen(kw_only=True)
class Audit:
    """Random runs without reductions, which try to break a proof."""

    runs: int = 0
    steps: int = 0
    failed: bool = False
    """Whether a run contradicts a proof."""
    cut: Notice | None = None
    """The reason why the runs ended early."""

    def __add__(self, other: Audit) -> Audit:
        runs, steps = self.runs + other.runs, self.steps + other.steps
        return Audit(runs=runs, steps=steps, failed=self.failed or other.failed, cut=self.cut or other.cut)

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        return {"runs": self.runs, "steps": self.steps, "failed": self.failed, "stopped_by": self.cut and self.cut.text}


@frozen(kw_only=True)
class SecondOpinion:
    """How far the kernel, a second implementation of the language, has repeated a check."""

    states: int = 0
    """The number of its own states that it has visited."""
    shared_states: int = 0
    """Those of them that the check has too. The kernel also has states between two timers."""
    checked_states: int = 0
    """The number of states of the check, without merging."""
    replayed: int = 0
    """The number of counterexamples that it has confirmed."""
    is_complete: bool = False
    """Whether these include all states of the proofs. Otherwise they are a sample."""
    failed: bool = False
    """Whether it contradicts a verdict."""
    cut: Notice | None = None
    """The reason why it stopped early."""

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        return {
            "states": self.states,
            "complete": self.is_complete,
            "replayed": self.replayed,
            "failed": self.failed,
            "stopped_by": self.cut and self.cut.text,
        }


@frozen(kw_only=True)
class Ticking:
    """The searches that repeat proofs with faults and slow steps between two timers."""

    states: int
    cut: Notice | None = None
    """The reason why some proofs do not cover every second."""

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        return {"states": self.states, "stopped_by": self.cut and self.cut.text}
