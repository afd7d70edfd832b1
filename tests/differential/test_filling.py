"""The counting bound agrees with a trial of every way to put pods on nodes."""

from collections import Counter
from collections.abc import Mapping, Sequence
from random import Random

import pytest
from support.harness.effort import seeds

from clusterproof.models.kubernetes.decisions.scheduling import filling

RESOURCES = ("cpu", "memory", "pods")
PACKINGS = 3_000

Amounts = Mapping[str, int]


def can_fill(free: Sequence[Amounts], count: int, request: Amounts, others: Sequence[tuple[Amounts, int]]) -> bool:
    """Return whether some placement of any of the other pods leaves `count` nodes without room for the request."""

    def fits(pod, node, used):
        return all(used[name] + amount <= node[name] for name, amount in pod.items() if name in node)

    def with_pod(placement, n, pod):
        return (
            *placement[:n],
            tuple(sorted((Counter(dict(placement[n])) + Counter(pod)).items())),
            *placement[n + 1 :],
        )

    placements = {((),) * len(free)}
    for pod in (pod for pod, number in others for _ in range(number)):
        placements |= {
            with_pod(each, n, pod)
            for each in placements
            for n, node in enumerate(free)
            if fits(pod, node, Counter(dict(each[n])))
        }
    return any(
        sum(not fits(request, node, Counter(dict(used))) for node, used in zip(free, each, strict=True)) >= count
        for each in placements
    )


def drawn_packing(chance: Random):
    """Return the arguments of the bound. A node may be overfull or lack a limit, and a pod may lack a request."""

    def amounts(least, most):
        return {name: chance.randint(least, most) for name in RESOURCES if chance.random() < 0.85}

    free = [amounts(chance.choice((-1, 3, 3, 5)), 10) for _ in range(chance.randint(1, 3))]
    others = [(amounts(1, 4) | {"pods": 1}, chance.choice((0, 1, 1, 2))) for _ in range(chance.randint(0, 3))]
    return free, chance.randint(1, len(free)), amounts(1, 4) | {"pods": 1}, others


@pytest.fixture(scope="module")
def packings():
    """Return drawn packings, each with whether its nodes can be filled."""
    drawn = (drawn_packing(Random(seed)) for seed in seeds(PACKINGS))
    return [(each, can_fill(*each)) for each in drawn]


def false_proofs(packings):
    """Return the packings whose nodes can be filled although the bound denies it."""
    return [each for each, is_fillable in packings if is_fillable and not filling.may_fill(*each)]


def test_the_bound_is_never_wrong(packings):
    """Where the bound finds room, no placement takes it."""
    assert sum(is_fillable for _, is_fillable in packings) > len(packings) / 4
    assert not false_proofs(packings)


def test_the_bound_is_close(packings):
    """The bound finds room in four of five packings that always leave some."""
    roomy = [each for each, is_fillable in packings if not is_fillable]

    assert len(roomy) > len(packings) / 4
    assert sum(not filling.may_fill(*each) for each in roomy) > 0.8 * len(roomy)


@pytest.mark.parametrize("name", ["_weigh_enough", "_are_enough"])
def test_a_bound_that_is_off_by_one_is_found(packings, monkeypatch, name):
    """The packings show a false proof if either half of the bound takes each gap to be larger by one."""
    half = getattr(filling, name)

    def with_larger_gaps(gaps, count, others):
        return half([{key: amount + 1 for key, amount in each.items()} for each in gaps], count, others)

    monkeypatch.setattr(filling, name, with_larger_gaps)

    assert false_proofs(packings)
