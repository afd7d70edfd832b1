"""The short names under which a report shows rows and workloads."""

from collections import Counter
from collections.abc import Iterable

from clusterproof.checker.render.escape import printable
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.wording import listed, series

MAX_NAMES = 3


def short_names(names: Iterable[str]) -> dict[str, str]:
    """The names to show: a Service without its kind, and a namespace only where the name alone means several."""
    refs = {name: Ref.named(name) for name in names}
    namesakes = Counter((each.kind, each.name) for each in refs.values())
    return {
        name: printable(
            f"{each.kind}/" * (each.kind not in ("Service", ADDRESS))
            + (each.qualified_name if namesakes[each.kind, each.name] > 1 else each.name)
        )
        for name, each in refs.items()
    }


def plural(sort: str) -> str:
    """The plural of `ServiceResult.sort`."""
    return f"{sort}es" if sort == "address" else f"{sort}s"


def some_names(names: Iterable[str]) -> str:
    """The first few different names, and the number of the others."""
    found = [*dict.fromkeys(names)]
    return series(found) if 0 < len(found) <= MAX_NAMES else listed(found, MAX_NAMES)
