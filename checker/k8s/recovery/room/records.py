"""Records what the search of a group lacks on described nodes: the pods of all other groups."""

from collections.abc import Collection, Iterator, Sequence

from clusterproof.checker.k8s.recovery.caveats.simplifications import Cover, Simplification
from clusterproof.checker.k8s.recovery.plan import GroupRecords, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.bound import Start, has_room, may_need_its_node
from clusterproof.checker.k8s.recovery.room.settling import Room, Settlement, gets_new_pods
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.limits import Limit
from clusterproof.wording import counted, listed, some_of

_WHOLE_CLUSTER = (object(),)
"""What a simulation or a search of the whole cluster reads. No key of a group has it, so `--from` repeats these."""


def settled_room(room: Room, group: WorkloadGroup) -> GroupRecords:
    """The records of a group, and the questions in which its pods may wait for room."""
    in_the_model = (*group.workloads, *sorted(group.judged_elsewhere))
    settled = {each: room.settle(in_the_model, each) for each in group.questions}
    records = [
        *(record for question, each in settled.items() for record in _of_the_event(room, group, question, each)),
        *_of_first_deployments(room, group),
        *_of_misplaced_pods(room, group),
        *_at_the_largest_size(room, group, settled),
    ]
    waiting = frozenset(question for question, each in settled.items() if each.may_wait and not each.lacking)
    return GroupRecords(tuple(records), waiting)


def no_room(room: Room, group: WorkloadGroup, question: Question, lacking: Sequence[str]) -> Simplification:
    """The record for a question that counting has not settled. lacking: as in `Settlement`."""
    return Simplification(
        cover=Cover.SHARED_SEARCH,
        limit=Limit(LimitKind.NO_ROOM, listed(lacking), advice=advice_for(room)),
        rows=group.rows(question),
        questions=(question,),
        omitted=_WHOLE_CLUSTER,
    )


def needs_new_nodes(group: WorkloadGroup, question: Question, adders: Collection[str]) -> Iterator[Simplification]:
    """The records for a question whose answer counts on new nodes. adders: who adds them."""
    for by in sorted(adders):
        limit = Limit(LimitKind.NEW_NODE, by)
        yield Simplification(cover=Cover.NOTHING, limit=limit, rows=group.rows(question), questions=(question,))


def advice_for(room: Room) -> str:
    """What the user can do about a cell that counting has not settled."""
    if room.load.has_dump:
        return "To simulate the pods where they run now, use clusterproof drill."
    return "To start from where your pods run now, add --live, or give a dump of your cluster with its pods."


def with_room_of_guards(room: Room, group: WorkloadGroup) -> WorkloadGroup:
    """A guarantee is proved on the server alone. So a client that a search would join to it has only its room."""
    servers = [name for each in group.modelled_guards for name in each.server.workloads]
    settled = {each: room.settle(servers, each) for each in group.questions if servers and not each.effects.rolls_out}
    records = (no_room(room, group, question, each.lacking) for question, each in settled.items() if each.lacking)
    conditions = (one for question, each in settled.items() for one in needs_new_nodes(group, question, each.adders))
    return group.with_records((*records, *conditions))


def with_other_room(before: Sequence[WorkloadGroup], after: Sequence[WorkloadGroup]) -> Iterator[str]:
    """The workloads for which a change to others, such as a further replica, has raised a new doubt about the room."""

    def doubts(group: WorkloadGroup) -> set[object]:
        records = (each for each in group.simplifications if each.cover is Cover.SHARED_SEARCH)
        return {*group.waits_for_room, *((each.limit.kind, each.questions) for each in records)}

    known = {(each.objects, doubt) for each in before for doubt in doubts(each)}
    for group in after:
        if any((group.objects, doubt) not in known for doubt in doubts(group)):
            yield from group.workloads


def _of_the_event(room: Room, group: WorkloadGroup, question: Question, found: Settlement) -> Iterator[Simplification]:
    if found.lacking:
        yield no_room(room, group, question, found.lacking)
    elif found.start is Start.THE_DUMP:
        yield one_placement_only(group, question)
    yield from needs_new_nodes(group, question, found.adders)
    for name in found.preempted:
        limit = Limit(LimitKind.NOT_PLAYED_BACK, name, "when its pods are preempted before a new node is ready")
        yield Simplification(cover=Cover.NOTHING, limit=limit, rows=tuple(group.needing([name])), questions=(question,))
    others = room.load.unknown_owners
    own = (room.load.pods[name] for name in group.workloads if name in room.load.pods)
    may_wait = found.may_wait or found.lacking or any(may_need_its_node(room.load, each) for each in own)
    if question.effects.drains and others and may_wait:  # their owners may hold it up
        limit = Limit(LimitKind.DRAIN_OF_OTHERS, detail=some_of(others))
        yield Simplification(cover=Cover.NOTHING, limit=limit, rows=group.workloads, questions=(question,))


def one_placement_only(group: WorkloadGroup, question: Question) -> Simplification:
    """The record for a question that is settled only from the placement of the dump."""
    limit, rows = Limit(LimitKind.ONE_PLACEMENT), group.rows(question)
    return Simplification(cover=Cover.SHARED_SEARCH, limit=limit, rows=rows, questions=(question,))


def _of_misplaced_pods(room: Room, group: WorkloadGroup) -> Iterator[Simplification]:
    """A search begins in the placements that the scheduler can reach today."""
    for pods in (room.load.pods[name] for name in group.workloads if name in room.load.pods):
        moving = tuple(each for each in group.questions if gets_new_pods(pods, each))
        if moving and not group.loses_a_zone and room.is_misplaced(pods):  # a zone is lost as the dump has it
            detail = "in every order of steps from its current nodes, where the scheduler would no longer place it"
            limit, rows = Limit(LimitKind.NOT_PLAYED_BACK, pods.name, detail), tuple(group.needing([pods.name]))
            yield Simplification(cover=Cover.NOTHING, limit=limit, rows=rows, questions=moving, omitted=_WHOLE_CLUSTER)


def _of_first_deployments(room: Room, group: WorkloadGroup) -> Iterator[Simplification]:
    """A proof begins while all pods run."""
    for name in group.workloads:
        if name in room.load.pods and room.may_lack_first_place(room.load.pods[name]):
            limit, rows = Limit(LimitKind.FIRST_DEPLOYMENT, name), tuple(group.needing([name]))
            yield Simplification(cover=Cover.SHARED_SEARCH, limit=limit, rows=rows, omitted=_WHOLE_CLUSTER)


def _at_the_largest_size(
    room: Room, group: WorkloadGroup, settled: dict[Question, Settlement]
) -> Iterator[Simplification]:
    """The pods are counted at their written size."""
    largest = {name: each.max for name, each in group.sizes.items() if each.written < each.max}
    load = room.load.with_counts(largest)
    for name in (each for each in group.workloads if each in largest and each in load.pods):
        moving = (each for each in settled if each.effects.takes_a_worker or each.workload == name)
        if short := tuple(e for e in moving if not has_room(load, load.pods[name], e.effects, settled[e].start)):
            detail = f"with {counted(largest[name], 'pod')}, for which the nodes may not have enough capacity"
            advice = "To check that size, add --set autoscaled=max."
            limit = Limit(LimitKind.NOT_PLAYED_BACK, name, detail, advice=advice)
            yield Simplification(cover=Cover.NOTHING, limit=limit, rows=(name,), questions=short)
