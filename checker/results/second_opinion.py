"""The summary of what the kernel says about the verdicts of a check."""

from __future__ import annotations

from typing import Any

from clusterproof.data_classes import frozen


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
    cut: str = ""
    """The reason why it stopped early."""

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        return {
            "states": self.states,
            "complete": self.is_complete,
            "replayed": self.replayed,
            "failed": self.failed,
            "stopped_by": self.cut or None,
        }
