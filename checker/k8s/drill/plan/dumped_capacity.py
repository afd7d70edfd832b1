"""The shortage of a running cluster, by the count that `prove` uses. That count starts where the pods run."""

from collections import Counter

from clusterproof.checker.k8s.cluster.packing.packing import Packing
from clusterproof.checker.k8s.cluster.packing.shortage import Shortage, lack_on
from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.recovery.capacity.losses import CountedLoss, counted_events
from clusterproof.checker.k8s.recovery.questions import LOSS, Question, with_questions
from clusterproof.checker.k8s.recovery.room.counting import growth_of, load_of
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.results.cell import WORKER_LOST


def dumped_shortage(dump: Inputs, request: Request) -> Shortage | None:
    """The pods that lack capacity now, or else after the worst loss of one worker; None if all fit."""
    request = with_questions(request, ())
    whole = WholeCluster.of(dump, request, Preparation())
    load = load_of(whole, request)
    counted = next(counted_events(load, growth_of(whole, load), whole, [Question(WORKER_LOST, LOSS)]), None)
    if counted is None:
        return None
    worst = max(counted.losses, key=lambda each: each.loss.badness)
    return _with_all_workers(worst.removal.start) or _after(worst)


def _with_all_workers(start: Packing) -> Shortage | None:
    short = [(each, why) for each in start.left if (why := lack_on(start, each, each.nodes))]
    return Shortage(lost="", pods=Counter(each.name for each, _ in short), why=short[0][1]) if short else None


def _after(counted: CountedLoss) -> Shortage | None:
    if not counted.bad_orders:
        return None
    order, loss = max(counted.bad_orders, key=lambda each: len(each.without_room)), counted.loss
    lacks = (lack_on(order.after, each.pods, each.nodes) for each in order.without_room)
    why = next(filter(None, lacks), "Insufficient resources")  # a later preemption may have left a gap
    return Shortage(lost=loss.name, pods=Counter(loss.without_room), why=why, is_certain=loss.is_proved_by_sum)
