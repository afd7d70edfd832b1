"""The words for a shortage."""

from clusterproof.checker.results.shortage import PODS, FilledNode, Shortage
from clusterproof.wording import capitalized, counted, listed, series

MAX_NAMES = 3
MEBIBYTE, GIBIBYTE = 2**20, 2**30


def amount_text(resource: str, amount: int) -> str:
    """An amount with its unit.

    >>> amount_text("cpu", 2500), amount_text("memory", 3 * 2**29), amount_text("example.com/gpu", 1)
    ('2.5 cores', '1.5 GiB', '1 example.com/gpu')
    """
    if resource == "cpu":
        return "1 core" if amount == 1000 else f"{amount / 1000:g} cores"
    if resource == PODS:
        return counted(amount, "place")
    if resource in ("memory", "ephemeral-storage") or resource.startswith("hugepages-"):
        text = f"{round(amount / GIBIBYTE, 2):g} GiB" if amount >= GIBIBYTE else f"{amount // MEBIBYTE} MiB"
        return text if resource == "memory" else f"{text} of {resource}"
    return f"{amount} {resource}"


def free_text(node: FilledNode, resource: str) -> str:
    """Such as `0.4 of 4 cores`, or `512 MiB of 8 GiB`."""
    free, size = amount_text(resource, node.free(resource)), amount_text(resource, node.size[resource])
    number, _, unit = free.partition(" ")
    is_same_unit = unit.rstrip("s") == size.partition(" ")[2].rstrip("s")
    return f"{number if is_same_unit or not node.free(resource) else free} of {size}"


def resource_name(resource: str) -> str:
    """A resource in a sentence."""
    return {"cpu": "CPU", PODS: "places"}.get(resource, resource)


def shortage_title(shortage: Shortage) -> str:
    """Such as `Without gpu-1, the pool gpu lacks CPU for 2 pods`."""
    too_small = f"the pool {shortage.pool}" if shortage.pool else "the cluster"
    lack = f"{too_small} lacks {series(map(resource_name, shortage.resources), 'or')}"
    text = f"{lack} for {counted(len(shortage.waiting), 'pod')}"
    if away := [each.name for each in shortage.nodes if each.closed and each.name in shortage.struck]:
        return f"Without {listed(away, MAX_NAMES)}, {text}"
    return capitalized(text)


def shortage_lines(shortage: Shortage) -> list[str]:
    """What runs out, and how near the first waiting pod comes to a node."""
    pod, lines = shortage.waiting[0], [f"{shortage_title(shortage)}."]
    for node in shortage.open_nodes[:1]:
        if lacking := [each for each in shortage.resources if node.lacks(each, pod)]:
            needs = series(amount_text(each, pod.requests[each]) for each in lacking)
            free = series(free_text(node, each) for each in lacking)
            lines.append(f"Pod {pod.pod} needs {needs}. Node {node.name} has the most left, with {free} free.")
    return lines
