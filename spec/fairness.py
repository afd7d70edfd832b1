"""Fairness: the promise that an action, or one of several, happens eventually."""

import enum
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.declared_action import DeclaredAction, DeclaredComponent
from clusterproof.docstrings import show_docstrings
from clusterproof.errors import SpecError


class Fairness(enum.Enum):
    """A promise that an action happens eventually, for each of its arguments. Any outcome of the action is enough."""

    WEAK = "weak"
    """An action that stays enabled is taken."""
    STRONG = "strong"
    """An action that is enabled again and again is taken."""

    def __call__(self, *actions: DeclaredAction | DeclaredComponent, each: Any = None) -> Promise:
        """Return one promise for several actions, for `System(fair=[...])`: one of them happens, with any arguments.

        Args:
            *actions: actions, but no faults. A component stands for all its actions.
            each: an id type. There is then one promise for each id that the actions take as an argument.
        """
        listed: list[Any] = []
        for given in actions:
            own: Any = getattr(given, "actions", None)
            listed += [given] if own is None else [action for action in own if not action.fault]
        for action in listed:
            if getattr(action, "fault", True):
                message = f"{self.value}({getattr(action, '__name__', action)}) is no promise.\n"
                raise SpecError(message + "  give it functions below @component.action, or components; no faults")
        if not listed:
            raise SpecError(f"{self.value}() promises nothing.\n  write e.g. {self.value}(send, receive)")
        return Promise(self, tuple(dict.fromkeys(listed)), each)


weak = Fairness.WEAK
"""Weak fairness: an action that stays enabled is taken eventually. In TLA+: `WF(A)`.

Write `@component.action(fair=weak)` for one action, which is then fair for each combination of its parameters.
`System(fair=[weak(a, b)])` promises only that one of several actions is taken, so a run that only ever takes `b` keeps
it. `weak(a, b, each=Node)` promises that for each node, and a component stands for all its actions.
"""

strong = Fairness.STRONG
"""Strong fairness: an action that is enabled again and again is taken eventually. In TLA+: `SF(A)`.

Write `@component.action(fair=strong)` for one action, which is then fair for each combination of its parameters.
`System(fair=[strong(a, b)])` promises only that one of several actions is taken.
"""

show_docstrings(globals(), "weak", "strong")


@frozen
class Promise:
    """A fairness condition for several actions together, as `weak(a, b)` and `strong(a, b)` return it."""

    fairness: Fairness
    actions: tuple[DeclaredAction, ...]
    each: Any = None
    """An id type, if there is one condition for each id."""


@frozen(kw_only=True)
class FairnessGroup:
    """Instances that share one fairness condition."""

    number: int
    """A number that no other group and no instance has."""
    fairness: Fairness
    members: frozenset[int]
    """The numbers of the instances."""
    text: str

    def __str__(self) -> str:
        return self.text
