"""Drills the whole cluster with all fixes together, because each was tried on its application alone."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import reduce

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.present.record import Eviction
from clusterproof.checker.k8s.drill.fixes.causes import cause_of
from clusterproof.checker.k8s.drill.fixes.patching import patched
from clusterproof.checker.k8s.drill.fixes.rules import RULES_BY_NAME, Reach
from clusterproof.checker.k8s.drill.fixes.search import effects_between, helps, is_worse, loses_answer
from clusterproof.checker.k8s.drill.fixes.trials import ApplicationFixes
from clusterproof.checker.k8s.drill.fixes.updates import completed, update_in
from clusterproof.checker.k8s.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.k8s.drill.model.proposals import Effect, ProposedFix
from clusterproof.checker.k8s.drill.model.story import EVENT, Reason, Why
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import Drill
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.repository.fixes.documents import key_of
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.catalogue.fix import Yaml, object_fix
from clusterproof.models.kubernetes.explain.catalogue.resources import hard_limits
from clusterproof.models.kubernetes.setup.workloads import full_name

MAX_ROUNDS = 5
"""The limit on drills of the whole cluster. If they do not confirm the fixes, all of them become questions."""
MAX_PODS_FOR_SCREEN = 100
"""With more pods, the first screen does not wait for these drills, which take as long as all the rest."""
TAINT_SECONDS = 30
"""The outage after a lost zone varies by this much with the order in which its nodes are tainted."""

Rows = Mapping[str, ServiceResult]


def with_memory_requests(
    cluster: DrilledCluster, results: Sequence[ApplicationFixes], evictions: Collection[Eviction], drill: Drill
) -> Sequence[ApplicationFixes]:
    """Add the requests that end outages of evicted workloads. A trial without the neighbours that pile up has none."""
    evicted, rule = {each.workload for each in evictions}, RULES_BY_NAME["memory-request"]
    struck = [event for event in drill.events if any(each.event == event.name for each in evictions)]
    rows = (row.own for one in results for row in one.rows if not evicted.isdisjoint(row.workloads))
    if not any(row.outcomes[event.name].is_outage for row in rows for event in struck):
        return results

    def requests(one: ApplicationFixes) -> Iterator[ProposedFix]:
        for name in sorted(evicted.intersection(map(full_name, one.application.workloads))):
            fix = rule.fix_for(one.application, name)
            if fix := fix and completed(fix, one.application, name, update_in(cluster, one.application)):
                yield ProposedFix.of(fix, rule.name, name, cause_of(fix, name, one.application, one.application), ())

    tried = [attrs.evolve(one, fixes=tuple(requests(one))) for one in results]
    after = _rows(_with_all_fixes(cluster, tried), attrs.evolve(drill, events=struck))
    if after is None:
        return results

    def helping(one: ApplicationFixes) -> Iterator[ProposedFix]:
        before = [row.own for row in one.rows]
        for fix in one.fixes:
            seen = [after[row.name].own for row in before if fix.workload in row.workloads and row.broken is None]
            if (effects := tuple(filter(helps, effects_between(before, seen)))) and not fix.caution:
                yield attrs.evolve(fix, effects=effects)

    return [attrs.evolve(one, fixes=(*helping(new), *one.fixes)) for one, new in zip(results, tried, strict=True)]


def confirmed(cluster: DrilledCluster, results: Sequence[ApplicationFixes], drill: Drill) -> list[ApplicationFixes]:
    """Keep the fixes that help in the whole cluster and make nothing worse there.

    A fix that may have made something worse becomes a question. After Ctrl-C, all fixes become questions.
    """
    return _with_shared_quotas(cluster, _confirmed(cluster, list(results), drill))


def unconfirmed(cluster: DrilledCluster, results: Sequence[ApplicationFixes]) -> list[ApplicationFixes]:
    """Keep all fixes, and mark those that may lack room: a trial has larger nodes, or neighbours that never move."""
    is_short = not _with_all_fixes(cluster, results).has_ample_capacity

    def marked(fix: ProposedFix) -> ProposedFix:
        return attrs.evolve(fix, may_lack_room=_needs_room(fix) and is_short)

    return _with_shared_quotas(cluster, [attrs.evolve(one, fixes=tuple(map(marked, one.fixes))) for one in results])


def _needs_room(fix: ProposedFix) -> bool:
    return RULES_BY_NAME[fix.rule].reach is not Reach.NONE


def _with_shared_quotas(cluster: DrilledCluster, results: Sequence[ApplicationFixes]) -> list[ApplicationFixes]:
    """Let each fix that raises a quota ask for the amount that all fixes need together."""
    if not cluster.rest.resource_quotas:
        return list(results)
    quotas = _with_all_fixes(cluster, results).manifests.resource_quotas
    return [attrs.evolve(one, fixes=tuple(_with_quotas(each, quotas) for each in one.fixes)) for one in results]


def _with_all_fixes(cluster: DrilledCluster, results: Sequence[ApplicationFixes]) -> DrilledCluster:
    def fixed(application: Application, fix: ProposedFix) -> Application:
        return patched(application, fix.workload, fix) or application

    return cluster.with_applications(reduce(fixed, one.fixes, one.application) for one in results)


def _with_quotas(fix: ProposedFix, quotas: Sequence[ResourceQuota]) -> ProposedFix:
    """A patch sets the whole amount of a quota, so it gets the amount after all fixes."""

    def raised(patch: Yaml) -> Yaml:
        same = (
            each
            for each in quotas
            if key_of(patch)[1:] == ("ResourceQuota", each.metadata.namespace, each.metadata.name)
        )
        hard = {name: each.hard[name] for each in same for name in patch["spec"]["hard"]}
        return {**patch, "spec": hard_limits(hard)} if hard else patch

    patches = tuple(map(raised, fix.patches))
    is_shown = bool(patches) and patches[0]["kind"] == "ResourceQuota"
    return attrs.evolve(fix, patches=patches, shown=object_fix(*patches).shown if is_shown else fix.shown)


def _confirmed(cluster: DrilledCluster, results: list[ApplicationFixes], drill: Drill) -> list[ApplicationFixes]:
    for _ in range(MAX_ROUNDS):
        if not any(one.fixes for one in results):
            return results
        changed = _with_all_fixes(cluster, results)
        rows = _rows(changed, drill)
        if rows is None:
            doubt = Reason(Why.UNTRIED_TOGETHER)
            break
        rows = {row.name: rows[row.name].without_doubts_of(row) for one in results for row in one.rows}
        worse = {number: found for number, one in enumerate(results) if (found := _regressions(one, rows))}
        if suspects := _suspects(changed, results, worse):
            doubt = _doubt(next(iter(worse.values()))[0])
            results = [_as_questions(one, suspects.get(n, ()), doubt) for n, one in enumerate(results)]
            continue
        seen = [_without_room(one, rows) or _with_observed_outcomes(one, rows) for one in results]
        if all(len(new.fixes) == len(old.fixes) for new, old in zip(seen, results, strict=True)):
            return seen
        results = [new if new.fixes else attrs.evolve(new, fixed_rows=new.rows) for new in seen]
    else:
        doubt = Reason(Why.NO_GAIN_TOGETHER)
    return [_as_questions(one, one.fixes, doubt) for one in results]


def _rows(cluster: DrilledCluster, drill: Drill) -> Rows | None:
    """Random placements are skipped if capacity is ample, because the worst placements then find more."""
    placements = drill.placements if cluster.competes_for_capacity else drill.placements or 0
    return attrs.evolve(drill, placements=placements).rows(cluster)


def _regressions(result: ApplicationFixes, rows: Rows) -> list[Effect]:
    """The outages of an application that are new or clearly longer, and that its own trials did not show."""
    seen = [rows[row.name].own for row in result.rows if row.own.broken is None]
    before, tried = ([row.own for row in each] for each in (result.rows, result.fixed_rows))
    both = zip(effects_between(before, seen), effects_between(tried, seen), strict=True)
    return [pair[0] for pair in both if all(is_worse(each) and not _is_nearly_equal(each) for each in pair)]


def _is_nearly_equal(effect: Effect) -> bool:
    before, after = effect.before, effect.after
    return (
        before.grade is after.grade is Grade.DOWN
        and after.badness[0] <= before.badness[0]
        and after.seconds <= before.seconds + TAINT_SECONDS
    )


def _doubt(regression: Effect) -> Reason:
    kind = Why.NO_ANSWER_TOGETHER if loses_answer(regression) else Why.WORSE_TOGETHER
    return Reason(kind, (Ref.named(regression.service),), data=(Ref(EVENT, regression.event),))


def _suspects(
    changed: DrilledCluster, results: Sequence[ApplicationFixes], worse: Collection[int]
) -> dict[int, Sequence[ProposedFix]]:
    """The fixes to take back, by application.

    If capacity is short, the fixes that add pods come first. Next come those of the applications that got worse, and
    last the other fixes that move pods. The remaining fixes take no capacity and move no pod, so a neighbour can differ
    with them only because its random placements differ.
    """

    def chosen(is_suspect: Callable[[int, Reach], bool]) -> dict[int, Sequence[ProposedFix]]:
        found = (
            (n, [e for e in one.fixes if is_suspect(n, RULES_BY_NAME[e.rule].reach)]) for n, one in enumerate(results)
        )
        return {number: fixes for number, fixes in found if fixes and worse}

    return (
        chosen(lambda _, reach: changed.competes_for_capacity and reach is Reach.CAPACITY)
        or chosen(lambda number, _: number in worse)
        or chosen(lambda _, reach: reach is not Reach.NONE)
    )


def _as_questions(result: ApplicationFixes, fixes: Sequence[ProposedFix], doubt: Reason) -> ApplicationFixes:
    """Turn some fixes into questions. `fixed_rows` is reset until the next drill of the whole cluster."""
    if not fixes:
        return result
    asked = (attrs.evolve(each, doubt=doubt) for each in fixes)
    left = tuple(each for each in result.fixes if each not in fixes)
    return attrs.evolve(result, fixes=left, questions=(*asked, *result.questions), fixed_rows=result.rows)


def _without_room(result: ApplicationFixes, rows: Rows) -> ApplicationFixes | None:
    """Take back the fixes that add or move pods, if some now wait for a node before any event; otherwise None."""
    fixes = [*filter(_needs_room, result.fixes)]
    lacking = [row.name for row in result.rows if rows[row.name].own.lacks and not (row.own.lacks or row.own.broken)]
    if not (fixes and lacking):
        return None
    return _as_questions(result, fixes, Reason(Why.NO_ROOM_TOGETHER, (Ref.named(lacking[0]),)))


def _with_observed_outcomes(result: ApplicationFixes, rows: Rows) -> ApplicationFixes:
    """Replace the outcomes of the trials by those of the whole cluster, and drop the fixes that no longer help."""
    cells = ((each, row.own.outcomes[event]) for row in result.rows for event, each in row.outcomes.items())
    if not result.fixes and not any(each.fails_with or each != own for each, own in cells):
        return result  # otherwise the fix of a Service that it needs may have helped it
    fixed_rows = tuple(rows[row.name] if row.own.broken is None else row for row in result.rows)
    fixes = (_with_true_effects(each, rows) for each in result.fixes)
    return attrs.evolve(result, fixes=tuple(each for each in fixes if each), fixed_rows=fixed_rows)


def _with_true_effects(fix: ProposedFix, rows: Rows) -> ProposedFix | None:
    """Limit the effects of a fix to what all fixes reach together. Return None if no effect is left."""
    effects = []
    for effect in fix.effects:
        seen = rows[effect.service].own.outcomes[effect.event]
        is_true = (seen.badness[:2], seen.lacks_pods) <= (effect.after.badness[:2], effect.after.lacks_pods)
        if is_true or helps(attrs.evolve(effect, after=seen)):
            effects.append(effect if is_true else attrs.evolve(effect, after=seen))
    return attrs.evolve(fix, effects=tuple(effects)) if effects or not fix.effects else None
