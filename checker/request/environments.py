"""Which environments a request covers. Commands and tests ask here, so that they cover the same ones."""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.checker.request.request import DRAIN, Request
from clusterproof.data_classes import frozen


@frozen
class Covered:
    """The environments of a request."""

    names: Sequence[str] = ()
    """The default first; empty unless there are several."""
    are_guessed: bool = False

    def request_for(self, asked: Request, name: str) -> Request:
        """The request for one of them."""
        is_further_guess = self.are_guessed and name != self.names[0]
        return attrs.evolve(in_environment(asked, name), is_further_guess=is_further_guess)


def covered_environments(asked: Request, expanded: Request) -> Covered:
    """The declared or guessed environments. asked: the request before its files were read."""
    if _is_about_one_cluster(asked):
        return Covered()
    if declared := next((each.environments for each in expanded.declarations if each.environments[1:]), ()):
        return Covered(declared)
    for each in expanded.rendered.values():
        if each.environment and each.environments[1:]:
            return Covered([*dict.fromkeys((each.environment, *each.environments))], are_guessed=True)
    return Covered()


def _is_about_one_cluster(asked: Request) -> bool:
    """Whether the user has named an environment, or has given values, nodes or a second input, such as a dump."""
    if asked.rendering is None or asked.rendering.environment or asked.rendering.values:
        return True
    names_nodes = any(each.place == DRAIN for each in asked.actions) or (asked.drill and asked.drill.node)
    return bool(asked.nodes or asked.cluster or names_nodes) or len(asked.manifests) + bool(asked.target) > 1


def in_environment(asked: Request, name: str) -> Request:
    """A request as it would be asked for one environment alone."""
    assert asked.rendering is not None
    return attrs.evolve(asked, rendering=attrs.evolve(asked.rendering, environment=name))
