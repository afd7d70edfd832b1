"""What limits a proof: something that its search has left out, and that could break the property."""

from __future__ import annotations

from enum import Enum

from clusterproof.data_classes import frozen
from clusterproof.event_names import shown_event
from clusterproof.wording import capitalized


class Effect(Enum):
    """What a limit does to a proof."""

    VOIDS = "the property is UNDETERMINED"
    WEAKENS = "it stays PROVED, but --strict fails"
    IS_NAMED = "it stays PROVED, and exit codes stay"


class LimitKind(Enum):
    """The kinds of limits, each with its effect and its text. Its `code` is part of the JSON.

    A text may follow ", but", so it has neither its first capital nor its last full stop.
    """

    JUMPING_CLOCK = (
        Effect.WEAKENS,
        "time advanced only from timer to timer ({detail}). --timing ticks tries every second",
    )
    WHOLE_SECONDS = (
        Effect.WEAKENS,
        (
            "only if time passes in whole seconds ({detail}). Shorter rounds of a loop can keep a Timer(1) from "
            "running out; multiply all times by 2 to check them"
        ),
    )
    STOPPED_CLOCK = Effect.WEAKENS, "time never passes while a timer runs: {detail}. Give a step urgent=False"
    DISCARDED_LOOP = (
        Effect.WEAKENS,
        (
            "a loop that breaks the property was discarded because it keeps a timer waiting, and the runs in which "
            "time passes may leave the constraint. Bound the state with require(...) instead"
        ),
    )
    INSTANT_STEP = (
        Effect.IS_NAMED,
        "only if {about} takes no time. Write within_seconds=N, or urgent=True if that is meant",
    )
    NETWORK_ENTRIES = Effect.WEAKENS, "{about} reads {detail}, and not messages. Write network.waiting(s)"
    UNKNOWN_LABEL = Effect.VOIDS, "{about} names no label of the process. Write one of {detail}"
    UNMODELLED_INPUT = Effect.VOIDS, "for {about}, this check does not cover {detail}"
    DECLARED_FACT = (
        Effect.VOIDS,
        "{about} is assumed to {detail}. To simulate it without this assumption, run clusterproof drill",
    )
    UNMODELLED_PROGRAM = Effect.IS_NAMED, "{about} is assumed to {detail}"
    UNMODELLED_VERSION = (
        Effect.WEAKENS,
        "the nodes run Kubernetes {about}, which is not modelled. The check uses the nearest version, {detail}",
    )
    CONTROL_PLANE_NODE = (
        Effect.WEAKENS,
        "the loss of the node {about} was not checked, because the control plane may not work without it",
    )
    ONLY_NODE = Effect.WEAKENS, "you cannot lose your only {detail}, because its pods would wait until it returns"
    LIKELY_LEADER = (
        Effect.IS_NAMED,
        "{about} might exit while the API server is down, because it probably uses leader election",
    )
    UNSEARCHED_EVENT = (
        Effect.IS_NAMED,
        "{about} does not recover from the event {detail} in a simulation. To see why, add --event {detail}",
    )
    GUESSED_WAIT = Effect.IS_NAMED, "if {about} {detail}, it never recovers from the loss of all its pods"
    ONLY_SIMULATED = (
        Effect.IS_NAMED,
        (
            "{about} was only simulated for the event {detail}, because the full search is large. "
            "To run the full search, add --event {detail}"
        ),
    )
    LARGE_SEARCH = (
        Effect.WEAKENS,
        (
            "{about} was only simulated for the events whose full search is too large. "
            "To search further, add --bound states=N"
        ),
    )
    NO_SEARCH = (
        Effect.IS_NAMED,
        "the event {detail} is only simulated, from one placement of the pods. That is not a proof",
    )
    ZONE_WITH_QUORUM = (
        Effect.VOIDS,
        (
            "without the zone {about}, the control plane has no quorum and replaces no pod, so that loss was not "
            "simulated. Spread the control plane over three zones"
        ),
    )
    IMPOSSIBLE_EVENT = Effect.VOIDS, "the event {detail} cannot happen in this cluster, so nothing is proved about it"
    IMPOSSIBLE_ACTION = Effect.VOIDS, "the action {detail} can never happen, so nothing is proved about it"
    SPARE_WORKERS = Effect.IS_NAMED, "{about} is proved to recover on {detail}"
    LARGEST_SIZE = (
        Effect.WEAKENS,
        "{about} fails at the autoscaler's maximum, with {detail}. To see why, add --set autoscaled=max",
    )
    ONE_PLACEMENT = (
        Effect.WEAKENS,
        (
            "the nodes have enough capacity while the pods are where the cluster dump shows them. "
            "After pods have moved, the capacity may not be enough"
        ),
    )
    FIXED_PODS = (
        Effect.WEAKENS,
        "the pods of {detail} never move in this check. To count them on the other nodes, too, use --event",
    )
    NEW_NODE = Effect.WEAKENS, "a pod may not fit on any node until {about} adds one"
    FIRST_DEPLOYMENT = (
        Effect.IS_NAMED,
        "{about} is assumed to be running before the event, although its pods may not fit if it is deployed last",
    )
    DRAIN_OF_OTHERS = (
        Effect.IS_NAMED,
        (
            "a pod may not fit on any node until the drain has finished. "
            "The drain is assumed not to be blocked by {detail}"
        ),
    )
    NO_ROOM = (
        Effect.VOIDS,
        "the check could not prove that the nodes have enough capacity for {about}, and no simulation found a shortage",
    )
    NOT_PLAYED_BACK = Effect.IS_NAMED, "this check does not cover {about} {detail}"
    LIMITED_NEED = Effect.IS_NAMED, "the proof for {about} depends on {detail}, whose own recovery is not fully proved"
    HELD_DRAIN = (
        Effect.IS_NAMED,
        (
            "the pods of {about} may come back only after the drain has finished, and {detail} may block the drain "
            "until they are back. To check these workloads together, add --set dependencies=on"
        ),
    )

    def __init__(self, effect: Effect, sentence: str) -> None:
        self.effect = effect
        self.sentence = sentence

    @property
    def code(self) -> str:
        """Its name for programs, such as `jumping-clock`."""
        return self.name.lower().replace("_", "-")


_OF_THE_INPUT = {
    LimitKind.UNMODELLED_VERSION: "Kubernetes {about} was checked as {detail}",
    LimitKind.CONTROL_PLANE_NODE: "the loss of the node {about} was not checked",
    LimitKind.ONLY_NODE: "you cannot lose your only {detail}",
}
"""The kinds that hold for a whole input, each with its few words on the first screen."""
_OF_AN_EVENT = (LimitKind.UNSEARCHED_EVENT, LimitKind.ONLY_SIMULATED, LimitKind.NO_SEARCH, LimitKind.IMPOSSIBLE_EVENT)
"""The kinds whose detail is the name of an event."""


@frozen
class Limit:
    """One thing that a proof leaves out."""

    kind: LimitKind
    about: str = ""
    """The object, or the expression with its place; empty for the whole system."""
    detail: str = ""
    """The words that complete the sentence of the kind."""
    is_minor: bool = False
    """Whether users can do nothing about it. It then qualifies no cell of a check of events."""
    advice: str = ""
    """Whole sentences that say what to do, unless the text of the kind says so."""
    others: str = ""
    """Further objects with the same limit, if a report tells it only once."""
    annotation_advice: str = ""
    """Whole sentences that say which annotation settles it. The first screen leaves them out."""

    def __str__(self) -> str:
        text = self.kind.sentence  # a name at its beginning keeps its case
        return self._completed(capitalized(text))

    @property
    def is_of_the_input(self) -> bool:
        """Whether it holds for all workloads alike, and so says nothing about one of them."""
        return self.kind in _OF_THE_INPUT

    def briefly(self) -> str:
        """A limit of the whole input in a few words."""
        return _OF_THE_INPUT[self.kind].format(about=self.about, detail=self.detail)

    def as_clause(self) -> str:
        """Its text as a part of another sentence."""
        return self.after_a_comma().removesuffix(".")

    def after_a_comma(self) -> str:
        """The same sentences, of which the first continues another one."""
        return self._completed(self.kind.sentence)

    def _completed(self, text: str) -> str:
        detail = shown_event(self.detail) if self.kind in _OF_AN_EVENT else self.detail
        sentences = [f"{text.format(about=self.about, detail=detail)}.", self.advice, self.annotation_advice]
        if self.others:
            sentences.append(f"The same applies to {self.others}.")
        return " ".join(filter(None, sentences))

    def to_json(self) -> dict[str, str | None]:
        """As JSON."""
        return {"code": self.kind.code, "about": self.about or None, "text": str(self)}
