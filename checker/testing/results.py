"""The searches that return their result instead of failing a test. They ask what `check` and `explore` ask."""

from collections.abc import Callable
from functools import wraps
from typing import Any

import attrs

from clusterproof.checker.answering.drill_names import drill_names
from clusterproof.checker.answering.preparing import with_mistakes
from clusterproof.checker.check import complete
from clusterproof.checker.check.empty_proofs import without_empty_proofs
from clusterproof.checker.reports.conclusion.expected import accepted_of
from clusterproof.checker.reports.conclusion.mistakes import judged_mistakes
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results import evidence
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict, combined
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.testing.building import Source, source_of, system_of
from clusterproof.checker.testing.environments import sources_in
from clusterproof.checker.testing.stored_events import with_stored_events
from clusterproof.system import Bounds, System


def _source_with_events(system: System[Any], options: dict[str, Any]) -> Source | None:
    """The source of a cluster whose question has events. Each event is a system of its own, so no engine takes it."""
    if options.get("properties") is not None:
        options["properties"] = [*options["properties"]]
    source = source_of(system)
    return source if source and source.question(options.get("properties")).events else None


@wraps(complete.check_system)
def check_system(system: System[Any], **options: Any) -> CheckResult:
    """The check of one system, extended to clusters with events."""
    if (whole := source_of(system)) and whole.further:
        return _worst(whole, check_system, options)
    if source := _source_with_events(system, options):
        from clusterproof.checker.testing.in_tests import check_source  # Hypothesis is slow to load

        properties, bounds = options.pop("properties", None), options.pop("bounds", None)
        options.pop("on_refuted", None)
        outcome = check_source(source, properties, Options(bounds=bounds or Bounds(), **options))
        return _with_mistakes(outcome.result, outcome.subject)
    asked = whole.request.budgets if whole else None
    options["is_whole"] = False  # it is judged below, with the budgets of the request
    result = complete.check_system(system, **options)
    result = without_empty_proofs(result, system, asked, named=options.get("properties") or ())
    return _with_mistakes_of(system, result)


def _worst(source: Source, search: Callable[..., CheckResult], options: dict[str, Any]) -> CheckResult:
    """The result of the first environment with the most serious verdict. Its `warnings` name that environment."""
    if options.get("properties") is not None:
        options["properties"] = [*options["properties"]]
    results: dict[Verdict | None, CheckResult] = {}
    for block, one in sources_in(source):
        with block:
            result = search(system_of(one), **options)
            if not block.is_further_guess or result.verdict in (Verdict.REFUTED, Verdict.ERROR):
                warnings = (*result.warnings, f"This is the result of the environment {block.name}.")
                results.setdefault(result.verdict, attrs.evolve(result, warnings=warnings))
    return results[combined(results)]


def explore_system(system: System[Any], **options: Any) -> CheckResult:
    """Search a system at random for counterexamples. Finding none proves nothing, and finding one raises no exception.

    Keyword Args:
        properties: the names of the properties to check; default: all.
        profile: "dev" (default), "ci" or "nightly".
        bounds: seconds, states, memory and depth (the steps of a walk); default: those of the profile.
        seed: the seed of all random choices. It gives the same findings with any number of workers.
        workers: the number of cores to use.
        database: a Hypothesis database that keeps counterexamples, to try them first next time.
        stop_at_first: whether to stop at the first counterexample.
        examples, steps, show, progress: see `ExploreOptions`.

    Raises:
        SpecError: for a wrong specification or an unknown name.
    """
    from clusterproof.checker import explore  # Hypothesis is slow to load
    from clusterproof.checker.explore.options import ExploreOptions
    from clusterproof.checker.testing.in_tests import explore_source

    if (whole := source_of(system)) and whole.further:
        return _worst(whole, explore_system, options)
    if (source := _source_with_events(system, options)) is None:
        return _with_mistakes_of(system, explore.explore_system(system, **options))
    properties = options.pop("properties", None)
    outcome = explore_source(source, properties, ExploreOptions(**options))
    return _with_mistakes(outcome.result, outcome.subject)


def _with_mistakes_of(system: System[Any], result: CheckResult) -> CheckResult:
    """The same for the search of a whole system, which may be a cluster."""
    if (source := source_of(system)) is None or source.inputs is None:
        return result
    subject = Subject(title="", request=Request(), system=system, made_from=(source.inputs, source.request))
    return _with_mistakes(result, with_mistakes(subject))


def _with_mistakes(result: CheckResult, subject: Subject) -> CheckResult:
    """The result with each mistake that would fail a test as a refuted property, because its caller sees no report."""
    judged = judged_mistakes(subject.mistakes or (), accepted_of(subject, drill_names))
    refuted = []
    for one in (each.mistake for each in judged if each.fails):
        found = evidence.Evidence.of(evidence.Kind.COUNTEREXAMPLE, evidence.Source.INPUT, one.text)
        refuted.append(PropertyResult(name=one.code, object_name=one.about, evidence=(found,)))
    return with_stored_events(attrs.evolve(result, properties=(*result.properties, *refuted)))
