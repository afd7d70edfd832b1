"""The names of objects: `Ref`, and its two forms as text.

A full name has the kind, as in `Deployment/shop/web`. The ids of the model lack it, as in `shop/web`. Both leave out
the namespace `default`. Stored traces and reports contain these texts, so they cannot change.
"""

from typing import Any

from clusterproof.data_classes import frozen

JOB_KINDS = ("Job", "CronJob")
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
        """The reference with a full name.

        >>> Ref.named("Service/shop/web"), Ref.named("example.com/api").kind
        (Ref(kind='Service', name='web', namespace='shop'), 'address')
        """
        kind, *rest = full_name.split("/")
        if not kind[:1].isupper() or len(rest) not in (1, 2):
            return cls(ADDRESS, full_name)
        return cls(kind, rest[-1], *rest[:-1])

    @property
    def qualified_name(self) -> str:
        """The name without the kind, which is the object's id in the model."""
        return qualified(self.namespace, self.name)

    def __str__(self) -> str:
        return self.name if self.kind in (ADDRESS, PART) else f"{self.kind}/{self.qualified_name}"


def qualified(namespace: str, name: str) -> str:
    """The name of an object in the model: with its namespace, unless that is `default`."""
    return name if namespace == "default" else f"{namespace}/{name}"


def unqualified(name: str) -> tuple[str, str]:
    """The namespace and the bare name in a name of the model.

    >>> unqualified("shop/web"), unqualified("web")
    (('shop', 'web'), ('default', 'web'))
    """
    namespace, _, bare = name.rpartition("/")
    return namespace or "default", bare
