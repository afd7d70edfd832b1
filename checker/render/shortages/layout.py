"""Places the picture of a shortage: each node as a bar that its pods fill, below the pods that fit nowhere."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import cycle

from clusterproof.checker.render.drawing.measure import shortened, width_of, wrapped
from clusterproof.checker.render.drawing.shapes import (
    GREY,
    INK,
    PALE,
    PALE_RED,
    RED,
    SILVER,
    WHITE,
    Box,
    Label,
    Layout,
    Line,
    Shape,
)
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.shortages.text import amount_text, free_text, resource_name, shortage_title
from clusterproof.checker.results.shortage import Demand, FilledNode, Shortage
from clusterproof.groups import grouped
from clusterproof.wording import counted

MAX_NODES, MAX_WAITING, MAX_RESOURCES = 30, 3, 2
"""More would not fit a screen. The others are counted."""
MARGIN, GAP, TEXT = 28, 14, 12
MAX_NAME, NOTE, BARS = 300, 200, 760
"""The widths of a name, of the words beside a bar, and of the bars of all resources together."""
MIN_PART = 4
"""Narrower parts of a bar are joined."""
FILLS = ("#c9ddf7", "#c4ebcf", "#fdecb3", "#e2d4f2", "#bfe8ec", "#fbd9b9")
OTHER_FILL = "#dde2e8"


def shortage_layout(shortage: Shortage) -> Layout:
    """The picture of a shortage."""
    return _Canvas(shortage).layout()


def _why_closed(node: FilledNode) -> list[str]:
    return wrapped(node.closed, NOTE, TEXT)


def _shown_nodes(shortage: Shortage) -> list[FilledNode]:
    """The struck nodes, the open ones with the most room first, and then the others."""
    # The nodes of a large zone must leave rows for those that are too full.
    struck = [each for each in shortage.nodes if each.name in shortage.struck][: MAX_NODES // 2]
    return [*{each.name: each for each in (*struck, *shortage.open_nodes, *shortage.nodes)}.values()][:MAX_NODES]


class _Canvas:
    """Each resource has a column of bars, all at one scale."""

    def __init__(self, shortage: Shortage) -> None:
        self.shortage = shortage
        self.nodes, self.waiting = _shown_nodes(shortage), shortage.waiting[:MAX_WAITING]
        self.resources = shortage.resources[:MAX_RESOURCES]
        self.bar, self.row = (30, 38) if len(self.nodes) <= MAX_NODES // 2 else (19, 23)
        names = (*(each.name for each in self.nodes), *(each.pod for each in self.waiting), "fits no node")
        self.name_width = min(max(width_of(printable(each), 14) for each in names), MAX_NAME)
        self.bar_width = BARS / len(self.resources)
        self.scales = {each: self.bar_width / self._longest(each) for each in self.resources}
        workloads = dict.fromkeys(pod.workload for node in self.nodes for pod in node.pods)
        self.fills = dict(zip(workloads, cycle(FILLS)))

    def _longest(self, resource: str) -> int:
        """The amount at the right end of a column. A waiting pod may reach beyond its node."""
        first = self.waiting[0].requests.get(resource, 0)
        ends = [each.requests.get(resource, 0) for each in self.waiting]
        for node in self.nodes:
            used = sum(each.requests.get(resource, 0) for each in node.pods)
            ends += node.size.get(resource, 0), used + (0 if node.closed else first)
        return max(*ends, 1)

    def _left(self, resource: str) -> float:
        return MARGIN + self.name_width + GAP + self.resources.index(resource) * (self.bar_width + NOTE + 2 * GAP)

    def layout(self) -> Layout:
        """The title, the waiting pods, the nodes, and what is not drawn."""
        width = self._left(self.resources[-1]) + self.bar_width + GAP + NOTE + MARGIN
        title = printable(shortage_title(self.shortage))
        shapes: list[Shape] = []
        y = 32.0
        for line in wrapped(title, width - 2 * MARGIN, 20, is_bold=True):
            shapes.append(Label(MARGIN, y, line, 20, is_bold=True, is_centred=False))
            y += 26
        y += 10
        shapes += self._headings(y, "fits no node", "requested")
        for pod in self.waiting:
            shapes += self._waiting_pod(pod, y + GAP)
            y += self.row
        y += 2.2 * GAP
        shapes += self._headings(y, "node", "allocatable")
        for node in self.nodes:
            shapes += self._node(node, y + GAP)
            y += self.row + GAP * len(_why_closed(node)[1:])
        y += GAP
        for line in (line for note in self._notes() for line in wrapped(note, width - 2 * MARGIN, TEXT)):
            y += GAP + 4
            shapes.append(Label(MARGIN, y, line, TEXT, GREY, is_centred=False))
        return Layout(title, width, y + MARGIN - 6, shapes)

    def _headings(self, y: float, first: str, which: str) -> Iterator[Shape]:
        yield Label(MARGIN, y, first, TEXT, GREY, is_centred=False)
        for resource in self.resources:
            text = shortened(f"{which} {resource_name(resource)}", self.bar_width, TEXT)
            yield Label(self._left(resource), y, text, TEXT, GREY, is_centred=False)

    def _name(self, name: str, top: float, ink: str) -> Label:
        return Label(MARGIN, top + self.bar / 2, shortened(name, self.name_width, 14), 14, ink, is_centred=False)

    def _waiting_pod(self, pod: Demand, top: float) -> Iterator[Shape]:
        yield self._name(pod.pod, top, RED)
        for resource in self.resources:
            amount, left = pod.requests.get(resource, 0), self._left(resource)
            width = max(amount * self.scales[resource], 2)
            yield Box(left, top, width, self.bar, RED)
            text = shortened(amount_text(resource, amount), NOTE, TEXT)
            yield Label(left + width + GAP / 2, top + self.bar / 2, text, TEXT, RED, is_centred=False)

    def _node(self, node: FilledNode, top: float) -> Iterator[Shape]:
        is_struck, pod = node.name in self.shortage.struck and bool(node.closed), self.waiting[0]
        ink, middle = RED if is_struck else GREY if node.closed else INK, top + self.bar / 2
        yield self._name(node.name, top, ink)
        for resource in (each for each in self.resources if each in node.size):
            left, scale = self._left(resource), self.scales[resource]
            size = node.size[resource] * scale
            yield Box(left, top, max(size, 2), self.bar, PALE if node.closed else WHITE, SILVER)
            yield from self._parts(node, resource, top)
            if node.closed:
                continue
            if node.lacks(resource, pod):
                start = left + size - node.free(resource) * scale
                yield Box(start, top + 3, max(pod.requests[resource] * scale, 2), self.bar - 6, PALE_RED, RED)
                yield Line((left + size, top - 1), (left + size, top + self.bar + 1), INK, has_head=False)
            text = shortened(f"{free_text(node, resource)} free", NOTE, TEXT)
            look = RED if node.lacks(resource, pod) else GREY
            yield Label(left + self.bar_width + GAP, middle, text, TEXT, look, is_centred=False)
        left = self._left(self.resources[0]) + self.bar_width + GAP
        for number, line in enumerate(_why_closed(node)):
            yield Label(left, middle + GAP * number, line, TEXT, ink, is_centred=False)

    def _parts(self, node: FilledNode, resource: str, top: float) -> Iterator[Shape]:
        """A part for each workload, the largest first. Those that are too narrow to see are joined in the last one."""
        left, scale = self._left(resource), self.scales[resource]

        def width_of_all(pods: Iterable[Demand]) -> float:
            return sum(each.requests.get(resource, 0) for each in pods) * scale

        parts = sorted(grouped((each.workload, each) for each in node.pods).values(), key=width_of_all, reverse=True)
        narrow = [pod for pods in parts if width_of_all(pods) < MIN_PART for pod in pods]
        for pods in (*(each for each in parts if width_of_all(each) >= MIN_PART), narrow):
            if width := width_of_all(pods):
                fill = OTHER_FILL if node.closed or pods is narrow else self.fills[pods[0].workload]
                yield Box(left + 1, top + 2, max(width - 2, 1), self.bar - 4, fill)
                if text := _part_text(pods, width - 8):
                    yield Label(left + width / 2, top + self.bar / 2, text, TEXT, GREY if node.closed else INK)
                left += width

    def _notes(self) -> Iterator[str]:
        shortage = self.shortage
        pod = self.waiting[0].pod
        yield f"Each bar is filled with the requests of its pods. The red outline is {pod}, which does not fit."
        left_out = {
            "more waiting pod": len(shortage.waiting) - len(self.waiting),
            "more node": len(shortage.nodes) - len(self.nodes),
            "more resource": len(shortage.resources) - len(self.resources),
        }
        if counts := [counted(number, noun) for noun, number in left_out.items() if number]:
            yield f"Not drawn: {', '.join(counts)}."


def _part_text(pods: Sequence[Demand], width: float) -> str:
    """The longest words for a part of a bar that fit into it."""
    name = printable(pods[0].workload.rpartition("/")[2])
    if any(each.workload != pods[0].workload for each in pods):
        texts = [counted(len(pods), "small pod")]
    else:
        texts = [f"{len(pods)} x {name}", name] if len(pods) > 1 else [name]
        texts += (f"{name[:letters]}.." for letters in range(min(len(name) - 2, 40), 3, -1))
    return next((each for each in texts if width_of(each, TEXT) <= width), "")
