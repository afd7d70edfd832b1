"""The version and the date that a report carries."""

import os
from datetime import UTC, date, datetime
from importlib.metadata import PackageNotFoundError, version


def installed_version() -> str:
    """The version of clusterproof; empty if it is not installed."""
    try:
        return version("clusterproof")
    except PackageNotFoundError:
        return ""


def day_of_report() -> date:
    """Today, or the day of SOURCE_DATE_EPOCH, for reproducible builds."""
    try:
        return datetime.fromtimestamp(int(os.environ.get("SOURCE_DATE_EPOCH", "")), UTC).date()
    except ValueError, OverflowError, OSError:
        return date.today()  # noqa: DTZ011  (the user's local date)
