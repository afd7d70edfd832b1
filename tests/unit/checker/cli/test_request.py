"""Requests: the options of the command line as data."""

import json
import shlex

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.cli.arguments import parse, request_of
from clusterproof.checker.render.itf import TraceFileError
from clusterproof.checker.request.command_lines import command_of
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.merging import merged
from clusterproof.checker.request.request import ActionChoice, FaultChoice, Request

NAMES = st.from_regex(r"[a-z]{1,8}(-[a-z]{1,8})?", fullmatch=True)
BUDGETS = st.one_of(st.integers(0, 99), st.just("unbounded"))
REQUESTS = st.builds(
    Request,
    target=st.one_of(st.just(""), NAMES),
    manifests=st.lists(st.from_regex(r"[a-z /]{1,9}\.yaml", fullmatch=True), max_size=2).map(tuple),
    namespace=st.sampled_from(["", "shop"]),
    cluster=st.sampled_from(["", "kind.yaml"]),
    faults=st.dictionaries(NAMES, st.builds(FaultChoice, budget=BUDGETS), max_size=3),
    settings=st.dictionaries(st.sampled_from(["timing", "start", "n"]), st.sampled_from(["a", "7"]), max_size=2),
    properties=st.lists(NAMES, max_size=2, unique=True).map(tuple),
    bounds=st.dictionaries(
        st.sampled_from(["states", "seconds", "depth", "memory"]), st.integers(1, 10**5), max_size=3
    ),
)


@pytest.mark.slow
@given(REQUESTS)
def test_the_command_line_says_the_same_again(request: Request) -> None:
    """The command that a report prints gives the same request."""
    options = parse(shlex.split(command_of(request))[1:])
    assert options.paths == [*filter(None, [request.target]), *request.manifests]
    options.target, options.filename = request.target, [*request.manifests]  # which is which depends on the files

    assert request_of(options) == request


@pytest.mark.parametrize(
    "words",
    [
        ["--workers", "6", "--zones", "3"],
        ["--set", "workers=6"],
        ["--nodes", "nodes.yaml", "--workers", "2"],
        ["--cluster", "kind.yaml", "--zones", "2"],
        ["--set", "control_plane=managed"],
    ],
)
def test_a_described_cluster_is_asked_for_again(words: list[str]) -> None:
    """The command that a report prints describes the same nodes."""
    request = request_of(parse(["check", *words]))

    assert request_of(parse(shlex.split(command_of(request))[1:])) == request


@pytest.mark.slow
@given(REQUESTS)
def test_json_and_back(request: Request) -> None:
    """A request is the same after writing it to JSON and reading it."""
    assert Request.from_json(json.loads(json.dumps(request.to_json()))) == request


@pytest.mark.parametrize(
    ("changed", "says"),
    [
        ({"target": 1}, "'request': 'target' should be text, not 1"),
        ({"faults": []}, "'request': 'faults' should be an object, not a list"),
        ({"faults": {"a": {"budget": -1, "heals": True}}}, "'request', 'faults', 'a': 'budget' should not be negative"),
        ({"actions": [{"action": "fly"}]}, "'request', 'actions'[0]: 'fly' is not an action; write one of apply"),
        ({"bounds": {"width": 1}}, "'request', 'bounds': 'width' is not a bound; write one of states, seconds, depth"),
        ({"bounds": {"states": []}}, "'request', 'bounds', 'states': '[]' is not a bound"),
        ({"settings": {"n": 3}}, "'request', 'settings': 'n' should be text, not 3"),
        ({"sliced": "no"}, "'request': 'sliced' should be true or false, not 'no'"),
    ],
)
def test_json_of_another_form_is_refused(changed: dict[str, object], says: str) -> None:
    """Invalid data for a request is refused in one line that names the key."""
    with pytest.raises((UsageError, TraceFileError)) as caught:
        Request.from_json({**json.loads(json.dumps(Request().to_json())), **changed})

    assert str(caught.value).startswith(says)


def test_the_command_line_goes_over_the_check_file() -> None:
    """The command line overrides single faults, settings and bounds of a check file, replaces its properties, and adds
    manifests.
    """
    action = ActionChoice(action="drain", object_name="n1")
    file = Request(
        target="hello-server",
        manifests=("a.yaml",),
        actions=(action,),
        faults={"crash-node": FaultChoice(budget=1), "reboot-node": FaultChoice(budget=1, heals=False)},
        properties=("replicas-converge",),
        places={"faults.crash-node": "check.yaml:3", "faults.reboot-node": "check.yaml:4"},
    )
    over = Request(manifests=("b.yaml",), faults={"crash-node": FaultChoice(budget=2)}, properties=("node-capacity",))

    assert merged(file, over) == Request(
        target="hello-server",
        manifests=("a.yaml", "b.yaml"),
        actions=(action,),
        faults={"crash-node": FaultChoice(budget=2), "reboot-node": FaultChoice(budget=1, heals=False)},
        properties=("node-capacity",),
        places={"faults.reboot-node": "check.yaml:4"},
    )


def test_ten_minutes_unless_told() -> None:
    """The default bound is 600 seconds, and `unbounded` removes it."""
    asked = request_of(parse(["check", "--bound", "seconds=unbounded", "--bound", "states=7"]))

    assert Request().all_bounds().seconds == 600
    assert (asked.all_bounds().seconds, asked.all_bounds().states) == (None, 7)


def test_a_fault_without_a_number_strikes_once() -> None:
    """`--fault NAME` means `--fault NAME=1`."""
    asked = request_of(parse(["check", "--fault", "crash_node", "--timing", "untimed", "--start", "apply"]))

    assert asked.faults == {"crash-node": FaultChoice(budget=1)}
    assert asked.settings == {"timing": "untimed", "start": "apply"}
