"""What limits a proof: something that its search has left out, and that could break the property."""

from __future__ import annotations

from enum import Enum

from clusterproof.data_classes import frozen


class Effect(Enum):
    """What a limit does to a proof."""

    VOIDS = "the property is UNDETERMINED"
    WEAKENS = "it stays PROVED, but --strict fails"
    IS_NAMED = "it stays PROVED, and exit codes stay"


class LimitKind(Enum):
    """The kinds of limits, each with its effect and its sentence. Its `code` is part of the JSON."""

    JUMPING_CLOCK = (
        Effect.WEAKENS,
        "steps were tried only when a timer was due ({detail}). --timing ticks tries every second",
    )
    WHOLE_SECONDS = (
        Effect.WEAKENS,
        (
            "only if time passes in whole seconds ({detail}). Shorter rounds of a loop can keep a Timer(1) from "
            "running out; multiply all times by 2 to check them"
        ),
    )
    STOPPED_CLOCK = Effect.WEAKENS, "time never passes while a timer runs: {detail}. Give a step urgent=False"
    INSTANT_STEP = (
        Effect.IS_NAMED,
        "only if {about} takes no time. Write within_seconds=N, or urgent=True if that is meant",
    )
    NETWORK_ENTRIES = Effect.WEAKENS, "{about} reads {detail}, and not messages. Write network.waiting(s)"
    UNKNOWN_LABEL = Effect.VOIDS, "{about} names no label of the process. Write one of {detail}"
    UNMODELLED_INPUT = Effect.VOIDS, "{about}: the model leaves out {detail}"
    DECLARED_FACT = Effect.VOIDS, "{about} is assumed to {detail}. clusterproof drill takes that into account"
    UNMODELLED_PROGRAM = Effect.IS_NAMED, "{about} is assumed to {detail}"
    UNMODELLED_VERSION = (
        Effect.WEAKENS,
        "the nodes run Kubernetes {about}, which is checked as {detail}, the nearest version that is modelled",
    )
    LIKELY_LEADER = (
        Effect.IS_NAMED,
        (
            "{about} may write Leases, so it probably elects a leader, which may exit without the API server. "
            'If it does, declare clusterproof/needs: "kubernetes: requests"; if not, "kubernetes: nothing"'
        ),
    )
    UNSEARCHED_EVENT = Effect.IS_NAMED, "{about} does not recover from --event {detail}"
    GUESSED_WAIT = Effect.IS_NAMED, "if {about} {detail}"
    ONLY_SIMULATED = (
        Effect.IS_NAMED,
        "{about} was only simulated for {detail}, because that search is large. --event {detail} searches it",
    )
    LARGE_SEARCH = (
        Effect.WEAKENS,
        "{about} was only simulated where its search is too large. --bound states=N searches further",
    )
    IMPOSSIBLE_EVENT = Effect.VOIDS, "{detail} cannot happen in this cluster, so nothing is proved about it"
    SPARE_WORKERS = Effect.IS_NAMED, "{about} is proved on {detail}. Write your number with --workers N"
    LARGEST_SIZE = (
        Effect.IS_NAMED,
        "{about} fails at its autoscaler's maximum, with {detail}. --set autoscaled=max shows why",
    )
    ONE_PLACEMENT = (
        Effect.WEAKENS,
        "there is room while the pods are where the dump shows them; after they have moved, there may be none",
    )
    FIRST_DEPLOYMENT = (
        Effect.IS_NAMED,
        "{about} is assumed to run before the event, although it may find no room if it is deployed last",
    )
    DRAIN_OF_OTHERS = (
        Effect.IS_NAMED,
        "a pod may find room only after the drain, and {detail} is assumed not to hold the drain up",
    )
    NO_ROOM = Effect.VOIDS, "counting does not show that there is room for {about}, {detail}"
    NOT_PLAYED_BACK = Effect.IS_NAMED, "{about} is not checked {detail}"
    LIMITED_NEED = Effect.IS_NAMED, "{about} needs {detail}, which is itself not proved without a limit"
    HELD_DRAIN = (
        Effect.IS_NAMED,
        (
            "{about} may come back only when the drain has ended, and {detail} may hold the drain until then. "
            "--set dependencies=on searches them together"
        ),
    )

    def __init__(self, effect: Effect, sentence: str) -> None:
        self.effect = effect
        self.sentence = sentence

    @property
    def code(self) -> str:
        """Its name for programs, such as `jumping-clock`."""
        return self.name.lower().replace("_", "-")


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

    def __str__(self) -> str:
        return self.kind.sentence.format(about=self.about, detail=self.detail)

    def to_json(self) -> dict[str, str | None]:
        """As JSON."""
        return {"code": self.kind.code, "about": self.about or None, "text": str(self)}
