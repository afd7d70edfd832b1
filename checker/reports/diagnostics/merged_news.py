"""The one comment on a change, from the news of several commands. Each flaw appears once."""

import re
from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence
from itertools import chain

from attrs import evolve

from clusterproof.checker.reports.diagnostics.comment import Summary
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Level
from clusterproof.checker.reports.diagnostics.news import NO_ANSWER, NOT_READ, News, NewsItem
from clusterproof.groups import grouped
from clusterproof.wording import counted, limited, listed, series

MAX_UNREAD = 6
_NO_FINDINGS = (NO_ANSWER, NOT_READ, "download-failed")
"""The codes that say nothing about the change itself."""


def has_news(runs: Iterable[News]) -> bool:
    """Whether a finding is new, an answer is missing, or the change touches an unread part."""
    return any(each.items or each.unread for each in runs)


def merged_summary(runs: Sequence[News]) -> Summary:
    """The comment. Of two equally serious diagnostics for one flaw, it has that of the earlier run."""
    diagnostics = merged_diagnostics(runs)
    unread = [*dict.fromkeys(part for each in runs for part in each.unread)]
    return Summary(
        headline=_headline(diagnostics, has_unread=bool(unread)),
        unchecked=f"Changed, but not read: {'; '.join(limited(unread, MAX_UNREAD, 'more'))}." if unread else "",
        diagnostics=diagnostics,
        footer=" ".join(_remarks(runs)),
    )


def merged_diagnostics(runs: Sequence[News]) -> list[Diagnostic]:
    """One diagnostic for each flaw, the most serious first, with its environments in the title."""
    return [*map(_with_environments, _each_once(runs))]


def _remarks(runs: Sequence[News]) -> Iterator[str]:
    yield from dict.fromkeys(remark for each in runs for remark in each.remarks)
    checked = {name for each in runs for name in each.checked}
    unchecked = dict.fromkeys(name for each in runs for name in each.unchecked if name not in checked)
    if checked and unchecked:
        yield f"No check covers the {'environment' if len(unchecked) == 1 else 'environments'} {listed(unchecked)}."


def _each_once(runs: Sequence[News]) -> list[NewsItem]:
    """The items, the most serious first. One is left out only if those of other runs report all its flaws."""
    found = [*_without_copies(runs)]
    kept: dict[int, NewsItem] = {}
    for index in sorted(range(len(found)), key=lambda index: _weight(found[index][1].diagnostic)):
        run, item = found[index]
        others = [other for other in kept if found[other][0] != run]  # a run has told its own flaws apart
        same = [other for other in others if _shares_a_flaw(item, found[other][1])]
        reported = [key for other in same for key in kept[other].diagnostic.keys]
        if same and _is_reported(item, reported):
            kept |= {other: _standing_for(kept[other], item) for other in same}
        else:
            kept[index] = item
    return sorted((kept[index] for index in sorted(kept)), key=lambda each: _order(each.diagnostic))


def _is_reported(item: NewsItem, reported: Sequence[FlawKey]) -> bool:
    """Whether some keys have all flaws of an item. One that several environments share has a key for each of them."""
    flaws = grouped((_in_any_namespace(key) if item.environments[1:] else key, key) for key in item.diagnostic.keys)
    return all(any(key.matches(other) for key in keys for other in reported) for keys in flaws.values())


def _in_any_namespace(key: FlawKey) -> FlawKey:
    return FlawKey(key.codes, tuple(re.sub(r"^(\w+)/[^/]+/", r"\1/", each) for each in key.objects))


def _edit_for(item: NewsItem) -> Hashable:
    """What the copies of a flaw share: the code and the place to edit. Their words may differ by environment."""
    found = item.diagnostic
    if not (item.environments and found.place and found.keys):
        return found
    places = frozenset((found.place, *(each.place for each in found.diffs)))
    return found.level, found.code, places, frozenset(map(_in_any_namespace, found.keys))


def _without_copies(runs: Sequence[News]) -> Iterator[tuple[int, NewsItem]]:
    """One item for the copies of a flaw in several environments, with the number of the first run that has it."""
    numbered = [(number, item) for number, run in enumerate(runs) for item in run.items]
    alike = grouped(((_edit_for(item), item.environments), item.diagnostic) for _, item in numbered)

    def flaw(item: NewsItem) -> Hashable:
        """Two diagnostics of one environment are no copies."""
        return _edit_for(item), alike[_edit_for(item), item.environments].index(item.diagnostic)

    for copies in grouped((flaw(item), (number, item)) for number, item in numbered).values():
        diagnostic = copies[0][1].diagnostic
        keys = dict.fromkeys(key for _, each in copies for key in each.diagnostic.keys)
        item = NewsItem(diagnostic=evolve(diagnostic, keys=tuple(keys)))
        yield copies[0][0], _also_in(item, chain.from_iterable(each.environments for _, each in copies))


def _weight(diagnostic: Diagnostic) -> tuple[tuple[int, bool], int]:
    """A sort key: a warning never stands for an error, and a diagnostic for many flaws stands for those for one."""
    return _order(diagnostic), -len(diagnostic.keys)


def _order(diagnostic: Diagnostic) -> tuple[int, bool]:
    return [*Level].index(diagnostic.level), diagnostic.code in _NO_FINDINGS


def _shares_a_flaw(one: NewsItem, other: NewsItem) -> bool:
    """Objects of one name in two environments may come from two files, which both need the fix."""
    if one.environments and other.environments and {*one.environments}.isdisjoint(other.environments):
        return False
    return any(own.matches(key) for own in one.diagnostic.keys for key in other.diagnostic.keys)


def _standing_for(kept: NewsItem, dropped: NewsItem) -> NewsItem:
    """A finding takes over a question about its flaw, because the answer may end the finding."""
    finding, question = kept.diagnostic, dropped.diagnostic
    if question.level is Level.QUESTION and question.code != finding.code:
        details = (*finding.details, ("question", question.title), *question.details)
        kept = evolve(kept, diagnostic=evolve(finding, details=tuple(dict.fromkeys(details))))
    return _also_in(kept, dropped.environments)


def _also_in(item: NewsItem, environments: Iterable[str]) -> NewsItem:
    return evolve(item, environments=tuple(dict.fromkeys((*item.environments, *environments))))


def _with_environments(item: NewsItem) -> Diagnostic:
    if not item.environments:
        return item.diagnostic
    return evolve(item.diagnostic, title=f"{item.diagnostic.title.removesuffix('.')} (in {listed(item.environments)})")


def _headline(diagnostics: Sequence[Diagnostic], *, has_unread: bool) -> str:
    """It denies findings only if all answers are there."""
    levels = Counter(each.level for each in diagnostics if each.code not in _NO_FINDINGS)
    is_incomplete = any(each.code in _NO_FINDINGS for each in diagnostics)
    if levels:
        counts = series([counted(count, f"new {level.value}") for level, count in levels.items()])
        return f"clusterproof: {counts}{', and some answers are missing' if is_incomplete else ''}."
    if is_incomplete:
        return "clusterproof: some answers about this change are missing."
    if has_unread:
        return "clusterproof: a part of this change was not read, so review it yourself."
    return "clusterproof: no new finding."
