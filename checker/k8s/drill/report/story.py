"""The text of stories, obstacles, remedies and excuses."""

from collections.abc import Iterator, Mapping
from functools import partial

from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome
from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.k8s.drill.model.story import Clause, Line, Premise, Reason, Why
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.diagnosis.admission import against_refusal
from clusterproof.models.kubernetes.explain.diagnosis.guesses import NOT_EXEMPT
from clusterproof.models.kubernetes.explain.diagnosis.references import selector_advice
from clusterproof.models.kubernetes.explain.diagnosis.starting import NOT_AS_ROOT, longer_start
from clusterproof.models.kubernetes.explain.diagnosis.volumes_in_use import OWN_VOLUMES
from clusterproof.models.kubernetes.explain.diagnosis.workloads import change
from clusterproof.system import Diagnosis

_BEFORE_A_QUOTE = Why.NOT_MOUNTED, Why.PENDING, Why.PENDING_WITHOUT_NODE
"""The reasons whose words come before what the model says. For the others, that replaces them."""
_PREMISES: Mapping[Premise | None, str] = {
    Premise.DISK: " (assuming a network disk)",
    Premise.NO_OTHERS: " (assuming that the cluster has no other nodes, volumes or pods)",
}


def line_text(line: Line) -> str:
    """The text of a line of a story, or of a scene."""
    return ", ".join(map(_clause_text, line.clauses))


def _clause_text(clause: Clause) -> str:
    phrase = clause.phrase
    return _filled((clause.count > 1 and phrase.of_several) or phrase.of_one, clause, clause.count)


def reason_text(reason: Reason | None) -> str:
    """The words for a reason; empty for None."""
    if reason is None:
        return ""
    if reason.quoted.happened:
        return f"{reason.kind.value}: " * (reason.kind in _BEFORE_A_QUOTE) + reason.quoted.happened[0]
    return _filled(reason.kind.value, reason)


def remedy_text(remedy: Reason | None) -> str:
    """The words that follow "until you". A node that is only cut off still runs its pods, beside their successors."""
    text = reason_text(remedy)
    return f"power off and {text}" if remedy and remedy.kind is Why.DELETE_NODE else text


def assuming(*reasons: Reason | None) -> str:
    """The words that follow a claim if one of its reasons rests on an assumption; else empty."""
    return max((_PREMISES.get(each.premise, "") for each in reasons if each), default="")


def action_text(outcome: Outcome) -> str:
    """The reason for the grade of an outcome or, if it has none, what the user has to do; empty without either."""
    if outcome.grade in (Grade.UNFINISHED, Grade.NO_ANSWER):
        return reason_text(outcome.stuck.why if outcome.stuck else outcome.unknown)
    obstacle = reason_text(outcome.remedy and outcome.remedy.obstacle).rstrip(".")
    return reason_text(outcome.remedy) + f" ({obstacle})" * bool(obstacle)


def diagnosis_of(reason: Reason) -> Diagnosis:
    """Everything that is known about a subject that does not work before any event."""
    first, *others = reason.quoted.happened or (reason_text(reason),)
    often = "in {} of {} placements: ".format(*reason.placements) if reason.placements else ""
    first = first.rstrip(".") + assuming(reason) if assuming(reason) else first
    return Diagnosis(happened=(often + first, *others), change=(*reason.quoted.change, *_advice(reason)))


def _advice(reason: Reason) -> Iterator[str]:
    """The change against a defect that the drill has found itself."""
    placed = partial(change, str(reason.source), "".join(map(str, reason.about[:1])))
    match reason.kind, reason.data:
        case Why.NOT_MOUNTED, _:
            yield OWN_VOLUMES
        case Why.EXPIRED, _:
            yield _filled("Renew the certificate in the Secret {0}.", reason)
        case Why.OUTSIDE_LIMIT_RANGE, _:
            yield placed("Change the LimitRange, or give the containers requests and limits that it allows.")
        case Why.INVALID_PODS, _:
            yield placed(against_refusal(reason.about[1]), NOT_EXEMPT if reason.about[1].kind == "Namespace" else "")
        case Why.KILLED_WHILE_STARTING, (str(probe), *_, threshold):
            yield placed(longer_start(probe, threshold))
        case Why.FORBIDDEN_ROOT, (container,):
            yield placed(NOT_AS_ROOT.format(container))
        case Why.WRONG_SELECTOR, (selector, labels):
            yield placed(selector_advice(selector, labels))


def caution_of(fix: ProposedFix) -> str:
    """What the user has to know before making a fix; empty if it is safe."""
    return fix.caution or reason_text(fix.doubt)


def _filled(words: str, record: Clause | Reason, count: int = 1) -> str:
    names = [*map(_name, record.about)]
    article = "an" if names and names[0].startswith(tuple("aeiou")) else "a"
    data = [*map(_value, record.data)] if isinstance(record, Reason) else []
    evidence = record.evidence and record.evidence.why
    return words.format(*names, full=record.about, data=data, a=article, n=count, evidence=evidence)


def _value(value: object) -> object:
    if isinstance(value, Mapping):
        return ", ".join(f"{key}={each}" for key, each in value.items())
    return value.name if isinstance(value, Ref) else value


def _name(about: Ref) -> str:
    """The name of an object. A machine loses its domain, unless its name is an IP address."""
    host = about.name.partition(".")[0]
    return host if about.kind == "Node" and not host.isdecimal() else about.name
