"""The verdicts of a check or a random search as answers, each with the place of its object in the manifests."""

import inspect
from collections.abc import Collection, Iterator, Sequence
from typing import Any

from attrs import evolve

from clusterproof.checker.render.fixes import fix_paragraph
from clusterproof.checker.render.phrases import claim_of, ending, step_text, what_happened
from clusterproof.checker.reports.conclusion.answers import Answer, State, name_of
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.repository import in_repository
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import listed, paragraph

MAX_NAMES = 3
_BY_VERDICT: dict[Verdict, tuple[State, Reason]] = {
    Verdict.PROVED: ("holds", Reason.PROVED),
    Verdict.REFUTED: ("finding", Reason.REFUTED),
    Verdict.UNDETERMINED: ("no answer", Reason.UNDETERMINED),
    Verdict.ERROR: ("no answer", Reason.ERROR),
}


def verdict_answer(
    one: PropertyResult, subject: Subject, unrelated: Collection[str] = (), *, is_allowed: bool
) -> Answer:
    """The answer for a property and an object.

    unrelated: the objects whose fixes belong to other findings of the same trace.
    is_allowed: whether it passes if it is UNDETERMINED.
    """
    if one.verdict is Verdict.REFUTED:
        return _finding(one, subject, unrelated)
    return plain_answer(one, is_allowed=is_allowed)


def limit_answers(result: CheckResult, subject: Subject) -> Iterator[Answer]:
    """A warning for each limit of the verdicts, at its object or else at its first property."""
    written = objects_of(subject)
    for limit, names in result.shown_caveats.items():
        found = _object(limit.about, written) if written else None
        file, line = _place(found, None) if found else _place_of_property(names[0], subject)
        yield Answer(
            name=names[0],
            about=limit.about,
            state="warning",
            text=f"{listed(names, MAX_NAMES)}: {limit}",
            rule=limit.kind.code,
            cause="Caveat",
            file=file,
            line=line,
        )


def plain_answer(one: PropertyResult, *, is_allowed: bool) -> Answer:
    """The answer for a verdict, without the place and the story of a finding."""
    answer = Answer(name=one.name, about=one.object_name, state="not checked", text=one.reason, limits=one.caveats)
    if one.verdict is Verdict.UNDETERMINED and is_allowed:
        return evolve(answer, reason=Reason.NONE_FOUND if one.found_nothing else Reason.ALLOWED)
    if one.verdict is not None:
        state, reason = _BY_VERDICT[one.verdict]
        return evolve(answer, state=state, reason=reason)
    if one.is_simulated:
        return evolve(answer, reason=Reason.NONE_FOUND)
    return evolve(answer, reason=Reason.UNTESTED) if one.untested else answer


def _finding(one: PropertyResult, subject: Subject, unrelated: Collection[str]) -> Answer:
    trace, written = next(iter(one.traces), None), objects_of(subject)
    changes = [*map(SuggestedChange.of, trace.why.change)] if trace and trace.why else []
    change = next((each for each in changes if each.object_name and each.object_name not in unrelated), None)
    blamed = [change.object_name] if change else []
    if trace and trace.shortage and not change:  # its fix is about no object
        waiting = [each.workload for each in trace.shortage.waiting if each.workload not in unrelated]
        blamed = [] if one.object_name in waiting else waiting[:1]
    names = [*blamed, *filter(None, one.object_name.split(", "))]
    found = [each for each in (_object(name, written) for name in names) if each is not None] if written else []
    file, line = _place(found[0], change) if found else _place_of_property(one.name, subject)
    codes = (code for each in one.traces for code in each.codes)
    return Answer(
        name=one.name,
        about=one.object_name,
        state="finding",
        text=what_goes_wrong(one, trace),
        rule=one.name,
        cause=one.name,
        codes=(one.code,) if one.code else tuple(dict.fromkeys(codes)),
        help=one.doc,
        change=fix_paragraph([trace] if trace else []),
        story=() if trace is None else _story(trace),
        file=file,
        line=line,
        objects=(*names, *map(name_of, found)),
    )


def what_goes_wrong(one: PropertyResult, trace: Trace | None) -> str:
    """The text of a finding: its causes, or else its effect, or else the claim that is false."""
    if trace is None:
        return one.reason or one.doc.removesuffix(".")
    if trace.why and (sentences := what_happened(trace.why)):
        sentences = (*filter(None, [trace.summary]), *sentences, *trace.why.guesses)
        return paragraph(sentences).removesuffix(".")  # as in all answers, because reports may continue the sentence
    about = f" for {one.object_name}" if one.object_name else ""
    return f'The claim "{claim_of(trace).removesuffix(".")}" can be violated{about}'


def _story(trace: Trace) -> tuple[str, ...]:
    steps = [f"{number:>3}  {step_text(step)}" for number, step in enumerate(trace.steps, 1)]
    return (*steps, *filter(None, [ending(trace)]))


def _place(written: Any, change: SuggestedChange | None) -> tuple[str, int]:
    """The place of the field to change, else of the object."""
    place = written.place(change.field) if change and change.field else written.source
    return in_repository(place.file, place.line)


def place_of_object(name: str, subject: Subject) -> tuple[str, int]:
    """The file and the line of an object of the manifests."""
    found = _object(name, objects_of(subject))
    return _place(found, None) if found else ("", 0)


def _place_of_property(name: str, subject: Subject) -> tuple[str, int]:
    function = next((each.function for each in subject.system.properties if each.name == name), None)
    file = inspect.getsourcefile(function) if function else None
    return in_repository(file, function.__code__.co_firstlineno) if function and file else ("", 0)


def objects_of(subject: Subject) -> list[Any]:
    """The objects of the manifests as in their files."""
    return [each for manifests in subject.applied for each in manifests.written]


def _object(name: str, written: Sequence[Any]) -> Any | None:
    """The object with a name such as Deployment/web; for Pod/web-a, the workload that it is named after."""
    from clusterproof.models.kubernetes.api.refs import Ref
    from clusterproof.models.kubernetes.manifests.stored import WORKLOADS

    ref = Ref.named(name)
    neighbours = [each for each in written if each.metadata.namespace == ref.namespace]
    same = next((each for each in neighbours if Ref.to(each) == ref), None)
    if same is not None or ref.kind == "Node":
        return same
    owners = [each for each in neighbours if each.kind in WORKLOADS and ref.name.startswith(f"{each.metadata.name}-")]
    return max(owners, key=lambda each: len(each.metadata.name), default=None)
