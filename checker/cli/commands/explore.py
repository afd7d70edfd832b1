"""`clusterproof explore`: search at random through one system, or through several that differ in their scope."""

from __future__ import annotations

import argparse
import gc
import math
import time
from functools import partial
from pathlib import Path
from typing import Any

import attrs

from clusterproof.checker.cli.arguments import request_of
from clusterproof.checker.cli.shared_options import cores_of
from clusterproof.checker.drill.names import drill_names
from clusterproof.checker.explore import PROFILES, ScopeChoice, explore_scopes
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.ranges import differing, scopes_of
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.resolving import expanded, is_cluster, resolve
from clusterproof.checker.inputs.targets.subject import Preparation, Subject
from clusterproof.checker.reports.check_report import check_report
from clusterproof.checker.reports.destinations import check_destinations, deliver
from clusterproof.checker.reports.expected import expected_findings
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.reports.shared_traces import with_origin
from clusterproof.checker.running.joined_properties import joined, with_whole_bound
from clusterproof.checker.running.one_check import unexplored
from clusterproof.checker.search.shared.stopping import deferred_interrupts
from clusterproof.system import Bounds, System

PLACEMENT_BOUNDS = Bounds(states=3_000, seconds=20.0)
"""The bounds of the search for all placements. A cluster that exceeds them gets a random sample."""

MAX_INSTANCES = 1_000
"""With more instances of actions, as with ten replicas on six workers, the sample is used at once."""

MIN_SHARE = 0.25
"""The smallest share of the time for the random search, however long the search for initial states took."""


def run(options: argparse.Namespace) -> int:
    """Search, report, and return the exit code."""
    asked = request_of(options)
    numbers = {name: _number(options, name) for name in ("examples", "steps", "seed", "show")}
    workers, request = cores_of(options), expanded(asked)
    check_destinations(options, request)
    scopes = scopes_of(request)
    progress = ProgressLine(started=options.began)
    try:
        first = _with_scopes_row(prepare_for_random_search(scopes[0], progress, asked), request, len(scopes))
        expected = expected_findings(first, options, drill_names)
        if first.unstarted:
            result = joined(unexplored(first))
            return deliver(check_report(result, first, options, "undetermined", expected, command="explore"), options)
        started = first.request.settings.get("start", "")
        makers = [partial(_system, attrs.evolve(scope, settings=_with_start(scope, started))) for scope in scopes]
        makers[0] = partial(_same, first.system)
        gc.freeze()  # Hypothesis begins with a full collection, which would visit every module
        result = explore_scopes(
            [ScopeChoice(make=make, settings=given) for make, given in zip(makers, differing(scopes), strict=True)],
            properties=first.named or None,
            bounds=_bounds(request, options, time.monotonic() - options.began),
            examples=numbers["examples"],
            steps=numbers["steps"],
            seed=numbers["seed"],
            profile=options.profile,
            database=_database(options.database),
            stop_at_first=options.stop_at_first,
            stops_after_finding=not (expected.accepted or expected.earlier),
            show=numbers["show"] or 0,
            workers=workers,
            progress=progress.walks,
        )
    finally:
        gc.unfreeze()
        progress.close()
    result = with_whole_bound(result, _bounds(request, options, 0.0).seconds)
    result = joined(with_origin(result, attrs.evolve(request, settings=_with_start(request, started)), first))
    more = [] if options.profile == "dev" else ["--profile", options.profile]
    report = check_report(result, first, options, options.fail_on, expected, command="explore", more=more)
    return deliver(report, options)


def _number(options: argparse.Namespace, name: str) -> int | None:
    text = getattr(options, name)
    if text is None:
        return None
    minimum = 0 if name in ("seed", "show") else 1
    if not (text.isascii() and text.isdecimal()) or len(text) > 18 or int(text) < minimum:
        raise UsageError(f"--{name} {text}: write a whole number from {minimum}")
    return int(text)


def _bounds(request: Request, options: argparse.Namespace, spent_seconds: float) -> Bounds:
    """The given bounds, else those of the profile, minus the time that the search for initial states took."""
    seconds = request.bounds.get("seconds", PROFILES[options.profile].seconds)
    if seconds is None:
        raise UsageError("--bound seconds=unbounded: a random search never ends by itself; write a number of seconds")
    left = max(seconds - spent_seconds, seconds * MIN_SHARE)
    return attrs.evolve(request.all_bounds(), seconds=left)


def _database(text: str) -> Any:
    from hypothesis.database import DirectoryBasedExampleDatabase

    if text != "none" and Path(text).exists() and not Path(text).is_dir():
        raise UsageError(f"--database {text}: this is not a folder; write a folder, or none")
    return None if text == "none" else DirectoryBasedExampleDatabase(Path(text))


# ---------------------------------------------------------------- initial states


def prepare_for_random_search(
    scope: Request, progress: ProgressLine, asked: Request, *, first_only: bool = False
) -> Subject:
    """The subject of one scope. If it has too many placements, it gets a random sample, or one with `first_only`."""
    if not is_cluster(scope) or "start" in scope.settings:
        return attrs.evolve(_resolved(scope, Preparation(on_states=progress.initial_states), asked), asked=asked)
    seconds = min(scope.bounds.get("seconds") or math.inf, PLACEMENT_BOUNDS.seconds or math.inf)
    bounds = attrs.evolve(PLACEMENT_BOUNDS, seconds=seconds)
    preparation = Preparation(bounds=bounds, on_states=progress.initial_states, max_instances=MAX_INSTANCES)
    subject = _resolved(scope, preparation, asked)
    if subject.incomplete:
        sampled = attrs.evolve(scope, settings=_with_start(scope, "sampled"))
        subject = _resolved(sampled, Preparation(on_states=progress.initial_states, first_only=first_only), asked)
    return attrs.evolve(subject, asked=asked)


def _with_scopes_row(subject: Subject, request: Request, count: int) -> Subject:
    """The first of several scopes, with a row that names the ranges of the others."""
    if count == 1:
        return subject
    ranges = ", ".join(f"{key}={text}" for key, text in request.settings.items() if ".." in text)
    row = ("scopes", f"{count}, of which the first is shown above; Hypothesis draws from {ranges}")
    return attrs.evolve(subject, facts=(*subject.facts, row))


def _resolved(scope: Request, preparation: Preparation, asked: Request) -> Subject:
    with deferred_interrupts() as preparation.interrupted:
        return resolve(scope, preparation, title=asked.target)


def _with_start(scope: Request, start: str) -> dict[str, str]:
    return {**scope.settings, "start": start} if start else dict(scope.settings)


def _system(scope: Request) -> System[Any]:
    return resolve(scope, Preparation(bounds=PLACEMENT_BOUNDS)).system


def _same(system: System[Any]) -> System[Any]:
    return system
