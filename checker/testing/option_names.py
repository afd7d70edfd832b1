"""Rewrites the options that a drill's report recommends as the arguments of `drill()`."""

import re

from clusterproof.checker.testing.own_files import DRILL_PAGE

_ARGUMENTS = (
    (r"--set\s+([\w./-]+)=(\w+|\.\.\.)", r'settings={"\1": "\2"}'),
    (r"\}\s+settings=\{", ", "),
    (r"--zones\s+(\d+)", r'settings={"zones": \1}'),
    (r"--(startup|zones)(?![\w=-])", r'settings={"\1": ...}'),
    (r"--event\s+([\w-]+)", r'events="\1"'),
    (r"--nodes(?![\w=-])", "nodes=..."),
    (r"--environment\s+NAME", "environment=..."),
    (r"--twice\s+([\w./-]+)", r'the annotation clusterproof/may-run-twice: "true" on \1'),
    (r"(\bin\s+|\()-v\b", rf"\1{DRILL_PAGE}"),
    (r"with\s+--explain\s+NAME", f"in {DRILL_PAGE}"),
    (r"\s+\(--now\)", ""),
)
_DIFF_LINE = re.compile(r"(^ *\d+ [-+ ] .*$|^ {6}\+ .*$)", re.MULTILINE)


def with_python_arguments(report: str) -> str:
    """The report with arguments in place of options. The quoted lines of manifests stay as they are."""
    parts = _DIFF_LINE.split(report)
    for option, argument in _ARGUMENTS:
        parts[::2] = [re.sub(option, argument, each) for each in parts[::2]]
    return "".join(parts)
