"""Runs a function without showing it the names of some ids.

In place of each id, the function gets a token that it can compare, look up, store and pass to a helper. Any other use
of a token, or a lookup by one of the names, ends the run. So a run that finishes would be the same under all other
names, provided that the ids are listed in the same order. Whatever this file does not know must end the run, too.
"""

from collections.abc import Callable, ItemsView, Iterator, Mapping, Sequence, ValuesView
from functools import partial
from typing import Any, NoReturn, cast

from attrs import Factory

from clusterproof.checker.search.symmetry.id_types import id_types_in
from clusterproof.data_classes import define
from clusterproof.equal_names import MaskedState
from clusterproof.runtime.evaluation import Evaluator
from clusterproof.runtime.recorder import current_recorder
from clusterproof.runtime.shapes import Shape
from clusterproof.state_class import View, node_of


class NameNeeded(BaseException):
    """The function may need the name of an id. A BaseException, so that `except Exception` cannot swallow it."""


@define(eq=False)
class Masks:
    """The tokens of one run, and what the function has done with them."""

    hint: Any
    """The type of the hidden ids."""
    class_of: Mapping[str, int]
    """The number of the class of each hidden id."""
    places: Mapping[Shape, Any]
    """The places of the state with such ids in or below them, each with its type if it is a scalar."""
    order: Sequence[str] = ()
    """The ids that are listed first in their classes."""
    listed: set[str] = Factory(set)
    """The ids whose order the function could see."""
    is_refused: bool = False
    """Whether NameNeeded was raised, which a bare `except:` may have caught."""
    _tokens: dict[str, _Token] = Factory(dict)

    def refuse(self) -> NoReturn:
        """End the run."""
        self.is_refused = True
        raise NameNeeded

    def refuse_new_ids(self) -> None:
        """End the run if a helper has added an object, because its place in a listing depends on the free names."""
        if (recorder := current_recorder()) is not None and recorder.needs_id:
            self.refuse()

    def hide(self, value: Any) -> Any:
        """A view, an id or a tuple of ids as the function gets it."""
        if isinstance(value, View):
            shape = node_of(value).shape
            mask = _Record if shape.kind == "object" else _Collection
            return mask(self, value) if shape in self.places else value
        if type(value) is tuple:
            return tuple(map(self.hide, value))
        if isinstance(value, str) and value in self.class_of:
            return self._tokens.setdefault(value, _Token(self, value))
        return value

    def reveal(self, value: Any) -> Any:
        """A value from the function, with names for its tokens. A hidden name is refused, as no renaming changes it."""
        if type(value) is _Token:
            return value.hidden_name
        if type(value) is tuple:
            return tuple(map(self.reveal, value))
        if not (value is None or isinstance(value, str | int)) or value in self.class_of:
            self.refuse()
        return value

    def listing(self, ids: Sequence[str]) -> tuple[Any, ...]:
        """The tokens of some ids, in which those of each class take each other's places as `order` says."""
        self.refuse_new_ids()
        hidden = [each for each in ids if each in self.class_of]
        self.listed.update(hidden)
        rank = {each: number for number, each in enumerate(dict.fromkeys([*self.order, *hidden]))}
        numbers = [self.class_of[each] for each in hidden]
        reordered = iter(sorted(hidden, key=lambda each: (numbers.index(self.class_of[each]), rank[each])))
        return tuple(self.hide(next(reordered)) if each in self.class_of else each for each in ids)

    def holds_only_ids(self, hint: Any) -> bool:
        """Whether every text in a value of this type is an id, so that `hide` finds just what a renaming changes."""
        several = tuple.__class_getitem__((self.hint, ...))
        return hint in (self.hint, self.hint | None, several, several | None)


@define(eq=False)
class MaskedEvaluator(Evaluator):
    """Calls functions with masked arguments. Every hidden name among these must have the type of the ids."""

    masks: Any = None

    def _called(self, function: Callable[..., Any]) -> Callable[..., Any]:
        return lambda *arguments: function(*map(self.masks.hide, arguments))


class _Opaque:
    """Refuses what Python would answer for any object, or with an error that the function might catch."""

    _masks: Masks

    def _refuse(self, *_: Any) -> Any:
        self._masks.refuse()

    __hash__ = __repr__ = __format__ = __reduce_ex__ = __eq__ = __lt__ = __le__ = __gt__ = __ge__ = _refuse
    __add__ = __radd__ = __mul__ = __mod__ = __setitem__ = __delitem__ = _refuse


class _Token(_Opaque):
    """An id without its name. It is no real `str`, because compiled code such as `re` would read one unnoticed."""

    def __init__(self, masks: Masks, name: str) -> None:
        self._masks, self.hidden_name = masks, name

    __class__ = property(lambda _: str)  # for `isinstance`
    __hash__ = __len__ = __iter__ = __getitem__ = __contains__ = _Opaque._refuse  # noqa: SLF001  (its base)

    def __bool__(self) -> bool:
        return True

    def __eq__(self, other: object) -> bool:
        return bool(self.hidden_name == self._masks.reveal(other))

    def __getattr__(self, name: str) -> Any:
        return self._refuse() if hasattr(str, name) else getattr("", name)

    def __repr__(self) -> str:
        """Only the label of a choice may show the name, because the function cannot read it."""
        recorder = current_recorder()
        return self.hidden_name if recorder is not None and recorder.prints_paths else self._masks.refuse()


class _Mask(_Opaque):
    """A view with hidden ids in or below it."""

    _view: Any
    _shape: Shape

    def __init__(self, masks: Masks, view: Any) -> None:
        vars(self).update(_masks=masks, _view=view, _shape=node_of(view).shape)

    __class__ = property(lambda self: self._view.__class__)

    def _part(self, key: Any, value: Any) -> Any:
        """A field or an entry as the function gets it."""
        child, masks = self._shape.children[key], self._masks
        if child not in masks.places:
            return value
        if child.kind == "scalar" and not masks.holds_only_ids(masks.places[child]):
            masks.refuse()
        return masks.hide(value)


class _Record(_Mask, MaskedState):
    def __getattr__(self, name: str) -> Any:
        return self._part(name, getattr(self._view, name)) if name in self._shape.children else self._refuse()

    def __setattr__(self, name: str, value: Any) -> None:
        child, masks = self._shape.children.get(name), self._masks
        if child is None or (child in masks.places and not masks.holds_only_ids(masks.places[child])):
            masks.refuse()
        setattr(self._view, name, masks.reveal(value) if child in masks.places else value)

    def call_helper(self, helper: partial[Any], hint: Any, *, lists_ids: bool) -> Any:
        masks = self._masks
        if hint is not masks.hint:
            masks.refuse()
        keywords = {name: masks.reveal(value) for name, value in helper.keywords.items()}
        result = helper.func(self._view, *masks.reveal(helper.args), **keywords)
        return masks.listing(result) if lists_ids else result


class _Collection(_Mask):
    def __getattr__(self, name: str) -> Any:
        return self._refuse()

    def _has_hidden_keys(self) -> bool:
        hint, key_type = self._masks.hint, self._shape.key_type
        if key_type is not hint and hint in id_types_in(key_type):
            self._refuse()
        return key_type is hint

    def _key(self, key: Any) -> Any:
        return self._masks.reveal(key) if self._has_hidden_keys() else key

    def __contains__(self, key: Any) -> bool:
        return self._key(key) in self._view

    def __getitem__(self, key: Any) -> Any:
        key = self._key(key)
        return self._part(key, self._view[key])

    def __len__(self) -> int:
        return len(self._view)

    def __iter__(self) -> Iterator[Any]:
        if not self._has_hidden_keys():
            yield from self._view
            return
        for key in self._masks.listing([*iter(self._view)]):
            if key in self:  # as in a view, an id that was deleted during the loop is skipped
                yield key
                self._masks.refuse_new_ids()

    def get(self, key: Any, default: Any = None) -> Any:
        return self[key] if key in self else default

    def items(self) -> ItemsView[Any, Any]:
        return ItemsView(cast("Any", self))

    def values(self) -> ValuesView[Any]:
        return ValuesView(cast("Any", self))
