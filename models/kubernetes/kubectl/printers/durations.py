"""Durations as people read them.

Source: staging/src/k8s.io/apimachinery/pkg/util/duration/duration.go, pkg/printers/internalversion/printers.go
"""

from datetime import datetime

UNKNOWN = "<unknown>"

_MINUTE = 60
_HOUR = 60 * _MINUTE
_DAY = 24 * _HOUR
_YEAR = 365 * _DAY

_UNITS = {"s": 1, "m": _MINUTE, "h": _HOUR, "d": _DAY, "y": _YEAR}
_FORMS = (
    (2 * _MINUTE, "s"),
    (10 * _MINUTE, "ms"),
    (3 * _HOUR, "m"),
    (8 * _HOUR, "hm"),
    (2 * _DAY, "h"),
    (8 * _DAY, "dh"),
    (2 * _YEAR, "d"),
    (8 * _YEAR, "yd"),
)
"""The units of a duration below each limit. The second one shows the remainder, unless that is 0."""


def human_duration(seconds: float) -> str:
    """A duration with two or three figures: 119s, 9m59s, 179m, 7h59m, 47h, 7d23h, 729d, 7y364d.

    A negative duration of less than two seconds gives `0s`, and a longer one `<invalid>`.
    Source: HumanDuration
    """
    whole = int(seconds)  # towards zero, as Go converts
    if whole < 0:
        return "0s" if whole == -1 else "<invalid>"
    form = next((units for limit, units in _FORMS if whole < limit), "y")
    large, small = form[0], form[1:]
    count, rest = divmod(whole, _UNITS[large])
    return f"{count}{large}" + "".join(f"{rest // _UNITS[unit]}{unit}" for unit in small if rest >= _UNITS[unit])


def translate_timestamp_since(timestamp: str | None, now: datetime) -> str:
    """How long ago a timestamp of the API was; `<unknown>` where there is none. Source: translateTimestampSince"""
    return UNKNOWN if not timestamp else human_duration(seconds_between(timestamp, now))


def seconds_between(timestamp: str, later: datetime) -> float:
    """The seconds from an API timestamp to a later time."""
    return (later - datetime.fromisoformat(timestamp)).total_seconds()
