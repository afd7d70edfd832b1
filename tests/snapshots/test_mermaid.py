"""Sequence diagrams and tables for pull requests and step summaries."""

import re

import pytest
from attrs import evolve
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.render.mermaid import (
    MAX_LANES,
    MAX_LETTERS,
    MAX_MESSAGES,
    SequenceDiagram,
    escaped,
    sequence_diagram,
    step_table,
    trace_markdown,
)

# The part of the grammar of sequence diagrams that this package uses.
TEXT = r"[^;#\n]*(?:#\d+;[^;#\n]*)*"
LINE = re.compile(
    rf"sequenceDiagram|participant L\d+ as {TEXT}|L\d+->>L\d+: {TEXT}|Note over L\d+(,L\d+)?: {TEXT}"
    rf"|loop {TEXT}|rect rgb\(\d+, \d+, \d+\)|end|%%\{{init: [^%]*\}}%%"
)


def test_diagram_reads_as_intended(example, snapshot):
    """The sequence diagram of an example trace is as in its golden file."""
    name, trace = example

    snapshot(f"{name}.mmd", sequence_diagram(trace))


def test_diagram_is_mermaid(example):
    """A diagram contains only lines of the known grammar, and every opened block is closed."""
    lines = [line.strip() for line in sequence_diagram(example[1]).splitlines()]

    assert [line for line in lines if not LINE.fullmatch(line)] == []
    assert sum(line.startswith(("loop ", "rect ")) for line in lines) == lines.count("end")


def test_long_trace_becomes_a_table(examples):
    """A trace that is too long for a diagram is shown as a table with every step."""
    trace = evolve(examples["lasso"], steps=examples["lasso"].steps * 7)
    assert len(trace.steps) > MAX_MESSAGES

    assert "mermaid" not in trace_markdown(trace)
    assert step_table(trace).count("\n") == len(trace.steps) + 3


def test_trace_with_many_lanes_becomes_a_table(examples):
    """Each further lane makes the letters of a diagram smaller."""
    first = examples["lasso"].steps[0]
    steps = tuple(evolve(first, lane=f"lane{number}") for number in range(MAX_LANES + 1))

    assert "mermaid" not in trace_markdown(evolve(examples["lasso"], steps=steps))


def test_lines_of_a_diagram_are_short(example):
    """A long line would widen the diagram, which a pull request then shrinks."""
    decoded = re.sub(r"#\d+;", "?", sequence_diagram(example[1]))
    texts = re.findall(r"(?m)^ *(?:participant L\d+ as|(?:Note over )?L[^:]*:) (.*)", decoded)

    assert max(len(line) for text in texts for line in text.split("<br/>")) <= MAX_LETTERS


@pytest.mark.parametrize("text", ["x" * 200, "Pod/web-a.spec[0]" * 9, "a few words " * 20])
def test_wrapping_keeps_every_letter(text):
    """Only the spaces at the ends of lines go."""
    diagram = SequenceDiagram()
    diagram.note("lane", [text])
    lines = str(diagram).splitlines()[-1].partition(": ")[2].split("<br/>")

    assert len(lines) > 1
    assert "".join(lines).replace(" ", "") == text.replace(" ", "")


def test_the_fix_stands_below_the_diagram(examples):
    """A patch is too long for a note, and nobody could copy it from there."""
    trace = examples["safety"]
    _, diagram, below = trace_markdown(evolve(trace, why=evolve(trace.why, change=("PATCH",)))).split("```")

    assert ("PATCH" in diagram, "PATCH" in below) == (False, True)


def test_short_trace_is_a_diagram_in_markdown(examples):
    """A short trace is shown in Markdown as a diagram."""
    assert trace_markdown(examples["safety"]).startswith("```mermaid\nsequenceDiagram\n")


@pytest.mark.parametrize("name", ["safety", "hostile"])
def test_table_reads_as_intended(examples, snapshot, name):
    """The table of a trace is as in its golden file."""
    snapshot(f"{name}.md", step_table(examples[name]))


def test_table_cells_stay_cells(examples):
    """A name with special characters does not add a cell or a row to the table."""
    rows = step_table(examples["hostile"]).splitlines()

    assert len(rows) == 2 + 1 + len(examples["hostile"].steps)
    assert {row.count("|") for row in rows} == {4}


def test_arrows_between_any_lanes():
    """A diagram can have messages between any two lanes, which appear in the order of their first use."""
    diagram = SequenceDiagram()
    diagram.message("user", "kube-apiserver", ["apply"])
    diagram.message("kube-apiserver", "scheduler", ["watch", "Pod/web-a"])

    assert str(diagram).splitlines()[2:] == [
        "    participant L0 as user",
        "    participant L1 as kube-apiserver",
        "    participant L2 as scheduler",
        "    L0->>L1: apply",
        "    L1->>L2: watch<br/>Pod/web-a",
    ]


@pytest.mark.slow
@given(text=st.text())
def test_escaped_text_is_harmless_and_exact(text):
    """Escaped text contains no special character of Mermaid, nor the word `end`, and can be decoded exactly."""
    coded = escaped(text)

    assert re.fullmatch(TEXT, coded)
    assert not re.search(r"[<>:%{}`\"$]|\bend\b", coded, re.IGNORECASE)
    assert re.sub(r"#(\d+);", lambda code: chr(int(code[1])), coded) == escaped_letters(text)


def escaped_letters(text: str) -> str:
    """Escape unprintable characters in the simplest way."""
    short = {"\n": r"\n", "\r": r"\r", "\t": r"\t"}
    letters = []
    for letter in text:
        number = ord(letter)
        form = f"\\x{number:02x}" if number < 256 else f"\\u{number:04x}" if number < 65536 else f"\\U{number:08x}"
        letters.append(letter if letter.isprintable() else short.get(letter, form))
    return "".join(letters)
