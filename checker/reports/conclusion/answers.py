"""Answers for other programs: whether a property holds for an object, or a Service survives an event."""

from collections.abc import Iterable
from math import inf
from typing import Any, Literal

from attrs import evolve

from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.results.event_names import stored_event
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.wording import series

State = Literal["holds", "finding", "accepted", "known", "no answer", "not checked", "warning", "question"]
"""A `finding` and `no answer` fail a run. A finding is `accepted` by the user, or `known` from the baseline."""

_REASONS = {"finding": Reason.REFUTED, "no answer": Reason.UNDETERMINED, "holds": Reason.NONE_FOUND}
"""Only an answer that says so itself is a proof."""

AnswerKey = tuple[str, str, bool]


@frozen(kw_only=True)
class Answer:
    """The result for a property and an object, or for an event and a Service."""

    name: str
    """The property or the event."""
    about: str = ""
    """The object or the Service; empty for the whole system."""
    state: State
    text: str = ""
    """A sentence that says what happens, or why there is no answer."""
    effect: str = ""
    """For an outage, the event and what it does, in the words of its diagnostic."""
    rule: str = ""
    """An identifier for the kind of problem. Findings that one change solves have the same rule and cause."""
    cause: str = ""
    """The cause in a few words."""
    code: str = ""
    """For an outage, the code of its diagnostic. Its `rule` names a fix, and stays the same across releases."""
    codes: tuple[str, ...] = ()
    """For a finding about a cluster, the codes of all its causes. They are the same in every command."""
    help: str = ""
    """An explanation for all findings with this rule."""
    change: str = ""
    """The change that solves the problem."""
    change_has_place: bool = False
    """Whether `change` begins with its own file and line."""
    story: tuple[str, ...] = ()
    """The course of events, line by line."""
    file: str = ""
    """The file to change, relative to the root of the repository; empty if unknown."""
    line: int = 0
    """The line to change; 0 if unknown."""
    seconds: float = 0
    """How long an outage lasts."""
    objects: tuple[str, ...] = ()
    """All names under which users can accept the finding."""
    note: str = ""
    """Why it is accepted, or no longer is."""
    event: str = ""
    """The event in words that follow "when"; empty for a property."""
    after: str = ""
    """For a property in a cell, the name of the event. `about` is then the workload."""
    excuse: str = ""
    """Why the workload of a proved cell may wait for a lost worker."""
    is_excused: bool = False
    """Whether it lacks a verdict because something is broken now, and the user accepts that."""
    is_stuck: bool = False
    """Whether it says that the event does not end. An outage in the same event is another finding."""
    is_weakness: bool = False
    """Whether it is a finding that fails no run, because it needs a fault and only breakage is to fail."""
    limits: tuple[Limit, ...] = ()
    """What the proof of a property leaves out."""
    reason: Reason | None = None
    """What it counts as, if its state does not say that exactly."""

    @property
    def counts_as(self) -> Reason | None:
        """Its part in the conclusion; None if it speaks neither for the run nor against it."""
        if self.is_excused:
            return Reason.EXCUSED
        if is_expected(self) or (self.is_weakness and self.state == "finding"):
            return Reason.EXPECTED
        return self.reason or _REASONS.get(self.state)

    @property
    def fails(self) -> bool:
        """Whether it fails the run."""
        return bool(self.counts_as and self.counts_as.exit_code)

    @property
    def place(self) -> str:
        """The file and the line; empty if they are unknown."""
        return f"{self.file}:{self.line}" if self.file else ""

    @property
    def question(self) -> str:
        """Its name, with the event of its cell."""
        return f"{self.name} after {self.after}" if self.after else self.name

    @property
    def key(self) -> AnswerKey:
        """What identifies it across runs."""
        return self.question, self.about, self.is_stuck

    @property
    def as_stored(self) -> Answer:
        """The answer with the name that files have for its event. Its key is not that of the original."""
        return evolve(self, name=stored_event(self.name) if self.event else self.name, after=stored_event(self.after))

    def __str__(self) -> str:
        name = f"{self.name}[{self.about}]" if self.about else self.name
        return f"{name} after {self.after}" if self.after else name

    def to_json(self) -> dict[str, Any]:
        """A finding as JSON; seconds is null for an outage that does not end by itself."""
        return {
            "name": self.as_stored.name,
            "object": self.about,
            "text": self.text,
            "event": self.event or self.as_stored.after or None,
            **({"workload": self.about} if self.after else {}),
            "accepted": self.note if self.state == "accepted" else None,
            "cause": self.cause,
            **({"codes": [*self.codes]} if self.codes else {}),
            "change": self.change,
            "file": self.file or None,
            "line": self.line or None,
            "seconds": None if self.seconds == inf else int(self.seconds),
            "stuck": self.is_stuck,
            **({"weakness": True} if self.is_weakness else {}),
        }


@frozen(kw_only=True)
class Alert:
    """Findings with the same cause in the same place, the worst first, to be reported once."""

    findings: tuple[Answer, ...]

    @property
    def first(self) -> Answer:
        """The worst finding, which represents the others."""
        return self.findings[0]

    @property
    def is_weakness(self) -> bool:
        """Whether none of the findings fails the run."""
        return all(each.is_weakness for each in self.findings)

    @property
    def codes(self) -> tuple[str, ...]:
        """The codes of all its findings."""
        return tuple(dict.fromkeys(code for each in self.findings for code in each.codes))

    @property
    def what_happens(self) -> str:
        """The text of the worst finding, followed by the other events with the same cause."""
        if cells := grouped((each.about, each.after) for each in self.findings if each.after):
            named = (f"{workload} after {series(events, 'or')}" for workload, events in cells.items())
            return f"{self.first.text} ({'; '.join(named)})"
        events = dict.fromkeys(each.event for each in self.findings if each.event != self.first.event)
        return self.first.text + (f"; also when {', or when '.join(events)}" if events else "")

    @property
    def text(self) -> str:
        """The whole message, including the fix."""
        parts = [self.what_happens]
        if all(each.effect for each in self.findings):
            effects = dict.fromkeys(each.effect for each in self.findings)
            objects = dict.fromkeys(each.about for each in self.findings)
            parts = ["; ".join(effects), f"Affects {', '.join(objects)}"]
        if self.first.change:
            parts.append(f"Fix: {self.first.change}")
        return ". ".join(parts)


def name_of(written: Any) -> str:
    """The name of an object in answers, such as Deployment/web. It includes any namespace other than `default`."""
    name, namespace = written.metadata.name, written.metadata.namespace
    return f"{written.kind}/{name}" if namespace == "default" else f"{written.kind}/{namespace}/{name}"


def findings(answers: Iterable[Answer]) -> list[Answer]:
    """The answers that report a problem."""
    return [answer for answer in answers if answer.state == "finding"]


def has_findings(answers: Iterable[Answer]) -> bool:
    """Whether some answer fails the run, and not merely because it is missing."""
    return any(each.fails and (each.state == "finding" or each.counts_as is Reason.ERROR) for each in answers)


def is_expected(answer: Answer) -> bool:
    """Whether the answer is a finding that fails no run, because it is accepted or in the baseline."""
    return answer.state in ("accepted", "known")


def all_findings(answers: Iterable[Answer]) -> list[Answer]:
    """All findings, including the expected ones."""
    return [answer for answer in answers if answer.state == "finding" or is_expected(answer)]


def alerts(answers: Iterable[Answer]) -> list[Alert]:
    """The findings among some answers, the worst first and weaknesses last, grouped by cause and place."""
    groups: dict[tuple[str, str, str, int, str], list[Answer]] = {}
    for each in findings(answers):
        place = (each.file, each.line, "") if each.file else ("", 0, each.about)
        groups.setdefault((each.rule, each.code, *place), []).append(each)
    found = [Alert(findings=tuple(sorted(group, key=_badness, reverse=True))) for group in groups.values()]
    return sorted(found, key=lambda alert: _badness(alert.first), reverse=True)


def _badness(finding: Answer) -> tuple[bool, float]:
    return not finding.is_weakness, finding.seconds
