"""Which component did what to which object in a counterexample of a cluster, and whether that is the user's code."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from clusterproof.checker.render.phrases import SAFETY_KINDS
from clusterproof.checker.results.trace import Change
from clusterproof.checker.search.outages.deviations import Effect, Originals
from clusterproof.checker.search.replay.differences import Differences
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.runtime.instances import Instance
from clusterproof.wording import counted, dashed, series

MAX_CHANGES = 2


class Blame:
    """Finds the guilty steps. A step is known by the position of the row after it."""

    def __init__(
        self, differences: Differences, found: Counterexample, shown: Sequence[int], focus: Collection[str]
    ) -> None:
        self._differences = differences
        self._originals = Originals(differences)
        self._rows = found.path.rows
        self._steps = {at: step for at, (step, _) in enumerate(found.path.steps, start=1)}
        self._shown = shown
        self._focus = focus
        self._is_safety = found.instance.prop.kind in SAFETY_KINDS
        self._is_own_goal = not (self._is_safety or is_built_in(found.instance.prop.function))
        last = len(self._steps)
        self._settled = last if found.loop_from is None else found.loop_from
        self._breaking = last if self._is_safety and last and self._steps[last].action else None

    def sentences(self) -> tuple[tuple[str, ...], bool]:
        """See `Why.blame` and `Why.is_own`."""
        guilty = {at for at in (self._own_step(), self._breaking) if at is not None}
        omission = self._omission()
        is_own = bool(omission) or any(self._steps[at].is_own for at in guilty)
        sentences = (*map(self._sentence, sorted(guilty)), *filter(None, [omission]))
        return sentences or self._never_undone(), is_own

    def _never_undone(self) -> tuple[str, ...]:
        """The last own step whose change to an object of an own goal lasts. The cause may still lie in Kubernetes."""
        for at, step in reversed(self._steps.items()) if self._is_own_goal else ():
            if step.is_own and not step.fault and not self._originals.is_replaced(step):
                lasting = tuple(each for each in self._effect(at) if each.object_name in self._focus)
                for row in self._rows[at + 1 :] if lasting else ():
                    since = self._differences.between(self._rows[at - 1], row)
                    lasting = tuple(each for each in lasting if each in since)
                if lasting:
                    number = self._shown.index(at) + 1
                    return (f"In step {number}, {_actor(step)} {self._deeds(lasting)}. No later step undoes that.",)
        return ()

    def _own_step(self) -> int | None:
        """The last own step that differs from the built-in action, or else that changes an object of the claim.

        A cluster should recover from a fault, and from what an added component does only a few times. So these
        steps are not to blame for a run that never recovers.
        """
        own = [at for at, step in self._steps.items() if step.is_own and not step.fault]
        if wrong := [at for at in own if self._instead(at) is not None]:
            return max(wrong, key=lambda at: (at == self._breaking or self._is_in_focus(at), at))
        if self._breaking in own:
            return self._breaking
        added = (at for at in own if not self._originals.is_replaced(self._steps[at]) and self._is_in_focus(at))
        return max((at for at in added if self._is_safety or at > self._settled), default=None)

    def _omission(self) -> str:
        """The sentence on a built-in step that is missing at the end, or else where time passes; empty if none is."""
        waits = [at for at, step in reversed(self._steps.items()) if step.action is None]
        places = [] if self._is_safety else [("In the end", self._rows[self._settled :], True)]
        if self._breaking is None or not self._steps[self._breaking].is_own:
            places += ((self._before(at), self._rows[at - 1 : at], False) for at in waits)
        for when, rows, is_endless in places:
            if missing := next(self._originals.omissions(rows, is_endless=is_endless), None):
                but = "you have removed it" if missing.is_removed else "yours does nothing"
                return f"{when}, the built-in {missing.action} would have {self._deeds(missing.effect)}, but {but}."
        return ""

    def _before(self, at: int) -> str:
        number = sum(each < at for each in self._shown)
        return f"After step {number}" if number else "At the start"

    def _sentence(self, at: int) -> str:
        number, effect = self._shown.index(at) + 1, self._effect(at)
        start = f"Step {number} breaks it:" if at == self._breaking else f"In step {number},"
        who, instead = _actor(self._steps[at]), self._instead(at)
        if instead is None:
            return f"{start} {who} {self._deeds(effect)}."
        nearest = min(instead, key=lambda other: len({*other} ^ {*effect}), default=())
        common = {*nearest} & {*effect}
        if common and common == {*nearest} != {*effect}:
            further = tuple(each for each in effect if each not in common)
            return f"{start} {who} did what the built-in action does, but also {self._deeds(further)}."
        built_in = self._deeds(nearest, common)
        return f"{start} {who} {self._deeds(effect, common)}. The built-in action would have {built_in}."

    def _deeds(self, effect: Effect, common: Collection[Change] = ()) -> str:
        """What a step did. Of too many changes, those stay that set it apart, and then those that the claim reads."""
        without_label = [each for each in effect if each.path != ".at"]  # every step of a process moves its label
        ranked = sorted(without_label or effect, key=lambda each: (each in common, each.object_name not in self._focus))
        deeds = [*map(_deed, ranked[:MAX_CHANGES])]
        if rest := ranked[MAX_CHANGES:]:
            deeds.append(f"made {counted(len(rest), 'more change')}")
        return series(deeds) if deeds else "changed nothing"

    def _effect(self, at: int) -> Effect:
        return self._differences.between(self._rows[at - 1], self._rows[at])

    def _instead(self, at: int) -> list[Effect] | None:
        return self._originals.instead_of(self._steps[at], self._rows[at - 1], self._rows[at])

    def _is_in_focus(self, at: int) -> bool:
        return any(each.object_name in self._focus for each in self._effect(at))


def _actor(step: Instance) -> str:
    if step.fault:
        return f"{'your' if step.is_own else 'the'} fault {dashed(step.name)}"
    return f"{'your ' if step.is_own else ''}{step.lane}.{step.name}"


def _deed(change: Change) -> str:
    """Such as `set .spec.nodeName of Pod/web-a to n1`. Each verb also fits after "would have"."""
    name, path = change.object_name, change.path.strip()
    name = f"the {name}" if " " in name.partition("/")[0] else name
    place = f"{path} of {name}" if path else name
    if change.before is None:
        return f"added {change.after} to {place}" if path else f"created {name}"
    if change.after is None:
        return f"removed {change.before} from {place}" if path else f"removed {name}"
    if not change.after:
        return f"cleared {place}" if change.before else f"changed {place}"
    return f"deleted {name}" if path == ".metadata.deletionTimestamp" else f"set {place} to {change.after}"
