"""Whether the version of a chart is in the range that a release asks for, as Helm, Flux and Argo CD decide it.

Source: https://github.com/Masterminds/semver#checking-version-constraints
"""

import re

from clusterproof.data_classes import frozen

_VERSION = re.compile(r"v?((?:\d{1,18}|[xX*])(?:\.(?:\d{1,18}|[xX*])){0,2})(?:-([\da-zA-Z.-]+))?(?:[+_][\w.-]+)?")
"""A version, perhaps with fewer numbers or with wildcards. The tag in a registry has `_` in place of `+`."""
_COMPARISON = re.compile(r"[\s,]*(!=|>=|=>|<=|=<|~>|[<>=~^]?) *([^\s,]+)")
_HYPHEN_RANGE = re.compile(r"([^\s,]+) +- +([^\s,]+)")
_PARTS = 3

_Rank = tuple[tuple[int, ...], bool, tuple[tuple[bool, int, str], ...]]


@frozen
class _Version:
    """A version, or the pattern for several."""

    numbers: tuple[int, ...]
    """The numbers before the first wildcard."""
    prerelease: str

    @property
    def rank(self) -> _Rank:
        """The key for sorting. A prerelease comes before its release, and its numbers before its words."""
        names = self.prerelease.split(".")
        ranks = tuple((False, int(each[:18]), "") if each.isdecimal() else (True, 0, each) for each in names)
        return (*self.numbers, 0, 0, 0)[:_PARTS], not self.prerelease, ranks


def _parsed(text: str) -> _Version | None:
    found = _VERSION.fullmatch(text)
    if found is None:
        return None
    return _Version(tuple(map(int, re.findall(r"\d+", re.split(r"[xX*]", found[1])[0]))), found[2] or "")


def is_one_version(text: str) -> bool:
    """Whether a text names one version, and not a range.

    >>> is_one_version("v1.2.3-rc.1"), is_one_version("1.2"), is_one_version("1.2.x")
    (True, False, False)
    """
    return re.fullmatch(r"v?\d+\.\d+\.\d+([-+][\w.+-]+)?", text) is not None


def is_placeholder(version: str) -> bool:
    """Whether the version in a Chart.yaml is one that a pipeline replaces before it publishes the chart.

    >>> [is_placeholder(each) for each in ("0.0.0", "0.0.0-dev", "${VERSION}", "", "0.0.1")]
    [True, True, True, True, False]
    """
    parsed = _parsed(version)
    return parsed is None or not any(parsed.numbers)


def is_in_range(version: str, wanted: str) -> bool:
    """Whether a release may get this version. An empty range has all releases, and an invalid one has none.

    >>> is_in_range("1.4.2", "~1.4"), is_in_range("1.4.2", ">=1.0 <1.4 || 2.x"), is_in_range("1.4.2-rc.1", "")
    (True, False, False)
    """
    own = _parsed(version)
    ranges = _HYPHEN_RANGE.sub(r">=\1 <=\2", wanted or "*").split("||")
    return own is not None and any(_satisfies(own, each) for each in ranges)


def _satisfies(version: _Version, comparisons: str) -> bool:
    written = _COMPARISON.findall(comparisons)
    bounds = [(operator, bound) for operator, text in written if (bound := _parsed(text))]
    if not bounds or len(bounds) < len(written):
        return False
    if version.prerelease and not any(bound.prerelease for _, bound in bounds):
        return False
    return all(_compares(version, operator, bound) for operator, bound in bounds)


def _compares(version: _Version, operator: str, bound: _Version) -> bool:
    def shares(count: int) -> bool:
        shared = bound.numbers[:count]
        return version.rank >= bound.rank and version.rank[0][: len(shared)] == shared

    is_equal = version.rank == bound.rank if len(bound.numbers) == _PARTS else shares(_PARTS)
    match operator:
        case "!=":
            return not is_equal
        case ">":
            return version.rank > bound.rank and not is_equal
        case ">=" | "=>":
            return version.rank >= bound.rank
        case "<":
            return version.rank < bound.rank
        case "<=" | "=<":
            return version.rank < bound.rank or is_equal
        case "~" | "~>":
            return shares(2)
        case "^":
            return shares(next((number for number, each in enumerate(bound.numbers, 1) if each), _PARTS))
        case _:
            return is_equal
