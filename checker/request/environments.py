"""Which environments a request covers. Commands and tests ask here, so that they cover the same ones."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

import attrs
from attrs import Factory

from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import DRAIN, Request
from clusterproof.data_classes import frozen


@frozen
class Covered:
    """The environments of a request."""

    names: Sequence[str] = ()
    """The default first; empty unless there are several."""
    guessed_in: Path | None = None
    """The folder as the user typed it, if they are guessed."""
    expanded: Mapping[str, Request | UsageError] = Factory(dict)
    """The requests of the further ones that have been read already, or why they cannot be."""

    @property
    def are_guessed(self) -> bool:
        """Whether no check file declares them."""
        return self.guessed_in is not None

    def request_for(self, asked: Request, name: str) -> Request:
        """The request for one of them."""
        is_further_guess = self.are_guessed and name != self.names[0]
        return attrs.evolve(in_environment(asked, name), is_further_guess=is_further_guess)


def covered_environments(asked: Request, expanded: Request, expand: Callable[[Request], Request]) -> Covered:
    """The declared or guessed environments, with one for each destination.

    asked: the request before its files were read. expand: reads them, as it has for `expanded`.
    """
    if asked.rendering is None or _is_about_one_cluster(asked):
        return Covered()
    names = environments_of(expanded)
    guessed_in = guessed_folder(expanded)
    if wanted := asked.rendering.environment:
        names = [] if wanted in names else destinations_of(expanded)
    covered = Covered(names, guessed_in)
    if not wanted and any(each.uses_gitops for each in expanded.rendered.values()):
        covered = _as_deployed(covered, asked, expanded, expand)
    return covered if covered.names[1:] else Covered()


def _as_deployed(found: Covered, asked: Request, first: Request, expand: Callable[[Request], Request]) -> Covered:
    """The environments as Flux and Argo CD make them. That is known only when each has been read."""
    contents, read = _contents(first), dict[str, Request]()
    for name in [each for each in found.names if each not in contents]:
        try:
            read[name] = expand(in_environment(asked, name))
        except Exception:  # noqa: BLE001 (the check of that environment reads it again, and reports the error)
            contents[name] = _Contents()
            continue
        if not found.are_guessed or any(each.has_own_sources for each in read[name].rendered.values()):
            contents |= _contents(read[name]) or {name: _Contents()}
    names = [*_without_repetitions(contents, are_guessed=found.are_guessed)]
    return attrs.evolve(found, names=names, expanded={name: read[name] for name in names if name in read})


def guessed_folder(expanded: Request) -> Path | None:
    """The folder as the user typed it, if its environments are a guess."""
    folders = (each.guessed_in for each in expanded.rendered.values() if each.guessed_in)
    return None if expanded.declarations else next(folders, None)


@frozen
class _Contents:
    """What Flux or Argo CD deploy to one cluster in one environment."""

    destination: str = ""
    objects: frozenset[str] = frozenset()
    has_neighbours: bool = attrs.field(default=False, eq=False)
    """Whether the environment has further destinations."""


def _contents(expanded: Request) -> dict[str, _Contents]:
    """The contents of each destination of an environment, by the name of its check."""
    found = clusters_in(expanded)
    names = destinations_of(expanded) or filter(None, [environment_of(expanded)])
    contents = [_Contents(name, objects, len(found) > 1) for name, objects in found.items()]
    return dict(zip(names, contents or [_Contents()], strict=False))


def _without_repetitions(found: Mapping[str, _Contents], *, are_guessed: bool) -> Iterator[str]:
    """The first name, and those that add something.

    A guess may find several names for what one cluster gets, such as prod and prod-eu. And what all environments share
    may also go to the cluster of another environment, whose own check has these objects and more.
    """
    seen: list[_Contents] = []
    for name, own in found.items():
        is_remote = own.has_neighbours and own.destination != "in-cluster"  # each Argo CD calls its own cluster so
        is_part = is_remote and any(
            e.destination == own.destination and own.objects < e.objects for e in found.values()
        )
        is_copy = are_guessed and own.destination and own in seen
        if not (seen and (is_part or is_copy)):
            yield name
        seen.append(own)


def _is_about_one_cluster(asked: Request) -> bool:
    """Whether the user has given values, nodes or a second input, such as a dump."""
    has_values = asked.rendering and asked.rendering.values
    names_nodes = any(each.place == DRAIN for each in asked.actions) or (asked.drill and asked.drill.node)
    return (
        bool(has_values or asked.nodes or asked.cluster or names_nodes) or len(asked.manifests) + bool(asked.target) > 1
    )


def environment_of(expanded: Request) -> str:
    """The name of the environment that was read, with its destination if it has several; empty without a choice."""
    return next(iter(destinations_of(expanded)), undivided_environment(expanded))


def environments_of(expanded: Request) -> list[str]:
    """The names of all environments, the one that was read first. Only its own destinations are known."""
    own, *others = undivided_environments(expanded)
    return [*filter(None, (*(destinations_of(expanded) or [own]), *others))]


def destinations_of(expanded: Request) -> list[str]:
    """A name for each destination of the environment, the one that was read first; none if it has only one."""
    names = clusters_in(expanded) if any(each.destination for each in expanded.rendered.values()) else ()
    return [at_destination(undivided_environment(expanded), each) for each in names]


def clusters_in(expanded: Request) -> dict[str, frozenset[str]]:
    """The `Deployed.destinations` of all folders, the one that was read first."""
    folders = expanded.rendered.values()
    found = {each.destination: each.destinations[each.destination] for each in folders if each.destination}
    return found | {name: objects for each in folders for name, objects in each.destinations.items()}


def at_destination(environment: str, destination: str) -> str:
    """The name of the part of an environment that goes to one cluster, such as `prod@eu`."""
    return f"{environment}@{destination}" if environment else destination


def undivided_environment(expanded: Request) -> str:
    """The name of the environment that was read, without a destination; empty if it has none."""
    names = [each.environment for each in expanded.declarations] + [e.environment for e in expanded.rendered.values()]
    others = [name for each in expanded.rendered.values() for name in each.environments]
    has_values = expanded.rendering and expanded.rendering.values
    # A chart may have values for further stages only. Its own values are then an environment, too.
    unnamed = "unnamed" if "default" in others else "default"
    return next(filter(None, names), unnamed if others and not has_values else "")


def undivided_environments(expanded: Request) -> list[str]:
    """That name, even if it is empty, and then those of the others."""
    declared = [name for each in expanded.declarations for name in each.environments]
    names = declared or [name for each in expanded.rendered.values() for name in each.environments]
    return [*dict.fromkeys((undivided_environment(expanded), *names))]


def in_environment(asked: Request, name: str) -> Request:
    """A request as it would be asked for one environment alone."""
    return attrs.evolve(asked, rendering=asked.rendering and attrs.evolve(asked.rendering, environment=name))
