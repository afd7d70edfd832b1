"""The sentences about findings, and about everything that is only named."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.overlaps.fixes import GATE, VERSION_WITH_GATE
from clusterproof.checker.k8s.overlaps.pairs import EVENTS, Pair, is_planned
from clusterproof.checker.k8s.overlaps.proofs import workers_of_proof
from clusterproof.checker.k8s.overlaps.result import Finding, Harm, Obstacle, TriedFix
from clusterproof.checker.k8s.overlaps.run import OverlapPlan, OverlapResult
from clusterproof.checker.k8s.overlaps.sweep import Window, is_replicated
from clusterproof.checker.repository.fixes.diffs import diffs_of
from clusterproof.checker.request.hidden_fields import overriding
from clusterproof.checker.results.diff import Diff
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.wording import counted, duration, limited, listed, series

Row = tuple[str, list[str]]
"""A heading with its lines."""

KEEP_APART = "keep rollouts and drains apart"
OBSTACLES: Mapping[Obstacle, str] = {
    Obstacle.TIME: "the time ran out, so raise --bound seconds=N",
    Obstacle.INTERRUPTED: "the search was interrupted",
    Obstacle.SIZE: "there are too many pods",
    Obstacle.LIMIT: "the simulation reached a limit of steps or pods",
    Obstacle.UNHEALTHY: "it is not healthy even without an event, and clusterproof drill shows why",
    Obstacle.NO_WORKER: "its pods run on control-plane nodes, and only worker nodes are drained or fail",
    Obstacle.FACT: "something that you have declared is not simulated",
}
_ORDINALS = {2: "second", 3: "third", 4: "fourth", 5: "fifth"}


def _named(event: str) -> str:
    """The name of an event in a sentence. Only the names of the planned events are nouns."""
    return f"a {event}" if is_planned(event) else event


def any_of(events: Iterable[str]) -> str:
    """Such as `a drain or container-crash`."""
    return series(map(_named, events), "or")


def pairs_text(pairs: Iterable[Pair]) -> str:
    """Such as `a rollout meets worker-lost or container-crash`."""
    partners = grouped(sorted(pairs, key=lambda pair: [*map(EVENTS.index, pair)]))
    firsts = grouped((tuple(others), first) for first, others in partners.items())
    return ", or ".join(f"{any_of(own)} meets {any_of(others)}" for others, own in firsts.items())


def finding_text(finding: Finding, name: str) -> str:
    """What happens to one of the subjects of a finding."""
    length = "stays down" if finding.seconds == FOREVER else f"is down for up to {duration(finding.seconds)}"
    return f"{name} {length} when {pairs_text(finding.pairs)}"


def window_lines(windows: Sequence[Window]) -> list[str]:
    """A line for each first event and window."""
    alike = grouped((_when(each), each.order[1]) for each in windows)
    return [f"{any_of(events)} {when}" for when, events in alike.items()]


def _when(window: Window) -> str:
    first = window.order[0]
    start = f"{_named(first)} starts" if is_planned(first) else _named(first)
    begins = window.waits[0].begins
    ends = window.waits[-1].ends
    if ends == FOREVER:
        since = f"from {duration(begins)}" if begins else "at any time"
        return f"{since} after {start}, for as long as that lasts"
    if window.seconds < ends - begins:
        return f"in {duration(window.seconds)} of the {duration(ends)} after {start}"
    return f"{duration(begins) if begins else 'up'} to {duration(ends)} after {start}"


def fix_text(fix: TriedFix | None) -> str:
    """What to do, and what that costs."""
    if fix is None:
        return f"None of the changes that were tried helps. To avoid the outage, {KEEP_APART}."
    if fix.fix is None:
        return (
            f"Enable the feature gate {GATE} in the control plane, as Kubernetes {VERSION_WITH_GATE} does by default. "
            f"Until then, {KEEP_APART}. "
            "Keep podManagementPolicy: Parallel, because pods that wait for their quorum may never start without it."
        )
    parts = [fix.fix.what_to_do]
    if fix.needs_workers in _ORDINALS:
        parts.append(f"This change needs a {_ORDINALS[fix.needs_workers]} node.")
    elif fix.needs_workers:
        parts.append(f"This change needs {fix.needs_workers} nodes.")
    elif fix.needs_room:
        parts.append("This change needs capacity for one more pod.")
    if fix.may_share_zone:
        parts.append("The pods may then share a zone, so add a topology spread constraint for zones.")
    if fix.fix.caution:
        parts.append(fix.fix.caution)
    return " ".join(parts)


def fix_diffs(finding: Finding, plan: OverlapPlan) -> list[Diff]:
    """The edit of the user's YAML; empty if the fix is none."""
    manifests = plan.facts.manifests
    fixes = editing_fixes(finding, plan)
    return [diff for each in fixes for diff in diffs_of(each, manifests.written, manifests.secret_values)]


def editing_fixes(finding: Finding, plan: OverlapPlan) -> list[Fix]:
    """The fix of a finding, if it edits the manifests and no setting overrides that edit."""
    fix = finding.fix.fix if finding.fix else None
    return [fix] if fix and not overriding(plan.facts.request, fix.patches) else []


def cause_rows(finding: Finding, plan: OverlapPlan) -> Iterator[Row]:
    """The field that is to blame, the quorum that the finding rests on, and the fix."""
    subject = plan.subjects[finding.subjects[0]]
    if finding.fix:
        yield "cause", [f"{finding.fix.cause} in {finding.fix.workload}"]
    if subject.needed > 1:
        yield (
            "assumed",
            [f"The pods need a quorum of {subject.needed}. The annotation clusterproof/quorum sets the number."],
        )
    yield "fix", [fix_text(finding.fix)]


def trial_lines(finding: Finding, plan: OverlapPlan) -> Iterator[str]:
    """What the simulation and the check say about the fix."""
    if finding.fix is None:
        return
    worse = "only the loss of a zone" if finding.fix.may_share_zone else "no single event"
    yield f"With this change, the simulation no longer has the outage, and {worse} does more harm than before."
    pods = counted(plan.subjects[finding.subjects[0]].needed, "running pod")
    nodes = counted(workers_of_proof(finding.fix), "node")
    for verdict, pairs in grouped((verdict, pair) for pair, verdict in finding.proofs.items()).items():
        when = f"when {pairs_text(pairs)}"
        if verdict is Verdict.PROVED:
            yield f"PROVED on {nodes}: every order of steps leaves {pods} {when}."
        elif verdict is Verdict.REFUTED:
            yield f"REFUTED on {nodes}: a race or a less likely choice of nodes can still leave too few pods {when}."
        else:
            yield f"{verdict.value}: the check has not covered every order of steps {when}."


def headline(result: OverlapResult) -> str:
    """The answer in a sentence."""
    if result.findings:
        return f"{counted(len(result.findings), 'outage')} can happen when two events overlap."
    if any(each.untried for each in result.applications):
        return "The search for overlaps is incomplete."
    if not any(each.harmless or each.needing_pods for each in result.applications):
        return "There is no overlap to try, because no workload survives two of the events even one at a time."
    exceptions = []
    if any(each.needing_pods for each in result.applications):
        exceptions.append("that only more replicas prevent")
    if any(each.races for each in result.applications):
        exceptions.append("that occur only in some orders of steps")
    apart = f", apart from outages {series(exceptions, 'or')}" if exceptions else ""
    return f"No pair of otherwise harmless events caused an outage{apart}. This is not a proof."


def named_rows(result: OverlapResult, limit: int) -> Iterator[Row]:
    """A row for each kind of answer that is no finding. limit: the most names in a line."""
    found = result.applications

    def lines(harms: Iterable[Harm], before: str, after: str) -> list[str]:
        alike = grouped((pairs_text(pairs), name) for name, pairs in grouped(harms).items())
        return [f"{listed(names, limit)}: {before}{pairs}{after}" for pairs, names in alike.items()]

    untried = grouped((why, harm) for each in found for harm, why in each.untried.items())
    yield "not tried", [line for why, harms in untried.items() for line in lines(harms, "", f" ({OBSTACLES[why]})")]
    races = (harm for each in found for harm in each.races)
    yield "race", lines(races, "down only in some orders of steps when ", " (-v)")
    yield "few pods", lines((harm for each in found for harm in each.needing_pods), "down when ", "")
    stopped = grouped((any_of(events), name) for each in found for name, events in each.stopped_by.items() if events)
    yield (
        "one event",
        [f"{listed(names, limit)}: down after {by} alone (see clusterproof drill)" for by, names in stopped.items()],
    )
    subjects = result.plan.subjects.values()
    yield "one pod", [listed((each.name for each in subjects if not is_replicated(each)), limit)]
    own = listed((each.name for each in subjects if is_replicated(each) and each.has_own_releases), limit)
    yield (
        "skipped",
        [own and f"The rollouts of {own} were not tried, because an operator or a person replaces the pods."],
    )
    yield "survived", [listed(_survivors(result), limit)]
    limits = dict.fromkeys(str(each) for own in result.plan.limits.values() for each in own)
    yield "but", [*limited([*limits], len(limits) if limit >= len(subjects) else limit, "more, shown with -v")]


def _survivors(result: OverlapResult) -> Iterator[str]:
    for each in result.applications:
        others = {name for name, _ in (*each.untried, *each.races, *each.needing_pods)}
        others.update(name for finding in each.findings for name in finding.subjects)
        yield from (name for name, events in each.stopped_by.items() if not events and name not in others)


def scope_rows(result: OverlapResult) -> Iterator[Row]:
    """What the answer rests on."""
    cluster = result.plan.facts.cluster
    request = result.plan.facts.request
    workers = counted(len(workers_of(cluster.topology.nodes)), "node")
    start = f"pods start in {duration(cluster.startup_seconds)}"
    yield (
        "scope",
        [f"{workers}, Kubernetes {cluster.topology.kubernetes_version}, {start}; each application with its needs"],
    )
    yield "events", [", ".join(result.plan.events)]
    runs = counted(sum(each.runs for each in result.applications), "run")
    random_runs = counted(sum(each.random_runs for each in result.applications), "random run")
    yield "searched", [f"{runs}, and {random_runs} for races (--seed {result.effort.seed})"]
    if not request.properties and (request.actions or any(each.budget for each in request.faults.values())):
        yield (
            "warning",
            ["Your faults and actions were not used. They apply only if you add --property."],
        )
