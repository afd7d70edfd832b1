"""Relations between the table of `check --event` and those of related runs. None needs a known answer.

Each returns the cells that break it, or None if it says nothing about these manifests.
"""

import copy
import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from hashlib import sha256
from pathlib import Path
from random import Random

from attrs import Factory, define, frozen
from differential.written_cluster import refutations
from support.harness.commands import run_command
from support.kubernetes import builder
from support.kubernetes.builder import Object, as_text, with_metadata
from support.strategies.clusters.parts import Drawn, in_namespace

MAX_STATES = 2_000
WORKLOADS = ("Deployment", "StatefulSet", "DaemonSet")
SCALERS = ("HorizontalPodAutoscaler", "ScaledObject")
PASSING = ("PROVED", "PROVED, but", "may wait")
TOO_LARGE = "too large"
"""The word for a cell whose search has used up its states. It contradicts no other word."""
CHANGED_FIELDS = 2

Table = dict[str, str]
"""The word of each row, for the one event."""
Broken = dict[object, object] | None


@frozen
class Report:
    """What a check has answered."""

    table: Table
    text: str


@define
class Checker:
    """Runs the command, and only once for the same files and options."""

    folder: Path
    _reports: dict[object, Report] = Factory(dict)

    def file(self, objects: Sequence[Object]) -> str:
        """Return the path of a file with these objects."""
        text = as_text(*objects)
        path = self.folder / f"{sha256(text.encode()).hexdigest()[:12]}.yaml"
        path.write_text(text)
        return str(path)

    def report(self, drawn: Drawn, *options: str) -> Report:
        """Return the answer for a cluster. Its table is empty if the input is refused."""
        words = ("check", "-f", self.file(drawn.objects), "--event", drawn.event, *options)
        if words not in self._reports:
            self._reports[words] = self._run(words)
        return self._reports[words]

    def table(self, drawn: Drawn, *options: str, objects: Sequence[Object] = ()) -> Table:
        """Return the table for a cluster, or for other objects under its event."""
        return self.report(Drawn(drawn.event, objects or drawn.objects), *options).table

    def _run(self, words: Sequence[str]) -> Report:
        bounds = f"--bound=states={MAX_STATES}", "--bound=seconds=1000000"
        ran = run_command(*words, *bounds, "--cores=1", "--try-fixes=off", f"--json={self.folder / 'result.json'}")
        assert ran.code in (0, 1, 2, 3)
        cells = ran.data.get("cells", []) if ran.json_text else []
        return Report({each["workload"]: _word(each) for each in cells}, ran.out + ran.err)


def _word(cell: Object) -> str:
    assert cell["verdict"] != "ERROR", cell
    is_cut = cell["verdict"] == "UNDETERMINED" and re.search(r"\bstates\b", cell["reason"])
    return TOO_LARGE if is_cut else cell["shown"]


def _differences(base: Table, other: Table) -> Broken:
    pairs = {row: (word, other.get(row)) for row, word in base.items() if TOO_LARGE not in (word, other.get(row))}
    return {row: pair for row, pair in pairs.items() if pair[0] != pair[1]} if pairs else None


def _lost_proofs(base: Table, other: Table) -> Broken:
    """The plain proofs that a run with less freedom does not repeat."""
    proved = [row for row, word in base.items() if word == "PROVED" and other[row] != TOO_LARGE]
    return {row: other[row] for row in proved if other[row] not in PASSING} if proved else None


# ---------------------------------------------------------------- a proof holds for what is written


def in_simulations(check: Checker, drawn: Drawn) -> Broken:
    """No simulation of the whole written cluster refutes a plain proof."""
    proved = {row for row, word in check.table(drawn).items() if word == "PROVED"}
    return refutations(drawn, proved) if proved else None


def on_one_cluster(check: Checker, drawn: Drawn) -> Broken:
    """Each proof holds on the nodes that the row `scope` names, if these are more than the two of any group."""
    base = check.report(drawn, "-v")
    workers = re.search(r"  scope .*?(\d+) workers", base.text)[1]
    return None if workers == "2" else _lost_proofs(base.table, check.table(drawn, f"--workers={workers}"))


def at_written_size(check: Checker, drawn: Drawn) -> Broken:
    """Each proof holds in a search at the written size."""
    if not any(each["kind"] in SCALERS for each in drawn.objects):
        return None
    return _lost_proofs(check.table(drawn), check.table(drawn, "--set=autoscaled=written"))


def with_large_quotas(check: Checker, drawn: Drawn) -> Broken:
    """If the search keeps a quota that nothing reaches, that only joins workloads. So it rescues no refuted cell."""
    refuted = [row for row, word in check.table(drawn).items() if word == "REFUTED"]
    if not refuted:
        return None
    namespaces = {each["metadata"].get("namespace", "default") for each in drawn.objects if each["kind"] in WORKLOADS}
    quotas = (with_metadata(builder.quota({"pods": 999}), name="large", namespace=each) for each in sorted(namespaces))
    found = check.table(drawn, "--set=unreachable_quotas=on", objects=[*drawn.objects, *quotas])
    decided = [row for row in refuted if found[row] != TOO_LARGE]
    return {row: found[row] for row in decided if found[row] in PASSING} if decided else None


# ---------------------------------------------------------------- the table stays the same


def reordered(check: Checker, drawn: Drawn) -> Broken:
    """The order of the objects changes no cell."""
    return _differences(check.table(drawn), check.table(drawn, objects=drawn.objects[::-1]))


def split(check: Checker, drawn: Drawn) -> Broken:
    """Two files give the cells of one."""
    found = check.table(drawn, "-f", check.file(drawn.objects[1::2]), objects=drawn.objects[::2])
    return _differences(check.table(drawn), found)


def renamed(check: Checker, drawn: Drawn) -> Broken:
    """Names that reverse the alphabetical order of the workloads change no cell."""
    objects = copy.deepcopy(drawn.objects)
    names = sorted((each["metadata"]["name"] for each in objects if each["kind"] in WORKLOADS), reverse=True)
    new = {name: f"w{number}-{name}" for number, name in enumerate(names)}
    for each in (each for each in objects if each["kind"] in (*WORKLOADS, *SCALERS)):
        named = each["metadata"] if each["kind"] in WORKLOADS else each["spec"]["scaleTargetRef"]
        named["name"] = new[named["name"]]
    found = {re.sub(r"/w\d-", "/", row): word for row, word in check.table(drawn, objects=objects).items()}
    return _differences(check.table(drawn), found)


def moved(check: Checker, drawn: Drawn) -> Broken:
    """Another namespace than the default one changes no cell, if webhooks and hosts follow their Services."""
    objects = json.loads(re.sub(r'(?<=[".])default(?=[".])', "elsewhere", json.dumps(drawn.objects)))
    found = check.table(drawn, objects=[in_namespace(each, "elsewhere") for each in objects])
    return _differences(check.table(drawn), {row.replace("/elsewhere/", "/"): word for row, word in found.items()})


def with_a_stranger(check: Checker, drawn: Drawn) -> Broken:
    """An unrelated workload changes no cell."""
    stranger = with_metadata(builder.workload("a"), namespace="stranger")
    return _differences(check.table(drawn), check.table(drawn, objects=[stranger, *drawn.objects]))


def by_workload(check: Checker, drawn: Drawn) -> Broken:
    """`--workload` gives each row its cell of the whole table."""
    base = check.table(drawn)
    return _differences(base, {row: check.table(drawn, "--workload", row).get(row) for row in base})


def in_parts(check: Checker, drawn: Drawn) -> Broken:
    """Each cell is in exactly one `--part`, with its word of the whole table."""
    parts = [check.table(drawn, f"--part={number}/3") for number in (1, 2, 3)]
    found = {row: word for part in parts for row, word in part.items()}
    twice = (row for row, count in Counter(row for part in parts for row in part).items() if count > 1)
    return _differences(check.table(drawn), found | dict.fromkeys(twice, "in two parts"))


# ---------------------------------------------------------------- --from against a full check


def _changes(value: object, path: tuple[str | int, ...] = ()) -> Iterator[tuple[tuple[str | int, ...], object]]:
    """Yield the path of each value with another value of its type, and that of each object with None."""
    if isinstance(value, (dict, list)):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            if key not in ("apiVersion", "kind"):
                yield from _changes(inner, (*path, key))
        if len(path) == 1:
            yield path, None
    elif isinstance(value, bool):
        yield path, not value
    elif isinstance(value, int):
        yield path, value + 1
    elif isinstance(value, str):
        yield path, str(int(value) + 1) if value.isdigit() else f"{value}x"


def after_a_change(check: Checker, drawn: Drawn, path: Sequence[str | int], value: object) -> Broken:
    """A cell that `--from` calls unchanged has its old word in a full check."""
    objects = holder = json.loads(json.dumps(drawn.objects))  # a deep copy would keep shared values shared
    for key in path[:-1]:
        holder = holder[key]
    holder[path[-1]] = value
    objects = [each for each in objects if each is not None]
    since = check.table(drawn, "--from", check.file(drawn.objects), objects=objects)
    skipped = {row: word for row, word in check.table(drawn).items() if since.get(row) == "unchanged"}
    return _differences(skipped, check.table(drawn, objects=objects)) if skipped else None


def by_field(check: Checker, drawn: Drawn) -> Broken:
    """`--from` is right after each of some changes of one field."""
    changes = Random(str(drawn)).sample([*_changes(drawn.objects)], CHANGED_FIELDS)
    found = {change: after_a_change(check, drawn, *change) for change in changes}
    if all(each is None for each in found.values()):
        return None
    return {change: cells for change, cells in found.items() if cells}
