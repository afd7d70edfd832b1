"""Tests real code against a specification: `from clusterproof.conformance import Driver, conforms, invisible`."""

from typing import TYPE_CHECKING

__all__ = ["Driver", "DriverError", "Mismatch", "Reached", "conforms", "invisible"]

if TYPE_CHECKING:
    from clusterproof.checker.conformance import Driver, DriverError, Mismatch, Reached, conforms, invisible
else:

    def __getattr__(name: str) -> object:
        """Load the checker only when one of its names is used."""
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from clusterproof.checker import conformance  # noqa: PLC0415

        return getattr(conformance, name)
