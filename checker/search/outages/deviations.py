"""Compares the actions that a test has replaced or removed with the built-in ones, in the states of one run."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product
from typing import Any

from clusterproof.checker.results.trace import Change
from clusterproof.checker.search.replay.differences import Differences
from clusterproof.components import Action
from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.schema import patch

Effect = tuple[Change, ...]


@frozen(kw_only=True)
class Omission:
    """A step that the built-in action would have to take."""

    action: Action[Any]
    effect: Effect
    is_removed: bool


class Originals:
    """The built-in actions that the components of a system no longer have."""

    def __init__(self, differences: Differences) -> None:
        self._differences = differences
        self._compiled = differences.compiled
        components = self._compiled.system.components
        names = {each.name for each in components}
        self._present = {str(action): action for each in components for action in each.actions}
        built_in = {str(action): action for each in COMPONENTS if each.name in names for action in each.actions}
        kept = self._present.keys() - {str(each.action) for each in self._compiled.instances if each.is_own}
        self._originals = {name: action for name, action in built_in.items() if name not in kept}

    def is_replaced(self, step: Instance) -> bool:
        """Whether the action of a step takes the place of a built-in one."""
        return str(step.action) in self._originals

    def instead_of(self, step: Instance, before: str, after: str) -> list[Effect] | None:
        """What the built-in action could do instead of a step; None unless the step is known to differ from that."""
        if not self.is_replaced(step):
            return None
        effects = self._effects(self._originals[str(step.action)], step.arguments, before)
        return None if effects is None or self._differences.between(before, after) in effects else effects

    def omissions(self, rows: Sequence[str], *, is_endless: bool) -> Iterator[Omission]:
        """The steps that are missing in all of some rows, in which the run stays for ever, or else lets time pass."""
        for name, original in self._originals.items():
            own = self._present.get(name)
            is_due = original.fairness is not None if is_endless else original.urgent
            if not is_due:
                continue
            for arguments in product(*(self._compiled.domain(hint, name) for hint in original.parameters.values())):
                effects = [self._first_effect(original, arguments, row) for row in rows]
                if all(effects) and not (own and any(self._first_effect(own, arguments, row) for row in rows)):
                    yield Omission(action=original, effect=effects[0], is_removed=own is None)

    def _first_effect(self, action: Action[Any], arguments: tuple[Any, ...], row: str) -> Effect:
        return next(filter(None, self._effects(action, arguments, row) or ()), ())

    def _effects(self, action: Action[Any], arguments: tuple[Any, ...], row: str) -> list[Effect] | None:
        """The changes of each outcome as traces show them, so a forgotten resourceVersion makes no difference."""
        try:
            outcomes = self._compiled.evaluator.run_action(action, arguments, row, str(action)).outcomes
        except (SpecError, UserCodeError):  # a built-in action need not cope with what a wrong one has left
            return None
        return [self._differences.between(row, patch(row, each.writes)) for each in outcomes]
