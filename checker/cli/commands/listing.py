"""`clusterproof list`: built-in systems, properties, faults, actions and settings."""

import argparse
import sys

from clusterproof.checker.k8s.cluster.scope.settings import SETTINGS, Setting
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request import builtins
from clusterproof.models.kubernetes.check_scope import FAULTS, HEALS
from clusterproof.models.kubernetes.components.user_commands import USER_COMMANDS
from clusterproof.properties.catalogue import CATALOGUE, OPT_IN

MAX_NAME_WIDTH = 30
"""Up to this width, a description stands beside its name, else below it."""
IN_CHECK_FILES = """\
In a check file, write settings under scope. Its other keys, such as large_searches, are not settings;
clusterproof schema describes them."""


def run(_options: argparse.Namespace) -> int:
    """Print the lists."""
    terminal = Terminal.of(sys.stdout)
    sections = (
        ("Built-in systems: clusterproof prove NAME", [(name, builtins.doc(name)) for name in builtins.names()]),
        ("Properties of clusters: --property NAME", property_rows()),
        ("Faults of clusters: --fault NAME=N, which happen up to N times", fault_rows()),
        ("What the user of the cluster may do; write it in a check file, as actions: [{drain: NODE}]", _commands()),
        *((f"{topic}: --set KEY=VALUE", [*map(_setting, settings)]) for topic, settings in SETTINGS.items()),
    )
    lines: list[str] = []
    for heading, rows in sections:
        column = max(len(name) for name, _ in rows) + 4
        lines.append(heading)
        for name, doc in rows:
            if column <= MAX_NAME_WIDTH:
                lines += terminal.row(name, doc, column, indent=2)
            else:
                lines += [f"  {name}", *terminal.row("", doc, 6)]
        lines.append("")
    print("\n".join([*lines, IN_CHECK_FILES]))
    return 0


def property_rows() -> list[tuple[str, str]]:
    """Each property of clusters with its description. The manual has the same rows."""
    rows = []
    for name, parts in CATALOGUE.items():
        needs = ", ".join(dict.fromkeys(need for part in parts for need in part.needs))
        notes = [f"needs the action {needs}"] if needs else []
        notes += ["checked only when named"] if name in OPT_IN else []
        notes += ["not with --timing untimed"] if any(part.timed_only for part in parts) else []
        rows.append((name, parts[0].doc + (f" ({'; '.join(notes)})" if notes else "")))
    return rows


def fault_rows() -> list[tuple[str, str]]:
    """The same for faults."""
    rows = []
    for name, action in FAULTS.items():
        heals = " It recovers at some time." if name in HEALS else ""
        rows.append((name, action.doc + heals))
    return rows


def _commands() -> list[tuple[str, str]]:
    return [(command.name, f"{command.example} {command.does}") for command in USER_COMMANDS]


def _setting(setting: Setting) -> tuple[str, str]:
    text = f"{setting.meaning} (takes {setting.values}; default: {setting.default})"
    return setting.name, text.replace("`", "")
