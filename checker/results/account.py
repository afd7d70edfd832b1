"""The account of a check of events: what its input obliges it to answer, and what has answered each entry."""

from collections.abc import Iterable, Iterator
from enum import Enum
from typing import Any, Self

from attrs import evolve

from clusterproof.checker.results.codes import UNANSWERED
from clusterproof.checker.results.event_names import stored_event
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.notices import Notice, Place, ShortForm
from clusterproof.wording import dashed, some_of


class AnsweredBy(Enum):
    """What answers an entry without an exemption."""

    VERDICT = "verdict"
    CAPACITY = "capacity"
    """The count of capacity. Each shortage that it finds gets a verdict."""
    SELECTION = "selection"


class Exemption(Enum):
    """All that passes by design, each with the sentence that names it in the report."""

    NO_ROLLOUT = "No rollout is checked for {names}, because {why}."
    JOB = "Jobs and CronJobs are not checked for recovery: {names}."
    BARE_POD = "Recovery is not checked for {names}, because nothing replaces a pod that has no controller."
    NO_PODS = "Recovery is not checked for {names}, because a workload with 0 replicas has no pods."
    UNKNOWN_KIND = "{names} may have pods, which are not checked, because the kind is unknown."
    UNKNOWN_OWNER = "The steps of {names} are not searched, because the input does not have the template of the pods."
    MAY_WAIT = "The pods of {names} may wait until a lost node returns, like those that read `may wait` in the table."
    ONLY_NODE = "The loss of the only node is not checked for {names}, unless you name the event worker-lost."
    IDLE = "No known pod is subject to {names}."


_NOT_CHECKED = {
    Exemption.NO_ROLLOUT: "the rollout of {names}",
    Exemption.JOB: "Jobs ({names})",
    Exemption.BARE_POD: "pods that nothing replaces ({names})",
    Exemption.NO_PODS: "workloads with 0 replicas ({names})",
    Exemption.UNKNOWN_KIND: "any pods made by {names}",
}
"""Their words on the first screen. A caveat, a warning or the list of what may wait tells the other exemptions."""


class WhyOpen(Enum):
    """The codes for all that leaves an entry open, each with the clause that says so in the report."""

    NO_VERDICT = "no search has given it a verdict"
    NOT_SEARCHED = "no search has that workload"
    NOT_COUNTED = "nothing has counted whether its pods fit on the other nodes"
    NO_OTHER_NODE = "its rules allow no other node for its pod on {details}"
    NOT_REPLACED = "its pod tolerates the loss of {details}, and is not replaced"
    NO_PLACE = "one of its pods finds no place on these nodes even before the event"
    OUTGROWN_NODE = "its manifest requests more than {details} has left, and its pod there may be unable to move"
    SHRINKING_SERVER = "new pods need its running ones, and its manifest lowers its replicas to {details}"
    UNREAD = "that object could not be read. To see why, give it with -f"
    FILLED_QUOTA = "its status counts pods that the input lacks, and leaves no {details} for a new pod. Add these pods"
    BLOCKS_AFTER_SHRINKING = "it allows no eviction with the replicas in the manifests, which are fewer than run now"
    UNLISTED_PODS = "the input has neither its status nor the pods of {details}"
    BLOCKS_UNKNOWN_PODS = "it allows no eviction, and may select the pods of {details}"


@frozen
class Entry:
    """An owner of pods, or an object that can hinder their recovery, under one event."""

    about: str
    event: str
    answer: AnsweredBy | Exemption | None = None
    """None while it is open, which makes the run UNDETERMINED."""
    why: str = ""
    """A clause that says why it is exempt."""
    why_open: WhyOpen = WhyOpen.NO_VERDICT
    """The reason if it is open, or if it turns out to lack the verdict that should answer it."""
    details: tuple[str, ...] = ()
    """The nodes, workloads or amounts that this reason names."""
    affects: frozenset[str] = frozenset()
    """The workloads whose verdicts may not hold while it is open. Selecting one of them selects it, too."""

    def left_open(self, why: WhyOpen, *details: str, affects: frozenset[str] = frozenset()) -> Self:
        """The same entry, with the reason why nothing answers it."""
        assert self.answer is None
        return evolve(self, why_open=why, details=details, affects=affects)


def exempt_lines(entries: Iterable[Entry]) -> Iterator[Notice]:
    """A sentence for each exemption that is used."""
    used = grouped((each.answer, each) for each in entries)
    for exemption in Exemption:
        for why, names in grouped((each.why, each.about) for each in used.get(exemption, ())).items():
            own = tuple(sorted({*names}))
            line, words = exemption.value.format(names=some_of(own), why=why), _NOT_CHECKED.get(exemption)
            yield Notice(line, ShortForm(words, own) if words else None, Place.EXEMPT)


def account_json(entries: Iterable[Entry]) -> list[dict[str, Any]]:
    """The events of each object, by their answer."""
    alike = grouped(((each.about, each.answer), stored_event(each.event)) for each in entries)
    return [
        {"object": about, "events": events, "answer": dashed(answer.name.lower()) if answer else UNANSWERED}
        for (about, answer), events in alike.items()
    ]
