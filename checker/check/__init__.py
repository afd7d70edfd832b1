"""Takes one `System`, has all its executions searched, audits the proofs, and returns a `CheckResult`.

Begin with `complete.py`. A change must keep this true: PROVED means that a search finished, and that nothing which ran
afterwards contradicts it. A search that stops early can only refute. What a proof leaves out is among its `limits`.
"""

from typing import TYPE_CHECKING

__all__ = ["check_system"]

if TYPE_CHECKING:
    from clusterproof.checker.check.complete import check_system
else:

    def __getattr__(name: str) -> object:
        """Load the engines only for a check: other commands import this package for its selection of properties."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from clusterproof.checker.check import complete  # noqa: PLC0415

        return getattr(complete, name)
