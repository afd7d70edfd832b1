"""Finds the calls that match an event, and rejects names that the specification does not have."""

from collections.abc import Iterable, Mapping
from typing import Any

from clusterproof.checker.logs.events import NOT_LOGGED, Event
from clusterproof.checker.logs.values import fits, key_names
from clusterproof.checker.request.errors import UsageError, inside, unknown
from clusterproof.components import Action
from clusterproof.runtime.instances import text_of
from clusterproof.runtime.shapes import Shape, ids_text
from clusterproof.stepping import Call, Machine

MAX_REMEMBERED = 10_000


class Names:
    """The actions, arguments and fields of a machine. Errors are UsageErrors, which begin with the given place."""

    def __init__(self, machine: Machine[Any]) -> None:
        self._machine = machine
        self._schema = machine.initial[0].tables.compiled.schema
        self._known: dict[tuple[str | None, str], tuple[Call, ...]] = {}

    def of_action(self, action: Action[Any] | str, place: str) -> list[Call]:
        """All calls of an action."""
        name = action.replace("-", "_") if isinstance(action, str) else None
        calls = self._machine.calls()
        found = [each for each in calls if action is each.action or name in (each.name, _full_name(each))]
        if found:
            return found
        excluded = [each for each, budget in self._machine.system.budgets.items() if budget == 0]
        if any(action is each or name in (each.name, str(each)) for each in excluded):
            raise UsageError.at(place, f"`budgets` allows {action} 0 times, so it never happens; raise that number")
        raise unknown("action", str(action), (each.name for each in calls), place)

    def of_event(self, event: Event, place: str = "") -> tuple[Call, ...]:
        """The calls that have the action and the arguments of an event."""
        key = event.action, repr(event.args)
        if key not in self._known:
            if len(self._known) >= MAX_REMEMBERED:
                self._known.clear()
            self._known[key] = self._matching(event, place or f"line {event.line}")
        if event.action is None and event.ok and event.result not in (NOT_LOGGED, None):
            return tuple(call for call in self._known[key] if call.action and call.action.has_result)
        return self._known[key]

    def takes(self, action: str | None, name: str, place: str) -> bool:
        """Whether an action, or any action, has this parameter."""
        calls = self._machine.calls() if action is None else self.of_action(action, place)
        return any(name in call.args for call in calls)

    def check(self, event: Event, place: str) -> None:
        """Refuse an event with an unknown action, argument or field."""
        self.of_event(event, place)
        self._check_fields(self._schema.root, event.after, inside(place, ": after"))

    def _matching(self, event: Event, place: str) -> tuple[Call, ...]:
        calls = self._machine.calls() if event.action is None else self.of_action(event.action, place)
        whose = event.action or "any action"
        for key, logged in event.args.items() if isinstance(event.args, Mapping) else enumerate(event.args):
            values = [(call, value) for call in calls for name, value in _arguments(call) if name == key]
            if not values and isinstance(key, int):
                raise UsageError.at(place, f"{len(event.args)} arguments are too many for {whose}")
            if not values:
                raise unknown(
                    "argument", str(key), (name for call in calls for name in call.args), inside(place, f": {whose}")
                )
            calls = [call for call, value in values if fits(value, logged)]
            if not calls:
                known = ids_text(dict.fromkeys(repr(v) if isinstance(v, str) else text_of(v) for _, v in values))
                named = [*values[0][0].args][key] if isinstance(key, int) else key
                raise UsageError.at(
                    place,
                    f"the argument {named} of {whose} is {logged!r}, but the specification has only {known}; "
                    "add the value there, or translate it with --parse",
                )
        return tuple(calls)

    def _check_fields(self, shape: Shape, logged: Any, place: str) -> None:
        if shape.kind == "scalar" and self._schema.slots[shape.slot].role in ("serial", "held serial"):
            raise UsageError.at(place, f"{shape.path} is a serial number, which has only an order; leave it out")
        if shape.kind in ("scalar", "set") or not isinstance(logged, Mapping):
            return
        children = {name: child for key, child in shape.children.items() for name in key_names(key)}
        for key, inner in logged.items():
            if text_of(key) not in children:
                kind = "field" if shape.kind == "object" else "id"
                raise unknown(kind, text_of(key), children, inside(place, f".{shape.path}") if shape.path else place)
            self._check_fields(children[text_of(key)], inner, place)


def _full_name(call: Call) -> str:
    return str(call.action).replace("-", "_")


def _arguments(call: Call) -> Iterable[tuple[str | int, Any]]:
    """The arguments by name, and by position."""
    return (*call.args.items(), *enumerate(call.args.values()))
