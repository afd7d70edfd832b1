"""Tries fixes in small clusters, one application at a time.

Equal applications are searched once. Other applications are included only if the outage depends on them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult, application_result
from clusterproof.checker.drill.fixes.renaming import Renaming, is_copied_whole
from clusterproof.checker.drill.fixes.search import applicable_fixes_key, find_fixes, is_harm
from clusterproof.checker.drill.model.events import BY_NAME, Event
from clusterproof.checker.drill.model.outcome import FOREVER, Grade, Outcome, ServiceResult
from clusterproof.checker.drill.model.placement import Placement, Source
from clusterproof.checker.drill.model.proposals import Effect
from clusterproof.checker.drill.model.story import Why
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling, drill_cluster
from clusterproof.checker.drill.outcomes.player import Player
from clusterproof.checker.drill.plan.fewer_nodes import fewer_nodes
from clusterproof.checker.drill.plan.grouping import Application, parts_of
from clusterproof.checker.drill.plan.shape import shape_of
from clusterproof.checker.drill.simulate.capacity import with_unlimited_capacity
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of

SMALL_CLUSTER = 12
"""Up to this many nodes, a trial always includes the neighbours if room is short. In larger clusters that is slow."""
DRAWN_WITH_NEIGHBOURS = 3

_SIZES = ("requests", "limits", "overhead")
_UNUSED = ("liveness_probe",)
"""A liveness probe matters only if an application stops answering it."""

Rows = tuple[ServiceResult, ...]


@frozen
class _PartFixes:
    """The fixes of an application, each as its rule, workload and effects, and the rows with all of them."""

    fixes: Sequence[tuple[str, str, tuple[Effect, ...]]]
    fixed_rows: Rows


@frozen
class _Part:
    """Workloads whose fixes are tried together, with the position of their application and their rows."""

    number: int
    application: Application
    rows: Rows


def with_fixes(
    player: Player, rows: Sequence[Rows], events: Sequence[Event], sampling: Sampling, runner: Runner
) -> list[ApplicationResult]:
    """The result for each application of a cluster, given its rows. After Ctrl-C some have no fixes."""
    applications = player.cluster.applications
    left_out = _SIZES if player.cluster.has_ample_capacity else ()
    alike: dict[object, list[_Part]] = {}
    for number, (application, own) in enumerate(zip(applications, rows, strict=True)):
        for part in _parts(number, application, tuple(row.own for row in own)):
            cells = [each for row in part.rows for each in row.outcomes.values()]
            is_down_now = all(row.broken and row.broken.kind is Why.FAILING_NOW for row in part.rows)
            if any(map(is_harm, cells)) and not is_down_now:  # no manifest shows why, so no patch helps
                grades = (
                    tuple((each.grade, bool(each.stuck), is_harm(each)) for each in cells),
                    tuple(not r.broken for r in part.rows),
                )
                key = shape_of(part.application, left_out), applicable_fixes_key(part.application), grades
                alike.setdefault(key, []).append(part)
    groups = sorted(alike.values(), key=lambda parts: _size(parts[0].application), reverse=True)
    searched = runner.results(
        _Search(player, events, sampling).fixes, [each[0] for each in groups], "searches for fixes"
    )
    found: dict[int, list[_PartFixes]] = {}
    for position, fixes in searched.items():
        first, *others = groups[position]
        found.setdefault(first.number, []).append(fixes)
        for part in others:
            renaming = Renaming(first.application, part.application)
            found.setdefault(part.number, []).append(_renamed(fixes, renaming, first.rows, part.rows))
    return [_joined(each, rows[number], found.get(number, ())) for number, each in enumerate(applications)]


def _parts(number: int, application: Application, rows: Rows) -> list[_Part]:
    """Split an application into parts whose fixes are searched separately, which is quicker.

    A Service over several workloads joins none of them if it has no outage, or if each has a narrower Service.
    """
    public = {name for each in application.addresses for name in each.services}
    services = [row for row in rows if row.name.startswith("Service/")]

    def is_wide(row: ServiceResult) -> bool:
        narrower = {name for other in services if {*other.workloads} < {*row.workloads} for name in other.workloads}
        fails = any(each.is_outage or each.partly_seconds == FOREVER for each in row.outcomes.values())
        return len(row.workloads) > 1 and row.name not in public and (narrower == {*row.workloads} or not fails)

    wide = {row.name for row in services if is_wide(row)}
    parts = parts_of(application, wide) if wide else [application]
    if len(parts) == 1:
        return [_Part(number, application, rows)]
    by_name = {row.name: row for row in rows if row.name not in wide}
    return [
        _Part(number, each, tuple(by_name[s.name] for s in subjects_of(each) if s.name in by_name)) for each in parts
    ]


def _joined(application: Application, rows: Rows, found: Sequence[_PartFixes]) -> ApplicationResult:
    changed = {row.name: row for each in found for row in each.fixed_rows}
    fixes = [fix for each in found for fix in each.fixes]
    result = application_result(application, rows, tuple(changed.get(row.name, row) for row in rows), fixes)
    return result if result.fixes else attrs.evolve(result, all_fixed_rows=rows)


def _size(application: Application) -> int:
    return sum(replicas_of(each) or 1 for each in application.workloads)


def _renamed(found: _PartFixes, renaming: Renaming, theirs: Rows, ours: Rows) -> _PartFixes:
    """Copy the fixes of an application to an equal one, which keeps its own outcomes where they change nothing."""
    own = {
        (row.name, event): (other.outcomes[event], outcome)
        for other, row in zip(renaming.rows(theirs), ours, strict=True)
        for event, outcome in row.outcomes.items()
    }

    def kept(name: str, event: str, outcome: Outcome) -> Outcome:
        other, ours = own[name, event]
        return ours if outcome == other else outcome

    def effect(theirs: Effect) -> Effect:
        each = renaming.effect(theirs)
        return attrs.evolve(each, before=kept(each.service, each.event, each.before))

    changed = (
        attrs.evolve(row, outcomes={event: kept(row.name, event, each) for event, each in changed.outcomes.items()})
        for row, changed in zip(ours, renaming.rows(found.fixed_rows), strict=True)
    )
    fixes = [(rule, renaming.names[name], tuple(map(effect, effects))) for rule, name, effects in found.fixes]
    return _PartFixes(fixes, tuple(changed))


class _Search:
    """Searches the fixes of one application after the other, and remembers what it has drilled."""

    def __init__(self, player: Player, events: Sequence[Event], sampling: Sampling) -> None:
        self._player, self._names, self._sampling = player, [event.name for event in events], sampling
        self._known: dict[object, tuple[Application, Rows]] = {}

    def fixes(self, part: _Part) -> _PartFixes:
        """The fixes of a part of an application."""
        whole, application, rows = self._player.cluster, part.application, part.rows
        events = [BY_NAME[name] for name in self._names]
        is_short = not whole.has_ample_capacity and len(whole.topology.nodes) <= SMALL_CLUSTER
        small = _SmallCluster(whole, self._sampling, self._known)
        baseline = () if is_short else small.rows(application, events)
        missed = _missed(rows, baseline)
        if is_short or missed:
            placement = next((each.origin.placement for each in missed if each.origin), Placement(Source.WORST))
            try:
                small = _SmallCluster(self._with_neighbours(application, placement), self._sampling, None)
            except LimitError:  # no fix can be tried in a cluster that cannot be deployed
                return _PartFixes([], rows)
            baseline = small.rows(application, events)

        def drill(changed: Application, some: Iterable[Event]) -> Rows:
            chosen = list(some)
            if not chosen:
                return tuple(attrs.evolve(row, outcomes={}) for row in rows)
            return _extrapolated_rows(small.rows(changed, chosen), baseline, rows)

        found, fixed_rows = find_fixes(application, rows, drill)
        return _PartFixes([(each.rule.name, each.workload, each.effects) for each in found], fixed_rows)

    def _with_neighbours(self, application: Application, placement: Placement) -> DrilledCluster:
        """The cluster with the pods of all other applications fixed in a placement. Raises LimitError."""
        world, whole = self._player.deployed(placement), self._player.cluster
        own = {p for each in application.workloads for p in world.pods_of[full_name(each)]}
        topology = attrs.evolve(whole.topology, nodes=tuple(world.sim.scope.nodes.values()))
        return attrs.evolve(whole, topology=topology, background=tuple(world.sim.fixed_pods(lambda p: p not in own)))


def _missed(rows: Rows, baseline: Rows) -> list[Outcome]:
    """The outages of the whole cluster that a small one does not have, unless a needed Service causes them."""
    known = {(row.name, event): each for row in baseline for event, each in row.outcomes.items()}
    cells = ((each, known.get((row.name, event))) for row in rows for event, each in row.outcomes.items())
    own = ((each, small) for each, small in cells if each.is_outage and not each.fails_with)
    return [each for each, small in own if small is None or not {f.grade for f in each.facts} <= _grades_up_to(small)]


def _grades_up_to(outcome: Outcome) -> set[Grade]:
    """The grades of facts that an outcome has, or that are less bad than one of these."""
    own = {each.grade for each in outcome.facts}
    return set(Grade) if Grade.NEVER in own else {*own, Grade.NO_ANSWER}


class _SmallCluster:
    """Drills versions of one application."""

    def __init__(
        self, around: DrilledCluster, sampling: Sampling, known: dict[object, tuple[Application, Rows]] | None
    ) -> None:
        """Prepare the trials in a cluster.

        known: a cache of rows by shape, for trials on a few large nodes. With None, trials use the nodes as they are.
        """
        self._around, self._known = around, known
        is_drawn = known is None and len(around.topology.nodes) <= SMALL_CLUSTER
        self._sampling = attrs.evolve(sampling, placements=DRAWN_WITH_NEIGHBOURS if is_drawn else 0)
        self._player = lru_cache(maxsize=1)(self._new_player)  # a fix is tried with some events, then with the others

    def rows(self, application: Application, events: Sequence[Event]) -> Rows:
        """The rows of an application."""
        if self._known is None:
            return self._drilled(application, events)
        shape = shape_of(application, (*_SIZES, *_UNUSED))
        namespaces = tuple(each.metadata.namespace for each in application.workloads if application.is_webhook)
        real = [self._around.present.workloads.get(full_name(each)) for each in application.workloads]
        state = [each and (each.missing, each.cannot_start, each.startup_seconds) for each in real]
        key = shape, namespaces, repr(state), tuple(each.name for each in events)
        if key in self._known:
            like, rows = self._known[key]
            return Renaming(like, application).rows(rows)
        rows = self._drilled(application, events)
        if all(map(is_copied_whole, rows)):
            self._known[key] = application, rows
        return rows

    def _drilled(self, application: Application, events: Sequence[Event]) -> Rows:
        found = drill_cluster(self._player(application), events, self._sampling, Runner(is_nested=True)).rows
        return tuple(found[each.name].own for each in subjects_of(application))

    def _new_player(self, application: Application) -> Player:
        small = attrs.evolve(
            self._around, applications=(application,), rest=api.Manifests(), dependencies=(), unsimulated=()
        )
        if self._known is not None:
            topology = fewer_nodes(small.manifests, with_unlimited_capacity(small.topology, small.manifests))
            small = attrs.evolve(small, topology=topology, present=small.present.without_nodes())
        return Player(small)


def _extrapolated_rows(tried: Rows, baseline: Rows, whole: Rows) -> Rows:
    """Apply to the rows of the whole cluster the changes that a fix caused in the small cluster."""
    found = []
    after, before = ({row.name: row for row in each} for each in (tried, baseline))
    for row in whole:
        new, old = after[row.name], before[row.name]
        outcomes: Mapping[str, Outcome] = {
            event: _extrapolated(each, old.outcomes[event], row.outcomes[event]) for event, each in new.outcomes.items()
        }
        is_same = (new.broken is None, new.lacks is None) == (old.broken is None, old.lacks is None)
        found.append(attrs.evolve(row if is_same else new, outcomes=outcomes, pods=new.pods, needed=new.needed))
    return tuple(found)


def _extrapolated(new: Outcome, old: Outcome, whole: Outcome) -> Outcome:
    """Estimate the outcome in the whole cluster after a fix that turns `old` into `new` in the small cluster."""
    if (new.grade, new.badness, new.lacks_pods) == (old.grade, old.badness, old.lacks_pods):
        return whole
    if old.badness[0] != whole.badness[0] and new.badness <= max(old.badness, whole.badness):
        return new if whole.is_outage and old.is_outage and not new.is_outage else whole
    if new.grade is old.grade is whole.grade is Grade.DOWN:
        more = whole.seconds - old.seconds
        if new.seconds + more > 0:
            return attrs.evolve(new, seconds=new.seconds + more, partly_seconds=new.partly_seconds + more)
    return new
