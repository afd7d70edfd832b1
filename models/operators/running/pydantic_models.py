"""Lets the models of pydantic accept invented answers, which have every field and every type."""

from collections.abc import Callable, Mapping
from functools import wraps
from typing import Any

from clusterproof.models.operators.running.anything import ANYTHING, is_invented, parsed_invention
from clusterproof.models.operators.transports.interception import patch_on_import


def _patch_models(main: Any) -> None:
    model = main.BaseModel
    real_init = model.__init__

    @wraps(real_init)
    def init(self: Any, /, **given: object) -> None:
        try:
            real_init(self, **given)
        except ValueError as error:
            self.__setstate__(_unvalidated(type(self), given, error).__getstate__())

    model.__init__ = init
    for name in ("model_validate", "model_validate_json", "parse_obj"):
        if name in vars(model):
            setattr(model, name, classmethod(_accepting_inventions(vars(model)[name].__func__)))


def _accepting_inventions(validate: Callable[..., object]) -> Callable[..., object]:
    @wraps(validate)
    def accepting(cls: Any, *arguments: object, **options: object) -> object:
        given = arguments[0] if arguments else None
        if is_invented(given) or parsed_invention(given) is not None:
            fields = cls.model_fields if hasattr(cls, "model_fields") else cls.__fields__
            return _constructed(cls, dict.fromkeys(fields, ANYTHING))
        try:
            return validate(cls, *arguments, **options)
        except ValueError as error:
            return _unvalidated(cls, given, error)

    return accepting


def _unvalidated(cls: Any, given: object, error: Exception) -> Any:
    """A model for values that are all invented. Real ones need their conversions, so with them the error stays."""
    if not (isinstance(given, Mapping) and given and all(map(is_invented, given.values()))):
        raise error
    refused = (each for each in getattr(error, "errors", list)() if each["loc"])
    if any(each["loc"][0] not in given or "extra" in each["type"] for each in refused):
        raise error  # the operator has forgotten or misspelt a field
    return _constructed(cls, given)


def _constructed(cls: Any, given: Mapping[Any, object]) -> Any:
    return getattr(cls, "model_construct" if hasattr(cls, "model_construct") else "construct")(**given)


patch_on_import("pydantic.main", _patch_models)
