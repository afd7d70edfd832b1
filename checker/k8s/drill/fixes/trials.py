"""Tries fixes in small clusters, one application at a time.

Equal applications share their trials. Other applications are included only if the outage depends on them.
"""

from collections.abc import Collection, Mapping, Sequence
from collections.abc import Set as AbstractSet
from functools import partial

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application, parts_of
from clusterproof.checker.k8s.cluster.nodes.assumed_capacity import with_unlimited_capacity
from clusterproof.checker.k8s.drill.fixes.patching import patched
from clusterproof.checker.k8s.drill.fixes.search import Rows, find_fixes, is_harm
from clusterproof.checker.k8s.drill.fixes.updates import Hang, hangs_of, update_ends, written_templates
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Grade, Outcome, Placement, ServiceResult, Source
from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.k8s.drill.model.story import Why
from clusterproof.checker.k8s.drill.outcomes.cluster_drill import MAX_DRAWN, Drill
from clusterproof.checker.k8s.drill.outcomes.excuses import with_only
from clusterproof.checker.k8s.drill.outcomes.player import Player
from clusterproof.checker.k8s.drill.outcomes.twins import Renaming
from clusterproof.checker.k8s.drill.plan.shrinking import fewer_nodes
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.subjects import subjects_of
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Event
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain.catalogue.spread import VOLUMES_APART
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of

SMALL_CLUSTER = 12
"""Up to this many nodes, a trial always includes the neighbours if capacity is short. With more, that is slow."""
DRAWN_WITH_NEIGHBOURS = 3


@frozen(eq=False)
class ApplicationFixes:
    """The fixes of an application, with its rows before and after them."""

    application: Application
    rows: Rows
    fixed_rows: Rows
    fixes: tuple[ProposedFix, ...] = ()
    questions: tuple[ProposedFix, ...] = ()
    """Fixes that help but may do harm. `fixed_rows` does not include them."""


@frozen(eq=False)
class _Part:
    """Workloads whose fixes are tried together, with the position of their application and their rows."""

    number: int
    application: Application
    rows: Rows


def tried_fixes(
    player: Player, rows: Mapping[str, ServiceResult], drill: Drill, wanted: AbstractSet[str]
) -> list[ApplicationFixes]:
    """The fixes of each application of a cluster, which are yet to be confirmed. Only the wanted workloads get any."""
    cluster, alike = player.cluster, dict[object, list[_Part]]()
    own = {each: tuple(rows[subject.name] for subject in subjects_of(each)) for each in cluster.applications}
    for number, application in enumerate(own):
        for part in _parts(number, application, tuple(row.own for row in own[application])):
            cells = [each for row in part.rows for each in row.outcomes.values()]
            is_down_now = all(row.broken and row.broken.kind is Why.FAILING_NOW for row in part.rows)
            is_wanted = not wanted.isdisjoint(map(full_name, part.application.workloads))
            if is_wanted and any(map(is_harm, cells)) and not is_down_now:  # no manifest shows why, so no patch helps
                harm = tuple((each.grade, bool(each.stuck), is_harm(each)) for each in cells)
                shape = cluster.shape(part.application, has_sizes=not cluster.has_ample_capacity)
                alike.setdefault((shape, harm), []).append(part)
    groups = sorted(alike.values(), key=lambda parts: _size(parts[0].application), reverse=True)
    search = _Search(player, [event.name for event in drill.events], drill.seed, wanted)
    fixes: dict[int, list[ProposedFix]] = {}
    fixed: dict[str, ServiceResult] = {}
    for parts, searches in drill.runner.results(search.fixes, groups, "searches for fixes"):
        for part, (found, fixed_rows) in zip(parts, searches, strict=True):
            fixes.setdefault(part.number, []).extend(found)
            fixed |= {row.name: row for row in fixed_rows if not all(each.caution for each in found)}
    return [
        ApplicationFixes(
            application,
            own[application],
            fixed_rows=tuple(fixed.get(row.name, row) for row in own[application]),
            fixes=tuple(each for each in fixes.get(number, ()) if not each.caution),
            questions=tuple(each for each in fixes.get(number, ()) if each.caution),
        )
        for number, application in enumerate(own)
    ]


def _parts(number: int, application: Application, rows: Rows) -> list[_Part]:
    """Split an application into parts whose fixes are searched separately, which is quicker.

    A row over several workloads joins none of them if it has no outage, or if it is a Service and each has a narrower
    one.
    """
    services = [row for row in rows if row.takes_requests and not row.is_address]

    def is_wide(row: ServiceResult) -> bool:
        narrower = {name for other in services if {*other.workloads} < {*row.workloads} for name in other.workloads}
        fails = any(each.is_outage or each.partly_seconds == FOREVER for each in row.outcomes.values())
        return len(row.workloads) > 1 and (not fails or (narrower == {*row.workloads} and not row.is_address))

    wide = {row.name for row in rows if is_wide(row)}
    parts = parts_of(application, wide) if wide else [application]
    if len(parts) == 1:
        return [_Part(number, application, rows)]
    by_name = {row.name: row for row in rows if row.name not in wide}
    return [
        _Part(number, each, tuple(by_name[s.name] for s in subjects_of(each) if s.name in by_name)) for each in parts
    ]


def _size(application: Application) -> int:
    return sum(replicas_of(each) or 1 for each in application.workloads)


class _Search:
    """Searches the fixes of one group of equal parts after the other."""

    def __init__(self, player: Player, events: Sequence[str], seed: int, wanted: AbstractSet[str]) -> None:
        self._player, self._events, self._seed, self._wanted = player, events, seed, wanted
        self._alone = _SmallCluster(player.cluster, seed, has_neighbours=False)

    def fixes(self, parts: Sequence[_Part]) -> list[tuple[list[ProposedFix], Rows]]:
        """The fixes of each part, and its rows with them. The neighbours of the first stand for those of all."""
        events = [BY_NAME[name] for name in self._events]
        try:
            small = self.small_cluster(parts[0], events)
        except LimitError:  # no fix can be tried in a cluster that cannot be deployed
            return [([], part.rows) for part in parts]

        def tried(part: _Part, changed: Application, some: Sequence[Event]) -> Rows:
            if not some:
                return tuple(attrs.evolve(row, outcomes={}) for row in part.rows)
            return _extrapolated_rows(small.rows(changed, some), baselines[part], part.rows)

        baselines = {part: small.rows(part.application, events) for part in parts}
        needs = self._player.cluster.needs
        locked = {name for name, own in needs.items() if any(each.effect == "lock" for each in own)}
        found = []
        for part in parts:
            update = partial(small.hangs, part.application)
            found.append(find_fixes(part.application, part.rows, partial(tried, part), update, self._wanted, locked))
        return found

    def small_cluster(self, part: _Part, events: Sequence[Event]) -> _SmallCluster:
        """The cluster for the trials. It has the other pods if the outages depend on them. Raises LimitError."""
        whole = self._player.cluster
        is_short = not whole.has_ample_capacity and len(whole.topology.nodes) <= SMALL_CLUSTER
        missed = _missed(part.rows, () if is_short else self._alone.rows(part.application, events))
        if not (is_short or missed):
            return self._alone
        world = self._player.deployed(next((e.origin.placement for e in missed if e.origin), Placement(Source.WORST)))
        own = {p for each in part.application.workloads for p in world.pods_of[full_name(each)]}
        topology = attrs.evolve(whole.topology, nodes=tuple(world.sim.scope.nodes.values()))
        around = attrs.evolve(whole, topology=topology, background=tuple(world.sim.fixed_pods(lambda p: p not in own)))
        small = _SmallCluster(around, self._seed, has_neighbours=True)
        if missed and any(each.likelihood for each in _missed(part.rows, small.rows(part.application, events))):
            return _SmallCluster(around, self._seed, has_neighbours=True, drawn=MAX_DRAWN)  # a rare outage needs more
        return small


class JointTrials:
    """Tries several fixes of one workload at once."""

    def __init__(self, player: Player, rows: Mapping[str, ServiceResult], seed: int) -> None:
        self._search = _Search(player, (), seed, frozenset())
        self._rows = rows
        self._applications = {full_name(each): one for one in player.cluster.applications for each in one.workloads}

    def outcomes(self, fixes: Sequence[ProposedFix], names: Collection[str]) -> dict[tuple[str, str], Outcome]:
        """The outcomes of the named events by row and event; none if the fixes cannot be combined or rolled out."""
        workload = fixes[0].workload
        application = self._applications[workload]
        events = [each for each in BY_NAME.values() if each.name in names]
        rows = tuple(self._rows[each.name].own for each in subjects_of(application))
        parts = _parts(0, application, rows)
        part = next(each for each in parts if workload in map(full_name, each.application.workloads))
        part = attrs.evolve(part, rows=with_only(part.rows, events))
        fixed = part.application
        for fix in fixes:
            if (changed := patched(fixed, workload, fix)) is None:
                return {}
            fixed = changed
        try:
            small = self._search.small_cluster(part, events)
        except LimitError:
            return {}
        is_conditional = any(each.may_leave_old_pods or each.condition == VOLUMES_APART for each in fixes)
        if not (is_conditional or update_ends(fixed, workload, partial(small.hangs, part.application))):
            return {}
        tried = _extrapolated_rows(small.rows(fixed, events), small.rows(part.application, events), part.rows)
        return {(row.name, event): each for row in tried for event, each in row.outcomes.items()}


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
    """Drills versions of one application at a time, and each shape only once.

    has_neighbours: whether the trials use the nodes as they are. Otherwise they use a few large ones.
    """

    def __init__(
        self, around: DrilledCluster, seed: int, *, has_neighbours: bool, drawn: int = DRAWN_WITH_NEIGHBOURS
    ) -> None:
        self._around, self._has_neighbours = around, has_neighbours
        is_drawn = has_neighbours and len(around.topology.nodes) <= SMALL_CLUSTER
        self._seed, self._drawn = seed, drawn if is_drawn else 0
        self._known: dict[object, tuple[Application, Mapping[str, ServiceResult]]] = {}
        self._ending_updates: set[object] = set()
        self._last: Player | None = None  # a fix is tried with some events, then with the others

    def rows(self, application: Application, events: Sequence[Event]) -> Rows:
        """The rows of an application. They are always copies, so they do not depend on what a process did before."""
        key = self._around.shape(application, has_sizes=self._has_neighbours), tuple(each.name for each in events)
        if key not in self._known:
            found = Drill(events, Runner(is_nested=True), self._seed, self._drawn).run(self._player(application))
            self._known[key] = application, found.rows
        like, rows = self._known[key]
        renaming = Renaming(like, application)
        return tuple(
            attrs.evolve(
                subject.row({event: renaming.outcome(each) for event, each in row.outcomes.items()}),
                broken=row.broken and renaming.reason(row.broken),
                lacks=row.lacks and renaming.reason(row.lacks),
            )
            for subject, row in zip(subjects_of(application), (row.own for row in rows.values()), strict=True)
        )

    def hangs(self, running: Application, fixed: Application) -> Mapping[str, Hang]:
        """The workloads whose update does not end. Raises LimitError."""
        before, after = written_templates([running]), written_templates([fixed])
        restarted = tuple(before.get(name) != each for name, each in after.items())
        key = restarted, *(self._around.shape(each, has_sizes=self._has_neighbours) for each in (running, fixed))
        if not any(restarted) or key in self._ending_updates:
            return {}
        new = self._player(fixed).cluster
        if not (found := hangs_of(new.with_applications([running]), new)):
            self._ending_updates.add(key)
        return found

    def _player(self, application: Application) -> Player:
        if self._last is None or self._last.cluster.applications != (application,):
            small = attrs.evolve(
                self._around, applications=(application,), rest=api.Manifests(), dependencies=(), unsimulated=()
            )
            if not self._has_neighbours:
                topology = fewer_nodes(small.manifests, with_unlimited_capacity(small.topology, small.manifests))
                small = attrs.evolve(small, topology=topology, present=small.present.without_nodes())
            self._last = Player(small)
        return self._last


def _extrapolated_rows(tried: Rows, baseline: Rows, whole: Rows) -> Rows:
    """Apply to the rows of the whole cluster the changes that a fix caused in the small cluster."""
    found = []
    after, before = ({row.name: row for row in each} for each in (tried, baseline))
    for row in whole:
        new = after[row.name].without_doubts_of(row)
        old = before[row.name].without_doubts_of(row)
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
