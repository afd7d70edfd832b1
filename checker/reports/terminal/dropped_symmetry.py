"""Says which function has cost a search its symmetry reduction."""

from __future__ import annotations

from clusterproof.checker.render.escape import printable
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.wording import series


def dropped_symmetry(result: CheckResult) -> list[str]:
    """A sentence for each such function, if the search then reached a bound and a property is undecided."""
    if all(one.verdict is not Verdict.UNDETERMINED for one in result.properties):
        return []
    told_apart = {pair for one in result.explorations if one.is_too_large for pair in one.told_apart}
    return [
        printable(
            f"Symmetry reduction was dropped for {series([f'{name}s' for name in types], 'and')}, "
            f"because {function} may depend on their names or their order."
        )
        for function, types in grouped(sorted(told_apart)).items()
    ]
