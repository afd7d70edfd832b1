"""Turns the `actions:` of a request into the scope of the model, and describes them for the report.

The commands are defined in models/kubernetes/components/user_commands.py.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.checker.request.errors import UsageError, unknown
from clusterproof.checker.request.object_names import KINDS, name_among, the_object
from clusterproof.checker.request.request import ActionChoice
from clusterproof.models.kubernetes.components.command_parameters import Parameter
from clusterproof.models.kubernetes.components.user_commands import (
    API_KINDS,
    COMMANDS,
    MANIFESTS,
    SCALED,
    STEPS,
    Command,
    Step,
)
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.wording import series

Names = Mapping[str, Sequence[str]]
"""The names of the existing objects, by type: Deployment, node, worker..."""

IMMORTAL_NAMESPACES = ("default", "kube-public", "kube-system")
"""Namespaces that cannot be deleted. Source: apiserver/pkg/admission/plugin/namespace/lifecycle/admission.go"""


def user_actions(choices: Sequence[ActionChoice], known: Names, **drain_flags: bool) -> dict[str, Any]:
    """The actions as arguments of the model's Scope. Raises UsageError for unknown objects.

    drain_flags: as in the model's UserActions.
    """
    budgets: dict[str, int] = {}
    targets: dict[str, dict[str, bool]] = {}
    limits: dict[str, dict[Any, Any]] = {"drains": {}}
    for choice in choices:
        command = COMMANDS[choice.action]
        kind, name = _object_of(choice, command, known)
        step = _step_of(choice, command, kind)
        budgets[step.name] = budgets.get(step.name, 0) + choice.budget
        for limit in step.limits:
            if limit == "targets":
                only_if_down = targets.setdefault(step.action.name, {})
                only_if_down[name] = only_if_down.get(name, True) and choice.only_if_down
            else:
                allowed = limits.setdefault(limit, {})
                allowed[name] = _allowed(choice, step.parameter, allowed.get(name))
                if step.parameter is None and (wrong := command.refuses(name, allowed[name])):
                    raise UsageError.at(choice.place, f"{wrong}")
    arguments: dict[str, Any] = {
        **limits,
        "drains": tuple(limits["drains"]),
        "targets": {action: tuple(names) for action, names in targets.items() if "" not in names},
        "only_if_down": frozenset(
            (action, name) for action, names in targets.items() for name, only_if_down in names.items() if only_if_down
        ),
        **drain_flags,
    }
    return {"actions": budgets, "user_actions": UserActions(**arguments)}


def _allowed(choice: ActionChoice, parameter: Parameter | None, before: Any) -> Any:
    """Add the parameter values of a choice to the earlier ones. Without a parameter, add up the budgets."""
    if parameter is None:
        return (before or 0) + choice.budget
    try:
        values = parameter.values(getattr(choice, parameter.field))
    except ValueError as error:
        raise UsageError.at(choice.place, f"{parameter.name}: {error}") from None
    return tuple(dict.fromkeys((*(before or ()), *values)))


def _step_of(choice: ActionChoice, command: Command, kind: str) -> Step:
    """The step of the model for a command. Raises UsageError for a parameter that applies only to other kinds."""
    steps = [step for step in command.steps if step.kind == kind]
    given = [each for each in command.parameters if getattr(choice, each.field) not in each.defaults]
    for parameter in given:
        matching = next((step for step in steps if step.parameter is parameter), None)
        if matching is not None:
            return matching
        value = getattr(choice, parameter.field)
        what = parameter.name if isinstance(value, int) else f"{parameter.name}: {value}"
        others = " and ".join(f"{step.kind}s" for step in command.steps if step.parameter is parameter)
        raise UsageError.at(
            choice.place,
            f"{what} works only for {others}, and {choice.object_name} is not one; remove it to {parameter.without_it}",
        )
    return steps[0]


def _object_of(choice: ActionChoice, command: Command, known: Names) -> tuple[str, Any]:
    """The object of a command: its kind as in the table of commands, and its name."""
    about = tuple(dict.fromkeys(step.kind for step in command.steps))
    written = choice.object_name
    word, slash, name = written.partition("/")
    kind = KINDS.get(word.lower(), "")
    if about == (MANIFESTS,) or (command.any_object and not written):
        return about[0], written
    if about == (SCALED,):
        word, _, name = the_object(SCALED, written, known[SCALED], choice.place).partition("/")
        return SCALED, (KINDS[word], name)
    if about[0] not in API_KINDS:
        if written not in known[about[0]]:
            raise unknown(about[0], written, known[about[0]], choice.place)
        return about[0], written
    if (kind, choice.action) == ("Rollout", "rollout"):  # the model keeps it among the Deployments
        return "Deployment", name_among(kind, name, known[kind], choice.place)
    if kind not in about or not slash:
        allowed = series(about, "or")
        raise UsageError.at(choice.place, f"{written!r} is not a {allowed}; write for example deployment/NAME")
    return kind, name_among(kind, name, known[kind], choice.place) if kind in known else name


# ---------------------------------------------------------------- texts for the report


def action_objects(action: str, user_actions: UserActions) -> str:
    """Describe the objects that an action of the model may act on."""
    step = STEPS[action]
    if step.kind == MANIFESTS:
        return "the second manifests"
    allowed = getattr(user_actions, step.limits[-1])
    named = user_actions.targets.get(step.action.name, ("any",)) if "targets" in step.limits else allowed
    texts = []
    for name in named:
        text = name if isinstance(name, str) else "/".join(name)
        if step.parameter is not None and step.limits[-1] != "targets":
            text += step.parameter.report(allowed.get(name, ()))
        texts.append(f"{text} once it is down" if (step.action.name, name) in user_actions.only_if_down else text)
    if "drains" in step.limits and user_actions.upgrades:
        texts.append("any worker, which is then uncordoned")
    return "; ".join(texts) + (_drain_flags(user_actions) if "drains" in step.limits else "")


def _drain_flags(user_actions: UserActions) -> str:
    """The flags of `kubectl drain`, and the missing ones that some nodes need."""
    flags = user_actions.drain_flags
    given, missing = ([flag for flag in flags if flags[flag] is wanted] for wanted in (True, False))
    return (f" with {' '.join(given)}" if given else "") + (f" without {' '.join(missing)}" if missing else "")
