"""What the lanes of pods show of the user's own code: its steps, and the sentences of blame."""

from collections.abc import Mapping, Sequence

from clusterproof.checker.results.trace import TraceStep
from clusterproof.checker.search.outages.blame import Blame
from clusterproof.checker.search.outages.captions import Caption
from clusterproof.checker.search.outages.snapshots import Snapshot
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.state.names import PodId

MAX_STEPS = 4
"""Of more own steps, the last ones and the guilty ones are drawn."""


@frozen
class OwnCode:
    """A counterexample with an own action or property."""

    blame: Blame
    steps: Mapping[int, TraceStep]
    """The steps of its trace, by the positions of their snapshots."""
    first_lost: int | None = None
    """The step after which there is no way back."""

    @property
    def positions(self) -> list[int]:
        """The steps of the user's components."""
        return [at for at, step in self.steps.items() if step.is_own and not step.fault]

    @property
    def drawn(self) -> list[int]:
        """The steps that get a box with their number."""
        marked = (at for at, step in self.steps.items() if at == self.first_lost and step.component != "clock")
        return sorted({*self.positions[-MAX_STEPS:], *self.blame.named_steps(), *marked})

    def pods_at(self, at: int) -> list[PodId]:
        """The pods that a step changes, or whose containers it changes."""
        objects = (change.object_name.partition("/") for change in self.steps[at].changes)
        return [PodId(key) for kind, _, key in objects if kind.endswith("Pod")]

    def touched_lanes(self, snapshots: Sequence[Snapshot]) -> set[str]:
        """The lanes of the pods that the drawn steps change."""
        around = ((at, each.names) for at in self.drawn for each in snapshots[at - 1 : at + 1])
        return {names[p] for at, names in around for p in self.pods_at(at) if p in names}

    def captions(self, snapshots: Sequence[Snapshot]) -> dict[int, Caption]:
        """The words for each drawn step."""
        blame = self.blame.for_picture(snapshots)
        captions = {}
        for at in self.drawn:
            step = self.steps[at]
            action = step.action.replace("_", " ")
            captions[at] = Caption(step.line or blame.deeds_at(at), f"step {blame.number(at)}: {action}")
        return captions

    def sentences(self, snapshots: Sequence[Snapshot]) -> tuple[str, ...]:
        """See `Outage.blame`."""
        return self.blame.for_picture(snapshots).sentences()
