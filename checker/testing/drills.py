"""The drill as a test."""

import warnings
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

import attrs

from clusterproof.checker.atomic_files import write_atomically
from clusterproof.checker.interrupts import raised_interrupts
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import with_scenes
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.k8s.drill.report.html_report import drill_document
from clusterproof.checker.k8s.drill.report.notes import says
from clusterproof.checker.k8s.drill.report.screen import Screen
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.reading import idle_acceptance
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.traces import refuse_large, write_traces
from clusterproof.checker.k8s.reading.python_arguments import one_or_several
from clusterproof.checker.k8s.reading.reading_sources import rendered_for_test
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.html.page import page
from clusterproof.checker.reports.conclusion.answers import Answer, all_findings
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.output import not_written
from clusterproof.checker.reports.words import from_here
from clusterproof.checker.request.argument_types import FilePath, ManifestsArgument
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import ALL_EVENTS
from clusterproof.checker.results.event_names import stored_event
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.testing.building import InOneLine, request_from
from clusterproof.checker.testing.current_test import current_test
from clusterproof.checker.testing.environments import blocks_for
from clusterproof.checker.testing.failures import WIDTH, PropertyFailed, row
from clusterproof.checker.testing.option_names import with_python_arguments
from clusterproof.checker.testing.own_files import DRILL_PAGE, folder_of_test, remove_old_pages, signature
from clusterproof.checker.testing.reminders import SpecWarning, covered_in_test, remind
from clusterproof.data_classes import frozen
from clusterproof.system import System


@frozen(kw_only=True)
class Finding:
    """An outage, an event that never ends, or an error that needs no event.

    Attributes:
        event: such as "rollout"; empty if it needs no event.
        object_name: the Service, the workload or the address, such as "Service/web".
        code: its cause, as `clusterproof drill --explain CODE` takes it.
        text: what happens.
        seconds: how long it lasts; `math.inf` if it does not end by itself.
        is_stuck: whether the event does not end. An outage in the same event is another finding.
        is_accepted: whether `accept` covers it.
        fix: what to change. An outage has that only with `fixes=True`.
        environment: where it happens, if the manifests have several.
    """

    event: str
    object_name: str
    code: str
    text: str
    seconds: float
    is_stuck: bool
    is_accepted: bool
    fix: str
    environment: str = ""


def drill(
    manifests: ManifestsArgument,
    *,
    environment: str = "",
    events: Iterable[str] = (),
    accept: Iterable[str] = (),
    settings: Mapping[str, object] | None = None,
    needs: Mapping[str, Mapping[str, str | Sequence[str]]] | None = None,
    namespace: str = "",
    nodes: FilePath = "",
    cluster: FilePath = "",
    beside: FilePath = "",
    fixes: bool = False,
    allow_findings: bool = False,
    out: FilePath = "",
) -> list[Finding]:
    """Simulate events as `clusterproof drill` does, and fail for each finding that is not accepted.

        drill(Chart("charts/web", {"replicas": 2}), events=["rollout"], beside=__file__)

    Args:
        manifests, environment, settings, needs, namespace, nodes, cluster, beside: as for `system_from`.
        events: the only events, such as "rollout", "drain" and "worker-lost"; default: "all".
        accept: the accepted outages, such as "worker-lost<=60s". One for an unknown object gives a SpecWarning.
        fixes: whether to search for the changes that help, which takes several times as long.
        allow_findings: whether to return all findings instead of failing. A missing answer still fails.
        out: the folder for the traces and pictures of a failure; default: one in pytest's cache.

    Returns:
        The findings that are accepted or allowed.

    Raises:
        PropertyFailed: with the report. Also for a refused object, and for a named event that cannot happen.
        UsageError: for wrong arguments or input, with one line.
    """
    __tracebackhide__ = True
    if isinstance(manifests, System):
        raise UsageError('a drill takes no system; pass the manifests, as in drill("k8s/", events=["rollout"])')
    remove_old_pages(out)
    keys = {
        "manifests": one_or_several(manifests),
        "environment": environment,
        "drill": {"events": () if events in (ALL_EVENTS, [ALL_EVENTS]) else events},
        "accept": accept,
        "settings": settings,
        "needs": needs,
        "namespace": namespace,
        "nodes": nodes,
        "cluster": cluster,
    }
    asked = request_from(keys, str(beside))
    with InOneLine():
        request = rendered_for_test(asked)
    covered, results = covered_in_test(asked, request), dict[str, DrillResult]()
    for block in blocks_for(covered):
        with block:
            with InOneLine():
                own = rendered_for_test(covered.request_for(asked, block.name)) if block.is_further else request
                plan = planned_drill(own)
            results[block.name] = _passed(plan, out, fixes=fixes, allow_findings=allow_findings)
    first, *further = ([says(e) for e in each.notes if e.rule == idle_acceptance.name] for each in results.values())
    for text in first:
        if all(text in each for each in further):  # another environment may have the object
            warnings.warn(text, SpecWarning, stacklevel=2)
    return [_finding(each, name) for name, result in results.items() for each in all_findings(result.answers)]


def _passed(plan: DrillPlan, out: FilePath, *, fixes: bool, allow_findings: bool) -> DrillResult:
    """Run the drill. Raises as `drill` does."""
    __tracebackhide__ = True
    with raised_interrupts():
        result = plan.run(Runner(), has_fixes=fixes, is_brief=not fixes)
    if not (_without_findings(result) if allow_findings else result).conclusion.passes:
        hint = "" if fixes else "Pass fixes=True to search for the changes that help."
        report = with_python_arguments(Screen(result, hint).text(Terminal(WIDTH)))
        raise PropertyFailed("\n".join(["", report, *_saved(plan, result, folder_of_test(out))]))
    answered = {each.name for each in result.answers if each.state != "not checked"}
    if idle := [name for name in plan.facts.choice.events if name not in answered]:
        text = f"nothing was checked for {idle[0]}: the event cannot happen in this cluster"
        if not plan.facts.request.is_further_guess:
            raise PropertyFailed(text)
        remind(f"In {plan.facts.request.sources.environment}, {text}.", stacklevel=3)
    for gap in result.gaps if plan.facts.request.is_further_guess else ():
        remind(printable(f"Not read in {plan.facts.request.sources.environment}: {gap.text}"), stacklevel=3)
    return result


def _without_findings(result: DrillResult) -> DrillResult:
    """The result in which no finding decides the exit code, so that a missing answer does."""
    return attrs.evolve(result, answers=[attrs.evolve(each, is_weakness=True) for each in result.answers])


def _finding(answer: Answer, environment: str) -> Finding:
    return Finding(
        event=stored_event(answer.name) if answer.event else "",
        object_name=answer.about,
        code=answer.code or answer.rule,
        text=answer.text,
        seconds=answer.seconds,
        is_stuck=answer.is_stuck,
        is_accepted=answer.state == "accepted",
        fix=with_python_arguments(answer.change),
        environment=environment,
    )


def _saved(plan: DrillPlan, result: DrillResult, folder: Path) -> Iterator[str]:
    """Write the page with the pictures, and the traces. Yields a line for each file, or why it is missing."""
    rows = with_scenes(Player(plan.cluster), result.by_name, Runner())
    document = drill_document(attrs.evolve(result, drilled=[*rows.values()]))
    try:
        write_atomically(folder / DRILL_PAGE, page(attrs.evolve(document, command=current_test().name)) + signature())
        yield row("pictures", from_here(folder / DRILL_PAGE))
        refuse_large(plan.cluster)
        yield from (row("trace", line) for line in write_traces(plan, result, Path(from_here(folder))))
    except OSError as error:
        yield row("files", not_written(error))
    except UsageError:
        yield row("trace", "none, because the cluster is too large")
    except ReplayError as error:
        yield row("trace", str(error))
