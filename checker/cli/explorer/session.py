"""One user's exploration: where the choices lead, what is possible there, and which properties hold."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from attrs import field

from clusterproof.checker.cli.explorer.property_status import PropertyStatus, StatusMonitor
from clusterproof.checker.cli.explorer.running import kind_of
from clusterproof.checker.cli.explorer.saving import deciding_end, saved, traces_of, whole_trace
from clusterproof.checker.cli.explorer.visits import Choices, NoSuchStep, Visit, Visits
from clusterproof.checker.render.html.page import picture_json, story_frames
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.reports.files.trace_story import is_cluster
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.search.replay.building import trace_step
from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance, Step, text_of


@define(eq=False)
class Session:
    """The state behind the explorer's page."""

    subject: Subject
    directory: Path
    """The folder for saved traces."""
    visits: Visits = field(init=False)
    monitor: StatusMonitor = field(init=False)
    _drawn: tuple[Choices, dict[str, Any] | None] = field(init=False, default=((), None))
    """The last picture, which stays the same while the user moves between its steps."""

    def __attrs_post_init__(self) -> None:
        system = self.subject.system
        compiled = Compiled(system)
        chosen = [each for each in system.properties if not self.subject.named or each.name in self.subject.named]
        properties = [instance for prop in chosen for instance in compiled.property_instances(prop)]
        if system.deadlock == "forbidden" or system.forbids_circular_waits:
            properties.append(PropertyInstance(prop=NO_DEADLOCK, is_incidental=system.forbids_circular_waits))
        self.visits = Visits(compiled)
        self.monitor = StatusMonitor(self.visits.memo, properties)

    def view(self, choices: Choices, at: int | None = None) -> dict[str, Any]:
        """The story of some choices, with the possible steps and the properties after the step `at`, or the last one.

        Raises NoSuchStep.
        """
        frames = self.visits.frames(choices)
        visits = self.visits.along(choices)
        places = {visit.number: place for place, visit in enumerate(visits)}
        at = visits[-1].number if at is None else at
        if at not in places:
            raise NoSuchStep(f"this address has no step {at}")
        so_far = visits[: places[at] + 1]
        if self._drawn[0] != choices:
            self._drawn = choices, self._picture(visits)
        steps, statuses = so_far[-1].steps, self.monitor.of(so_far, visits[len(so_far) :])
        return {
            "choices": choices,
            "at": at,
            "so_far": choices[: len(so_far)],
            "starts": len(self.visits.starts),
            "has_clock": has_clock(self.visits.compiled),
            "frames": [*story_frames(tuple(frames[place] for place in places.values()))],
            "steps": [self._offered(number, step, so_far[-1]) for number, step in enumerate(steps.steps)],
            "exhausted": steps.exhausted,
            "raised": str(so_far[-1].raised or ""),
            "properties": [*map(_status_json, statuses)],
            "causes": self._causes(so_far[-1], statuses),
            "picture": self._drawn[1],
        }

    def _picture(self, visits: Sequence[Visit]) -> dict[str, Any] | None:
        """The picture of the execution, with the property that its last step breaks. A cluster has one only then."""
        compiled, statuses = self.visits.compiled, self.monitor.of(visits)
        if is_cluster(compiled.system) and deciding_end(visits, statuses) is None:
            return None
        return picture_json(trace_layout(whole_trace(compiled, visits, statuses)))

    def _causes(self, visit: Visit, statuses: Sequence[PropertyStatus]) -> list[tuple[str, str]]:
        """The reasons why a cluster has hung that still hold, each with the name of its pod."""
        compiled = self.visits.compiled
        hung = {e.found.path.rows[-1] for e in statuses if e.found and e.instance.prop.kind in LIVENESS}
        if not (hung and is_cluster(compiled.system)):
            return []
        from clusterproof.checker.search.outages.waiting import causes_in  # loads the model

        known = {each for row in hung for each in causes_in(compiled.schema.state(row))}
        return [each for each in causes_in(compiled.schema.state(visit.row)) if each in known]

    def _offered(self, number: int, step: Step, visit: Visit) -> dict[str, Any]:
        """A possible step, as the page groups and shows it."""
        kind = kind_of(step, visit, self.visits.compiled)
        shown = trace_step((step.instance, step.label))
        arguments = [text_of(each) for each in step.instance.arguments]
        return {
            "number": number,
            "kind": kind,
            "action": f"{step.label.removeprefix('+')} pass" if kind == "time" else shown.action,
            "doc": shown.doc or shown.place,
            "who": "" if kind in ("time", "fault", "repair") else shown.component,
            "arguments": arguments,
            "label": "" if kind == "time" else step.label,
            "about": [] if kind in ("time", "next") else arguments or self._machines_changed(visit.row, step.row),
        }

    def _machines_changed(self, before: str, after: str) -> list[str]:
        """The nodes that a step without arguments strikes or repairs, such as the only control-plane node."""
        compiled = self.visits.compiled
        if not is_cluster(compiled.system):
            return []
        old, new = (compiled.schema.state(row).machines for row in (before, after))
        return [name for name in old if old[name] != new[name]]

    def save(self, choices: Choices) -> list[dict[str, str]]:
        """Write the traces of an execution, and say how to use them. Raises OSError and ReplayError."""
        visits = self.visits.along(choices)
        traces = traces_of(self.visits.compiled, visits, self.monitor.of(visits))
        files = (saved(each, self.subject, self.directory) for each in traces)
        return [*{each["path"]: each for each in files}.values()]


def _status_json(one: PropertyStatus) -> dict[str, Any]:
    return {
        "name": one.instance.prop.name,
        "object": one.instance.object_name,
        "doc": one.instance.prop.doc,
        "state": one.state,
        "says": one.says,
        "blamed": one.blamed,
        "at": one.at,
        "is_decided": one.found is not None,
    }
