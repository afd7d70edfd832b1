"""Turns the changes of objects that were seen into the short course of a scenario."""

import json
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from observed.recording import Counts, Recording

SLOW = ("apply", "demand")
"""What happens some seconds after it began: kubectl has to start, and an autoscaler looks each 15 seconds."""


def course(recording: Recording, log: Path) -> list[tuple[int, Counts]]:
    """Return what there is at the end of each second in which something changed."""
    changes = list(_changes(recording.name, log))
    begin = next(at for at, kind, _ in changes if kind == "BEGIN")
    seen: list[tuple[float, Counts]] = []
    things: dict[str, dict[str, Any]] = {}
    for at, kind, thing in changes:
        if kind == "BEGIN":
            continue
        things[thing["metadata"]["uid"]] = thing
        if kind == "DELETED":
            del things[thing["metadata"]["uid"]]
        seen.append((at, _counts(things.values())))
    seen = [each for n, each in enumerate(seen) if n == 0 or each[1] != seen[n - 1][1]]
    if recording.script[0].split()[0] in SLOW:
        begin = min((at for at, _ in seen if at > begin), default=begin)
    last = {int(max(at - begin, -1)): counts for at, counts in seen if at <= begin + recording.seconds}
    rows = [(max(second, 0), counts) for second, counts in last.items()]
    return [row for n, row in enumerate(rows) if n == 0 or row[1] != rows[n - 1][1]]


def _changes(name: str, log: Path) -> Iterator[tuple[float, str, dict[str, Any]]]:
    """When each object of a scenario changed, and how."""
    with log.open() as lines:
        for line in lines:
            at, kind, thing = json.loads(line)
            if name in (thing["metadata"].get("namespace"), thing["metadata"].get("labels", {}).get("scenario")):
                yield at, kind, thing


def _counts(things: Iterable[dict[str, Any]]) -> Counts:
    endpoints = [one for each in things for one in each.get("endpoints") or []]
    pods = [each for each in things if "containers" in each.get("spec", {})]
    pods = [each for each in pods if each["status"].get("phase") not in {"Succeeded", "Failed"}]
    staying = [each for each in pods if "deletionTimestamp" not in each["metadata"]]
    cordoned = {each["metadata"]["name"] for each in things if each.get("spec", {}).get("unschedulable")}
    ready = sum(each["conditions"].get("ready", True) for each in endpoints)
    there = [each for each in staying if each["spec"].get("nodeName") in cordoned]
    return ready, len(staying), len(pods) - len(staying), len(there)
