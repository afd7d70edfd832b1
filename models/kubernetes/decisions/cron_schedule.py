"""Schedules of CronJobs: their times, and when the next one is.

Source: github.com/robfig/cron/v3 (ParseStandard, SpecSchedule.Next), as pkg/controller/cronjob uses it.
"""

import re
from datetime import datetime, timedelta

from clusterproof.data_classes import frozen

_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_DAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
_FIELDS = (("minute", 0, 59), ("hour", 0, 23), ("day of month", 1, 31), ("month", 1, 12), ("day of week", 0, 6))
_DESCRIPTORS = {
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
    "@monthly": "0 0 1 * *",
    "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@hourly": "0 * * * *",
}
_STARS = ("*", "?")
_SECONDS = {"ns": 1e-9, "us": 1e-6, "\u00b5s": 1e-6, "\u03bcs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
_AMOUNT = re.compile(rf"([0-9]{{1,19}}(?:\.[0-9]*)?|\.[0-9]+)({'|'.join(_SECONDS)})")
_EVERY = re.compile(rf"@every [-+]?(?:0|(?:{_AMOUNT.pattern})+)")
"""Source: Go's time.ParseDuration"""

_MAX_SECONDS = 2**63 // 10**9
_MAX_YEARS = 5
"""The search for the next time ends after this many years. Source: SpecSchedule.Next"""


@frozen(kw_only=True)
class Schedule:
    """A cron schedule: the minutes, hours, days and months at which a Job is due."""

    minutes: frozenset[int] = frozenset()
    hours: frozenset[int] = frozenset()
    days: frozenset[int] = frozenset()
    months: frozenset[int] = frozenset()
    weekdays: frozenset[int] = frozenset()
    any_day: bool = True
    """Whether the day of the month or the day of the week is a star. Then both must match; otherwise one is enough."""
    every_seconds: int = 0
    """The fixed interval of `@every`, which replaces the other fields; otherwise 0."""


def parse_schedule(text: str) -> Schedule:
    """Read five fields, or a word such as @hourly. Raises ValueError that says what is wrong. Source: ParseStandard"""
    if _EVERY.fullmatch(text):
        seconds = sum(float(number) * _SECONDS[unit] for number, unit in _AMOUNT.findall(text))
        if seconds > _MAX_SECONDS:
            raise ValueError("write a shorter time")
        return Schedule(every_seconds=1 if "-" in text else max(1, int(round(seconds, 6))))
    if text.startswith("@") and text not in _DESCRIPTORS:
        raise ValueError(f"write one of {', '.join(_DESCRIPTORS)} or @every 5m")
    parts = _DESCRIPTORS.get(text, text).split()
    if len(parts) != len(_FIELDS):
        raise ValueError(f'it has {len(parts)} fields; write five, such as "*/5 * * * *"')
    sets = [_field(part, *field) for part, field in zip(parts, _FIELDS, strict=True)]
    starred = any(_is_star(element) for part in (parts[2], parts[4]) for element in part.split(","))
    return Schedule(minutes=sets[0], hours=sets[1], days=sets[2], months=sets[3], weekdays=sets[4], any_day=starred)


def _is_star(element: str) -> bool:
    """Whether an element is a star. With a step above 1, it counts as a plain list. Source: getRange"""
    values, _, step = element.partition("/")
    return values.partition("-")[0] in _STARS and int(step or 1) == 1


def _field(part: str, name: str, first: int, last: int) -> frozenset[int]:
    """The values of one field. Empty elements, and a range's end after a star, are ignored.

    Source: getField, getRange
    """
    found: set[int] = set()
    for element in filter(None, part.split(",")):
        values, slash, step_text = element.partition("/")
        step = _number(step_text, name) if slash else 1
        low_text, dash, high_text = values.partition("-")
        if low_text in _STARS:
            low, high = first, last
        else:
            low = _number(low_text, name)
            high = _number(high_text, name) if dash else last if slash else low
        if not (first <= low <= high <= last and step > 0):
            raise ValueError(f"{element!r} is no {name}; write {first} to {last}, or *")
        found.update(range(low, high + 1, step))
    return frozenset(found)


def _number(text: str, name: str) -> int:
    words: tuple[str, ...] = _MONTHS if name == "month" else _DAYS if name == "day of week" else ()
    if text.lower() in words:
        return words.index(text.lower()) + (name == "month")
    if not re.fullmatch(r"\+?[0-9]{1,18}", text):
        raise ValueError(f"{text[:40]!r} is no {name}; write a number, or *")
    return int(text)


def next_time(schedule: Schedule, after: datetime) -> datetime | None:
    """The first scheduled time after `after`; None if there is none in five years. Source: SpecSchedule.Next"""
    if schedule.every_seconds:
        return after + timedelta(seconds=schedule.every_seconds)
    at = after.replace(second=0, microsecond=0) + timedelta(minutes=1)
    limit = after.year + _MAX_YEARS
    while at.year <= limit:
        if at.month not in schedule.months:
            at = (at.replace(day=1, hour=0, minute=0) + timedelta(days=32)).replace(day=1)
        elif not _is_due_on(schedule, at):
            at = at.replace(hour=0, minute=0) + timedelta(days=1)
        elif at.hour not in schedule.hours:
            at = at.replace(minute=0) + timedelta(hours=1)
        elif at.minute not in schedule.minutes:
            at += timedelta(minutes=1)
        else:
            return at
    return None


def _is_due_on(schedule: Schedule, at: datetime) -> bool:
    day, weekday = at.day in schedule.days, at.isoweekday() % 7 in schedule.weekdays
    return (day and weekday) if schedule.any_day else (day or weekday)
