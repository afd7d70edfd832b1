"""Traces as JSON: nothing is lost by writing and reading, and damaged files are refused in one line."""

import contextlib
import json

import attrs
import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.render.itf import TraceFileError, from_json, read_trace, to_json, write_trace
from clusterproof.checker.results.trace import Change, Message, Starved, Trace, TraceStep, Why, Witness
from clusterproof.checker.results.trial import Effect, RefutedCell, Trial

text = st.text(max_size=6)
texts = st.lists(text, max_size=2).map(tuple)
count = st.integers(0, 10**20)
json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | text,
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(text, inner, max_size=2),
    max_leaves=4,
)
keys = st.recursive(
    st.none() | st.booleans() | st.integers(-(2**70), 2**70) | st.floats(allow_nan=False, allow_infinity=False) | text,
    lambda inner: st.lists(inner, max_size=2).map(tuple) | st.frozensets(inner, max_size=2),
    max_leaves=4,
)
values = keys | st.lists(keys, max_size=3) | st.dictionaries(keys, keys, max_size=2)

FIELDS = {
    Change: {"object_name": text, "path": text, "before": st.none() | text, "after": st.none() | text},
    Witness: {"text": text, "since_step": count, "note": text},
    Message: {
        **dict.fromkeys(("text", "sender", "to", "field"), text),
        "sent": st.just(0),
        "ended": st.sampled_from([None, 0]),
        "fate": st.sampled_from(["received", "lost", "in flight"]),
        "is_copy": st.booleans(),
    },
    Starved: {"step": text, "enabled_in": count, "loop_states": count},
}


def tuples_of(kind: type) -> st.SearchStrategy:
    """Draw up to two objects of a class."""
    return st.lists(st.builds(kind, **FIELDS[kind]), max_size=2).map(tuple)


FIELDS[Why] = {"says": text, "witnesses": tuples_of(Witness), "notes": texts, "happened": texts, "change": texts}
FIELDS[Why] |= {"blame": texts, "is_own": st.booleans(), "has_unusual_placement": st.booleans()}
FIELDS[Why] |= {"codes": texts, "failure": text, "guesses": texts, "involved": texts}
FIELDS[RefutedCell] = {"workload": text, "event": text}
FIELDS[Trial] = {
    "effect": st.sampled_from(Effect),
    "changes": texts,
    "untried": texts,
    "properties": texts,
    "reason": text,
    "events": texts,
    "still_refuted": tuples_of(RefutedCell),
}
FIELDS[Why] |= {"culprits": texts, "workloads": text}
FIELDS[Why]["trial"] = st.none() | st.builds(Trial, **FIELDS[Trial])
FIELDS[TraceStep] = {
    **dict.fromkeys(("lane", "component", "action", "choices", "doc", "process", "line", "place"), text),
    "arguments": texts,
    "fault": st.booleans(),
    "is_own": st.booleans(),
    "is_routine": st.booleans(),
    "at_seconds": st.none() | st.integers(),
    "changes": tuples_of(Change),
    "source": st.none() | st.tuples(text, count),
}
FIELDS[Trace] = {
    **dict.fromkeys(("property_name", "object_name", "kind", "says", "doc", "timing"), text),
    "states_seen": count,
    "shortest": st.booleans(),
    "initial": texts,
    "final": texts,
    "focus": texts,
    "outage": st.none(),  # test_outage_pictures.py reads one back
    "dead_end": st.none(),
    "breach": st.none(),
    "shortage": st.none(),  # test_shortage_pictures.py reads one back
    "fields": st.just(()),  # test_step_pictures.py reads some back
    "false_in": st.sampled_from([(), (0,)]),
    "no_way_back": st.none(),  # test_way_back.py reads one back
    "onset": st.just(0),
    "events": texts,
    "summary": text,
    "outnumbered_pods": st.just(0),
    "steps": tuples_of(TraceStep),
    "states": st.just(()),
    "loop_from": st.none(),
    "stutters": st.booleans(),
    "starved": tuples_of(Starved),
    "messages": tuples_of(Message),
    "why": st.none() | st.builds(Why, **FIELDS[Why]),
    "run": st.dictionaries(text, json_values, max_size=2),
}


@st.composite
def traces(draw: st.DrawFn) -> Trace:
    """Draw a trace whose states and loop fit its steps."""
    trace = draw(st.builds(Trace, **FIELDS[Trace]))
    number = len(trace.steps) + 1
    slots = st.dictionaries(text.filter(lambda path: path != "#meta"), values, max_size=2)
    states = draw(st.just(()) | st.lists(slots, min_size=number, max_size=number).map(tuple))
    loop_from = draw(st.none() | st.integers(0, number - 1))
    return attrs.evolve(trace, states=states, loop_from=loop_from, onset=draw(st.integers(0, number - 1)))


@pytest.mark.slow
@given(trace=traces())
def test_round_trip_is_exact(trace):
    """A trace is the same after writing it to JSON text and reading it, including the types of its values."""
    written = json.dumps(to_json(trace))
    again = from_json(json.loads(written))

    assert again == trace
    # `==` alone would treat 1 and true as equal.
    assert json.dumps(to_json(again)) == written


@pytest.mark.parametrize("kind", FIELDS, ids=lambda kind: kind.__name__)
def test_round_trip_covers_every_field(kind):
    """The generated traces have every field that counts in a trace, so that a new field is tested, too."""
    assert {field.name for field in attrs.fields(kind) if field.eq} == set(FIELDS[kind])


def test_files_round_trip(example, tmp_path):
    """Each example trace is the same after writing it to a file and reading it."""
    path = tmp_path / "trace.json"
    write_trace(example[1], path)

    assert read_trace(path) == example[1]


@pytest.mark.parametrize("name", ["safety", "lasso", "hostile"])
def test_json_reads_as_intended(examples, snapshot, name):
    """The JSON of an example trace is as in its golden file."""
    snapshot(f"{name}.json", json.dumps(to_json(examples[name]), indent=1) + "\n")


def test_json_has_the_fields_of_the_format(examples):
    """The JSON has the fields that viewers of the ITF format need: `#meta`, `vars`, `states` with their index, and
    `loop`.
    """
    data = to_json(examples["untimed"])

    assert data["#meta"]["format"] == "ITF"
    assert data["vars"] == ["counter", "threads"]
    assert [state["#meta"]["index"] for state in data["states"]] == [0, 1, 2, 3, 4]
    assert data["states"][3]["threads"] == {"#tup": ["a", "b"]}
    assert "loop" not in data
    assert to_json(examples["lasso"])["loop"] == 1


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda data: [], "the trace should be an object, not a list"),
        (lambda data: {**data, "#meta": 3}, "the trace: '#meta' should be an object, not 3"),
        (lambda data: {**data, "#meta": {"format": "ITF"}}, "this is not a trace of clusterproof"),
        (lambda data: without(data, "states"), "the trace: 'states' is missing"),
        (lambda data: {**data, "states": []}, "'states' has 0 entries, expected from 1"),
        (lambda data: {**data, "states": ["x"]}, r"'states'\[0\] should be an object, not 'x'"),
        (lambda data: {**data, "loop": 9}, "'loop' is 9, but the states are 0 to 4"),
        (lambda data: {**data, "loop": True}, "'loop' should be a whole number, not true or false"),
        (lambda data: {**data, "vars": ["counter"]}, "'threads' is not listed in 'vars'"),
        (lambda data: {**data, "vars": [None]}, "'vars' should be a list of text, but it contains null"),
        (lambda data: meta(data, version=2), "version 2 and this clusterproof reads version 1"),
        (lambda data: meta(data, property=None), "'property' should be text, not null"),
        (lambda data: meta(data, states_seen=-1), "'states_seen' should not be negative"),
        (lambda data: meta(data, why={}), "'#meta', 'why': 'witnesses' is missing"),
        (lambda data: step_meta(data, index=7), r"'states'\[1\], '#meta': 'index' is 7, expected 1"),
        (lambda data: step_meta(data, source=["a", "b"]), r"'source' should be \[file, line\]"),
        (lambda data: step_meta(data, changes=[{"object": "\x1b"}]), r"'changes'\[0\]: 'path' is missing"),
        (lambda data: slot(data, {"#bigint": "ten"}), "'#bigint' should be text of at most 4000 digits"),
        (lambda data: slot(data, {"#bigint": "9" * 5000}), "'#bigint' should be text of at most 4000 digits"),
        (lambda data: slot(data, {"#map": [[1]]}), "'#map' should be a list of pairs"),
        (lambda data: slot(data, {"#set": [[]]}), "a list or a map cannot be in a set"),
        (lambda data: slot(data, {"\x1b": 1}), "'counter': is not a value of the trace format"),
        (lambda data: slot(data, deep(60)), "is nested more than 50 deep"),
    ],
)
def test_damage_is_told_in_one_line(examples, damage, message):
    """Data that is not a trace is refused in one printable line that says what is wrong and where."""
    data = json.loads(json.dumps(to_json(examples["untimed"])))

    with pytest.raises(TraceFileError, match=message) as raised:
        from_json(damage(data))

    assert str(raised.value).isprintable()


@pytest.mark.slow
@given(data=st.data())
def test_any_damage_is_a_trace_file_error(data):
    """If any part of the JSON is removed or replaced, reading gives a trace or a TraceFileError."""
    whole = to_json(data.draw(traces()))
    holder, key = data.draw(st.sampled_from(places(whole)))
    if data.draw(st.booleans()):
        del holder[key]
    else:
        holder[key] = data.draw(json_values)

    with contextlib.suppress(TraceFileError):
        assert isinstance(from_json(whole), Trace)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"{", "is not JSON: Expecting property name"),
        (b"\xff", "is not JSON: 'utf-8' codec"),
        (b"[" * 100_000, "is nested too deeply to be a trace"),
        (b'{"x": NaN}', "is not JSON: it contains NaN"),
        (b"{}", "the trace: '#meta' is missing"),
    ],
)
def test_damaged_files_are_named(tmp_path, content, message):
    """An error about a damaged file begins with the name of the file."""
    path = tmp_path / "trace.json"
    path.write_bytes(content)

    with pytest.raises(TraceFileError, match=message) as raised:
        read_trace(path)

    assert str(raised.value).startswith(f"{path}: ")


def test_missing_and_huge_files(tmp_path, monkeypatch):
    """A file that does not exist or is too large is refused with the same kind of error."""
    with pytest.raises(TraceFileError, match="cannot be read: No such file"):
        read_trace(tmp_path / "none.json")
    path = tmp_path / "trace.json"
    path.write_text("{}" * 10)
    monkeypatch.setattr("clusterproof.checker.render.itf.MAX_BYTES", 10)
    with pytest.raises(TraceFileError, match="20 bytes are too many, the limit is 10"):
        read_trace(path)


def without(data: dict, key: str) -> dict:
    """Drop a key."""
    return {name: value for name, value in data.items() if name != key}


def meta(data: dict, **changed: object) -> dict:
    """Change the data about the whole trace."""
    return {**data, "#meta": {**data["#meta"], **changed}}


def step_meta(data: dict, **changed: object) -> dict:
    """Change the data about the first step."""
    data["states"][1]["#meta"].update(changed)
    return data


def slot(data: dict, value: object) -> dict:
    """Change a value in the first state."""
    data["states"][0]["counter"] = value
    return data


def deep(levels: int) -> list:
    """Nest lists."""
    value: list = []
    for _ in range(levels):
        value = [value]
    return value


def places(data: object) -> list[tuple]:
    """List every place in JSON data: what holds it, and its key."""
    if isinstance(data, dict):
        return [found for key, item in data.items() for found in [(data, key), *places(item)]]
    if isinstance(data, list):
        return [found for key, item in enumerate(data) for found in [(data, key), *places(item)]]
    return []
