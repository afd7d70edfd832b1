"""A possible step, with the data for its line in a trace."""

from typing import Literal, NamedTuple

from clusterproof.models.operators.api_server import Request, Response
from clusterproof.models.operators.world import Call, RunResult, Task, World

Actor = Literal[
    "user", "operator", "old leader", "cache", "garbage collector", "kubelet", "workloads", "clock", "API server"
]
Refusal = Literal[403, 422]
Lost = Literal["", "request", "reply"] | Refusal
"""What a call loses. With a status code, a policy refuses the write, which then has no effect."""


class Exchange(NamedTuple):
    """A request to the API server or to a cache."""

    request: Request
    response: Response | None
    """None if the request was lost, or refused by a fault."""
    cached: bool = False


class Move(NamedTuple):
    """A step and the world after it."""

    label: str
    """Distinguishes the moves of one action. Pinned tests contain it, so it has no line numbers."""
    world: World
    actor: Actor
    line: str = ""
    """The line in the trace; empty for the operator's tasks and calls, which are described from the fields below."""
    exchanges: tuple[Exchange, ...] = ()
    task: Task | None = None
    call: Call | None = None
    reply: Response | None = None
    lost: Lost = ""
    ended: RunResult | None = None
