"""The outcomes of a drill: for each Service and each event, whether it goes down, and for how long."""

from collections.abc import Mapping
from enum import Enum

import attrs
from attrs import Factory

from clusterproof.checker.k8s.drill.model.story import Line, Premise, Reason, Scene, Why
from clusterproof.data_classes import frozen

HOUR, DAY, WEEK = 3600, 86_400, 604_800
FOREVER = float("inf")
"""The length of an outage that does not end by itself."""
BLIP_SECONDS = 5
LONGER_SECONDS = 60
"""An outage is another one if it lasts more than this longer. A probe or a preStop pause adds some seconds."""


class Grade(Enum):
    """The worst fact about one Service and one event."""

    NOT_POSSIBLE = "not possible"
    """The event cannot happen here: there are no two zones, or nothing can be rolled out."""
    OK = "ok"
    SOME = "some"
    """Some requests fail."""
    DOWN = "down"
    """All requests fail, for a time."""
    NEVER = "never"
    """All requests fail until somebody does something."""
    UNFINISHED = "unfinished"
    """The event itself does not end: a drain waits forever, or a rollout does."""
    NO_ANSWER = "no answer"


class Source(Enum):
    """The source of a placement."""

    REAL = "real"
    WORST = "worst"
    RANDOM = "random"


@frozen
class Placement:
    """One way to decide what Kubernetes leaves open: the order in which pods are scheduled, and ties between nodes."""

    source: Source
    number: int = 0
    """The seed of a random placement. For the worst placement, 0 prefers the last nodes, and others the first."""
    without: tuple[str, ...] = ()
    """The workloads whose applications are not deployed, because they need no further placement."""

    @property
    def is_first(self) -> bool:
        """Whether it gets every event, and is also struck where no Service loses too many pods."""
        return self.source is not Source.RANDOM and not self.number


WITH_SIZES = Placement(Source.WORST, 2)
"""A worst placement that keeps the sizes of the nodes, even where the others ignore them."""


@frozen
class Origin:
    """The run that an outcome comes from, so that it can be played again."""

    placement: Placement
    path: tuple[tuple[str, int], ...]
    """Each event since the cluster was deployed, with the number of its strike."""
    spare_names: int = 0
    """See `DrilledCluster.spare_names`."""

    @property
    def event(self) -> str:
        """The name of the last event, whose outcome it is."""
        return self.path[-1][0]


@frozen
class Likelihood:
    """The share of the random placements in which an outage occurs."""

    count: int
    drawn: int
    now: bool = False
    """Whether it occurs with the pods where a dump says that they are."""


@frozen
class Stuck:
    """The fact that an event does not end: a drain waits forever, or a rollout does."""

    why: Reason
    likelihood: Likelihood | None = None
    """None if it is stuck in every placement."""
    workload: int = 0
    """The index of the workload that blocks the event, among those of the row."""


@frozen(kw_only=True)
class Outcome:
    """The effect of one event on one Service, or on a workload that has none.

    Its facts are separate: each is the worst of all runs, and none replaces another. `likelihood`, `origin`, `story`
    and `scenes` belong to the fact that gives the grade.
    """

    seconds: float = 0
    """The longest time for which all requests fail; infinite if that lasts until somebody acts."""
    partly_seconds: float = 0
    """The longest time for which some or all requests fail."""
    stuck: Stuck | None = None
    unknown: Reason | None = None
    """The reason why some run has no answer, so that the truth may be worse."""
    remedy: Reason | None = None
    """What the user has to do to end a permanent outage, or only to get all pods back."""
    is_possible: bool = True
    """False if the event cannot happen here: there are no two zones, or nothing can be rolled out."""
    likelihood: Likelihood | None = None
    """None if the outage occurs in every placement."""
    needs_pods_together: bool = False
    """Whether the event took several pods of a Service, which could have been apart."""
    origin: Origin | None = None
    story: tuple[Line, ...] = ()
    scenes: tuple[Scene, ...] = ()
    """The story in pictures, if they were requested."""
    fails_with: tuple[str, ...] = ()
    """The Services that it certainly needs, and whose outage takes it down."""
    may_fail_with: tuple[str, ...] = ()
    """The Services that are down, and that it is only guessed to need. They do not change the grade."""
    excuse: Reason | None = None
    """The reason why the outcome does not count as an outage."""
    feared: Outcome | None = None
    """A worse outcome that depends on a fact which the drill invented for this input. It is only a question."""
    feared_if: Premise | None = None
    """The assumption that `feared` needs, if the drilled cluster has it. None for a missing claim or a node label."""

    def without_doubts_of(self, before: Outcome) -> Outcome:
        """This outcome of a trial, without the harm that was only a question before it."""
        if before.feared_if is None or before.feared is None:
            return self
        feared, certain = before.feared, self
        if not before.seconds and 0 < self.seconds <= feared.seconds:
            certain = attrs.evolve(before, stuck=self.stuck, unknown=self.unknown)
        if not before.stuck and self.stuck and feared.stuck and self.stuck.why.kind is feared.stuck.why.kind:
            certain = attrs.evolve(certain, stuck=None)
        return self if certain is self else attrs.evolve(certain, feared=self, feared_if=before.feared_if)

    @property
    def shown(self) -> Outcome:
        """The outcome that its cell shows."""
        return self.feared or self

    @property
    def grade(self) -> Grade:
        """The worst of its facts."""
        if self.seconds:
            return Grade.NEVER if self.seconds == FOREVER else Grade.DOWN
        if self.stuck or self.unknown:
            return Grade.UNFINISHED if self.stuck else Grade.NO_ANSWER
        return Grade.SOME if self.partly_seconds else Grade.OK if self.is_possible else Grade.NOT_POSSIBLE

    @property
    def facts(self) -> tuple[Outcome, ...]:
        """One outcome for each fact that needs an answer of its own: an outage, a stuck event, a run without answer."""
        if not (self.stuck or self.unknown):
            return (self,)
        found = [attrs.evolve(self, stuck=None, unknown=None)] if self.seconds else []
        if self.stuck:
            alone = Outcome(stuck=self.stuck, likelihood=self.stuck.likelihood, excuse=self.excuse)
            found.append(alone if found else attrs.evolve(self, unknown=None))
        if self.unknown:
            found.append(Outcome(unknown=self.unknown, excuse=self.excuse) if found else self)
        return tuple(found)

    @property
    def is_outage(self) -> bool:
        """Whether all requests fail for a time, or the event does not end, and that counts."""
        return bool(self.seconds or self.stuck) and not self.excuse

    @property
    def needs_bad_luck(self) -> bool:
        """Whether the worst placements aim at it: they keep pods together, but apart if these share a volume."""
        return self.needs_pods_together or (self.stuck is not None and self.stuck.why.kind is Why.NOT_MOUNTED)

    @property
    def is_blip(self) -> bool:
        """Whether only some requests fail, and only for as long as proxies need to learn that a pod has stopped."""
        return self.grade is Grade.SOME and self.partly_seconds <= BLIP_SECONDS

    @property
    def stays_degraded(self) -> bool:
        """Whether a part of the requests fails until somebody does something."""
        return self.grade is Grade.SOME and self.partly_seconds == FOREVER

    @property
    def lacks_pods(self) -> bool:
        """Whether requests are answered, but a pod stays missing until somebody does something."""
        return self.grade in (Grade.OK, Grade.SOME) and self.remedy is not None

    @property
    def badness(self) -> tuple[int, float, float]:
        """A sort key, which is larger for a worse outcome."""
        level = 3 if self.seconds == FOREVER else 2 if self.stuck or self.unknown else int(self.seconds > 0)
        return level, self.seconds, self.partly_seconds


def permanent_outage(remedy: Reason) -> Outcome:
    """The outcome in which all requests fail until the user acts."""
    return Outcome(seconds=FOREVER, partly_seconds=FOREVER, remedy=remedy)


@frozen(kw_only=True)
class ServiceResult:
    """The effect of every event on one address, one Service, or a workload that has none."""

    name: str
    """The full name, such as `Service/web`, or the address."""
    workloads: tuple[str, ...]
    """The workloads whose pods are behind it."""
    pods: int | None
    """The number of its pods; None for one on each node."""
    is_at_minimum: bool = False
    """Whether that is the least number that an autoscaler keeps."""
    needed: int = 1
    """The number of pods that have to run for any of them to answer."""
    outcomes: Mapping[str, Outcome] = Factory(dict)
    """By the name of the event."""
    broken: Reason | None = None
    """The reason why it does not answer even before any event; None if it answers."""
    lacks: Reason | None = None
    """The reason why some of its pods do not run before any event, although it answers; None if all run."""
    services: tuple[str, ...] = ()
    """For an address, the Services behind it."""
    controllers: tuple[str, ...] = ()
    """For an address, the Services of the proxies on the way."""
    without_calls: ServiceResult | None = None
    """See `own`; None if its requests need nothing else."""

    @property
    def own(self) -> ServiceResult:
        """The row as if its proxies, and the Services that it calls, always answered. Its own fixes can change that."""
        return self.without_calls or self

    @property
    def is_address(self) -> bool:
        """Whether it is the row of an address."""
        return bool(self.services)

    @property
    def takes_requests(self) -> bool:
        """Whether it is the row of a Service or an address."""
        return self.is_address or self.name.startswith("Service/")

    @property
    def sort(self) -> str:
        """`address`, `Service`, or `workload` for one without a Service."""
        return "address" if self.is_address else "Service" if self.takes_requests else "workload"

    def without_doubts_of(self, before: ServiceResult) -> ServiceResult:
        """This row of a trial, without the harm that was only a question before it."""
        outcomes = {event: each.without_doubts_of(before.outcomes[event]) for event, each in self.outcomes.items()}
        own = self.without_calls and self.without_calls.without_doubts_of(before.own)
        return attrs.evolve(self, outcomes=outcomes, without_calls=own)

    def survives_with_several_pods(self, event: str) -> bool:
        """Whether it has more than one pod, and an event was drilled in which some of them always answer."""
        outcome = self.outcomes.get(event)
        return (self.pods or 0) > 1 and outcome is not None and outcome.grade in (Grade.OK, Grade.SOME)
