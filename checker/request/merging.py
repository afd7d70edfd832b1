"""Merges what a check file and the options of a command line say. What comes later wins."""

from collections.abc import Iterable, Mapping

import attrs

from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import STORAGE_CLASSES, DrillChoice, Request


def merged(first: Request, over: Request) -> Request:
    """Merge the request of a check file with another one, which wins, as the command line does."""
    return attrs.evolve(
        over,
        target=over.target or first.target,
        manifests=(*first.manifests, *over.manifests),
        namespace=over.namespace or first.namespace,
        declarations=(*first.declarations, *over.declarations),
        nodes=over.nodes or ("" if over.cluster else first.nodes),
        cluster=over.cluster or ("" if over.nodes else first.cluster),
        events=over.events or first.events,
        faults={**first.faults, **over.faults},
        actions=(*first.actions, *over.actions),
        settings=joined_settings(first.settings, over.settings),
        properties=over.properties or first.properties,
        bounds={**first.bounds, **over.bounds},
        reductions=first.reductions and over.reductions,
        allow_undetermined=first.allow_undetermined or over.allow_undetermined,
        simulates_large_searches=first.simulates_large_searches or over.simulates_large_searches,
        accept=(*first.accept, *over.accept),
        needs=(*first.needs, *over.needs),
        overlaps=first.overlaps or over.overlaps,
        drill=_merged_drills(first.drill, over.drill),
        places={name: place for name, place in first.places.items() if not _is_overridden(name, over)}
        | {**over.places},
    )


def joined_settings(first: Mapping[str, str], over: Mapping[str, str]) -> dict[str, str]:
    """The settings of both, where the second win. They win class by class, because errors advise one at a time.

    >>> joined_settings({"storage_classes": "a=local,b=local"}, {"storage_classes": "b=shared"})
    {'storage_classes': 'a=local,b=shared'}
    """
    joined = {**first, **over}
    if first.get(STORAGE_CLASSES) and over.get(STORAGE_CLASSES):
        items = f"{first[STORAGE_CLASSES]},{over[STORAGE_CLASSES]}".split(",")
        joined[STORAGE_CLASSES] = ",".join({each.partition("=")[0]: each for each in items}.values())
    return joined


def _merged_drills(first: DrillChoice | None, over: DrillChoice | None) -> DrillChoice | None:
    """The events of the second choice, if it has any, and the accepted outages of both."""
    if first is None or over is None:
        return first or over
    return attrs.evolve(
        over,
        events=() if over.has_all_events else over.events or first.events,
        accept=(*first.accept, *over.accept),
        once=(*first.once, *over.once),
        twice=(*first.twice, *over.twice),
        kinds=(*first.kinds, *over.kinds),
        storage_classes={**first.storage_classes, **over.storage_classes},
        fail_on=over.fail_on or first.fail_on,
    )


def _is_overridden(name: str, over: Request) -> bool:
    section, _, key = name.partition(".")
    whole = {"events": over.events, "properties": over.properties, "target": over.target}
    return bool(whole.get(section)) or key in {"faults": over.faults, "scope": over.settings}.get(section, ())


def parse_settings(words: Iterable[str]) -> dict[str, str]:
    """`KEY=VALUE`; a key such as `deployment/web.replicas` is a parameter of an object."""
    found: dict[str, str] = {}
    for word in words:
        key, equals, value = word.partition("=")
        if not equals or not key:
            raise UsageError(f"--set {word}: write KEY=VALUE, for example --set timing=untimed")
        owner, dot, name = key.rpartition(".")  # the name of a proxy keeps its dashes
        found = joined_settings(found, {key if "/" in key else owner + dot + name.replace("-", "_"): value})
    return found
