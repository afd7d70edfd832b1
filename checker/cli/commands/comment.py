"""`clusterproof comment`: one comment on a change, and whether it is worth posting."""

import argparse
from pathlib import Path

from clusterproof.checker.reports.diagnostics.merged_news import has_news, merged_summary
from clusterproof.checker.reports.diagnostics.news import News, NewsItem, no_answer, read_news
from clusterproof.checker.reports.files.destinations import write_to_standard_output
from clusterproof.checker.request.errors import UsageError

HAS_NEWS = 1


def run(options: argparse.Namespace) -> int:
    """Print the comment, and return the exit code."""
    # The check comes first, because it has searched all orders of events with its fixes.
    runs = [_news_of(command, path) for command in ("check", "drill") for path in getattr(options, command)]
    if not runs:
        raise UsageError("name the files of --news; write --check FILE, --drill FILE, or both")
    write_to_standard_output(merged_summary(runs).markdown())
    return HAS_NEWS if has_news(runs) else 0


def _news_of(command: str, path: str) -> News:
    """The path is empty if a workflow has not reached the step of the command."""
    if path and Path(path).exists():
        return read_news(path)
    return News(items=[NewsItem(diagnostic=no_answer(f"The {command} has ended without a result; see its log"))])
