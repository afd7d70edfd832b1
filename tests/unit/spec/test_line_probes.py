"""Probes notice the first run of a line when tracing does, and change no result."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from quality.test_false_statements import system_of
from support.harness.cuts import cutting_early

from clusterproof import Claims, SpecError, always, claim, state
from clusterproof.checker.check import check_system
from clusterproof.runtime import tracing
from clusterproof.runtime.folds import code_key
from clusterproof.runtime.tracing import Tracer


# fmt: off
def expressions(n: int) -> Any:
    return (
        "one"
        if n == 1 else
        f"{n:>{n}}"
        .strip()
        if n == 3 else
        [*range(n)][
            1:
        ]
        if n == 5 else
        n == 7 and [
            -each
            for each in (1, 2)
        ]
    )


def statements(n: int) -> Any:
    match n:
        case 0 | 1 | 2:
            return "small"
        case None:
            return "never"
    for each in later(n):
        if each == 4:
            continue
        try:
            return 1 // (each - 6)
        except ZeroDivisionError:
            pass
    return None
# fmt: on


def later(n: int) -> Iterator[int]:
    if n == 8:
        yield 0
    yield n


def runs(function: Callable[[int], Any]) -> list[tuple[Any, set[Any]]]:
    """Return the result and the unreached lines after each of some runs."""
    tracer = Tracer(function, watches_lines=True)
    return [(tracer.run(function, n), set(tracer.unreached)) for n in range(10)]


@pytest.mark.parametrize("function", [expressions, statements])
def test_probes_agree_with_tracing(function: Callable[[int], Any], monkeypatch: pytest.MonkeyPatch) -> None:
    """With probes, the same runs reach a new line, nothing is traced, and the function gets its own code back."""
    code, traced = function.__code__, runs(function)
    monkeypatch.setattr(tracing, "FIRST_PROBED", 1)
    monkeypatch.setattr(sys, "settrace", pytest.fail)

    assert runs(function) == traced
    assert function.__code__ is code


def test_a_function_without_source_stays_traced(monkeypatch: pytest.MonkeyPatch) -> None:
    """It cannot get probes."""
    monkeypatch.setattr(tracing, "FIRST_PROBED", 1)
    names: dict[str, Any] = {"__name__": __name__}
    exec("def rare(n):\n if n == 9:\n  return 1", names)

    assert [len(left) for _, left in runs(names["rare"])[-2:]] == [1, 0]


def key_of_lambda(n: int) -> Any:
    if n < 0:
        return None
    return code_key(lambda: sys.intern("a"))


def test_the_function_of_a_count_keeps_its_key(monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise the same count would look like another one."""
    monkeypatch.setattr(tracing, "FIRST_PROBED", 3)

    assert len({key for key, _ in runs(key_of_lambda)}) == 1


@state
class Counter:
    """It counts far beyond the runs that are traced."""

    n: int = 0
    first: str = ""


def first_of(n: int) -> str:
    if n == 700:
        return next(iter({"a", "b", "c"}))
    return ""


def in_a_function(s: Counter) -> None:
    s.n = min(s.n + 1, 710)
    s.first = first_of(s.n)


def in_a_statement(s: Counter) -> None:
    s.n = min(s.n + 1, 710)
    for each in (s.n,):
        if each == 700:
            s.first = next(iter({"a", "b", "c"}))


def test_annotations_are_no_lines_to_reach() -> None:
    """They are a function without source, which would keep tracing on."""
    names: dict[str, Any] = {"__name__": __name__}
    exec(compile("class Note:\n a: int\n b: int\ndef make(n): return Note", "notes", "exec", dont_inherit=True), names)

    assert not Tracer(names["make"], watches_lines=True).unreached


@always
def counts(s: Counter) -> Claims:
    yield claim(s.n >= 0, "it is a count")


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned"])
@pytest.mark.parametrize("action", [in_a_function, in_a_statement])
def test_a_late_order_of_a_set_is_refused(action: Any, engine: str) -> None:
    """The line runs for the first time long after tracing has ended."""
    with cutting_early(), pytest.raises(SpecError, match="order of a set"):
        check_system(system_of(Counter(), action, properties=[counts]), engine=engine, audit=False)
