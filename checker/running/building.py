"""Builds a system from the arguments of a test, with paths relative to the test."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any
from weakref import WeakKeyDictionary

import attrs

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import Request, with_paths
from clusterproof.checker.inputs.targets.resolving import resolve
from clusterproof.checker.inputs.targets.startup import WHEN_READY
from clusterproof.checker.inputs.targets.subject import SHARE_OF_SECONDS, Preparation
from clusterproof.checker.reports.words import from_here
from clusterproof.checker.running.errors import message_and_code
from clusterproof.checker.search.symmetry.exchanged import with_every_place_of
from clusterproof.system import Bounds, Representatives, System

_WITHOUT_STARTUP: WeakKeyDictionary[System[Any], tuple[Mapping[str, Any], float, str]] = WeakKeyDictionary()
"""The arguments of each cluster that was built without a startup time. Older pinned tests rely on WHEN_READY."""


def build_system(words: Mapping[str, Any], seconds: float, beside: str) -> System[Any]:
    """The system for a request.

    words: the keys of the request, as JSON; the others have their defaults.
    seconds: the time limit for finding the initial states.
    beside: the file that paths are relative to; empty for the current directory.

    Raises UsageError with one line if the system cannot be built, or if the time was too short for all initial states.
    """
    __tracebackhide__ = True
    directory = Path(beside).resolve().parent if beside else Path()
    try:
        request = _with_paths(Request.from_json({**Request().to_json(), **words}), directory)
        preparation = Preparation(bounds=Bounds(seconds=seconds / SHARE_OF_SECONDS))
        subject = resolve(request, preparation)
    except Exception as error:  # noqa: BLE001  (a test reports any error in one line)
        raise UsageError(message_and_code(error)[0]) from None
    initial = subject.system.initial
    if subject.incomplete and isinstance(initial, Representatives) and not (subject.unstarted or preparation.cut):
        initial.missing = subject.incomplete  # more time would not help, and counterexamples can still be found
    elif subject.incomplete:
        raise UsageError(f"{subject.incomplete}; give it more seconds")
    if subject.is_cluster and "startup" not in subject.request.settings:
        _WITHOUT_STARTUP[subject.system] = (words, seconds, beside)
    return subject.system


def as_pinned(system: System[Any], steps: Sequence[str] = ()) -> System[Any]:
    """The system for a pinned test of some steps.

    Without a startup time, containers listen as soon as they are ready. The pods of the steps have every placement.
    """
    from clusterproof.models.kubernetes.state.names import PodId

    words = _WITHOUT_STARTUP.get(system)
    if words is not None:
        asked, seconds, beside = words
        system = build_system({**asked, "settings": {**asked["settings"], "startup": WHEN_READY}}, seconds, beside)
    return with_every_place_of(system, PodId, (word for step in steps for word in re.findall(r"[^\s(),]+", step)))


def _with_paths(request: Request, directory: Path) -> Request:
    """The request with paths relative to the current directory."""

    def path(text: str) -> str:
        return text and from_here(directory / text)

    target = request.target
    file, colon, attribute = target.rpartition(":")
    if colon and file.endswith(".py"):
        target = f"{path(file)}:{attribute}"
    elif (directory / target).exists():
        target = path(target)
    return attrs.evolve(with_paths(request, path), target=target)
