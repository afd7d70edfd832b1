"""The beginning of a run's clock."""

from datetime import UTC, datetime

START = datetime(2026, 1, 1, tzinfo=UTC)
"""The date and time at which the clock of a run begins. The model has no date, but the API needs one."""
