"""One answer for each property, whatever the number of its objects."""

from collections.abc import Sequence
from typing import NamedTuple

from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.results.cell import LIMITED, NONE_FOUND
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict, combined
from clusterproof.groups import grouped


class PropertyAnswer(NamedTuple):
    """The most serious verdict of a property."""

    name: str
    verdict: Verdict | None
    """None if the property was checked for no object."""
    results: Sequence[PropertyResult]
    """Those of its objects that have this verdict."""

    @property
    def word(self) -> str:
        """What it reads, in the words of a cell."""
        if self.verdict is None:
            return "not checked"
        if self.verdict is Verdict.PROVED and any(one.caveats for one in self.results):
            return LIMITED
        is_tested = self.verdict is Verdict.UNDETERMINED and any(one.found_nothing for one in self.results)
        return NONE_FOUND if is_tested and not any(one.is_gap for one in self.results) else self.verdict.value


def property_answers(outcome: ReportData) -> list[PropertyAnswer]:
    """The answers, in the order of the properties."""
    answers = []
    for name, own in grouped((one.name, one) for one in outcome.shown.properties).items():
        verdict = combined(one.verdict for one in own)
        answers.append(PropertyAnswer(name, verdict, [one for one in own if one.verdict is verdict]))
    return answers
