"""Finds what deleted objects leave behind: all that exists only because of them, and was made for no living object."""

import json
import re
from collections import Counter
from functools import cached_property

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.api_server import Key, Stored
from clusterproof.models.operators.model import UserCommand
from clusterproof.models.operators.oracle.comparable_state import OLD_CONFIGURATION, body_of, comparable_state, may_stay
from clusterproof.models.operators.oracle.ends import Ends
from clusterproof.models.operators.oracle.fault_free import Plan
from clusterproof.models.operators.oracle.patterns import Difference, differences
from clusterproof.models.operators.steps.environment import target_of
from clusterproof.models.operators.steps.requests import changes
from clusterproof.models.operators.world import World, find_object, is_being_deleted

CLAIM = "PersistentVolumeClaim/"
_RECORDS = (("status",), (OLD_CONFIGURATION,))


@define(eq=False, slots=False)
class Leftovers:
    """Compares worlds at rest with runs in which the deleted objects never existed."""

    ends: Ends
    _found: dict[object, list[Difference]] = field(factory=dict)

    def of(self, w: World) -> list[Difference]:
        """The objects, entries and changed values that the deleted objects have left in a world."""
        key = w.objects, w.outside, w.done, w.old_configurations
        if key not in self._found:
            plan = self._plan_without_deleted(w)
            self._found[key] = self._extra(w, plan) if plan.skipped else []
        return self._found[key]

    @cached_property
    def made_for(self) -> dict[str, str]:
        """For each object that the operator creates in the reference run, the object whose task did so first."""
        m, run = self.ends.model, self.ends.reference_run
        run.rest_after(len(m.script))
        return {
            m.title(key): m.title(move.task.key)
            for before, move in reversed([*run.steps()])
            if move.task and move.task.key[0]
            for key, old, _ in changes(before.objects, move.world.objects)
            if old is None
        }

    @cached_property
    def _polled(self) -> set[str]:
        """The resources that an operator reads if it has only background tasks. That is its way to watch them."""
        m, run = self.ends.model, self.ends.reference_run
        if not m.only_polls:
            return set()
        run.rest_after(len(m.script))
        kinds = (m.target(each.request).kind for move in run.moves if move.task for each in move.exchanges)
        return {each.resource for each in kinds if each}

    @cached_property
    def _rewritten(self) -> set[str]:
        """The objects from which the reference run removes the name of a deleted one. They are meant to stay."""
        m, run = self.ends.model, self.ends.reference_run
        run.rest_after(len(m.script))
        return {
            m.title(key)
            for before, move in run.steps()
            if move.task and _is_going(find_object(before.objects, move.task.key)) and move.task.key[0]
            for key, old, new in changes(before.objects, move.world.objects)
            if old and new and self._mentions(old, move.task.key[2]) and not self._mentions(new, move.task.key[2])
        }

    def _mentions(self, stored: Stored, name: str) -> bool:
        """Whether the content of an object has a name."""
        body = body_of(self.ends.model, stored)
        body["metadata"] |= {"name": "", "namespace": ""}
        return _has_name(json.dumps(body).replace("\\n", " "), name)

    def _plan_without_deleted(self, w: World) -> Plan:
        """A run without the deleted objects. The operator cannot clean up after one whose kind it does not watch."""
        m, skipped, absent = self.ends.model, set[int](), set[Key]()

        def is_removed(key: Key, by: UserCommand) -> bool:
            is_inside = by.key[0] == "namespaces" and key[1] == by.name
            return (m.operator.watches(key[0]) or key[0] in self._polled) and (is_inside or by.targets(key))

        for done, command in enumerate(m.script[: w.done]):
            if command.verb != "delete" or command.body["propagationPolicy"] == "Orphan":
                continue
            is_recreated = any(each.verb == "apply" and each.targets(command.key) for each in m.script[done : w.done])
            earlier = [at for at in range(done) if is_removed(m.script[at].key, command)]
            existing = [each.key for each in m.start.objects if is_removed(each.key, command)]
            is_the_users = existing or any(m.script[at].verb == "apply" for at in earlier)
            if is_the_users and (is_recreated or target_of(w, command) is None):
                skipped.update([*earlier, done])
                absent.update(existing)
        return Plan(skipped=frozenset(skipped), absent=frozenset(absent))

    def _extra(self, w: World, plan: Plan) -> list[Difference]:
        m = self.ends.model
        end = self.ends.required_end(plan, w.done, "a cluster without the deleted objects")
        things, statuses = comparable_state(m, w)
        differing = self.ends.blind_spots.differences(end.things, things) if end else []
        services = {each.title for each in m.services}
        extra = [
            each
            for each in differing
            if each.actual is not None
            and (each.path[0] in services or not (each.path[1:2] in _RECORDS or self._is_emptied(w, each)))
        ]
        kept = self._kept_objects(w, {each.path[0] for each in extra if len(each.path) == 1})
        # A living object's entry, such as a port, may have another name because the deleted object came first.
        added = Counter(_siblings(each) for each in extra if each.expected is None and each.path[0] not in kept)
        surplus = added - Counter(_siblings(each) for each in differing if each.actual is None)
        left = [e for e in extra if e.path[0] not in kept and (e.expected is not None or surplus[_siblings(e)])]
        others = [*differing, *(differences(end.statuses, statuses) if end else ())]
        self.ends.blind_spots.excuse(
            (e for e in others if e not in left and not may_stay(m, e.path)), "after a deletion"
        )
        return [each for each in left if not may_stay(m, each.path)]

    def _is_emptied(self, w: World, extra: Difference) -> bool:
        """Whether a field of an object has only lost its last entry. One that is named after a deleted object stays."""
        deleted = (each.name for each in self.ends.model.script[: w.done] if each.verb == "delete")
        is_empty = extra.expected is None and extra.actual in ("[]", "{}")
        return is_empty and not any(_has_name(extra.path[-1], each) for each in deleted)

    def _kept_objects(self, w: World, extra: set[str]) -> set[str]:
        """The extra objects of a living one, shared ones, and the claims of StatefulSets, which outlive them."""
        m = self.ends.model
        present = {m.title(each.key): each for each in w.objects}
        by_uid = {m.uid_in(each.text): title for title, each in present.items()}
        by_the_operator = {m.title(key) for key, _ in w.implicit_owners}
        deleted = [each for each in m.script[: w.done] if each.verb == "delete"]  # a namesake may exist again

        def origins(title: str) -> list[str]:
            """An object that is named after a deleted one belongs to that, whatever its owner is."""
            is_named = title in self.made_for and any(_has_name(present[title].name, each.name) for each in deleted)
            owners = () if is_named else present[title].body()["metadata"].get("ownerReferences", ())
            return [self.made_for.get(title, ""), *(by_uid.get(each["uid"], "") for each in owners)]

        living = {title for title, each in present.items() if not any(one.targets(each.key) for one in deleted)} - extra
        while more := {each for each in (extra & {*present}) - living if living.intersection(origins(each))}:
            living |= more
        shared = {
            e for e in extra & self._rewritten if not any(self._mentions(present[e], one.name) for one in deleted)
        }
        return shared | (extra & living) | {each for each in extra - by_the_operator if each.startswith(CLAIM)}


def _has_name(text: str, name: str) -> bool:
    """Whether a text has a name as a word, also in a spelling such as MY_DB."""
    words = "[-_.]".join(map(re.escape, re.split("[-_.]", name)))
    return bool(re.search(rf"(?<![a-z0-9]){words}(?![a-z0-9])", text, re.IGNORECASE))


def _is_going(stored: Stored | None) -> bool:
    return stored is None or is_being_deleted(stored)


def _siblings(difference: Difference) -> tuple[str, ...]:
    """The path that an entry shares with the others in its dict, or an object with the others of its kind."""
    return difference.path[:-1] or (difference.path[0].partition("/")[0],)
