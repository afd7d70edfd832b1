"""A drain for other programs: its exit code, its answers and its JSON. docs/reference/json.md has the schema."""

from collections.abc import Iterator
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor
from clusterproof.checker.k8s.drill.drain.records import Drain, DrainVerdict, Hang, Outage, PodRecord, Replacement
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.report.drain_text import (
    assumptions_of,
    drain_command,
    hang_text,
    headline,
    outage_text,
)
from clusterproof.checker.k8s.drill.rules import drains
from clusterproof.checker.k8s.mistakes.rule import Rule
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.wording import dashed


def acceptable_answers(drain: Drain) -> dict[Factor | Outage, Answer]:
    """A finding for each outage, failed Job and condition, under the name that `--accept` takes."""
    found: dict[Factor | Outage, Answer] = {}
    for outage in drain.outages:
        found[outage] = Answer(
            name="drain",
            about=outage.name,
            state="finding",
            text=outage_text(outage),
            rule="outage",
            cause="Outage",
            seconds=outage.seconds or FOREVER,
            objects=(outage.name, *outage.objects),
            event="the nodes are drained",
        )
    for factor in drain.failed_jobs:
        found[factor] = _finding(drains.job_fails, factor, str(factor))
    for factor in drain.conditions:
        rule = drains.foreign_finalizer if factor.kind is Condition.FINALIZER else drains.drain_condition
        found[factor] = _finding(rule, factor, f"the drain depends on whether {factor}")
    return found


def _finding(rule: Rule[Any], factor: Factor, text: str) -> Answer:
    about = str(factor.about)
    return Answer(
        name=rule.name,
        about=about,
        state="finding",
        text=text,
        rule=rule.name,
        cause=rule.title,
        seconds=FOREVER,
        objects=(about, factor.about.name),
    )


def drain_answers(drain: Drain, *, fails_on_waits: bool) -> Iterator[Answer]:
    """The answers that decide the run. fails_on_waits: whether a yes that waits for a new pod counts as no answer."""
    for hang in dict.fromkeys(drain.hangs):
        answer = _finding(drains.drain_blocked, hang.obstacle, hang_text(hang))
        yield attrs.evolve(answer, state="no answer" if hang.unless else "finding", is_stuck=True)
    for key, answer in acceptable_answers(drain).items():
        if key in drain.accepted:
            yield attrs.evolve(answer, state="accepted", note=drain.accepted[key])
        elif key in drain.conditions:
            yield attrs.evolve(answer, state="no answer")
        else:
            yield answer
    if drain.verdict is DrainVerdict.YES:
        is_open = drain.waits_for and fails_on_waits
        yield Answer(name="drain", state="no answer" if is_open else "holds", text=headline(drain))


def drain_json(drain: Drain, context: str) -> dict[str, Any]:
    """The verdict and the records as plain values."""
    return {
        "nodes": [*drain.nodes],
        "verdict": drain.verdict.value,
        "text": headline(drain),
        "command": drain_command(drain, context),
        "seconds": drain.seconds,
        "max_seconds": drain.max_seconds,
        "cordon_refused": [*map(_factor, drain.cordon)],
        "conditions": [_factor(each) | {"accepted": each in drain.accepted} for each in drain.conditions],
        "waits_for": [*map(str, drain.waits_for)],
        "outages": [_outage(each) | {"accepted": each in drain.accepted} for each in drain.outages],
        "assumptions": assumptions_of(drain),
        "pods": [*map(_record, drain.pods)],
    }


def _factor(factor: Factor) -> dict[str, Any]:
    return {"kind": dashed(factor.kind.name.lower()), "object": str(factor.about), "text": str(factor)}


def _outage(outage: Outage) -> dict[str, Any]:
    stays_down = outage.seconds == FOREVER
    return {"name": outage.name, "seconds": None if stays_down else outage.seconds, "stays_down": stays_down}


def _record(record: PodRecord) -> dict[str, Any]:
    return {
        "namespace": record.pod.namespace,
        "name": record.pod.name,
        "node": record.node,
        "workload": str(record.workload),
        "kubectl": record.kubectl.value,
        "eviction": record.eviction,
        "budgets": [each.name for each in record.budgets],
        "turn": record.turn or None,
        "stop_seconds": record.stop_seconds,
        "hang": record.hang and _hang(record.hang),
        "replacement": record.replacement and _replacement(record.replacement),
        "loses_empty_dir": record.loses_empty_dir,
        "interrupts_job": record.interrupts_job,
        "job_failure": record.job_failure and _factor(record.job_failure),
        "conditions": [*map(_factor, record.conditions)],
        "assumptions": [*map(_factor, record.assumptions)],
    }


def _hang(hang: Hang) -> dict[str, Any]:
    return _factor(hang.obstacle) | {"because": [*map(_factor, hang.repairs)], "unless": [*map(_factor, hang.unless)]}


def _replacement(replacement: Replacement) -> dict[str, Any]:
    return {
        "node": replacement.node or None,
        "obstacle": replacement.obstacle and _factor(replacement.obstacle),
        "preempts": [*map(str, replacement.preempts)],
    }
