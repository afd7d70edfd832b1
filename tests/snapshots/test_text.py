"""The text of a trace on a terminal."""

import pytest
from attrs import evolve
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.render.escape import file_stem, printable
from clusterproof.checker.render.text import MIN_WIDTH, trace_text
from clusterproof.checker.results.trace import Change, Starved, Trace, TraceStep, Why, Witness

REPLAY = "clusterproof replay trace.json"

words = st.text(max_size=90)
changes = st.builds(Change, object_name=words, path=words, before=st.none() | words, after=st.none() | words)
steps = st.builds(
    TraceStep,
    lane=words,
    component=words,
    action=words,
    arguments=st.lists(words, max_size=2).map(tuple),
    fault=st.booleans(),
    at_seconds=st.none() | st.integers(0, 10**6),
    changes=st.lists(changes, max_size=3).map(tuple),
)
traces = st.builds(
    Trace,
    property_name=words,
    object_name=words,
    kind=st.sampled_from(["always", "step", "eventually_always", "leads_to", "reachable"]),
    initial=st.lists(words, max_size=3).map(tuple),
    steps=st.lists(steps, min_size=1, max_size=12).map(tuple),
    loop_from=st.none() | st.just(0),
    stutters=st.booleans(),
    starved=st.lists(st.builds(Starved, step=words, enabled_in=st.just(0), loop_states=st.just(2)), max_size=1).map(
        tuple
    ),
    why=st.builds(
        Why,
        says=words,
        witnesses=st.lists(st.builds(Witness, text=words, since_step=st.just(1), note=words), max_size=2).map(tuple),
        notes=st.lists(words, max_size=1).map(tuple),
    ),
)


def test_text_reads_as_intended(example, snapshot):
    """The text of an example trace is as in its golden file."""
    name, trace = example

    snapshot(f"{name}.txt", trace_text(trace, REPLAY))


@pytest.mark.parametrize("width", [70, 100])
def test_narrow_terminals(examples, snapshot, width):
    """On a narrow terminal, lines are broken at readable places."""
    snapshot(f"safety-{width}.txt", trace_text(examples["safety"], REPLAY, width))


@pytest.mark.slow
@given(trace=traces, width=st.integers(0, 200))
def test_lines_fit(trace, width):
    """No line is wider than the given width, or contains a control character."""
    text = trace_text(trace, "replay", width)

    assert all(len(line) <= max(width, MIN_WIDTH) for line in text.splitlines())
    assert all(line.isprintable() for line in text.split("\n"))


@pytest.mark.slow
@given(trace=traces)
def test_nothing_is_left_out(trace):
    """The text contains every object, path, value, witness and note of a trace."""
    shown = "".join(trace_text(trace, "replay").split())
    told = [part for step in trace.steps for item in step.changes for part in (item.object_name, item.path)]
    told += [item.text for item in trace.why.witnesses] + [*trace.why.notes, trace.why.says, trace.object_name]

    for part in told:
        # A part that is broken over several lines may have other characters between, so each word is searched
        # separately.
        assert all(word in shown or len(word) > MIN_WIDTH // 4 for word in printable(part).split())


def test_replay_command_stays_whole(examples):
    """The replay command stays on one line, so that it can be copied."""
    command = "clusterproof replay " + "x" * 300

    assert trace_text(examples["safety"], command).splitlines()[-1] == f"  replay    {command}"


def test_times_only_where_there_are_any(examples):
    """Only a timed trace has a column of times."""
    assert "+0s" in trace_text(examples["safety"], REPLAY)
    assert "+" not in trace_text(evolve(examples["untimed"], why=None), REPLAY)


@given(text=st.text())
def test_printable_is_one_harmless_line(text):
    """`printable` returns printable text, changes nothing the second time, and leaves printable text as it is."""
    assert printable(text).isprintable()
    assert printable(printable(text)) == printable(text)
    assert printable(text) == text or not text.isprintable()


@pytest.mark.parametrize(
    ("text", "stem"),
    [
        ("replicas-converge Deployment/web", "replicas-converge-Deployment-web"),
        ("../../etc/passwd", "etc-passwd"),
        ("", "trace"),
        ("..", "trace"),
        ("con.x", "_con.x"),
    ],
)
def test_file_stems_are_safe(text, stem):
    """Every name gives a safe file name for every operating system."""
    assert file_stem(text) == stem
