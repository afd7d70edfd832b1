"""Repeats the steps of a counterexample with other objects: pod a instead of pod c."""

from collections.abc import Iterator, Sequence
from typing import Any

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.checker.search.symmetry.renaming import is_one_of
from clusterproof.checker.search.walks.candidates import stem_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, text_of

MAX_IDS = 12
"""The number of ids that are tried for each id type."""


def renamed_examples(compiled: Compiled, example: Counterexample) -> Iterator[Sequence[StepName]]:
    """The steps with two ids of one type exchanged, so that earlier ids replace later ones."""
    stem = stem_of(example)
    instances = {(each.action, each.arguments): each for each in compiled.instances}
    for hint, ids in compiled.schema.universes.items():
        if hint in compiled.schema.ambiguous:
            continue
        listed = list(ids)[:MAX_IDS]
        used = [one for one in listed if any(one in _of_type(instance, hint) for instance, _ in stem)]
        for later in reversed(used):
            for earlier in listed[: listed.index(later)]:
                renamed = _exchanged(instances, stem, hint, earlier, later)
                if renamed is not None:
                    yield renamed


def _of_type(instance: Instance, hint: Any) -> list[Any]:
    """The arguments of an instance that are ids of this type."""
    if instance.action is None:
        return []
    hints = instance.action.parameters.values()
    return [argument for argument, of in zip(instance.arguments, hints, strict=True) if is_one_of(of, hint)]


def _exchanged(
    instances: dict[Any, Instance], stem: Sequence[StepName], hint: Any, one: Any, other: Any
) -> Sequence[StepName] | None:
    to = {one: other, other: one}
    texts = {text_of(one): text_of(other), text_of(other): text_of(one)}
    renamed: list[StepName] = []
    for instance, label in stem:
        target = instance
        if instance.action is not None:
            hints = instance.action.parameters.values()
            arguments = tuple(
                to.get(argument, argument) if is_one_of(of, hint) else argument
                for argument, of in zip(instance.arguments, hints, strict=True)
            )
            found = instances.get((instance.action, arguments))
            if found is None:
                return None
            target = found
        renamed.append((target, ", ".join(_renamed_choice(part, texts) for part in label.split(", "))))
    return renamed


def _renamed_choice(part: str, texts: dict[str, str]) -> str:
    name, equals, value = part.rpartition("=")
    return f"{name}{equals}{texts.get(value, value)}"
