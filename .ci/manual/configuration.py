"""The tables of docs/reference/configuration.md, which `clusterproof list` and `clusterproof schema` print too."""

import re
from collections.abc import Mapping

from clusterproof.checker.cli.commands.listing import fault_rows, property_rows
from clusterproof.checker.k8s.cluster import presets
from clusterproof.checker.k8s.cluster.nodes.node_pools import PROVIDERS
from clusterproof.checker.k8s.cluster.scope.settings import SETTINGS
from clusterproof.checker.request.check_file_keys import DRILL, KEYS, SOURCES, Key
from clusterproof.models.kubernetes.api.traffic import SENDERS
from clusterproof.models.kubernetes.components.user_commands import USER_COMMANDS
from manual import table


def keys() -> None:
    """Print the keys of check files, of their `drill`, and of their sources."""
    _keys("key", KEYS)
    _keys("key under `drill`", DRILL)
    _keys("key of a source", {name: key for kind in SOURCES.values() for name, key in kind.items()})


def settings() -> None:
    """Print a section for each topic of settings. Two topics also get the defaults to which their settings refer."""
    defaults = {"Proxies and load balancers": _proxies, "Node replacement in a drill": _providers}
    for topic, own in SETTINGS.items():
        print(f"\n### {topic}")
        rows = ((f"`{each.name}`", each.meaning, each.values, each.default) for each in own)
        table(("setting", "meaning", "values", "default"), rows)
        if topic in defaults:
            defaults.pop(topic)()
    assert not defaults, "a topic has been renamed"


def faults() -> None:
    """Print the faults of clusters."""
    table(("fault", "what happens"), ((f"`{name}`", text) for name, text in fault_rows()))


def properties() -> None:
    """Print the properties of clusters."""
    table(("property", "what it says"), ((f"`{name}`", text) for name, text in property_rows()))


def user_actions() -> None:
    """Print what the user of a cluster may do."""
    table(("action", "what the user does"), ((f"`{each.example}`", each.does) for each in USER_COMMANDS))


def assumed_clusters() -> None:
    """Print the table in the docstring of presets.py, which stands beside the rules that it describes."""
    print("", *re.findall(r"^\|.*", presets.__doc__ or "", re.MULTILINE), "", sep="\n")


def _keys(head: str, described: Mapping[str, Key]) -> None:
    table((head, "meaning"), ((f"`{name}`", key.description) for name, key in described.items()))


def _proxies() -> None:
    rows = (
        (f"`{name}`", each.targets, *map(_time, (each.delay, each.registration, each.health_check)), each.source)
        for name, each in SENDERS.items()
    )
    table(("PROXY", "targets", "`delay`", "`registration`", "`health_check`", "origin of these times"), rows)


def _providers() -> None:
    names = ("replacement", "new_nodes_first", "nodes_at_a_time", "drain_limit", "force_drain", "node_repair")
    rows = (
        (
            f"`{name}`",
            each.new_nodes_first,
            each.nodes_at_a_time,
            _time(each.drain_limit),
            str(each.force_drain).lower(),
            _time(each.repair_seconds),
        )
        for name, each in PROVIDERS.items()
    )
    table([f"`{name}`" for name in names], rows)


def _time(seconds: int | None) -> str:
    if not seconds:
        return "none"
    return f"{seconds}s" if seconds % 60 else f"{seconds // 60}m"
