"""The result of trying the fixes for a counterexample: the same check, on the patched manifests."""

from enum import Enum

from clusterproof.data_classes import frozen


class Effect(Enum):
    """What the fixes did. The values are those of `--json`."""

    PROVED = "proved"
    """The property is PROVED with them. Others may be undecided, but only an accepted outage is new."""
    NEW_PODS = "proved for new pods"
    """The same in a new installation, but an update leaves old pods, which the user has to replace."""
    NOT_FOUND = "not found again"
    """Random runs with the same events break nothing new, which is no proof."""
    REFUTED = "still refuted"
    HARM = "harm"
    """They refute a property that was not refuted before."""
    HANGS = "update hangs"
    """Nothing speaks against them in a new installation, but the running pods cannot be updated."""
    UNDECIDED = "not decided"
    NOT_TRIED = "not tried"
    """The trial has not begun, or a bound has cut its search."""

    @property
    def is_proof(self) -> bool:
        """Whether the property is PROVED with the fixes, at least in a new installation."""
        return self in (Effect.PROVED, Effect.NEW_PODS)


@frozen
class RefutedCell:
    """A cell of the table of events."""

    workload: str
    event: str


@frozen(kw_only=True)
class Trial:
    """The fixes that were tried for a finding, and their effect. No verdict depends on it."""

    effect: Effect
    changes: tuple[str, ...]
    """The changes that were tried together, including those for the counterexamples that the first ones left."""
    untried: tuple[str, ...] = ()
    """The advice without a patch."""
    properties: tuple[str, ...] = ()
    """The properties that are refuted with the changes. If none is, the others that stayed undecided."""
    reason: str = ""
    """What happens in the new counterexample, why there is no verdict, or which outage a cure costs."""
    events: tuple[str, ...] = ()
    """The events that the effect is about; empty if it is about all cells of the finding's properties."""
    still_refuted: tuple[RefutedCell, ...] = ()
    """The other cells in which these properties are refuted with the changes."""

    @property
    def has_failed(self) -> bool:
        """Whether the changes are known to be no cure."""
        return self.effect in (Effect.REFUTED, Effect.HARM, Effect.HANGS)
