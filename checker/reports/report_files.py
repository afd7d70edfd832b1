"""Files for browsers and other programs from `drill`, `check` and `explore`, each with its option and writer."""

import importlib
import json
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from attrs import Factory, evolve

from clusterproof.checker.reports.conclusion.answers import Answer, alerts, all_findings
from clusterproof.checker.reports.conclusion.deciding import Conclusion, Order, conclude
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.diagnostics.comment import Item, Summary, item_of
from clusterproof.checker.reports.diagnostics.diagnostic import Level
from clusterproof.checker.reports.diagnostics.news import News, NewsItem, news_json, no_answer
from clusterproof.data_classes import frozen
from clusterproof.wording import counted

if TYPE_CHECKING:
    from clusterproof.checker.render.html.document import Document
    from clusterproof.checker.reports.conclusion.source_rows import SourceRow
    from clusterproof.models.kubernetes.api.omissions import Omission


@frozen(kw_only=True)
class Report:
    """The complete result of a command."""

    command: str
    """The name of the command."""
    target: str = ""
    """What it is about, if the command has several reports."""
    result: Any
    """The DrillResult of a drill, or the ReportData of a check or a random search."""
    answers: Sequence[Answer]
    """An answer for each property and object, or for each event and Service."""
    headline: str = ""
    """The first line of a check of a cluster."""
    conditions: str = ""
    """The end of that line's first sentence, which names the events."""
    rows: Sequence[SourceRow] = ()
    """Its sources, also if there is only one."""
    omitted: Sequence[Omission] = ()
    """What is missing from its manifests."""
    skipped: Mapping[str, str] = Factory(dict)
    """The sources that a guess has left out, each with the reason."""
    text: str = ""
    """The report for the terminal."""
    has_exit_line: bool = False
    """Whether the last line of that text names the exit code. The report of a drill has no such line."""
    data: Callable[[], Mapping[str, Any]] = dict
    """Returns the keys of the JSON that only this command has."""
    warnings: Sequence[Answer] = ()
    """The notes of a drill as answers. SARIF shows the warnings and questions among them."""
    limits: Sequence[Answer] = ()
    """A warning for each limit of the proofs."""
    gaps: Sequence[Gap] = ()
    conclusion: Conclusion = Factory(lambda self: conclude(self.answers, self.gaps, Order.DRILL), takes_self=True)
    inputs: Sequence[Path] = ()
    """The files and folders that the user named."""
    diagram: Callable[[], str] = str
    """Returns Markdown for the summary on GitHub."""
    document: Callable[[], Document] | None = None
    """Returns the page for browsers."""
    summary: Summary | None = None
    """The differences from an earlier version or run, if the report is about these."""
    comment: Callable[[], Summary] | None = None
    """Returns the comment if there is no `summary`; default: a list of the findings."""
    news: Callable[[], News] = News
    """Returns what is new, after --from."""

    @property
    def exit_code(self) -> int:
        """The exit code of the command."""
        return self.conclusion.exit_code

    @property
    def body(self) -> str:
        """The text without the line of the exit code, which a later stage may still change."""
        lines = self.text.splitlines(keepends=True)
        return "".join(lines[:-1] if self.has_exit_line else lines)

    @property
    def title(self) -> str:
        """The heading in a comment or on GitHub. A run without an answer does not deny that there are findings."""
        reason, count = self.conclusion.reason, len(alerts(self.answers))
        if self.headline:
            answer = self.headline.removesuffix(".")
        elif not count and (self.exit_code or reason is Reason.ALLOWED):
            answer = f"no answer, because {(reason if self.exit_code else Reason.UNDETERMINED).words}"
        else:
            answer = counted(count, "finding") if count else "no findings"
            answer += f", and {Reason.INCOMPLETE.words}" if self.missing else ""
        return f"clusterproof {self.command}{self.target and ' '}{self.target}: {answer}"

    @property
    def missing(self) -> list[Gap]:
        """The gaps, and one more for all checks without an answer."""
        unknown = [each for each in self.answers if each.state == "no answer"]
        if not unknown:
            return [*self.gaps]
        text = f"{counted(len(unknown), 'check')} without an answer, such as {unknown[0]}: {unknown[0].text}"
        return [*self.gaps, Gap(kind="no answer", text=text)]

    @property
    def cautions(self) -> list[Answer]:
        """What fails no run, but should be seen: the answers that are warnings, and the limits."""
        return [*(each for each in self.answers if each.state == "warning"), *self.limits]

    @property
    def is_interrupted(self) -> bool:
        """Whether the user ended the run early."""
        return any(gap.kind == "interrupted" for gap in self.gaps)


@frozen
class ReportFile:
    """A kind of report file."""

    help: str
    """The help text of its option."""
    writer: str
    """The function that returns its text, as `module:name` in this package."""
    needs_earlier: bool = False
    """Whether it is only written after --from."""

    def text(self, report: Report) -> str:
        """The whole file."""
        module, _, function = self.writer.partition(":")
        write: Callable[[Report], str] = getattr(importlib.import_module(f"{__package__}.{module}"), function)
        return write(report)


REPORT_FILES: Mapping[str, ReportFile] = {
    "html": ReportFile("write an HTML report that shows every trace step by step", "files.html_report:html_text"),
    "junit": ReportFile(
        "write every answer as a test case in JUnit's XML, for GitLab and Jenkins", "files.junit:junit_text"
    ),
    "sarif": ReportFile("write the findings as SARIF, for GitHub code scanning", "files.sarif:sarif_text"),
    "comment": ReportFile("write a short comment for a pull request, in Markdown", "report_files:comment_text"),
    "news": ReportFile(
        "with --from, write what is new for `clusterproof comment`", "report_files:news_text", needs_earlier=True
    ),
    "json": ReportFile("write the result as JSON; - prints it instead of the report", "report_files:json_text"),
}
"""By the name of the option. JSON is last, because its exit code depends on whether the others were written."""


def comment_text(report: Report) -> str:
    """The differences if there is something to compare with, and otherwise the findings."""
    if report.comment is not None and report.summary is None:
        return report.comment().markdown()
    plain = Summary(
        headline=f"{report.title}.",
        items=[
            *(item_of("finding", each) for each in alerts(report.answers)),
            *(Item(each.kind, each.text) for each in report.missing if each.fails),
            *(Item("caveat", each.text) for each in report.limits),
        ],
        footer=" ".join(gap.text for gap in report.missing[:1] if not gap.fails),
    )
    return (report.summary or plain).markdown()


def news_text(report: Report) -> str:
    """The file of --news. Whatever has failed the run, the file has an error, so that no failure goes unmentioned."""
    news = report.news()
    if report.exit_code and all(each.diagnostic.level is not Level.ERROR for each in news.items):
        why = report.conclusion.reason.words
        reason = f"The {report.command} has no answer, because {why} (exit code {report.exit_code})"
        news = evolve(news, items=[*news.items, NewsItem(diagnostic=no_answer(reason), environments=news.checked)])
    return news_json(news)


def json_text(report: Report) -> str:
    """The result as JSON. It is ASCII, so that no shell can change its letters."""
    return json.dumps(json_data(report), indent=2) + "\n"


def json_data(report: Report) -> dict[str, Any]:
    """The result as plain values. A report on several environments has its own `findings`: those of the first."""
    data = {
        **report.data(),
        "exit_code": report.exit_code,
        "conclusion": report.conclusion.reason.code,
        "interrupted": report.is_interrupted,
        "incomplete": [gap.text for gap in report.missing],
    }
    data.setdefault("findings", [finding.to_json() for finding in all_findings(report.answers)])
    return data
