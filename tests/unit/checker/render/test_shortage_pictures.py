"""The picture and the file of a shortage."""

from xml.etree.ElementTree import fromstring

import pytest

from clusterproof.checker.render.drawing.measure import width_of
from clusterproof.checker.render.drawing.shapes import MAX_HEIGHT, MAX_WIDTH, PALE_RED, Box, Label
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.itf import TraceFileError, from_json, to_json
from clusterproof.checker.render.shortages.layout import shortage_layout
from clusterproof.checker.results.shortage import Demand, FilledNode, Shortage
from clusterproof.checker.results.trace import Trace

GIB = 2**30


def shortage_on(count: int, name: str = "node") -> Shortage:
    """Return a shortage of CPU and memory. The first node is lost, and each further one has more room."""

    def pod(workload: str, cpu: int) -> Demand:
        return Demand(pod=f"{workload}-a", workload=f"Deployment/{workload}", requests={"cpu": cpu, "memory": GIB})

    size = {"cpu": 4000, "memory": 8 * GIB}
    nodes = [
        FilledNode(
            name=f"{name}-{n}", size=size, pods=(pod(name, 3000 - n), pod("db", 500)), closed="" if n else "lost"
        )
        for n in range(count)
    ]
    names = tuple(each.name for each in nodes)
    waiting = tuple(pod(name, 1000) for _ in range(5))
    return Shortage(struck=names[:1], pool=name, pool_nodes=names, resources=(*size,), waiting=waiting, nodes=(*nodes,))


@pytest.mark.parametrize("count", [3, 15, 30, 200])
def test_it_fits_a_screen(count: int) -> None:
    """Nothing leaves the picture, whatever the number of nodes and the length of their names."""
    layout = shortage_layout(shortage_on(count, "gke-production-europe-west4-highmem-pool-5f3a9c1e" * 2))

    labels = [each for each in layout.shapes if isinstance(each, Label) and not each.is_centred]
    assert layout.width <= MAX_WIDTH
    assert layout.height <= MAX_HEIGHT
    assert all(each.x + width_of(each.text, each.size) <= layout.width for each in labels)
    assert all(each.x + each.width <= layout.width for each in layout.shapes if isinstance(each, Box))


def test_of_many_nodes_the_telling_ones_are_drawn() -> None:
    """The lost node comes first, then those with the most room, and the others are counted."""
    texts = [each.text for each in shortage_layout(shortage_on(200)).shapes if isinstance(each, Label)]

    assert [each for each in texts if each[5:].isdigit()][:3] == ["node-0", "node-199", "node-198"]
    assert texts[-1] == "Not drawn: 2 more waiting pods, 170 more nodes."


def test_the_pod_reaches_beyond_each_open_node() -> None:
    """The bars have one scale, and the waiting pod begins where the pods of a node end."""
    boxes = [each for each in shortage_layout(shortage_on(2)).shapes if isinstance(each, Box)]
    pod = next(each for each in boxes if each.fill == PALE_RED)
    node = next(each for each in boxes if each.y <= pod.y < each.y + each.height)

    assert (pod.x - node.x) / node.width == pytest.approx(3499 / 4000)
    assert pod.width / node.width == pytest.approx(1 / 4)


def test_names_stay_text() -> None:
    """Markup and control characters in a name make no element."""
    picture = fromstring(svg_text(shortage_layout(shortage_on(3, "<script>\x1b&"))))

    assert {each.tag.rpartition("}")[2] for each in picture.iter()} == {"svg", "title", "text", "rect", "path"}


@pytest.mark.parametrize(("key", "value"), [("waiting", []), ("resources", []), ("nodes", [{"size": {"cpu": 9**99}}])])
def test_a_damaged_file_is_refused(key: str, value: object) -> None:
    """A shortage comes back from its file unchanged, and one that cannot be drawn is refused in a line."""
    trace = Trace(property_name="replicas-converge", shortage=shortage_on(3))
    data = to_json(trace)
    assert from_json(data).shortage == trace.shortage

    data["#meta"]["shortage"][key] = value

    with pytest.raises(TraceFileError, match="write the trace again"):
        from_json(data)
