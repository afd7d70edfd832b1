"""Validation rules that fields of many kinds share."""

import re
from collections.abc import Callable, Hashable, Iterable, Sequence

from clusterproof.models.kubernetes.api import IntOrPercent
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.fields import INT32_MAX, Fields, did_you_mean

_PERCENT = re.compile(r"0*([0-9]{1,18})%", re.ASCII)


def at_most_one_of(fields: Fields, names: Sequence[str]) -> str | None:
    """The name of the one field that is set among mutually exclusive fields; None if none is set."""
    given = [name for name in names if fields.has(name)]
    if len(given) > 1:
        fields.fail(given[1], f"may not be given together with {given[0]}; remove one")
    return given[0] if given else None


def one_of(fields: Fields, names: Sequence[str]) -> str:
    """The name of the one field that is set among mutually exclusive fields. One must be set."""
    given = at_most_one_of(fields, names)
    if given is not None:
        return given
    for name in fields.names():
        if hint := did_you_mean(name, names):
            fields.fail(name, f"Kubernetes has no such field here{hint}")
    raise fields.error(f"needs one of {', '.join(names)}; write one")


def refuse_repeats(items: Iterable[tuple[Fields, Hashable]], name: str) -> None:
    """Refuse the second item with the same value. name: the field that the error is about."""
    first: dict[Hashable, Fields] = {}
    for fields, value in items:
        other = first.setdefault(value, fields)
        if other is not fields:
            message = f"{quoted(value)} is given twice, first on line {other.line_of(name)}; change or remove one"
            fields.fail(name, message)


def unless_disabled[Value](fields: Fields, read: Callable[[], Value]) -> Value | None:
    """Read a field behind a feature gate. An invalid value is only a warning, because some versions drop the field."""
    try:
        return read()
    except ManifestError as error:
        remark = f"is ignored, and some versions of Kubernetes refuse it: it {error.message}"
        fields.document.warn(error.line, error.field, remark, may_be_refused=True)
        return None


def read_count_or_percent(fields: Fields, name: str, *, percent_maximum: int | None = 100) -> IntOrPercent | None:
    """A number from 0, or a percentage.

    Source: pkg/apis/apps/validation/validation.go (ValidatePositiveIntOrPercent, IsNotMoreThan100Percent)
    """
    value = fields.integer_or_text(name, 'a number or a percentage such as "25%"')
    if not isinstance(value, str):
        if value is not None and not 0 <= value <= INT32_MAX:
            fields.fail(name, f"is {str(value)[:40]}; write a number of at least 0")
        return value
    match = _PERCENT.fullmatch(value)
    if match is None:
        fields.fail(name, f'is {quoted(value)}; write a number such as 1 or a percentage such as "25%"')
    if percent_maximum is not None and int(match[1]) > percent_maximum:
        fields.fail(name, f"is {quoted(value)}; write at most {percent_maximum}%")
    return f"{match[1]}%"
