"""The outcomes of a drill: for each Service and each event, whether it goes down, and for how long."""

from __future__ import annotations

from collections.abc import Mapping
from enum import Enum

from attrs import Factory

from clusterproof.checker.drill.model.placement import Placement
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.explain.picture import Picture
from clusterproof.system import Diagnosis

FOREVER = float("inf")
"""The length of an outage that does not end by itself."""
BLIP_SECONDS = 5


class Grade(Enum):
    """The answer for one Service and one event, from good to bad."""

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


DOWN_GRADES = (Grade.DOWN, Grade.NEVER)
FAILING_GRADES = (*DOWN_GRADES, Grade.SOME, Grade.NO_ANSWER)
"""The grades that pass from a Service to its callers and addresses."""


@frozen
class Line:
    """One line of a story, with the seconds since the story began."""

    seconds: int
    text: str


@frozen
class Scene:
    """The cluster some seconds after a story begins."""

    seconds: int
    text: str
    """The things that have just happened."""
    picture: Picture
    struck: bool = False
    """Whether this was a fault."""


@frozen
class Origin:
    """The run that an outcome comes from, so that it can be played again."""

    placement: Placement
    path: tuple[tuple[str, int], ...]
    """Each event since the cluster was deployed, with the number of its strike."""


@frozen
class Likelihood:
    """The share of the random placements in which an outage occurs."""

    count: int
    drawn: int
    now: bool = False
    """Whether it occurs with the pods where a dump says that they are."""


@frozen(kw_only=True)
class Outcome:
    """The effect of one event on one Service, or on a workload that has none."""

    grade: Grade
    seconds: float = 0
    """The longest time for which all requests fail; infinite for Grade.NEVER."""
    partly_seconds: float = 0
    """The longest time for which some or all requests fail."""
    action: str = ""
    """The action that the user has to take, even if only to get all pods back.

    For Grade.UNFINISHED and Grade.NO_ANSWER it is the reason.
    """
    likelihood: Likelihood | None = None
    """None if the outage occurs in every placement."""
    needs_pods_together: bool = False
    """Whether the event took several of its pods, which could have been apart."""
    was_forced: bool = False
    """Whether a drain waited for its pods until its time limit, and then deleted them."""
    origin: Origin | None = None
    story: tuple[Line, ...] = ()
    scenes: tuple[Scene, ...] = ()
    """The story in pictures, if they were requested."""
    fails_with: tuple[str, ...] = ()
    """The Services that it certainly needs, and whose outage takes it down."""
    may_fail_with: tuple[str, ...] = ()
    """The Services that are down, and that it is only guessed to need. They do not change the grade."""
    excuse: str = ""
    """The reason why the grade does not count as an outage; empty if it counts."""

    @property
    def is_outage(self) -> bool:
        """Whether all requests fail for a time, or the event does not end, and that counts."""
        return self.grade in (Grade.DOWN, Grade.NEVER, Grade.UNFINISHED) and not self.excuse

    @property
    def is_blip(self) -> bool:
        """Whether only some requests fail, and only for as long as proxies need to learn that a pod has stopped."""
        return self.grade is Grade.SOME and self.partly_seconds <= BLIP_SECONDS

    @property
    def lacks_pods(self) -> bool:
        """Whether requests are answered, but a pod stays missing until somebody does something."""
        return self.grade in (Grade.OK, Grade.SOME) and bool(self.action)

    @property
    def badness(self) -> tuple[int, float, float]:
        """A sort key, which is larger for a worse outcome."""
        if self.grade in (Grade.NEVER, Grade.UNFINISHED, Grade.NO_ANSWER):
            return 2 + (self.grade is Grade.NEVER), FOREVER, FOREVER
        return int(self.grade is Grade.DOWN), self.seconds, self.partly_seconds


@frozen(kw_only=True)
class ServiceResult:
    """The effect of every event on one address, one Service, or a workload that has none."""

    name: str
    """The full name, such as `Service/web`, or the address."""
    workloads: tuple[str, ...]
    """The workloads whose pods are behind it."""
    pods: int | None
    """The number of its pods; None for one on each node."""
    needed: int = 1
    """The number of pods that have to run for any of them to answer."""
    outcomes: Mapping[str, Outcome] = Factory(dict)
    """By the name of the event."""
    broken: Diagnosis | None = None
    """The reason why it does not answer even before any event; None if it answers."""
    lacks: Diagnosis | None = None
    """The reason why some of its pods do not run before any event, although it answers; None if all run."""
    services: tuple[str, ...] = ()
    """For an address, the Services behind it."""
    controllers: tuple[str, ...] = ()
    """For an address, the Services of the proxies on the way."""

    @property
    def is_address(self) -> bool:
        """Whether it is the row of an address."""
        return bool(self.services)

    @property
    def takes_requests(self) -> bool:
        """Whether it is the row of a Service or an address."""
        return self.is_address or self.name.startswith("Service/")

    def survives_with_several_pods(self, event: str) -> bool:
        """Whether it has more than one pod, and an event was drilled in which some of them always answer."""
        outcome = self.outcomes.get(event)
        return (self.pods or 0) > 1 and outcome is not None and outcome.grade in (Grade.OK, Grade.SOME)
