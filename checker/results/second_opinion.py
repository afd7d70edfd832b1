"""The summary of what the kernel says about the proofs of a check."""

from __future__ import annotations

from typing import Any

from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class SecondOpinion:
    """How far the kernel, a second implementation of the language, has repeated the proofs."""

    states: int = 0
    """The number of its own states that it has visited."""
    is_complete: bool = False
    """Whether these include all states of the proofs. Otherwise they are a sample."""
    failed: bool = False
    """Whether it contradicts a proof."""
    cut: str = ""
    """The reason why it stopped early."""

    def to_json(self) -> dict[str, Any]:
        """As JSON."""
        stopped_by = self.cut or None
        return {"states": self.states, "complete": self.is_complete, "failed": self.failed, "stopped_by": stopped_by}
