"""The garbage collector: what happens to one object, and what the API server leaves to it after a DELETE."""

from collections.abc import Sequence

import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.kubernetes.upstream_callers import (
    Item,
    NamespacedOwnerOfClusterScopedObjectError,
    NotReadError,
    attempt_to_delete_item,
)

from clusterproof.models.kubernetes.decisions.deletion import (
    FOREGROUND_FINALIZER,
    ORPHAN_FINALIZER,
    PropagationPolicy,
    deletion_finalizers_for_garbage_collection,
)
from clusterproof.models.kubernetes.decisions.garbage_collector import (
    Action,
    Decision,
    Dependent,
    LiveObject,
    OwnerReference,
    ReferenceState,
    classify_reference,
    decide_by_references,
    process_deleting_dependents_item,
)

SOLID, DANGLING, WAITING = ReferenceState
BACKGROUND, FOREGROUND, ORPHAN = PropagationPolicy
OWNER = OwnerReference(uid="owner")
STORED = LiveObject(uid="me", owner_references=(OWNER,))


@pytest.mark.parametrize(
    ("owner", "expected"),
    [
        (None, DANGLING),
        (LiveObject(uid="another"), DANGLING),
        (LiveObject(uid="owner"), SOLID),
        (LiveObject(uid="owner", deleting=True), SOLID),
        (LiveObject(uid="owner", deleting=True, finalizers=(ORPHAN_FINALIZER,)), SOLID),
        (LiveObject(uid="owner", finalizers=(FOREGROUND_FINALIZER,)), SOLID),
        (LiveObject(uid="owner", deleting=True, finalizers=(FOREGROUND_FINALIZER,)), WAITING),
    ],
)
def test_an_owner_is_solid_until_it_is_gone_or_waits(owner: LiveObject | None, expected: ReferenceState) -> None:
    """An owner counts as existing until it is gone, or waits for its dependents in a foreground deletion."""
    assert classify_reference("owner", owner) is expected


@given(st.lists(st.sampled_from(ReferenceState), max_size=5), st.lists(st.just(Dependent()), max_size=2))
def test_a_solid_owner_keeps_its_dependents(states: Sequence[ReferenceState], dependents: list[Dependent]) -> None:
    """An object is deleted only if it has owners and none of them exists; otherwise references to missing owners are
    removed.
    """
    decision = decide_by_references(states, dependents)

    assert (decision.action is Action.DELETE) == (bool(states) and SOLID not in states)
    if decision.action is Action.PATCH:
        assert [state for i, state in enumerate(states) if i not in decision.removed_references] == [
            SOLID
        ] * states.count(SOLID)


@pytest.mark.parametrize(
    ("finalizers", "policy"),
    [((), BACKGROUND), ((ORPHAN_FINALIZER,), ORPHAN), ((FOREGROUND_FINALIZER,), FOREGROUND), (("other",), BACKGROUND)],
)
def test_a_finalizer_chooses_how_it_is_deleted(finalizers: tuple[str, ...], policy: PropagationPolicy) -> None:
    """An object without existing owners is deleted with the policy that its finalizers say."""
    assert decide_by_references([DANGLING], (), finalizers) == Decision(Action.DELETE, policy)


def test_foreground_deletion_goes_down_the_tree() -> None:
    """Dependents of an owner in a foreground deletion are also deleted in the foreground if they have dependents."""
    circle = Dependent(deleting_dependents=True)

    assert decide_by_references([WAITING]).propagation is BACKGROUND
    assert decide_by_references([WAITING], [Dependent()]) == Decision(Action.DELETE, FOREGROUND)
    assert decide_by_references([WAITING], [circle]) == Decision(Action.DELETE, FOREGROUND, unblock=True)


def test_a_foreground_deletion_waits_for_what_blocks_it() -> None:
    """A foreground deletion waits only for dependents with blockOwnerDeletion."""
    free, blocking = Dependent(blocks_owner=False), Dependent()

    assert process_deleting_dependents_item([free]).action is Action.REMOVE_FOREGROUND_FINALIZER
    assert process_deleting_dependents_item([free, blocking]).action is Action.ENQUEUE_DEPENDENTS


def not_read(_: OwnerReference) -> ReferenceState:
    """Raise the error for an API server that does not answer."""
    raise NotReadError


def unresolvable(_: OwnerReference) -> ReferenceState:
    """Raise the error for a cluster-scoped object with an owner in a namespace."""
    raise NamespacedOwnerOfClusterScopedObjectError


def unasked(*_: object) -> ReferenceState:
    """Fail the test, because nothing needs to be read."""
    raise AssertionError


def test_an_item_that_does_not_exist_is_told_to_the_graph() -> None:
    """An object that does not exist, or whose name belongs to another object, is reported to the graph without reading
    its owners.
    """
    for stored in (None, LiveObject(uid="another")):
        assert attempt_to_delete_item(Item(uid="me"), lambda s=stored: s, unasked).action is Action.VIRTUAL_DELETE_EVENT


def test_nothing_is_read_for_an_item_that_is_being_deleted() -> None:
    """For an object that is being deleted, nothing is read; in a foreground deletion, its dependents decide."""
    assert attempt_to_delete_item(Item(uid="me", deleting=True), unasked, unasked) == Decision(Action.NONE)

    waits = Item(uid="me", deleting=True, deleting_dependents=True, dependents=(Dependent(),))
    assert attempt_to_delete_item(waits, lambda: STORED, unasked).action is Action.ENQUEUE_DEPENDENTS


def test_nothing_is_deleted_on_a_guess() -> None:
    """If an owner cannot be read, the object is tried again; if it cannot be resolved, the object is never deleted."""
    item = Item(uid="me")

    assert attempt_to_delete_item(item, lambda: STORED, not_read) == Decision(Action.NONE, retry=True)
    assert attempt_to_delete_item(item, lambda: STORED, unresolvable) == Decision(Action.UNRESOLVABLE)
    assert attempt_to_delete_item(item, lambda: LiveObject(uid="me"), unasked) == Decision(Action.NONE)


# ---------------------------------------------------------------- DELETE


@pytest.mark.parametrize(
    ("policy", "finalizers", "after"),
    [
        (BACKGROUND, (), ()),
        (FOREGROUND, (), (FOREGROUND_FINALIZER,)),
        (ORPHAN, ("other",), ("other", ORPHAN_FINALIZER)),
        (BACKGROUND, (ORPHAN_FINALIZER, "other"), ("other",)),
        (FOREGROUND, (ORPHAN_FINALIZER,), (FOREGROUND_FINALIZER,)),
        (None, (FOREGROUND_FINALIZER,), (FOREGROUND_FINALIZER,)),
        (None, (ORPHAN_FINALIZER,), (ORPHAN_FINALIZER,)),
        (None, (), ()),
    ],
)
def test_a_policy_overrides_a_finalizer(
    policy: PropagationPolicy | None, finalizers: tuple[str, ...], after: tuple[str, ...]
) -> None:
    """The propagation policy of a request replaces that of the object's finalizers, and other finalizers stay."""
    assert deletion_finalizers_for_garbage_collection(finalizers, policy) == after
