"""The option that sends the searches of a check, or the simulations of a drill, to a Ray cluster."""

import argparse
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from importlib.util import find_spec
from typing import TYPE_CHECKING

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.request.errors import UsageError
from clusterproof.wording import counted

if TYPE_CHECKING:
    from clusterproof.checker.search.shared.machines import Machines

ADDRESS = r"auto|(ray://)?([\w.-]+|\[[0-9a-fA-F:]+\]):(?P<port>[0-9]{1,5})"
"""The addresses of running clusters. For some others, such as `local`, Ray would start a new one."""


def add_ray_option(parser: argparse._ActionsContainer) -> None:
    """Add the option; `ray_address_of` reads it."""
    parser.add_argument(
        "--ray", metavar="ADDRESS", help="run on a Ray cluster: ray://HOST:10001, or auto on one of its nodes"
    )


def ray_address_of(options: argparse.Namespace, *, is_cluster: bool) -> str | None:
    """The address, None without the option. is_cluster: whether manifests are checked. Raises UsageError."""
    address: str | None = options.ray
    if address is None:
        return None
    found = re.fullmatch(ADDRESS, address)
    if not found or int(found["port"] or 0) > 65535:
        raise UsageError(f"--ray: {address!r} is not an address; write ray://HOST:10001, or auto on a node of Ray")
    if not is_cluster:
        raise UsageError("--ray sends manifests, and no systems in Python; leave it out, or write --part 1/4")
    if find_spec("ray") is None:
        raise UsageError("--ray: Ray is not installed; in a checkout, run pip install '.[ray]' with Python 3.14")
    return address


@contextmanager
def machines_at(address: str | None, say: Callable[[str], None]) -> Iterator[Machines | None]:
    """The nodes of the cluster, None without an address. say: shows a line. Raises UsageError."""
    if address is None:
        yield None
        return
    from clusterproof.checker.search.ray.cluster import ConnectError, connected

    said: set[str] = set()

    def warn(why: str) -> None:
        if why not in said:
            said.add(why)
            say(f"--ray {address}: {why}; this machine searches what is left")

    try:
        with ExitStack() as stack:
            with immediate_interrupts():
                cluster = stack.enter_context(connected(address, warn))
            yield cluster
        if cluster.done:
            say(f"--ray {address}: {counted(cluster.done, 'task')} ran on the cluster")
        elif not said and not cluster.interrupted:
            say(f"--ray {address}: this machine did the check, because there was nothing to send")
    except ConnectError as error:
        advice = "name a running cluster with the same Python, Ray and clusterproof as here"
        raise UsageError(f"--ray {address}: {error}; {advice}") from None
