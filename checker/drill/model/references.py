"""Typed references to the objects and addresses that a result is about."""

from __future__ import annotations

from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.state.names import qualified

ADDRESS = "address"
"""The kind of a host with a path, under which clients reach a Service."""
PART = "part"
"""The kind of a field, a port or a webhook, which tells two notes on the same object apart."""


@frozen(order=True)
class Ref:
    """A reference to an object, a node or an address. `str` gives its full name, such as `Deployment/shop/web`."""

    kind: str
    name: str
    namespace: str = "default"
    """Also `default` for what has no namespace."""

    @classmethod
    def to(cls, found: Any) -> Ref:
        """The reference to an object of the model, or to an object as it is written."""
        kind = getattr(found, "kind", None) or type(found).__name__
        return cls(kind, found.metadata.name, found.metadata.namespace or "default")

    @classmethod
    def named(cls, full_name: str) -> Ref:
        """The reference with a full name, as the rows of a drill have it.

        >>> Ref.named("Service/shop/web"), Ref.named("example.com/api").kind
        (Ref(kind='Service', name='web', namespace='shop'), 'address')
        """
        kind, *rest = full_name.split("/")
        if not kind[:1].isupper() or len(rest) not in (1, 2):
            return cls(ADDRESS, full_name)
        return cls(kind, rest[-1], *rest[:-1])

    def __str__(self) -> str:
        return self.name if self.kind in (ADDRESS, PART) else f"{self.kind}/{qualified(self.namespace, self.name)}"
