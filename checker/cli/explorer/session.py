"""One user's exploration: where the choices lead, what is possible there, and which properties hold."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, Literal

from attrs import evolve, field

from clusterproof.checker.cli.explorer.property_status import PropertyStatus, StatusMonitor
from clusterproof.checker.cli.explorer.visits import Choices, Visit, Visits, path_of
from clusterproof.checker.render.escape import file_stem, numbered
from clusterproof.checker.render.html.page import picture_json, story_frames
from clusterproof.checker.render.itf import write_trace
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.reports.files.trace_story import is_cluster
from clusterproof.checker.request.command_lines import file_command
from clusterproof.checker.request.shared_traces import as_file, trace_with_request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.search.replay.building import build_run, build_trace, shown_steps, trace_step
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance, Step, text_of

USERS = ("user", "clients")
MAX_STEPS = 400
"""The most steps that are taken at once."""

Until = Literal["time", "rest"]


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
        if system.deadlock == "forbidden":
            properties.append(PropertyInstance(prop=NO_DEADLOCK))
        self.visits = Visits(compiled)
        self.monitor = StatusMonitor(self.visits.memo, properties)

    def view(self, choices: Choices, at: int) -> dict[str, Any]:
        """The story of some choices, with the possible steps and the properties after `at` of them.

        Raises NoSuchStep.
        """
        frames = self.visits.frames(choices)
        visits = self.visits.along(choices)
        so_far = visits[: at + 1]
        if self._drawn[0] != choices:
            self._drawn = choices, self._picture(visits)
        steps = so_far[-1].steps
        return {
            "choices": choices,
            "at": at,
            "starts": len(self.visits.starts),
            "frames": [*story_frames(tuple(frames))],
            "steps": [self._offered(number, step) for number, step in enumerate(steps.steps)],
            "exhausted": steps.exhausted,
            "properties": [_status_json(one) for one in self.monitor.of(so_far, visits[at + 1 :])],
            "picture": self._drawn[1],
        }

    def _picture(self, visits: Sequence[Visit]) -> dict[str, Any] | None:
        """The picture of the execution, with the property that its last step breaks. A cluster has one only then."""
        compiled, path = self.visits.compiled, path_of(visits)
        broken = (each for each in self.monitor.of(visits) if each.state == "broken" and each.at == len(path.steps))
        found = next((each.found for each in broken), None)
        if found is None and is_cluster(compiled.system):
            return None
        trace = build_trace(compiled, found) if found else build_run(compiled, path, is_replayed=False)
        layout = trace_layout(trace)
        shown = shown_steps(compiled, path.steps, found.loop_from if found else None)
        if len(layout.rows) == len(shown) + 1:  # the page has frames for the steps of the clock, too
            rows = [layout.rows[bisect_left([0, *shown], number)] for number in range(len(visits))]
            layout = evolve(layout, rows=rows)
        return picture_json(layout)

    def _offered(self, number: int, step: Step) -> dict[str, Any]:
        """A possible step, as the page groups and shows it."""
        clock = step.instance is self.visits.compiled.clock
        shown = trace_step((step.instance, step.label))
        kind = "fault" if shown.fault else "time" if clock else "user" if shown.component in USERS else "next"
        return {
            "number": number,
            "kind": kind,
            "action": f"{step.label.removeprefix('+')} pass" if clock else shown.action,
            "doc": shown.doc or shown.place,
            "who": "" if clock or shown.fault else shown.component,
            "arguments": [text_of(each) for each in step.instance.arguments],
            "label": "" if clock else step.label,
        }

    # ---------------------------------------------------------------- several steps at once
    def run_on(self, choices: Choices, until: Until) -> Choices:
        """Let the system act by itself: until time has to pass, or until it converges or repeats itself.

        The action that has waited longest goes first. Faults and users do nothing.
        """
        clock, last_taken = self.visits.compiled.clock, dict[int, int]()
        seen = {visit.row for visit in self.visits.along(choices)[-1:]}
        for count in range(MAX_STEPS):
            due = [*self._due(self.visits.along(choices)[-1])]
            if until == "time":
                due = [each for each in due if each[1].instance is not clock]
            if not due:
                break
            number, step = min(due, key=lambda e: (e[1].instance is clock, last_taken.get(e[1].instance.number, -1)))
            last_taken[step.instance.number] = count
            choices = (*choices, number)
            if step.row in seen:
                break
            seen.add(step.row)
        return choices

    def _due(self, visit: Visit) -> Iterator[tuple[int, Step]]:
        """The steps that happen without anybody's choice."""
        is_fair = self.visits.compiled.is_fair
        promised = any(map(is_fair, self.visits.compiled.instances))
        for number, step in enumerate(visit.steps.steps):
            optional = step.instance.fault or step.instance.component in USERS
            if not optional and (is_fair(step.instance) or not promised) and step.row != visit.row:
                yield number, step

    # ---------------------------------------------------------------- traces
    def save(self, choices: Choices, broken: int | None) -> dict[str, str]:
        """Write the execution as a trace, and say how to use it.

        broken: the position of a property in the view; its trace ends where the property breaks. Raises OSError.
        """
        compiled, visits = self.visits.compiled, self.visits.along(choices)
        status = None if broken is None else self.monitor.of(visits)[broken]
        if status is None or status.found is None:
            trace = build_run(compiled, path_of(visits))
        else:
            trace = build_trace(compiled, status.found)
        trace = trace_with_request(trace, self.subject.request, self.subject)
        self.directory.mkdir(parents=True, exist_ok=True)
        stems = numbered(file_stem(f"{trace.property_name} {trace.object_name}"))
        path = next(each for each in (self.directory / f"{stem}.json" for stem in stems) if not each.exists())
        write_trace(as_file(trace, self.directory), path)
        target = self.subject.request.target_to_replay
        commands = {"replay": file_command("replay", path, target)}
        if trace.kind not in ("run", "reachable"):
            commands["pin"] = f"{file_command('pin', path, target)} tests"
        return {"path": str(path), **commands}


def _status_json(one: PropertyStatus) -> dict[str, Any]:
    return {
        "name": one.instance.prop.name,
        "object": one.instance.object_name,
        "doc": one.instance.prop.doc,
        "state": one.state,
        "says": one.says,
        "blamed": one.blamed,
        "at": one.at,
        "saved": one.found is not None,
    }
