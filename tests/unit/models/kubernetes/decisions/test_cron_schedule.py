"""Schedules of CronJobs: the minutes that they name."""

from datetime import datetime

import pytest

from clusterproof.models.kubernetes.decisions.cron_schedule import next_time, parse_schedule
from clusterproof.models.kubernetes.decisions.cronjob import FinishedJob, jobs_to_delete, next_step

FRIDAY = datetime(2026, 1, 2, 23, 50)  # noqa: DTZ001  (the schedule knows no zone)


@pytest.mark.parametrize(
    ("schedule", "expected"),
    [
        ("*/5 * * * *", (2026, 1, 2, 23, 55)),
        ("*/5 * * * mon-fri", (2026, 1, 2, 23, 55)),
        ("0 0 * * mon-fri", (2026, 1, 5, 0, 0)),
        ("30 4 1,15 * 5", (2026, 1, 9, 4, 30)),
        ("30 4 1,15 * *", (2026, 1, 15, 4, 30)),
        ("0 12 29 feb ?", (2028, 2, 29, 12, 0)),
        ("7/20 3 * * *", (2026, 1, 3, 3, 7)),
        ("0 0 */10 * 5", (2026, 1, 9, 0, 0)),
        ("0 0 1 * */2", (2026, 1, 3, 0, 0)),
        ("0 0 */1 * 5", (2026, 1, 9, 0, 0)),
        ("0 0 13 * */1", (2026, 1, 13, 0, 0)),
        ("0 0 ?/10 * 1", (2026, 1, 5, 0, 0)),
        ("0 0 13,* * 5", (2026, 1, 9, 0, 0)),
        ("0 0 13,,20 * 3-3", (2026, 1, 7, 0, 0)),
        ("0 0 11-31/10 * 1", (2026, 1, 5, 0, 0)),
        ("@hourly", (2026, 1, 3, 0, 0)),
        ("@weekly", (2026, 1, 4, 0, 0)),
        ("@every 1h30m", (2026, 1, 3, 1, 20)),
    ],
)
def test_the_next_time(schedule: str, expected: tuple[int, ...]) -> None:
    """A schedule may have lists, ranges, steps and names, and its next time is the right one.

    If both kinds of days are given, one of them is enough; if one is a star, both must match. In this rule, a star with
    a step, such as */10, does not count as a star.
    """
    assert next_time(parse_schedule(schedule), FRIDAY) == datetime(*expected)  # type: ignore[arg-type]  # noqa: DTZ001


def test_a_day_that_never_comes() -> None:
    """A date that never occurs has no next time, and the search ends after five years."""
    assert next_time(parse_schedule("0 0 31 feb *"), FRIDAY) is None


@pytest.mark.parametrize(
    ("schedule", "says"),
    [
        ("* * * *", "it has 4 fields"),
        ("60 * * * *", "is no minute"),
        ("* * * * 7", "is no day of week"),
        ("* * 0 * *", "is no day of month"),
        ("5-3 * * * *", "is no minute"),
        ("*/0 * * * *", "is no minute"),
        ("x * * * *", "is no minute"),
        ("@often", "write one of @yearly"),
        ("", "it has 0 fields"),
        ("\x85", "it has 0 fields"),
    ],
)
def test_what_is_no_schedule(schedule: str, says: str) -> None:
    """An invalid schedule is refused with the name of the wrong field."""
    with pytest.raises(ValueError, match="write") as caught:
        parse_schedule(schedule)

    assert says in str(caught.value)


def test_when_a_job_starts() -> None:
    """A CronJob starts a Job if a scheduled time has passed, unless a deadline, a suspension or another Job prevents
    it.
    """
    due = {
        "last_schedule": 1,
        "passed": 3,
        "suspend": False,
        "too_late": False,
        "concurrency_policy": "Forbid",
        "active": 0,
    }
    assert next_step(**due) == "create"
    assert next_step(**{**due, "passed": 1}) == "wait"
    assert next_step(**{**due, "suspend": True}) == "wait"
    assert next_step(**{**due, "too_late": True}) == "wait"
    assert next_step(**{**due, "active": 1}) == "wait"
    assert next_step(**{**due, "active": 1, "concurrency_policy": "Allow"}) == "create"
    assert next_step(**{**due, "active": 1, "concurrency_policy": "Replace"}) == "replace"


def test_the_oldest_jobs_go() -> None:
    """The oldest finished Jobs are deleted, with separate limits for successful and failed ones."""
    jobs = [FinishedJob(number=number, failed=number % 2 == 1) for number in range(6)]

    assert jobs_to_delete(jobs, 3, 1) == (1, 3)
    assert jobs_to_delete(jobs, 0, 3) == (0, 2, 4)
