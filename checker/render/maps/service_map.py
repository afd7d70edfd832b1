"""A map of addresses and Services: their dependencies, and the effect of each event on them."""

from collections import Counter
from collections.abc import Mapping
from typing import Literal, get_args

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped

Level = Literal["ok", "some", "maybe", "accepted", "stuck", "unknown", "down"]
"""The levels from good to bad. `maybe` means that a guessed dependency is down."""
Fate = Literal["", "may not start", "cannot start", "may fail", "fails in part", "fails"]
"""The effect on a caller while a Service is down, from none to the worst."""
Role = Literal["address", "proxy", "service", "workload"]

LEVELS: tuple[Level, ...] = get_args(Level)
FATES: tuple[Fate, ...] = get_args(Fate)
MAX_CALLERS = 8
"""More lines to one box would hide all others."""
MAX_PROXY_CALLERS = 3
"""The lines to a proxy join addresses that have nothing else in common."""
SINGLE_POINT = "◆"


@frozen(kw_only=True)
class Status:
    """The effect of one event on one box."""

    event: str
    level: Level
    text: str
    """As in the table, such as `DOWN 6m`."""
    seconds: int | None = 0
    """How long all requests fail, or some of them; None if they never recover."""
    note: str = ""
    """In which placements it happens, and with which Services."""

    @property
    def badness(self) -> tuple[int, bool, int]:
        """A sort key; larger is worse."""
        return LEVELS.index(self.level), self.seconds is None, self.seconds or 0


@frozen(kw_only=True)
class Box:
    """An address, a Service, or a workload without one."""

    name: str
    """Such as `Service/shop/web`."""
    label: str
    """The name to show."""
    role: Role
    pods: str
    """Such as `2 pods`; empty for an address."""
    statuses: tuple[Status, ...]
    """One for each event of the map."""
    single_point: str = ""
    """Why it is a single point of failure; empty if it is none."""
    rank: int = 0
    """The place of its worst finding in the report, from 0; larger than all if it has none."""

    @property
    def worst(self) -> Status:
        """The status in the first of the worst events."""
        return max(self.statuses, key=lambda status: status.badness)


@frozen(kw_only=True)
class Link:
    """One box needs another. Both are given by their names."""

    caller: str
    needed: str
    is_certain: bool
    fate: Fate
    """The effect on the caller while the needed box is down."""
    why: str
    """The purpose and the evidence."""


@frozen(kw_only=True)
class MapEvent:
    """An event that the map can show."""

    name: str
    says: str
    """The event in a sentence, after "when"."""


@frozen(kw_only=True)
class ServiceMap:
    """The whole map."""

    boxes: tuple[Box, ...]
    links: tuple[Link, ...]
    events: tuple[MapEvent, ...]
    notes: tuple[str, ...] = ()
    """Explanations of the marks in the statuses."""

    def shared(self) -> dict[str, int]:
        """The boxes with too many callers to draw their links, such as a proxy or DNS, each with their number."""
        callers = Counter(link.needed for link in self.links)
        limits = {box.name: MAX_PROXY_CALLERS if box.role == "proxy" else MAX_CALLERS for box in self.boxes}
        return {name: count for name, count in callers.items() if count > limits[name]}

    def fates(self) -> dict[str, dict[str, Fate]]:
        """For each box, what happens to the others while it is down."""
        into = grouped((link.needed, link) for link in self.links)
        return {box.name: _fates(box.name, into) for box in self.boxes}

    def detail_lines(self, box: Box, shared: Mapping[str, int]) -> list[str]:
        """The lines below the name of a box in a static drawing: its pods, and its worst status."""
        pods = f"{SINGLE_POINT} {box.pods}" if box.single_point else box.pods
        callers = f"needed by {shared[box.name]}" if box.name in shared else ""
        worst = box.worst
        is_plain = len(self.events) == 1 or all(each.badness == worst.badness for each in box.statuses)
        event = "" if is_plain or worst.level == "ok" else self.events[box.statuses.index(worst)].name
        about = ", ".join(filter(None, ["proxy" * (box.role == "proxy"), pods, callers]))
        return [*filter(None, [about, worst.text, event and f"({event})"])]

    def legend(self) -> list[str]:
        """The legend of a static drawing."""
        events = self.events
        return [
            f"When {events[0].says}." if len(events) == 1 else f"Each box shows the worst of {len(events)} events.",
            *["An arrow leads to what is needed."] * bool(self.links),
            *["A dashed one is a guess."] * any(not link.is_certain for link in self.links),
            *[f"{SINGLE_POINT}: single point of failure."] * any(box.single_point for box in self.boxes),
            *self.notes,
        ]


def _fates(down: str, into: Mapping[str, list[Link]]) -> dict[str, Fate]:
    """Propagate a failure to the callers. A path has the fate of its mildest link, and the worst path counts."""
    found: dict[str, Fate] = {down: "fails"}
    todo = [down]
    for name in todo:
        for link in into.get(name, ()):
            fate = min(found[name], link.fate, key=FATES.index)
            if fate == "cannot start" and found[name] != "fails":
                fate = "may not start"
            if FATES.index(fate) > FATES.index(found.get(link.caller, "")):
                found[link.caller] = fate
                if FATES.index(fate) >= FATES.index("may fail"):  # a box that only cannot start still answers
                    todo.append(link.caller)
    del found[down]
    return found
