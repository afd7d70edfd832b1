"""The answers as test cases in JUnit's XML, with the elements and attributes that Jenkins' schema knows."""

from xml.etree.ElementTree import Element, SubElement, indent, tostring

from attrs import evolve

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.acceptance import OVERLAP
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.results.event_names import stored_event
from clusterproof.checker.results.result import but

_ELEMENTS = {
    "finding": "failure",
    "no answer": "error",
    "not checked": "skipped",
    "accepted": "skipped",
    "known": "skipped",
}


def junit_text(*reports: Report) -> str:
    """The whole file, with a test suite for each report."""
    root = Element("testsuites")
    root.extend(map(_suite, reports))
    indent(root)
    return '<?xml version="1.0" encoding="utf-8"?>\n' + tostring(root, encoding="unicode") + "\n"


def _suite(report: Report) -> Element:
    name = printable(".".join(filter(None, ["clusterproof", report.command, report.target])))
    answers = [*map(Gap.as_answer, report.gaps), *map(_skipping_weakness, _as_stored(report))]
    if not report.conclusion.passes and not any(each.fails for each in answers):
        answers.append(Answer(name="conclusion", state="no answer", text=report.conclusion.exit_line()))
    states = [answer.state for answer in answers]
    counts = {f"{_ELEMENTS[state]}s": states.count(state) for state in ("finding", "no answer")}
    numbers = {"tests": len(states), **counts, "skipped": sum(_ELEMENTS.get(state) == "skipped" for state in states)}
    suite = Element("testsuite", {"name": name, **{key: str(number) for key, number in numbers.items()}})
    for answer in answers:
        title = f"{answer} ends" if answer.is_stuck else str(answer)  # the same cell may also have an outage
        case = SubElement(suite, "testcase", {"classname": name, "name": printable(title)})
        if answer.state in ("warning", "question"):
            SubElement(case, "system-out").text = "\n".join(map(printable, _lines(answer)))
        elif answer.state != "holds":
            found = SubElement(case, _ELEMENTS[answer.state], {"message": printable(_message(answer))})
            found.text = "\n".join(map(printable, _lines(answer)))
        if answer.limits or answer.excuse:
            yes = answer.text if answer.name == OVERLAP else "PROVED"
            if answer.excuse:
                yes += f" once the lost worker returns; it may wait, because {answer.excuse}"
            SubElement(case, "system-out").text = printable(f"{yes}{but(answer.limits)}")
    return suite


def _as_stored(report: Report) -> list[Answer]:
    """A drill names its answers after events, also those without an outage."""
    if report.command == "drill":
        return [evolve(each, name=stored_event(each.name)) for each in report.answers]
    return [each.as_stored for each in report.answers]


def _skipping_weakness(answer: Answer) -> Answer:
    return evolve(answer, state="accepted", note="a weakness") if answer.is_weakness else answer


def _message(answer: Answer) -> str:
    """The text of an answer. For an expected finding, it begins with the reason why it fails nothing."""
    reason = "was there before" if answer.state == "known" else answer.note if answer.state == "accepted" else ""
    return f"{reason}: {answer.text}" if reason else answer.text


def _lines(answer: Answer) -> list[str]:
    place = f"{answer.place}: " if answer.file else ""
    codes = [f"Code: {', '.join(answer.codes)}"] if answer.codes else []
    return [f"{place}{answer.text}", *codes, *answer.story, *([f"Fix: {answer.change}"] if answer.change else [])]
