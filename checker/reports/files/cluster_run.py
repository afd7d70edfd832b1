"""The run of a trace in a cluster, with each moment as kubectl sees it, and as a page for browsers shows it."""

from functools import cached_property
from typing import Any

from clusterproof.checker.search.replay.building import seconds_of
from clusterproof.checker.search.replay.whole_run import Run
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.explain.picture import Picture, PictureItem, picture
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, PastStep
from clusterproof.runtime.instances import text_of

NAMESPACED = ("Services", "Workloads")


@frozen
class ClusterRun:
    """A run of a cluster."""

    run: Run

    def instant(self, number: int) -> Instant:
        """The moment after this many steps of the trace."""
        compiled, states = self.run.compiled, self._states[: self.run.shown[number] + 1]
        seconds = 0 if compiled.system.is_timed else None  # it has a clock, even if no time passes
        past = []
        for (instance, label), before, after in zip(self.run.steps, states, states[1:], strict=False):
            if instance is not compiled.clock:
                action, arguments = f"{instance.component}.{instance.name}", tuple(map(text_of, instance.arguments))
                past.append(
                    PastStep(action=action, arguments=arguments, at_seconds=seconds, before=before, after=after)
                )
            elif seconds is not None:
                seconds += seconds_of((instance, label))
        return Instant(cluster=states[-1], at_seconds=seconds, past=tuple(past))

    def picture(self, number: int) -> dict[str, Any]:
        """The same moment as the `state` of a Frame."""
        return picture_state(picture(self.instant(number)))

    @cached_property
    def _states(self) -> list[Any]:
        return [self.run.compiled.schema.state(row) for row in self.run.rows]


def picture_state(shown: Picture) -> dict[str, Any]:
    """The `state` of a Frame: everything by heading and name, such as `Nodes/worker-1`, without a single namespace."""
    spaces = {each.name.rpartition("/")[0] for heading in NAMESPACED for each in shown[heading]}
    shared = f"{spaces.pop()}/" if len(spaces) == 1 else ""
    return {
        f"{heading}/{each.name.removeprefix(shared)}": _plain(each, shared)
        for heading, things in shown.items()
        for each in things
    }


def _plain(thing: PictureItem, shared: str) -> dict[str, Any]:
    pods = [{"name": pod.name.removeprefix(shared), **_plain(pod, shared)} for pod in thing.inside]
    inside = {"pods": pods} if pods else {}
    unnoticed = {"unnoticed": True} if thing.unnoticed else {}
    note = {"note": thing.note} if thing.note else {}
    return {"really": thing.really, "reported": thing.reported, "grade": thing.grade, **unnoticed, **note, **inside}
