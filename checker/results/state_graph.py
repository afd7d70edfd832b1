"""Some states of a system with the steps between them, as `clusterproof graph` draws them."""

from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class Node:
    """A state."""

    marks: tuple[str, ...] = ()
    """Words above its values, such as "start"."""
    new_values: tuple[str, ...] = ()
    """The fields that the first step to it has changed, with their values."""
    values: tuple[str, ...] = ()
    """The other fields."""
    is_in_trace: bool = False
    is_bad: bool = False
    is_way_out: bool = False
    """Whether the step from the trace to this state avoids its violation."""
    cut_steps: int = 0
    """The number of its steps that lead out of the graph."""


@frozen(kw_only=True)
class Edge:
    """A step, by the positions of its nodes."""

    source: int
    target: int
    text: str
    is_fault: bool = False
    is_taken: bool = False


@frozen(kw_only=True)
class StateGraph:
    """The states and steps to draw."""

    nodes: tuple[Node, ...]
    edges: tuple[Edge, ...]
    cut_states: int = 0
    """The number of further states that were seen. There may be more behind them."""
    constants: tuple[str, ...] = ()
    """The fields that are the same in all nodes, with their values."""
